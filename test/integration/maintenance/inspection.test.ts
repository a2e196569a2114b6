import assert from 'node:assert/strict';
import { join } from 'node:path';
import { equalBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { findLeftovers } from '#core/inspection/findLeftovers';
import { measureSpace } from '#core/inspection/measureSpace';
import type { SpaceArea } from '#core/inspection/spaceTotals';
import { storedVersions } from '#core/inspection/storedVersions';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { readKey } from '#core/keyspace/readKey';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import { startDemoEtcd, unpackDemoSnapshot } from '#test/support/demo/demoEtcd';
import type { RunningEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('inspecting a snapshot and the cluster that was restored from it', () => {
  let directory: string;
  let etcd: RunningEtcd;
  let live: EtcdStore;
  let snapshot: SnapshotStore;

  before(async () => {
    directory = temporaryFolder();
    etcd = await startDemoEtcd(directory);
    live = await openEtcd({ endpoints: etcd.endpoints });
    snapshot = await openSnapshot(await unpackDemoSnapshot(join(directory, 'copy.db')));
  });
  after(async () => {
    live?.close();
    await snapshot?.close();
    await etcd?.stop();
  });

  it('gives the same leftovers: none, apart from what is encrypted', async () => {
    const [fromCluster, fromFile] = await both(findLeftovers);
    assert.deepEqual([fromFile.leftovers, fromFile.terminating], [[], []]);
    assert.ok(fromFile.encrypted.count > 0);
    assert.deepEqual(
      { ...fromCluster, encrypted: fromCluster.encrypted.count },
      { ...fromFile, encrypted: fromFile.encrypted.count },
    );
  });

  it('gives the same API versions', async () => {
    const [fromCluster, fromFile] = await both(reader => storedVersions(reader, { release: '1.37' }));
    const counts = ({ resources }: typeof fromFile) =>
      resources.map(({ resource, versions }) => [
        resource,
        versions.map(({ apiVersion, count }) => [apiVersion, count]),
      ]);
    assert.deepEqual(counts(fromCluster), counts(fromFile));
  });

  it('gives the same space', async () => {
    const [fromCluster, fromFile] = await both(measureSpace);
    assert.deepEqual(
      fromCluster.prefixes,
      // The file also has the revisions of deleted keys.
      fromFile.prefixes.filter(({ keys }) => keys > 0).map(entry => ({ ...entry, past: 0 })),
    );
    const sizes = ({ largest }: typeof fromFile) => largest.map(({ bytes }) => bytes);
    assert.deepEqual(sizes(fromCluster), sizes(fromFile));
  });

  it('knows the size of older revisions from the file', async () => {
    const { root, mostWritten } = await measureSpace(snapshot);
    const key = mostWritten[0]?.key ?? new Uint8Array();
    const older = (await snapshot.history(key)).slice(0, -1);
    const values = await Promise.all(
      older.map(({ readRevision }) => readKey(snapshot, key, { revision: readRevision })),
    );
    const expected = values.reduce((sum, value) => sum + key.length + (value?.value.length ?? 0), 0);
    const areas = (area: SpaceArea): readonly SpaceArea[] => [area, ...area.parts.flatMap(areas)];
    const found = areas(root).find(area => equalBytes(area.key, key));
    assert.ok(expected > 0);
    assert.equal(found?.past, expected);
  });

  const both = async <T>(inspect: (reader: KeyspaceReader) => Promise<T>) =>
    [await inspect(live), await inspect(snapshot)] as const;
});
