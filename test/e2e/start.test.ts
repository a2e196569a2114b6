import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdir, readFile, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { launchChromium } from '#test/support/browser/chromium';
import { skip } from '#test/support/skip';
import { testResultsDirectory } from '#test/support/testResults';
import { UnavailableError } from '#test/support/unavailableError';
import { installVscodeServer } from '#test/support/vscode/vscodeInstallation';
import { treeRow, treeTexts } from './support/tree';

/** What `npm start` does once everything is built, in a process that finds no etcd. It ends with its standard input. */
const script = `
  const { startDemo } = require(${JSON.stringify(join(__dirname, '../support/demo/startDemo.js'))});
  startDemo({ step: (title, work) => work, say() {} }).then(demo => {
    console.log(JSON.stringify(demo));
    process.stdin.on('end', () => demo.stop().then(() => process.exit())).resume();
  });`;

describe('npm start on a machine without etcd', function () {
  this.timeout(5 * 60_000);
  let browser: Browser;
  let demo: ChildProcess;
  let started: { address: string; startPage: string; cluster: { problem: string } };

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
    assert.ok(demo.stdout);
    const [line] = (await once(demo.stdout, 'data')) as [Buffer];
    started = JSON.parse(line.toString());
  });
  after(async () => {
    await browser?.close();
    if (demo?.exitCode === null) {
      demo.stdin?.end();
      await once(demo, 'exit');
    }
  });

  it('refuses requests without the token of its address', async () => {
    const { origin, search } = new URL(started.address);
    const ask = async (path: string) => (await fetch(origin + path, { redirect: 'manual' })).status;
    const file = `/vscode-remote-resource?path=${encodeURIComponent(pathToFileURL(__filename).pathname)}`;
    assert.match(search, /^\?tkn=[\da-f]{48}$/);
    assert.deepEqual(
      [await ask('/'), await ask(file), await ask(`${file}&tkn=wrong`), await ask(`${file}&${search.slice(1)}`)],
      [403, 403, 403, 200],
    );
  });

  it('opens the snapshot of a cluster, and says why', async () => {
    const { startPage, cluster } = started;
    assert.match(cluster.problem, /missing/);
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    // The snapshot opens once VS Code has started everything else.
    page.setDefaultTimeout(3 * 60_000);
    await page.goto(pathToFileURL(startPage).href);
    await treeRow(page, 'gateway').waitFor();
    const [first] = await treeTexts(page);
    assert.deepEqual(first, { label: 'kubernetes-a.db', description: 'revision 1,487 · snapshot' });
    await page.locator('.tab', { hasText: 'Overview: kubernetes-a.db' }).waitFor();
    await page.screenshot({ path: join(testResultsDirectory, 'screenshots/start-without-etcd.png') });
  });

  it('keeps the token from the other users of the machine', async function () {
    if (process.platform !== 'linux') {
      skip(this, 'it reads /proc');
    }
    const token = new URL(started.address).searchParams.get('tkn') ?? '';
    const ids = (await readdir('/proc')).filter(name => /^\d+$/.test(name));
    // A process can end in the meantime.
    const commands = await Promise.all(ids.map(id => readFile(`/proc/${id}/cmdline`, 'utf8').catch(() => '')));
    assert.ok(commands.some(command => command.includes('--connection-token-file')));
    assert.ok(!commands.some(command => command.includes(token)));
    assert.equal((await stat(dirname(started.startPage))).mode & 0o077, 0);
  });
});
