import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { launchChromium } from '../support/browser/chromium';
import { skip } from '../support/skip';
import { testResultsDirectory } from '../support/testResults';
import { UnavailableError } from '../support/unavailableError';
import { installVscodeServer } from '../support/vscode/vscodeInstallation';
import { treeRow, treeTexts } from './support/tree';

/** What `npm start` does once everything is built, in a process that finds no etcd. It ends with its standard input. */
const script = `
  const { startDemo } = require(${JSON.stringify(join(__dirname, '../support/demo/startDemo.js'))});
  startDemo((title, work) => work).then(demo => {
    console.log(JSON.stringify(demo));
    process.stdin.on('end', () => demo.stop().then(() => process.exit())).resume();
  });`;

describe('npm start on a machine without etcd', function () {
  this.timeout(5 * 60_000);
  let browser: Browser;
  let demo: ChildProcess;

  before(async function () {
    try {
      browser = await launchChromium();
      await installVscodeServer();
    } catch (error) {
      if (error instanceof UnavailableError) {
        skip(this, error.message);
      }
      throw error;
    }
    // The second variable keeps it from opening a desktop window.
    const environment = { ...process.env, ETCD_BIN: join(__dirname, 'missing'), VSCODE_IPC_HOOK_CLI: 'none' };
    demo = spawn(process.execPath, ['-e', script], { env: environment, stdio: ['pipe', 'pipe', 'inherit'] });
  });
  after(async () => {
    await browser?.close();
    if (demo?.exitCode === null) {
      demo.stdin?.end();
      await once(demo, 'exit');
    }
  });

  it('opens the snapshot of a cluster, and says why', async () => {
    assert.ok(demo.stdout);
    const [line] = (await once(demo.stdout, 'data')) as [Buffer];
    const { address, cluster } = JSON.parse(line.toString());
    assert.match(cluster.problem, /missing/);
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    // The snapshot opens once VS Code has started everything else.
    page.setDefaultTimeout(3 * 60_000);
    await page.goto(address);
    await treeRow(page, 'configmaps').waitFor();
    const [first] = await treeTexts(page);
    assert.deepEqual(first, { label: 'kubernetes-a.db', description: 'revision 1,460 · snapshot' });
    await page.locator('.tab', { hasText: 'Overview: kubernetes-a.db' }).waitFor();
    await page.screenshot({ path: join(testResultsDirectory, 'screenshots/start-without-etcd.png') });
  });
});
