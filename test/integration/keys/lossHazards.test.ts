import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { temporaryFolder } from '#test/support/temporaryFolder';

const volumeKey = '/registry/persistentvolumes/disk';
const claimKey = '/registry/persistentvolumeclaims/shop/data';
const claimUid = '11111111-2222-4333-8444-555555555555';
const otherUid = '99999999-2222-4333-8444-555555555555';

function volume(persistentVolumeReclaimPolicy: string): object {
  const spec = {
    accessModes: ['ReadWriteOnce'],
    capacity: { storage: '1Gi' },
    claimRef: { namespace: 'shop', name: 'data', uid: claimUid },
    hostPath: { path: '/tmp/disk' },
    persistentVolumeReclaimPolicy,
  };
  return { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'disk', uid: 'disk' }, spec };
}

function claim(uid: string, volumeName: string): object {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, volumeName };
  return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data', namespace: 'shop', uid }, spec };
}

describe('writes after which Kubernetes would destroy or abandon data @slow', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd();
  });
  after(() => etcd?.stop());

  type Objects = Readonly<Record<string, object>>;

  const run = async (...words: readonly string[]) => {
    const { code, stdout, stderr } = await runCommandLine([...words, '--yes', `--endpoints=${etcd.endpoints}`]);
    return `${code} ${stdout} ${stderr}`.replaceAll(/\s+/g, ' ');
  };
  const read = (key: string) => etcd.etcdctl(['get', key, '--print-value-only']);
  const setUp = async (objects: Objects) => {
    await etcd.etcdctl(['del', '', '--prefix']);
    for (const [key, object] of Object.entries(objects)) {
      await etcd.etcdctl(['put', key, JSON.stringify(object)]);
    }
  };
  const importObjects = async (objects: Objects) => {
    const file = join(temporaryFolder(), 'keys.jsonl');
    const lines = Object.entries(objects).map(([key, each]) => JSON.stringify({ key, value: JSON.stringify(each) }));
    await writeFile(file, `${lines.join('\n')}\n`);
    return run('import', file, '--format=jsonl');
  };

  it('hold back a volume whose storage would be deleted', async () => {
    const clusters: readonly Objects[] = [
      {},
      { [claimKey]: claim(otherUid, 'disk') },
      { [claimKey]: claim(claimUid, 'different') },
      { [volumeKey]: volume('Retain') },
    ];
    for (const stored of clusters) {
      await setUp(stored);
      const before = await read(volumeKey);
      assert.match(await importObjects({ [volumeKey]: volume('Delete') }), /^2 .*can DELETE the storage/);
      assert.equal(await read(volumeKey), before);
    }
  });

  it('write a volume that is retained, or that a stored or written claim uses', async () => {
    const used = { [claimKey]: claim(claimUid, 'disk') };
    const cases: readonly (readonly [stored: Objects, written: Objects])[] = [
      [{}, { [volumeKey]: volume('Retain') }],
      [used, { [volumeKey]: volume('Delete') }],
      [{}, { ...used, [volumeKey]: volume('Delete') }],
    ];
    for (const [stored, written] of cases) {
      await setUp(stored);
      assert.match(await importObjects(written), /^0 /);
      assert.match(await read(volumeKey), /PersistentVolume/);
    }
  });

  it('restore a deleted volume only after its claim', async () => {
    await setUp({ [claimKey]: claim(claimUid, 'disk'), [volumeKey]: volume('Delete') });
    await etcd.etcdctl(['del', '/registry/', '--prefix']);
    assert.match(await run('restore', volumeKey, '--wait=0'), /^2 .*can DELETE the storage/);
    assert.doesNotMatch(await read(volumeKey), /PersistentVolume/);
    await run('restore', '/registry/', '--prefix', '--wait=0');
    assert.match(await read(volumeKey), /PersistentVolume/);
  });

  it('ask for more than --yes if an operator could replace a Secret that cannot be decrypted', async () => {
    const key = '/registry/example.com/databases/shop/main';
    const metadata = { name: 'main', namespace: 'shop', uid: otherUid };
    await setUp({ [key]: { apiVersion: 'example.com/v1', kind: 'Database', metadata } });
    await etcd.etcdctl(['put', '/registry/secrets/shop/main', `k8s:enc:aescbc:v1:one:${'x'.repeat(48)}`]);
    await etcd.etcdctl(['del', '/registry/', '--prefix']);
    assert.match(await run('restore', '/registry/', '--prefix', '--wait=0'), /^2 .*new passwords.*--confirm=/);
    assert.doesNotMatch(await read(key), /Database/);
  });

  it('ask for more than --yes if the prefix of a restore reaches beside its directory', async () => {
    await setUp({ '/app/a': {}, '/apple/a': {}, '/job-1': {}, '/job-2': {} });
    await etcd.etcdctl(['del', '', '--prefix']);
    assert.match(await run('restore', '/app', '--prefix'), /^2 .*also covers '\/apple\/a'.*--confirm=/);
    assert.match(await run('restore', '/app/', '--prefix'), /^0 /);
    assert.match(await run('restore', '/app', '--prefix'), /^2 .*also covers '\/apple\/a'/);
    assert.equal(await read('/apple/a'), '');
    assert.match(await run('restore', '/job', '--prefix'), /^0 /);
  });

  it('keep the finalizer of a namespace as long as it has objects', async () => {
    const key = '/registry/namespaces/shop';
    const metadata = { name: 'shop', uid: 'shop', deletionTimestamp: '2026-01-01T00:00:00Z' };
    const namespace = (finalizers: readonly string[]) => ({
      [key]: { apiVersion: 'v1', kind: 'Namespace', metadata, spec: { finalizers } },
    });
    await setUp({ ...namespace(['kubernetes']), [claimKey]: claim(claimUid, 'disk') });
    assert.match(await importObjects(namespace([])), /^2 .*would stay in etcd.*shop\/data/);
    assert.match(await read(key), /kubernetes/);
    await etcd.etcdctl(['del', claimKey]);
    await importObjects(namespace([]));
    assert.doesNotMatch(await read(key), /kubernetes/);
  });
});
