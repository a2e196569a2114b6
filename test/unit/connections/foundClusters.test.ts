import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { flagName, settingNames, variableName } from '#sources/etcdctl/settingTable';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { findClusters, isCommand, readCommand } from '#vscode/connections/foundClusters';

const nowhere = '/nonexistent/etcd';

describe('findClusters', () => {
  it('finds nothing on a machine without etcd', async () => {
    assert.deepEqual(await findClusters({}, nowhere), []);
  });

  it('takes what etcdctl is set to', async () => {
    const environment = {
      ETCDCTL_ENDPOINTS: 'https://10.0.0.1:2379,10.0.0.2:2379',
      ETCDCTL_CACERT: '/pki/ca.crt',
      ETCDCTL_CERT: '/pki/client.crt',
      ETCDCTL_KEY: '/pki/client.key',
    };
    assert.deepEqual(await findClusters(environment, nowhere), [
      {
        source: 'environment',
        draft: {
          endpoints: ['https://10.0.0.1:2379', 'https://10.0.0.2:2379'],
          tls: { caFile: '/pki/ca.crt', certificateFile: '/pki/client.crt', keyFile: '/pki/client.key' },
        },
      },
    ]);
  });

  it('takes the user of etcdctl and leaves its password where it is', async () => {
    const found = await findClusters({ ETCDCTL_ENDPOINTS: '127.0.0.1:2379', ETCDCTL_USER: 'root:secret' }, nowhere);
    assert.deepEqual(
      found.map(({ draft }) => draft),
      [{ endpoints: ['http://127.0.0.1:2379'], username: 'root' }],
    );
    assert.doesNotMatch(JSON.stringify(found), /secret/);
  });

  it('names what it cannot use', async () => {
    const [invalid] = await findClusters({ ETCDCTL_ENDPOINTS: 'ftp://etcd:21, ,' }, nowhere);
    assert.deepEqual(invalid?.draft, { endpoints: [] });
    assert.match(String(invalid?.notes), /^ftp:.* must begin with https/);
    assert.deepEqual(await findClusters({ ETCDCTL_CACERT: '/pki/ca.crt' }, nowhere), []);
    const [found] = await findClusters({ ETCDCTL_ENDPOINTS: 'https://a:1', ETCDCTL_CACERT: 'ca.crt' }, nowhere);
    assert.deepEqual(found?.draft.tls ?? {}, {});
    assert.deepEqual(found?.notes, ['ETCDCTL_CACERT has no effect. Its path is relative.']);
  });

  it('reads a pasted command line, and leaves its password where it is', async () => {
    const line = `etcdctl --endpoints=10.0.0.1:2379,10.0.0.2:2379 --cacert "/pki/ca.crt" --cert=/pki/c.crt --key /pki/c.key get x`;
    const tls = { caFile: '/pki/ca.crt', certificateFile: '/pki/c.crt', keyFile: '/pki/c.key' };
    const endpoints = ['https://10.0.0.1:2379', 'https://10.0.0.2:2379'];
    assert.deepEqual(await readCommand(line), { draft: { endpoints, tls } });
    const user = await readCommand("ETCDCTL_API=3 ETCDCTL_ENDPOINTS='127.0.0.1:2379' etcdctl --user root:secret get x");
    assert.deepEqual(user, { draft: { endpoints: ['http://127.0.0.1:2379'], username: 'root' } });
    assert.equal(isCommand('10.0.0.1:2379, 10.0.0.2:2379'), false);
  });

  it('ignores no setting of a pasted command line in silence', async () => {
    const honored = ['endpoints', 'discoverySrv', 'user', 'password', 'insecureTransport'];
    for (const name of settingNames.filter(each => !honored.includes(each))) {
      for (const origin of [flagName(name), variableName(name)]) {
        const said = await readCommand(`etcdctl --endpoints=a:1 ${origin}=1`).then(({ notes }) => notes, String);
        assert.ok(String(said).includes(origin), `${origin}: ${said}`);
      }
    }
  });

  it('dials nothing else in place of a domain', async () => {
    assert.ok(isCommand('etcdctl -d example.com get /a'));
    await assert.rejects(readCommand('etcdctl -d example.com --endpoints a:1'), /only one of/);
    const [found] = await findClusters({ ETCDCTL_DISCOVERY_SRV: 'no domain', ETCDCTL_ENDPOINTS: 'a:1' }, nowhere);
    assert.deepEqual(found?.draft, { endpoints: [] });
    assert.match(String(found?.notes), /^ETCDCTL_DISCOVERY_SRV must be a domain/);
  });

  describe('on a control plane', () => {
    let folder: string;
    beforeEach(() => {
      folder = temporaryFolder();
    });

    async function put(...names: string[]): Promise<void> {
      for (const name of names) {
        await writeFile(join(folder, name), '');
      }
    }

    it("prefers the pair that kubeadm made for clients over the member's own", async () => {
      await put('ca.crt', 'server.crt', 'server.key');
      const own = await findClusters({}, folder);
      assert.equal(own[0]?.draft.tls?.certificateFile, join(folder, 'server.crt'));
      await put('healthcheck-client.crt', 'healthcheck-client.key');
      assert.deepEqual(await findClusters({}, folder), [
        {
          source: 'kubeadm',
          draft: {
            endpoints: ['https://127.0.0.1:2379'],
            tls: {
              caFile: join(folder, 'ca.crt'),
              certificateFile: join(folder, 'healthcheck-client.crt'),
              keyFile: join(folder, 'healthcheck-client.key'),
            },
          },
        },
      ]);
    });

    it('says how to copy a key that only root can read', async () => {
      await put('ca.crt', 'healthcheck-client.crt');
      const [found] = await findClusters({}, folder);
      assert.equal(found?.draft.tls?.keyFile, '~/.etcd-certificates/healthcheck-client.key');
      assert.match(found?.copyCommand ?? '', /^sudo install -d .* && sudo install -m 600 .*healthcheck-client\.key ~/);
    });

    it('offers nothing without a whole pair', async () => {
      await put('ca.crt', 'server.crt', 'healthcheck-client.key');
      assert.deepEqual(await findClusters({}, folder), []);
    });
  });
});
