import assert from 'node:assert/strict';
import { runCommandLine } from '#test/support/commandLine';
import { withEtcd } from '#test/support/etcd/withEtcd';

it('the revision before some deletions precedes the mark of an object that was removed later', () =>
  withEtcd({}, async ({ etcd }) => {
    const pod = '/registry/pods/shop/a';
    const other = '/registry/configmaps/shop/a';
    const put = (key: string, kind: string, metadata: object) =>
      etcd.etcdctl(['put', key, JSON.stringify({ apiVersion: 'v1', kind, metadata })]);
    await put(other, 'ConfigMap', {});
    await put(pod, 'Pod', {});
    await put(pod, 'Pod', { deletionTimestamp: '2026-01-01T00:00:00Z' });
    await etcd.etcdctl(['del', other]);
    await etcd.etcdctl(['del', pod]);
    const { stdout } = await runCommandLine(['deleted', '-o', 'json', `--endpoints=${etcd.endpoints}`]);
    assert.equal(Number(JSON.parse(stdout).before.revision), 3);
  }));
