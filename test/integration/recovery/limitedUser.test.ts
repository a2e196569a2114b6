import assert from 'node:assert/strict';
import { runCommandLine } from '#test/support/commandLine';
import { startEtcd } from '#test/support/etcd/index';

describe('etcdscope deleted for a user who can read only the Pods of a namespace', () => {
  it('lists them, although their namespace cannot be read', async function () {
    this.timeout(60_000);
    const prefix = '/registry/pods/shop/';
    const users = [{ name: 'client', password: 'secret', permissions: [{ prefix, type: 'read' as const }] }];
    const etcd = await startEtcd({ auth: { rootPassword: 'root', users } });
    try {
      const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', namespace: 'shop' } };
      await etcd.etcdctl(['put', `${prefix}web`, JSON.stringify(pod)]);
      await etcd.etcdctl(['del', `${prefix}web`]);
      const options = [`--prefix=${prefix}`, '--user=client:secret', `--endpoints=${etcd.endpoints}`];
      const { stdout, stderr } = await runCommandLine(['deleted', ...options]);
      assert.match(stdout, /Pod shop\/web/, stderr);
    } finally {
      await etcd.stop();
    }
  });
});
