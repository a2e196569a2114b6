/** The rows of Undo: the reverse of a write, as it was made. */

import * as l10n from '@vscode/l10n';
import { concatBytes } from '#core/base/bytes';
import type { CallOptions, KeyValue } from '#core/base/keyValue';
import { type KeyspaceReader, readerAtRevision } from '#core/keyspace/keyspaceReader';
import { undoOf } from '#core/restoration/undo';
import { type PlannedChange, withCurrentStates } from '#core/writes/changePlan';
import { joinPages, keyOrPrefix, keyPagesBelow, keyPagesOf } from '#core/writes/keyPages';
import { isSpared } from '#core/writes/sparedKeys';
import { type KeyPlan, planOf } from './plans/keyPlan';
import type { ChangedCluster } from './shared/changedCluster';
import type { UndoableWrite } from './shared/undoableWrite';

/** Undo compares the keys with the cluster only when it writes, so it can leave some of these rows out. */
export function undoPlan(cluster: ChangedCluster, write: UndoableWrite): KeyPlan {
  const { applied = [], move, rewrite } = write;
  const inexactReason = l10n.t('Undo leaves out what other clients have changed since.');
  const plan = { cluster, inexactReason, findsConflictsLater: true };
  if (move) {
    return { ...plan, count: move.report.moved, pages: options => movedBack(cluster.reader, write, move, options) };
  }
  if (rewrite) {
    const pages = (options: CallOptions) => rewrittenBack(cluster.reader, write, rewrite, options);
    return { ...plan, count: rewrite.report.changed, pages };
  }
  const { deletedPrefix, deletedCount = 0 } = write;
  if (deletedPrefix) {
    return {
      ...plan,
      count: deletedCount,
      pages: options => createdAgain(cluster.reader, write, deletedPrefix, options),
    };
  }
  return { ...planOf(cluster, undoOf({ changes: applied }).changes), ...plan };
}

type Pages = AsyncGenerator<readonly PlannedChange[]>;

async function* movedBack(
  reader: KeyspaceReader,
  { revision }: UndoableWrite,
  { request, report }: NonNullable<UndoableWrite['move']>,
  { signal }: CallOptions,
): Pages {
  const { from, to, isPrefix, isCopy } = request;
  const reverse = (state: KeyValue): PlannedChange => {
    const { key, value, lease } = state;
    return isCopy
      ? { key, lease, before: state }
      : { key: concatBytes(from, key.subarray(to.length)), value, lease, movedFrom: state };
  };
  for await (const page of keyPagesOf(reader, keyOrPrefix(to, isPrefix), { revision, signal })) {
    yield page.filter(({ modRevision }) => report.revisions.has(modRevision)).map(reverse);
  }
}

async function* rewrittenBack(
  reader: KeyspaceReader,
  { revision }: UndoableWrite,
  { request, report }: NonNullable<UndoableWrite['rewrite']>,
  { signal }: CallOptions,
): Pages {
  const pages = keyPagesOf(reader, request, { revision: request.revision, signal });
  for await (const page of joinPages(pages)) {
    const changes: PlannedChange[] = [];
    for await (const [former, before] of withCurrentStates(readerAtRevision(reader, revision), page, { signal })) {
      if (before && report.revisions.has(before.modRevision)) {
        changes.push({ key: former.key, value: former.value, lease: former.lease, before });
      }
    }
    yield changes;
  }
}

async function* createdAgain(
  reader: KeyspaceReader,
  { revision, deletionSpared }: UndoableWrite,
  prefix: Uint8Array,
  { signal }: CallOptions,
): Pages {
  for await (const page of keyPagesBelow(reader, prefix, { revision: revision - 1n, signal })) {
    yield page
      .filter(({ key }) => !isSpared(key, deletionSpared))
      .map(({ key, value, lease }) => ({ key, value, lease }));
  }
}
