import assert from 'node:assert/strict';
import { deletedCapability } from '#capabilities/recovery/deleted/listDeletedCapability';
import { clusterSource } from '#capabilities/source';
import { emptyBytes } from '#core/base/bytes';
import { HeldStates } from '#core/keyspace/heldStates';
import { withEtcd } from '#test/support/etcd/index';
import { runToAnswer } from '#test/support/runInTest';

const aboutEarlierDeletions = /revision 1\b|before that|Deletions before|write-ahead log/i;

it('Deleted sends the user to the write-ahead log only after a compaction', () =>
  withEtcd({}, async ({ etcd, open }) => {
    const source = clusterSource({ id: 'a', name: 'lab', endpoints: etcd.endpoints }, await open());
    const readReports = async () => {
      const selection = { prefix: emptyBytes };
      const tab = {
        selection,
        files: [],
        unopened: [],
        cluster: undefined,
        held: new HeldStates(1024),
        earlier: undefined,
      };
      const answers = [
        await runToAnswer(deletedCapability, source, {}),
        await runToAnswer(deletedCapability, source, { text: 'nothing' }),
        await runToAnswer(deletedCapability, source, { tab }, { medium: 'tab' }),
      ];
      return answers.map(({ report }) => JSON.stringify([report.verdict, report.sections]));
    };
    await etcd.etcdctl(['put', '/app/config', 'on']);
    const withoutDeletions = await readReports();
    await etcd.etcdctl(['put', '/registry/events/shop/web', 'routine']);
    await etcd.etcdctl(['del', '/registry/events/shop/web']);
    for (const text of [...withoutDeletions, ...(await readReports())]) {
      assert.doesNotMatch(text, aboutEarlierDeletions);
    }
    await etcd.etcdctl(['put', '/app/config', 'off']);
    await etcd.etcdctl(['compact', '5']);
    for (const text of await readReports()) {
      assert.match(text, /Copy it soon.*Copy the Write-Ahead Log/);
    }
  }));
