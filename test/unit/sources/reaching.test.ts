import assert from 'node:assert/strict';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { mock } from 'node:test';
import { type ErrorCode, type ErrorFacts, EtcdscopeError } from '#core/base/errors';
import { etcdctlStart } from '#report/etcdctlCommand';
import { parseConnections } from '#sources/settings/parseConnections';
import { configuredHosts } from '#sources/tunnels/ssh';
import { Tunnels } from '#sources/tunnels/tunnels';
import { editorStorage } from '#test/support/memoryStorage';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { stepLines } from '#vscode/connections/connectionSteps';
import { isCommand, readCommand } from '#vscode/connections/foundClusters';
import { ConnectionSecrets } from '#vscode/shared/connections/connectionSecrets';

const endpoints = ['https://127.0.0.1:2379'];
const tls = { source: 'ssh', caFile: '/pki/ca.crt', certificateFile: '/pki/c.crt', keyFile: '/pki/c.key' } as const;
const node = { id: 'a', name: 'a', endpoints, ssh: 'cp1', tls };
const kubectl = { context: 'lab', namespace: 'db', selector: 'app=etcd' };

describe('a connection with tunnels', () => {
  it('is read from the settings, and ignored if its way is unclear', () => {
    const pods = { id: 'b', name: 'b', endpoints, kubectl, tls: { source: 'kubectl', caFile: 'secret/a/ca.crt' } };
    assert.deepEqual(parseConnections([node, pods]).connections, [node, pods]);
    const changes = [{ kubectl }, { ssh: undefined }, { ssh: 22 }, { tls: { source: 'scp' } }];
    const wrong = [...changes.map(change => ({ ...node, ...change })), { ...pods, kubectl: { context: 'lab' } }];
    assert.deepEqual(parseConnections(wrong).connections, []);
  });

  it('reads certificates through a Pod only with kubectl, and without a password from a Secret', () => {
    const entry = {
      id: 'a',
      name: 'a',
      endpoints,
      kubectl: { ...kubectl, podImage: 'tools:1' },
      tls: { source: 'pod' },
    };
    assert.deepEqual(parseConnections([entry]).connections, [entry]);
    const ways = [{ kubectl: undefined, ssh: 'cp1' }, { kubectl: { ...kubectl, passwordFrom: 'secret/a/b' } }];
    assert.deepEqual(parseConnections(ways.map(way => ({ ...entry, ...way }))).connections, []);
  });

  it('shares no secret with the same endpoint on a different host', async () => {
    const secrets = new ConnectionSecrets(editorStorage(), 'here');
    for (const kind of ['password', 'credentials'] as const) {
      await secrets.store(node, kind, 'stored');
      assert.equal(await secrets.get(node, kind), 'stored');
      for (const change of [{ ssh: 'cp2' }, { ssh: undefined }, { ssh: undefined, kubectl }]) {
        assert.equal(await secrets.get({ ...node, ...change }, kind), undefined);
      }
    }
    assert.equal(await secrets.get({ ...node, tls: { ...tls, keyFile: '/other.key' } }, 'credentials'), undefined);
  });

  it('prints commands with the endpoints and the paths of the node', () => {
    const flags = '--endpoints=https://127.0.0.1:2379 --cacert=/pki/ca.crt --cert=/pki/c.crt --key=/pki/c.key';
    assert.equal(etcdctlStart(node), `etcdctl ${flags}`);
  });

  it('restarts a silent tunnel at once, then later and later, until etcd answers', async () => {
    let now = 0;
    const clock = mock.method(performance, 'now', () => now);
    const starts: number[] = [];
    const tunnels = new Tunnels({
      program: 'ssh',
      target: 'cp1',
      forward: (_, listener) => {
        starts.push(now);
        listener.onReady({ path: 'socket' });
        return new Promise(() => undefined);
      },
    });
    const route = () =>
      tunnels.routeTo({ url: 'http://a:1', isSecure: false, host: 'a', port: 1 }).catch(() => undefined);
    const fail = async (code: ErrorCode) => (await route())?.failed(new EtcdscopeError(code));
    try {
      for (; now <= 46_000; now += 250) {
        await fail('connection.timeout');
      }
      assert.deepEqual(starts.splice(0), [0, 250, 500, 1000, 2000, 4000, 8000, 16_000, 31_000, 46_000]);
      now = 61_000;
      (await route())?.answered();
      await fail('tls.expired');
      assert.equal(starts.length, 1, 'a wrong answer shows that the tunnel works');
      assert.equal((await fail('connection.refused'))?.code, 'connection.tunnelDown');
      assert.ok(await route());
      tunnels.close();
      assert.equal(await route(), undefined);
    } finally {
      clock.mock.restore();
    }
  });
});

describe('the steps of Test Connection', () => {
  const marks = (code: ErrorCode, facts: ErrorFacts = {}) =>
    stepLines(node, { error: new EtcdscopeError(code, facts) })
      .map(line => (line.startsWith('✗') ? line.slice(2, line.indexOf(':')) : line[0]))
      .join('');

  it('show how far a connection came', () => {
    assert.equal(marks('connection.tunnelRefused', { reason: 'missing' }), 'Program––––––');
    assert.equal(marks('connection.tunnelRefused', { reason: 'signIn' }), '✓Sign-in–––––');
    assert.equal(marks('connection.refused'), '✓✓Tunnel––––');
    assert.equal(marks('tls.unknownAuthority'), '✓✓✓TLS–––');
    assert.equal(marks('tls.wrongHost'), '✓✓✓✓Names in the certificate––');
    assert.equal(marks('auth.required'), '✓✓✓✓✓User–');
    assert.equal(marks('call.timeout'), '✓✓✓✓✓✓First read');
  });

  it('claim nothing if the certificates could not be read', () => {
    assert.equal(marks('file.unreadable'), 'Credentials');
    assert.equal(marks('connection.tunnelRefused', { reason: 'onlyRoot', path: '/pki/c.key' }), 'Credentials');
  });
});

describe('Add Connection', () => {
  it('reads a pasted command line or manifest of kube-apiserver', async () => {
    const flags = [
      '--etcd-cafile=/pki/ca.crt',
      '--etcd-certfile=/pki/c.crt',
      '--etcd-keyfile=/pki/c.key',
      '--etcd-servers-overrides=/events#https://events:2379',
      '--etcd-servers=https://127.0.0.1:2379',
      '--tls-private-key-file=/pki/other.key',
    ];
    const { source, ...files } = tls;
    for (const text of [`kube-apiserver ${flags.join(' ')}`, flags.join(' - '), JSON.stringify(flags)]) {
      assert.deepEqual(await readCommand(text), { draft: { endpoints, tls: files } });
    }
    assert.equal(isCommand('kube-apiserver --etcd-servers=unix://kine.sock'), false);
  });

  it('offers the hosts of the ssh configuration, without patterns', async () => {
    const folder = temporaryFolder();
    const lines = ['Host cp1 cp2 # both', '  HostName 10.0.0.1', 'host=bastion\r', 'Host *.lab !cp1 -V', 'Host cp1'];
    await writeFile(join(folder, 'config'), lines.join('\n'));
    assert.deepEqual(await configuredHosts(join(folder, 'config')), ['cp1', 'cp2', 'bastion']);
    await rm(folder, { recursive: true });
    assert.deepEqual(await configuredHosts(join(folder, 'config')), []);
  });
});
