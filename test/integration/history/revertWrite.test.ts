import assert from 'node:assert/strict';
import { gunzipSync, gzipSync } from 'node:zlib';
import { type ChangedCluster, writableCluster } from '#capabilities/keys/shared/changedCluster';
import { type PastWrite, revertWrite } from '#capabilities/keys/shared/revertWrite';
import { clusterSource } from '#capabilities/source';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { applyNow } from '#test/support/applyNow';
import { type RunningEtcd, rejectsWith, startEtcd } from '#test/support/etcd/index';
import { seededRandom } from '#test/support/seededRandom';

type Fields = Readonly<Record<string, number>>;

const lines = (fields: Fields, line: (name: string, value: number) => string) =>
  Object.entries(fields)
    .map(([name, value]) => `${line(name, value)}\n`)
    .join('');

const formats: Readonly<Record<string, { write(fields: Fields): Uint8Array; read?(value: Uint8Array): Uint8Array }>> = {
  JSON: { write: fields => bytesFromText(JSON.stringify({ pool: fields })) },
  YAML: {
    write: fields => bytesFromText(`# Settings\npool:\n${lines(fields, (name, value) => `  ${name}: ${value}`)}`),
  },
  properties: { write: fields => bytesFromText(lines(fields, (name, value) => `pool.${name}=${value}`)) },
  'compressed JSON': { write: fields => gzipSync(JSON.stringify(fields)), read: gunzipSync },
};

describe('reverting one write', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let cluster: ChangedCluster;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    cluster = await writableCluster(clusterSource({ id: 'test', name: 'test', endpoints: etcd.endpoints }, store), {});
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  /** Writes the values in their order, and returns the writes after the first one. */
  async function writeAll(key: Uint8Array, values: readonly Uint8Array[]): Promise<readonly PastWrite[]> {
    const writes: PastWrite[] = [];
    for (const [index, after] of values.entries()) {
      const { revision } = await store.put(key, after);
      writes.push({ key, revision, before: values[index - 1] ?? after, after });
    }
    return writes.slice(1);
  }
  const planRevert = async (write: PastWrite | undefined) =>
    revertWrite(cluster, write ?? assert.fail(), await store.get(write?.key ?? assert.fail()));

  for (const [name, { write, read = (value: Uint8Array) => value }] of Object.entries(formats)) {
    it(`leaves every later change to other fields of ${name} in place, and asks about the same field`, async () => {
      const random = seededRandom(144);
      const seen = new Set<boolean>();
      for (let round = 0; round < 25; round++) {
        const key = bytesFromText(`/${name}/${round}`);
        const states: Fields[] = [{ a: 0, b: 0, c: 0, d: 0, e: 0, f: 0 }];
        const changed = Array.from({ length: 5 }, () => random.pick(['a', 'b', 'c', 'd', 'e', 'f']));
        for (const [index, field] of changed.entries()) {
          states.push({ ...states.at(-1), [field]: index + 1 });
        }
        const index = random.below(changed.length);
        const field = changed[index] ?? '';
        const change = await planRevert((await writeAll(key, states.map(write)))[index]);
        const isChangedAgain = changed.lastIndexOf(field) > index;
        seen.add(isChangedAgain);
        assert.equal(
          change.confirmLabel,
          isChangedAgain ? 'Revert and Overwrite' : 'Revert Change',
          `${changed} ${index}`,
        );
        await applyNow(change);
        const expected = write({ ...states.at(-1), [field]: states[index]?.[field] ?? -1 });
        const now = (await store.get(key))?.value ?? assert.fail();
        assert.equal(String(Buffer.from(read(now))), String(Buffer.from(read(expected))), `${changed} ${index}`);
      }
      assert.equal(seen.size, 2);
    });
  }

  it('says that all later changes of a value without fields are lost, and keeps its lease', async () => {
    const key = bytesFromText('/mode');
    const [first] = await writeAll(key, ['off', 'on'].map(bytesFromText));
    const lease = await store.leases.grant(3600);
    await store.put(key, bytesFromText('auto'), { lease });
    const change = await planRevert(first);
    assert.match(JSON.stringify(change.consequences), /ALL later changes are lost.*auto → off/);
    await applyNow(change);
    const now = await store.get(key);
    assert.deepEqual([String(Buffer.from(now?.value ?? [])), now?.lease], ['off', lease]);
  });

  it('takes back one line of a file in a ConfigMap, and keeps a later change of a different line', async () => {
    const key = bytesFromText('/registry/configmaps/shop/web');
    const metadata = { name: 'web', namespace: 'shop' };
    const configMap = (file: string) =>
      bytesFromText(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { file } }));
    const [first] = await writeAll(key, ['a=1\nb=1\n', 'a=2\nb=1\n', 'a=2\nb=3\n'].map(configMap));
    const change = await planRevert(first);
    assert.equal(change.confirmLabel, 'Revert Change');
    assert.doesNotMatch(JSON.stringify(change.consequences), /delet/i);
    await applyNow(change);
    assert.equal(JSON.parse(String(Buffer.from((await store.get(key))?.value ?? []))).data.file, 'a=1\nb=3\n');
  });

  it('takes back a lease that the write has added or removed, and says so', async () => {
    const key = bytesFromText('/leased');
    const value = bytesFromText('same');
    const lease = await store.leases.grant(3600);
    const revertLeases = async (before: bigint, after: bigint, said: RegExp) => {
      await store.put(key, value, { lease: before });
      const { revision } = await store.put(key, value, { lease: after });
      const change = await planRevert({ key, revision, before: value, after: value, leases: [before, after] });
      assert.match(JSON.stringify(change.consequences), said);
      await applyNow(change);
      assert.equal((await store.get(key))?.lease, before);
    };
    await revertLeases(0n, lease, /no longer expires/);
    await revertLeases(lease, 0n, /DELETED when that expires/);
  });

  it('writes nothing if the key has changed since the question, is a new key, or is reverted already', async () => {
    const key = bytesFromText('/guarded');
    const [write] = await writeAll(key, ['{"a":1}', '{"a":2}'].map(bytesFromText));
    const change = await planRevert(write);
    await store.put(key, bytesFromText('{"a":1,"b":1}'));
    await rejectsWith(applyNow(change), 'key.conflict');
    assert.match((await planRevert(write)).question, /Nothing of this change is left/);
    await store.delete(key);
    assert.match((await planRevert(write)).question, /was deleted since/);
    await store.put(key, bytesFromText('{"a":2}'));
    assert.match((await planRevert(write)).question, /deleted and created again/);
  });
});
