import assert from 'node:assert/strict';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { restoreGuideCapability } from '#capabilities/backups/restoreGuide/restoreGuideCapability';
import { saveSnapshotCapability } from '#capabilities/backups/save/saveSnapshotCapability';
import type { ClusterChange } from '#capabilities/clusterChange';
import { membersCapability } from '#capabilities/health/members/membersCapability';
import { freeSpaceCapability } from '#capabilities/maintenance/operations/freeSpaceCapability';
import {
  addMemberCapability,
  promoteMemberCapability,
  removeMemberCapability,
} from '#capabilities/maintenance/operations/memberCapabilities';
import {
  compactCapability,
  defragmentCapability,
  disarmCapability,
  moveLeaderCapability,
} from '#capabilities/maintenance/operations/stepCapabilities';
import type { ClusterSource } from '#capabilities/source';
import { bytesFromText } from '#core/base/bytes';
import { writerKey } from '#core/etcd/writerKey';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { openClusterSource } from '#sources/openCluster';
import { openFileSource } from '#sources/openFileSource';
import { applyNow } from '#test/support/applyNow';
import { fillQuota, type RunningEtcd, rejectsWith, startEtcd } from '#test/support/etcd/index';
import { runToResult } from '#test/support/runInTest';
import { temporaryFolder } from '#test/support/temporaryFolder';

const key = bytesFromText('/key');

describe('operations as capabilities', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let source: Awaited<ReturnType<typeof openClusterSource>>;
  let folder: string;

  before(async () => {
    folder = temporaryFolder();
    etcd = await startEtcd({ members: 3, quota: 16 * 1024 * 1024 });
    source = await openClusterSource({ id: 'lab', name: 'lab', endpoints: etcd.endpoints });
  });
  after(async () => {
    await source.close();
    await etcd.stop();
  });

  const apply = async (change: ClusterChange, signal?: AbortSignal) =>
    (await applyNow(change, { signal })) ?? assert.fail(change.question);
  const members = () => runToResult(membersCapability, source, {});
  const follower = async () => (await members()).view.members.find(({ role }) => role === 'follower') ?? assert.fail();
  const write = async () => {
    await source.store[writerKey].put(key, key);
    return (await source.store.range({ key })).revision;
  };

  it('compact plans without writing, and then removes exactly the history before a revision', async () => {
    const first = await write();
    const second = await write();
    await write();
    const change = await runToResult(compactCapability, source, { revision: Number(second) });
    assert.deepEqual([change.question, change.mustType], ["Compact 'lab'?", undefined]);
    assert.match((await apply(change, AbortSignal.abort())).sentence, /^Canceled after 0 of 1 steps/);
    await source.store.range({ key, revision: first });
    assert.equal((await apply(change)).level, 'good');
    await rejectsWith(source.store.range({ key, revision: first }), 'revision.compacted');
    await source.store.range({ key, revision: second });
    assert.equal((await runToResult(compactCapability, source, { revision: Number(first) })).apply, undefined);
  });

  it('refuse an input that does not fit the cluster', async () => {
    for (const [input, reason] of [
      [{}, 'history'],
      [{ revision: 1, keepMinutes: 0 }, 'history'],
      [{ revision: 1e9 }, 'futureRevision'],
    ] as const) {
      await rejectsWith(runToResult(compactCapability, source, input), 'operation.badInput', { reason });
    }
    await rejectsWith(runToResult(defragmentCapability, source, { member: 'other' }), 'operation.badInput', {
      reason: 'noMember',
    });
  });

  it('require the name of a production connection', async () => {
    const production: ClusterSource = { ...source, configuration: { ...source.configuration, production: true } };
    assert.equal((await runToResult(defragmentCapability, production, {})).mustType, 'lab');
  });

  it('move the leadership to a member, and defragment one', async () => {
    const { name, id } = await follower();
    const moved = await apply(await runToResult(moveLeaderCapability, source, { member: name }));
    assert.deepEqual(moved, { level: 'good', sentence: `${name} is the leader.` });
    assert.equal((await members()).facts.leader?.toString(16), id);
    const other = await follower();
    const { sentence } = await apply(await runToResult(defragmentCapability, source, { member: other.id }));
    assert.ok(sentence.startsWith(`Defragmented ${other.name} in `), sentence);
  });

  it('show the alarm of a full cluster, refuse to disarm it, and free the space', async () => {
    assert.equal((await runToResult(disarmCapability, source, {})).question, 'No NOSPACE alarm is active.');
    await fillQuota(source.store[writerKey]);
    assert.match(membersCapability.report(await members()).verdict.sentence, /^NOSPACE alarm/);
    await rejectsWith(runToResult(disarmCapability, source, {}), 'operation.stopped', { reason: 'aboveQuota' });
    const change = await runToResult(freeSpaceCapability, source, { keepMinutes: 0 });
    assert.match(markdownOfReport(freeSpaceCapability.report(change)), /Out of space[\s\S]+Compact to revision/);
    await rejectsWith(write(), 'cluster.noSpace');
    assert.match((await apply(change)).sentence, /^Freed .+ Writes work\./);
    await write();
  });

  it('save a snapshot without replacing a file, and plan its restore', async () => {
    const file = join(folder, 'backup.db');
    await writeFile(file, 'earlier');
    await rejectsWith(runToResult(saveSnapshotCapability, source, { file }), 'snapshot.notSaved', { reason: 'exists' });
    assert.deepEqual([await readdir(folder), await readFile(file, 'utf8')], [['backup.db'], 'earlier']);
    const { saved } = await runToResult(saveSnapshotCapability, source, { file, overwrite: true });
    assert.equal((await readFile(file)).length, saved.size);
    const snapshot = await openFileSource(file);
    const input = { system: 'systemd', cluster: 'lab' } as const;
    const plan = await runToResult(restoreGuideCapability, snapshot, input, { openSource: async () => source }).finally(
      snapshot.close,
    );
    assert.match(restoreGuideCapability.report(plan).verdict.sentence, /^'lab' still works/);
  });

  it('plan a replacement, a member that votes at once, and the removal of a member that is gone', async () => {
    const actions = ({ effects = [] }: ClusterChange) => effects.map(({ action }) => action).join(' ');
    const added = { name: 'new', peerUrls: 'http://127.0.0.1:9' };
    const { name } = await follower();
    const replacement = await runToResult(addMemberCapability, source, { ...added, replaces: name });
    assert.equal(replacement.question, `Replace ${name} in 'lab'?`);
    assert.equal(actions(replacement), 'addMember awaitMember promoteMember removeMember');
    const voter = await runToResult(addMemberCapability, source, { ...added, voting: true });
    assert.equal(actions(voter), 'addMember awaitMember');
    const gone = await runToResult(removeMemberCapability, source, { member: '0x1' });
    assert.equal(gone.question, 'The member is no longer in the cluster');
  });

  it('report what prevents a change of the members as bad, and remove a member', async () => {
    const { name } = await follower();
    const promotion = await runToResult(promoteMemberCapability, source, { member: name });
    assert.deepEqual([promotion.apply, promoteMemberCapability.report(promotion).verdict.level], [undefined, 'bad']);
    const { sentence } = await apply(await runToResult(removeMemberCapability, source, { member: name }));
    assert.match(sentence, /^Done\./);
    assert.equal((await members()).facts.members.length, 2);
  });
});
