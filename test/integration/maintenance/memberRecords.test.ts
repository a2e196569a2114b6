import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { openEtcd } from '#core/etcd/openEtcd';
import { collectMembers } from '#core/health/collectMembers';
import { checkEtcdUpgrade } from '#core/operations/checkEtcdUpgrade';
import { readMemberRecords } from '#core/operations/memberRecords';
import { startEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('the members in the database of each member @oldEtcd', () => {
  it('are read from a snapshot of each, which is deleted, and agree in a healthy cluster', async () => {
    const folder = temporaryFolder();
    const etcd = await startEtcd({ members: 3 });
    const store = await openEtcd({ endpoints: etcd.endpoints });
    try {
      const path = join(folder, 'snapshot.db');
      const seen = new Set<string>();
      const records = await readMemberRecords(store, path, { onProgress: (_share, source) => seen.add(source) });
      assert.equal(existsSync(path), false);
      const facts = await collectMembers(store, { isBrief: true });
      const names = facts.members.map(({ name }) => name).sort();
      assert.deepEqual(records.map(({ source }) => source).sort(), names);
      assert.deepEqual([...seen].sort(), names);
      assert.deepEqual(
        records.map(({ members }) => members.map(({ name }) => name).sort()),
        [names, names, names],
      );
      const { obstacles } = checkEtcdUpgrade(facts, { to: '3.6', records });
      assert.ok(!obstacles.some(({ id }) => id === 'records'));
    } finally {
      store.close();
      await etcd.stop();
    }
  });
});
