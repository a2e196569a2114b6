import assert from 'node:assert/strict';
import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { type DeletedKey, deletedKeys } from '#core/keyspace/deletedKeys';
import { carryOutRestoration, planRestoration } from '#core/restoration/restoration';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { plainCodec } from '#core/writes/valueCodec';
import { startEtcd } from '#test/support/etcd/index';
import { rejectsWith } from '#test/support/etcd/rejectsWith';

const prefix = '/registry/configmaps/';
const objects = 150;
const valueNumber = (index: number) =>
  JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `c${index}`, namespace: 'shop' } });

describe('values in unused parts of a database @oldEtcd', function () {
  this.timeout(120_000);

  it('are listed after a compaction, and can be restored', async () => {
    const etcd = await startEtcd();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    try {
      for (let index = 0; index < objects; index++) {
        await store.put(bytesFromText(`${prefix}shop/c${index}`), bytesFromText(valueNumber(index)));
      }
      await store.put(bytesFromText('/kept'), bytesFromText('old'));
      await store.put(bytesFromText('/kept'), bytesFromText('new'));
      const answer = await etcd.etcdctl(['del', '--prefix', prefix, '--write-out=json']);
      await etcd.etcdctl(['compact', '--physical', String(JSON.parse(answer).header.revision)]);
      await etcd.members[0]?.terminate();
      // The server writes to unused pages as soon as it starts again.
      const file = join(etcd.members[0]?.dataDirectory ?? '', 'copy.db');
      await copyFile(join(etcd.members[0]?.dataDirectory ?? '', 'member/snap/db'), file);
      const snapshot = await openSnapshot(file);
      try {
        const history = await snapshot.deletions(bytesFromText(''));
        assert.equal(history.deletions.length, 0, 'the history no longer has them');
        const { deletions, isComplete } = await snapshot.remnants(bytesFromText(prefix));
        assert.ok(isComplete);
        // The server may need some of the pages before it ends.
        assert.ok(deletions.length > objects / 2, `${deletions.length}`);
        assert.equal((await snapshot.remnants(bytesFromText('/kept'))).deletions.length, 0, 'it still exists');
        const found: DeletedKey[] = [];
        for await (const key of deletedKeys(snapshot, deletions)) {
          found.push(key);
        }
        assert.equal(found.length, deletions.length);
        await etcd.restart();
        const former = found.map(({ key, leftRevision }) => ({ key, revision: leftRevision, expectedModRevision: 0n }));
        const source = { reader: snapshot, codec: plainCodec };
        const restoration = await planRestoration(source, store, former);
        await carryOutRestoration(source, store, restoration);
        const { keyValues } = await store.range({
          key: bytesFromText(prefix),
          rangeEnd: bytesFromText('/registry/configmaps0'),
        });
        assert.equal(keyValues.length, found.length);
        for (const { key, value } of keyValues) {
          const name = textFromBytes(key)?.split('/').at(-1) ?? '';
          assert.match(textFromBytes(value) ?? '', new RegExp(`"name":"${name}"`));
        }
        const last = former.at(-1);
        assert.ok(last);
        const name = `"name":"${textFromBytes(last.key)?.split('/').at(-1)}"`;
        const overwritten = name.replace('name', 'eman');
        await writeFile(file, (await readFile(file, 'latin1')).replaceAll(name, overwritten), 'latin1');
        await rejectsWith(snapshot.range(last), 'snapshot.changed', { path: file, change: 'inUse' });
      } finally {
        await snapshot.close();
      }
    } finally {
      store.close();
      await etcd.stop();
    }
  });
});
