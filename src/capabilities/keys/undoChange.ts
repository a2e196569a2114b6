import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { unlockValues } from '#core/etcd/valueLock';
import { pathText } from '#core/formats/json';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { undoChanges, undoDeletion } from '#core/restoration/undo';
import { type JournaledChange, runWithJournal } from '#core/writes/changeJournal';
import type { FormerStates } from '#core/writes/formerStates';
import { undoMove } from '#core/writes/moveKeys';
import { undoRewrite } from '#core/writes/rewriteValues';
import type { UndoOptions, UndoResult } from '#core/writes/undoResult';
import { quoted } from '#report/keyInput';
import { keysText } from '#report/messageText';
import type { ChangeOutcome, ChangeQuestion, ClusterChange } from '../clusterChange';
import { type Lines, questionOf } from '../clusterChange';
import type { AtRest } from '../encryption/shared/atRestValues';
import { valueCodec } from '../encryption/shared/connectionCodec';
import type { ClusterSource } from '../source';
import { isObjection, linesWithKeys, type Remark } from '../values/shared/remark';
import type { CheckedWrite } from '../values/shared/reviewWrites';
import { recoveryNote } from './recoveryNote';
import { connectionLine } from './shared/changeLines';
import { containerRefusal } from './shared/containerRefusal';
import { emptiedText, withoutOwnerText } from './shared/omittedObjects';
import { writesOfUndo } from './shared/plannedWrites';
import type { UndoableWrite } from './shared/undoableWrite';
import { reviewOn } from './writeGate';

/** What Undo needs from the front end. */
export interface UndoTarget {
  readonly configuration: ConnectionConfiguration;
  readonly atRest: AtRest;
  /** What earlier runs of Undo have brought back on this connection. */
  readonly states: FormerStates;
  /**
   * Returns the cluster that was written to. The question does not need it, so it is called afterwards.
   * @throws EtcdscopeError `cluster.replaced`, and the errors of connecting.
   */
  connect(): Promise<ClusterSource>;
  /** Asks whether to write despite the remarks of the review. @throws EtcdscopeError `cancelled` if the user declines. */
  confirmRemarks(lines: readonly string[]): Promise<void>;
}

/** Its level is `good` if everything was undone. Its sentence omits the error in `result.reason`. */
export interface UndoOutcome extends ChangeOutcome {
  readonly result: UndoResult;
  /** The number of keys that have their former names again. */
  readonly moved: number;
}

export interface UndoChange extends ClusterChange<UndoOutcome> {
  readonly task: string;
}

/** Returns the change that reverts a write. Its `apply` throws `revision.compacted` if the former values are gone. */
export function undoChange(target: UndoTarget, write: UndoableWrite): UndoChange {
  const { configuration, states } = target;
  const connectionId = configuration.id;
  const task = l10n.t('Undoing the last change');
  return {
    ...undoQuestion(configuration, write),
    task,
    apply: async ({ signal, writer }) => {
      const cluster = await target.connect();
      const reviewed = { ...cluster, atRest: target.atRest };
      const review = await reviewOn(reviewed, writesOfUndo(cluster.reader, write), { origin: 'former', signal });
      // Undoing the creation of a namespace or a definition deletes it.
      const created = (write.applied ?? []).filter(({ change }) => !change.before).map(({ change }) => change.key);
      const orphaning = await containerRefusal(cluster, { keys: created });
      const remarks = presentItems([...linesWithKeys(review.remarks), orphaning?.question]);
      if (remarks.length > 0) {
        await target.confirmRemarks(remarks);
      }
      const isMergeAccepted = async (merged: CheckedWrite) => {
        const found = await reviewOn(reviewed, [merged], { origin: 'former', signal });
        return found.remarks
          .filter(isObjection)
          .every(remark => review.remarks.some(each => isSameRemark(each, remark)));
      };
      // The writer compares the connection with the settings that the question has named.
      const store = unlockValues(await writer({ ...cluster, configuration }));
      const options = { states, signal, codec: valueCodec(target, connectionId), isMergeAccepted };
      const result = await runWithJournal(store, journalEntry(connectionId, write, task), () =>
        takeBack({ store, reader: cluster.reader }, write, options),
      );
      const { restored, conflicts, failed, unknown } = result;
      const isWhole = conflicts + failed + unknown === 0 && !result.reason && !result.isCancelled;
      const replaced = (write.applied ?? []).flatMap(({ change: { key, value } }) => (value ? [{ key, value }] : []));
      return {
        level: isWhole ? 'good' : 'warning',
        sentence: undoSentences(result, write, isWhole).filter(Boolean).join(' '),
        note: restored > 0 ? await recoveryNote(replaced, cluster.etcdPrefixes) : undefined,
        logLine: `Undid revision ${write.revision} on ${connectionId}: ${restored} keys, ${conflicts} conflicts`,
        result,
        moved: write.move ? restored : 0,
      };
    },
  };
}

function isSameRemark(one: Remark, other: Remark): boolean {
  const hasSameKey = one.keys.some(key => other.keys.some(each => equalBytes(each, key)));
  return hasSameKey && one.code === other.code && pathText(one.path) === pathText(other.path);
}

/**
 * Undoing a new key deletes it. What overwrites, renames or deletes is confirmed as the write itself; what brings keys
 * back is not.
 */
function undoQuestion(configuration: ConnectionConfiguration, write: UndoableWrite): ChangeQuestion {
  const applied = write.applied ?? [];
  const moved = write.move?.report.moved ?? 0;
  const copied = write.move?.request.isCopy ? moved : 0;
  const deleted = copied + applied.filter(({ change }) => change.before === undefined).length;
  const rewritten = write.rewrite?.report.changed ?? 0;
  const overwritten = rewritten + applied.filter(({ change }) => change.before && change.value).length;
  const existingKeys = deleted + overwritten + moved - copied;
  const question = questionOf(configuration, {
    question: l10n.t('Undo this change?'),
    confirmLabel: l10n.t('Undo'),
    lines: [
      connectionLine(configuration),
      write.sentence,
      deleted > 0 && l10n.t('This deletes {0}.', keysText(deleted)),
      overwritten > 0 && l10n.t('This reverts your change of {0}.', keysText(overwritten)),
    ],
    extent: { existingKeys },
  });
  return { ...question, mustType: existingKeys > 0 ? question.mustType : undefined, hasHazards: deleted > 0 };
}

/** Undoing a move again would also move keys that were there before, so it cannot be finished. */
function journalEntry(
  connectionId: string,
  { applied = [], deletedPrefix, move }: UndoableWrite,
  task: string,
): JournaledChange {
  const createsBelow = deletedPrefix ?? (move?.request.isPrefix ? move.request.from : undefined);
  const keys = applied.map(({ change: { key }, revision: modRevision = 0n }) => ({ key, modRevision }));
  return { connectionId, task, ...(createsBelow ? { createsBelow } : { keys }) };
}

async function takeBack(
  { store, reader }: { readonly store: EtcdStore; readonly reader: KeyspaceReader },
  { applied = [], deletedPrefix, deletedSample, deletionSpared, move, revision, rewrite }: UndoableWrite,
  options: UndoOptions,
): Promise<UndoResult> {
  if (rewrite) {
    return undoRewrite({ reader, store }, rewrite.request, rewrite.report, options);
  }
  if (move) {
    const { moved, outcome, reason, unknown } = await undoMove(store, move.request, move.report, options);
    const rest = Math.max(0, move.report.moved - moved - unknown.length);
    return {
      restored: moved,
      conflicts: outcome === 'done' ? rest : 0,
      failed: outcome === 'done' ? 0 : rest,
      unknown: unknown.length,
      ...(reason && { reason }),
      ...(outcome === 'cancelled' && { isCancelled: true }),
    };
  }
  return deletedPrefix
    ? undoDeletion(store, deletedPrefix, revision, { ...options, known: deletedSample, spared: deletionSpared })
    : undoChanges(store, { changes: applied }, options);
}

/** Returns what was undone. A deletion is undone by restoring the keys. */
function undoneText(restored: number, { range, applied, deletedPrefix }: UndoableWrite): string {
  const keys = restored === 1 && range.rangeEnd === undefined ? quoted(range.key) : keysText(restored);
  return deletedPrefix || applied?.every(({ change }) => change.value === undefined)
    ? l10n.t('Restored {0}.', keys)
    : l10n.t('Undid the change to {0}.', keys);
}

function undoSentences(result: UndoResult, write: UndoableWrite, isWhole: boolean): Lines {
  const { restored, conflicts, gone = 0, unknown, firstConflict, leftToKubernetes = 0, emptied = [] } = result;
  const again = result.reason && l10n.t('To finish, run Undo Last Change again.');
  return [
    restored > 0 && undoneText(restored, write),
    restored + unknown === 0 && (isWhole ? l10n.t('There was nothing left to undo.') : l10n.t('Nothing was undone.')),
    unknown > 0 &&
      l10n.t('It is unknown whether the change to {0} was undone: the cluster did not confirm it.', keysText(unknown)),
    conflicts > 0 && conflictSentence(conflicts, gone, firstConflict),
    unreachedSentence(result),
    result.withoutOwner && withoutOwnerText(result.withoutOwner, again),
    emptied.length > 0 && emptiedText(emptied),
    leftToKubernetes > 0 &&
      l10n.t(
        'Not written, because Kubernetes creates them again itself or would delete them again: {0}.',
        keysText(leftToKubernetes),
      ),
  ];
}

/** Says what happened to the other keys. After an early end, their number is unknown. */
function unreachedSentence({ restored, unknown, failed, reason, isCancelled }: UndoResult): string | undefined {
  if (isCancelled) {
    return l10n.t('You cancelled it, so the other keys were not changed. To continue, run Undo Last Change again.');
  }
  if (reason) {
    return restored + unknown > 0 ? l10n.t('The other keys were not changed.') : undefined;
  }
  return failed > 0 ? l10n.t('Not restored: {0}. A lease may have expired.', keysText(failed)) : undefined;
}

/** @param gone The number of keys that no longer exist. */
function conflictSentence(conflicts: number, gone: number, first: Uint8Array | undefined): string {
  if (first && conflicts === 1) {
    return gone > 0
      ? l10n.t('{0} no longer exists.', quoted(first))
      : l10n.t('{0} was written again in the meantime, so it was left as it is.', quoted(first));
  }
  return gone > 0
    ? l10n.t('Left as they are, because they were written again or no longer exist: {0}.', keysText(conflicts))
    : l10n.t('Left as they are, because they were written again in the meantime: {0}.', keysText(conflicts));
}
