import { createWriteStream, mkdirSync, type WriteStream } from 'node:fs';
import { join } from 'node:path';
import { format } from 'node:util';
import { launchChromium, openStillPage } from '../browser/chromium';
import { outputMark } from '../outputMark';
import { testResultsDirectory } from '../testResults';
import type { HostRun } from './hostRun';
import { startVscodeServer } from './vscodeServer';

/** Until the page has loaded, on a machine that is busy. */
const loadTimeoutMilliseconds = 2 * 60_000;

/** In pixels. No test looks at this window, and each frame is drawn without a graphics card. */
const size = { width: 800, height: 500 };

/**
 * Runs the suites in the extension host of VS Code's server, opened in Chromium. Returns the exit code they ended with.
 * What the tests print is relayed; what else the window logs goes to a file in the folder of test results.
 */
export async function runInServer(run: HostRun): Promise<number> {
  const log = openLog(run);
  const browser = await launchChromium();
  try {
    const server = await startVscodeServer({
      serverDataDirectory: join(run.directory, 'server'),
      extensionsDirectory: run.extensionsDirectory,
      environment: { ...run.environment, ETCDSCOPE_MARK_OUTPUT: '1' },
      automation: true,
    });
    try {
      const page = await openStillPage(browser, size);
      const ended = new Promise<number>((resolve, reject) => {
        page.once('crash', () => reject(new Error('The window of the host tests crashed.')));
        void page.exposeFunction('codeAutomationLog', (type: string, args: unknown[]) => relay(log, type, args));
        void page.exposeFunction('codeAutomationExit', resolve);
      });
      const { workspace: folder, extensionDevelopmentPath, extensionTestsPath } = run;
      const url = server.windowUrl({ folder, extensionDevelopmentPath, extensionTestsPath });
      const [code] = await Promise.all([ended, page.goto(url, { timeout: loadTimeoutMilliseconds })]);
      // Before its server goes, or the window would log how it loses the connection.
      await page.close();
      return code;
    } finally {
      await server.stop();
    }
  } finally {
    await browser.close();
    log.end();
  }
}

function openLog(run: HostRun): WriteStream {
  mkdirSync(testResultsDirectory, { recursive: true });
  const { ETCDSCOPE_HOST_EXTENSION: extension, ETCDSCOPE_VSCODE: version = 'current' } = run.environment;
  return createWriteStream(join(testResultsDirectory, `host-${extension}-${version}.log`));
}

function relay(log: WriteStream, type: string, args: unknown[]): void {
  const text = format(...args);
  if (text.includes(outputMark)) {
    console.log(text.replaceAll(outputMark, ''));
  } else {
    log.write(`[${type}] ${text}\n`);
  }
}
