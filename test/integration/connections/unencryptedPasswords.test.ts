import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Environment, runCommandLine, runInTerminal } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { withMcpServer } from '#test/support/mcpClient';
import { skip } from '#test/support/skip';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { temporaryFolder } from '#test/support/temporaryFolder';

const password = 'correct-horse';
const refusal = /password of \w+ was not sent.*write http:\/\//s;

describe('a password for a different machine without TLS', function () {
  this.timeout(120_000);
  let etcds: readonly RunningEtcd[] = [];
  let proxies: readonly TcpProxy[] = [];
  /** With and without authentication. 0.0.0.0 leads to the loopback interface, but is no loopback address. */
  let secured: string;
  let open: string;
  let settings: string;
  let wasSent = false;

  before(async function () {
    if (process.platform === 'win32') {
      skip(this, 'Windows cannot connect to 0.0.0.0');
    }
    etcds = await Promise.all([startEtcd({ auth: { rootPassword: password } }), startEtcd()]);
    proxies = await Promise.all(etcds.map(({ endpoints }) => startTcpProxy(Number(new URL(endpoints.join()).port))));
    for (const proxy of proxies) {
      proxy.refuse(request => {
        wasSent ||= request.includes(password);
        return false;
      });
    }
    [secured = '', open = ''] = proxies.map(({ port }) => `0.0.0.0:${port}`);
    const connections = [
      { name: 'bare', endpoints: [secured], username: 'root' },
      { name: 'spelled', endpoints: [`http://${secured}`], username: 'root' },
    ];
    const path = join(temporaryFolder(), 'settings.json');
    await writeFile(path, JSON.stringify({ 'etcdscope.connections': connections }));
    settings = `--settings=${path}`;
  });
  after(async () => {
    await Promise.all([...proxies.map(proxy => proxy.close()), ...etcds.map(etcd => etcd.stop())]);
  });

  const user = `--user=root:${password}`;
  const inVariable = { ETCDCTL_PASSWORD: password };

  /** Returns the result of some work, and whether the password has crossed the network during it. */
  async function observe<Result>(work: () => Promise<Result>): Promise<readonly [Result, boolean]> {
    wasSent = false;
    return [await work(), wasSent];
  }

  function listWays(scheme: string): Record<string, readonly [readonly string[], Environment?]> {
    const endpoints = `--endpoints=${scheme}${secured}`;
    const connection = scheme === '' ? 'bare' : 'spelled';
    const newPassword = { ETCDSCOPE_NEW_PASSWORD: password };
    return {
      options: [['list', endpoints, user]],
      variables: [['list'], { ETCDCTL_ENDPOINTS: `${scheme}${secured}`, ETCDCTL_USER: 'root', ...inVariable }],
      'one of two endpoints': [['list', `${endpoints},http://${secured.replace('0.0.0.0', '127.0.0.1')}`, user]],
      'a saved connection': [['list', settings, '-c', connection], inVariable],
      'a diagnosis': [['diagnose', endpoints, user]],
      'a diagnosis of a saved connection': [['diagnose', settings, '-c', connection], inVariable],
      'a new user': [['access', 'add-user', 'ann', '--yes', `--endpoints=${scheme}${open}`], newPassword],
      'a new password': [['access', 'password', 'ann', '--yes', `--endpoints=${scheme}${open}`], newPassword],
    };
  }

  it('is sent by a script that spells out http://, and by no other @slow', async () => {
    for (const [way, [args, environment]] of Object.entries(listWays('http://'))) {
      const [{ stderr }, isSent] = await observe(() => runCommandLine(args, environment));
      assert.equal(isSent, true, `${way}: ${stderr}`);
    }
    await etcds[1]?.etcdctl(['user', 'delete', 'ann']);
    for (const [way, [args, environment]] of Object.entries(listWays(''))) {
      const [{ code, stderr }, isSent] = await observe(() => runCommandLine(args, environment));
      assert.deepEqual([isSent, code], [false, 2], way);
      assert.match(stderr, refusal, way);
      if (way === 'a new user') {
        await etcds[1]?.etcdctl(['user', 'add', 'ann', '--new-user-password=other']);
      }
    }
  });

  it('is sent from a terminal only after a yes, also with http:// @slow', async () => {
    for (const endpoint of [secured, `http://${secured}`]) {
      for (const answer of ['n', 'y']) {
        const args = ['list', `--endpoints=${endpoint}`, user];
        const [{ stdout, code }, isSent] = await observe(() => runInTerminal(args, answer));
        assert.match(stdout, /Send the password of user root without encryption to http:\/\/0\.0\.0\.0:\d+\? \[y\/N\]/);
        assert.deepEqual([isSent, code], answer === 'y' ? [true, 0] : [false, 2]);
      }
    }
  });

  it('is not confirmed by --yes', async () => {
    const args = ['put', '/a', '1', '--yes', `--endpoints=${secured}`, user];
    const [{ stdout }, isSent] = await observe(() => runInTerminal(args, 'y'));
    assert.match(stdout, refusal);
    assert.equal(isSent, false);
  });

  it('is not sent to complete a key', async () => {
    const complete = (host: string) => {
      const variables = { ETCDCTL_ENDPOINTS: `http://${host}`, ETCDCTL_USER: `root:${password}` };
      return observe(() => runCommandLine(['complete', 'get', '/'], variables));
    };
    assert.equal((await complete(secured.replace('0.0.0.0', '127.0.0.1')))[1], true);
    assert.equal((await complete(secured))[1], false);
  });

  it('is sent by the MCP server as by a script @slow', async () => {
    const list = (connection: string, ...args: readonly string[]) =>
      observe(() => withMcpServer(args, ask => ask('read', { connection, what: 'list' }), inVariable));
    for (const [text, isSent] of [
      await list('cluster', `--endpoints=${secured}`, '--user=root'),
      await list('bare', settings, '-c', 'bare'),
    ]) {
      assert.match(text, refusal);
      assert.equal(isSent, false);
    }
    assert.equal((await list('spelled', settings, '-c', 'spelled'))[1], true);
  });

  it('requires nothing on this machine, or without a password', async () => {
    const local = secured.replace('0.0.0.0', '127.0.0.1');
    assert.equal((await runCommandLine(['list', `--endpoints=${local}`, user])).code, 0);
    assert.equal((await runCommandLine(['list', `--endpoints=${open}`])).code, 0);
  });
});
