import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { assumeSetup } from '#core/nodes/distributions';
import { writeScript, writeStepCommands } from '#core/nodes/nodeScript';
import type { NodeSetup } from '#core/nodes/nodeSetup';
import type { NodeStep } from '#core/nodes/nodeStep';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { undoAtEnd } from '#test/support/undoAtEnd';

describe('the steps for k3s that use curl, with a real curl and a real etcd', () => {
  let etcd: RunningEtcd | undefined;
  let root: string;
  let node: NodeSetup;

  function write(path: string, content: string): void {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content, { mode: 0o700 });
  }

  before(function () {
    if (process.platform !== 'linux' || spawnSync('curl', ['--version']).status !== 0) {
      skip(this, 'this machine has no curl for Linux');
    }
    root = temporaryFolder();
    node = assumeSetup('k3s', { name: 'a', dataDirectory: `${root}/server/db/etcd` });
    write('bin/systemctl', '#!/bin/sh\n');
    for (const name of ['server-ca.crt', 'etcd/server-ca.crt', 'etcd/client.crt', 'etcd/client.key']) {
      write(`server/tls/${name}`, '');
    }
  });
  after(() => etcd?.stop());

  /** Returns the error message of the commands, which is empty if they succeed. */
  function run(commands: readonly string[]): Promise<string> {
    const env = { PATH: `${root}/bin:${process.env.PATH}` };
    return new Promise(resolve =>
      execFile('sh', ['-c', writeScript(node, 'run', commands)], { env }, (error, _, text) =>
        resolve(error ? text : ''),
      ),
    );
  }
  const runStep = (step: NodeStep) => run(writeStepCommands(step) ?? ['false']);

  it('read the health and the revision of a member @newEtcd', async () => {
    etcd = await startEtcd();
    // The client port has the same pages as the port for metrics.
    write('server/db/etcd/config', `listen-metrics-urls: ${etcd.endpoints[0]},http://other\n`);
    assert.equal(await runStep({ kind: 'awaitMember', node, minRevision: 1n }), '');
    assert.match(await runStep({ kind: 'awaitMember', node, minRevision: 2n }), /different data/);
    assert.match(await runStep({ kind: 'requireDown', node }), /is healthy/);
    await etcd.stop();
    etcd = undefined;
    assert.equal(await runStep({ kind: 'requireDown', node }), '');
  });

  it('send the password of a token, whatever its characters', async () => {
    const logins: string[] = [];
    const server = createServer(({ headers }, response) => {
      logins.push(Buffer.from(headers.authorization?.replace('Basic ', '') ?? '', 'base64').toString());
      response.end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    undoAtEnd(() => void server.close());
    const password = `a:b::c"\\%s$x${'long'.repeat(30)}`;
    for (const token of [password, `K10${'0'.repeat(64)}::server:${password}`]) {
      write('token', `${token}\n`);
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
      assert.equal(await run([`ask_server server "$(cat "$root/token")" ${url}`]), '');
    }
    assert.deepEqual(logins, [`server:${password}`, `server:${password}`]);
  });
});
