import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type Lines, questionOf } from '../../capabilities/clusterChange';
import { valueCodec } from '../../capabilities/encryption/atRest/connectionCodec';
import { recoveryNote } from '../../capabilities/keys';
import { connectionLine } from '../../capabilities/keys/changeLines';
import { emptiedText, withoutOwnerText } from '../../capabilities/keys/omittedObjects';
import { writesOfUndo } from '../../capabilities/keys/plannedWrites';
import { isObjectKey } from '../../capabilities/values/documentFormat';
import { hasCode, throwIfUnexpected } from '../../core/base/errors';
import { prefixRange } from '../../core/base/keyValue';
import type { EtcdStore } from '../../core/etcd';
import { readPast } from '../../core/keyspace/readKey';
import { type JournaledChange, journaled } from '../../core/writes/changeJournal';
import { undoMove } from '../../core/writes/moveKeys';
import { undoRewrite } from '../../core/writes/rewriteValues';
import { type UndoOptions, type UndoResult, undoChanges, undoDeletion } from '../../core/writes/undo';
import { commands } from '../../manifest/commands';
import type { ConnectionConfiguration } from '../../report/connectionConfiguration';
import { errorSentence } from '../../report/errors/errorSentences';
import { quoted } from '../../report/keyInput';
import { keysText, shortened } from '../../report/messageText';
import { liveStore, readableReader } from '../shared/connections/connectedSource';
import { etcdPrefixesOf } from '../shared/connections/connection';
import { showInformationMessage, showWarningMessage, withCancellableProgress } from '../shared/dialogs/dialogs';
import { connectionOfActiveTab } from '../shared/panels/openTabs';
import type { Services } from '../shared/services';
import { selectedTarget } from '../shared/targets/commandTarget';
import { confirmed, requireGeneration } from '../shared/writes/clusterChanges';
import { confirmHazards } from '../shared/writes/confirmHazards';
import type { RecentWrite, RecentWrites } from '../shared/writes/recentWrites';
import { untilSettled } from '../shared/writes/settleWrites';
import { isAllSaved } from '../shared/writes/unsavedKey';
import { followKeys } from './followEditors';

/**
 * Undoes the write whose message offered it, or the last one. The latter can be long ago, so the user sees which one it is before anything is
 * written. The key binding of the etcd view passes `focused`: then it is the last one of the connection whose row has the focus.
 */
export async function undoLastChange(services: Services, given: unknown): Promise<void> {
  const { connections, log } = services;
  const recentWrites = await services.recentWrites();
  const isLast = given === undefined || given === 'focused';
  const chosen = isLast ? await lastWrite(services, recentWrites, given === 'focused') : (given as RecentWrite);
  if (chosen?.isPending) {
    void showInformationMessage(
      l10n.t(
        'It is not known yet whether the last change went through: {0}. You can undo it as soon as the cluster responds.',
        chosen.sentence,
      ),
    );
    return;
  }
  const write = recentWrites.take(chosen);
  if (!write) {
    if (!isLast) {
      void showInformationMessage(l10n.t('Undo has already run for this change.'));
    }
    return;
  }
  const { connectionId, range, revision } = write;
  const configuration = connections.find(connectionId)?.configuration;
  if (!configuration) {
    void showInformationMessage(l10n.t('The last change cannot be undone: its connection was removed.'));
    return;
  }
  const places = write.applied?.map(({ change: { key } }) => ({ key })) ?? [range];
  if (!isAllSaved(connectionId, places) || !(await isConfirmed(configuration, write, isLast))) {
    // It can still be undone.
    recentWrites.add(write);
    return;
  }
  const result = await runUndo(services, recentWrites, write);
  const isWhole = result.conflicts + result.failed + result.unknown === 0 && !result.reason && !result.isCancelled;
  if (!isWhole) {
    keepRest(recentWrites, write, result);
  }
  log.info(`Undid revision ${revision} on ${connectionId}: ${result.restored} keys, ${result.conflicts} conflicts`);
  await reportUndo(services, write, result, isWhole);
}

async function runUndo(services: Services, recentWrites: RecentWrites, write: RecentWrite): Promise<UndoResult> {
  const { connections, keyChanges } = services;
  const { connectionId, generation, range } = write;
  try {
    const store = await liveStore(connections, connectionId);
    // Connecting shows whether this is still the cluster that was written to.
    requireGeneration(connections, connectionId, generation);
    const title = l10n.t('Undoing the last change');
    const states = recentWrites.statesOf(connectionId);
    await untilSettled(connectionId, store);
    const writes = writesOfUndo(await readableReader(connections, connectionId), write);
    await withCancellableProgress(title, (_report, signal) =>
      confirmHazards(services, connectionId, writes, { signal }),
    );
    return await withCancellableProgress(title, (_report, signal) =>
      journaled(store, journalOf(write, title), () => takeBack(services, store, write, { states, signal })),
    );
  } catch (error) {
    if (!hasCode(error, 'cluster.replaced', 'revision.compacted')) {
      // It can be tried again: keys that are already restored are left alone.
      recentWrites.add(write);
    }
    throw error;
  } finally {
    keyChanges.fire({ connectionId, ...range });
    if (write.move) {
      keyChanges.fire({ connectionId, ...prefixRange(write.move.request.from) });
    }
  }
}

/** Offers what was not undone as a change that can be undone later. */
function keepRest(recentWrites: RecentWrites, write: RecentWrite, result: UndoResult): void {
  const isToContinue = result.isCancelled || (result.reason && result.withoutOwner);
  if (result.restored > 0 || isToContinue || !write.isRest) {
    // The former values are not lost: the user can remove what is in the way. Other changes come first, and nothing is offered for ever.
    const moved = Math.max(0, (write.move?.report.moved ?? 0) - result.restored);
    const { rewrite } = write;
    const changed = Math.max(0, (rewrite?.report.changed ?? 0) - result.restored);
    const rest: RecentWrite = {
      ...write,
      ...(rewrite && { rewrite: { ...rewrite, report: { ...rewrite.report, changed } } }),
      ...(result.left && { applied: result.left }),
      ...(write.move && { move: { ...write.move, report: { ...write.move.report, moved } } }),
      isRest: true,
    };
    recentWrites.addRest(write, rest, isToContinue ? 'first' : 'last');
  }
}

async function reportUndo(services: Services, write: RecentWrite, result: UndoResult, isWhole: boolean): Promise<void> {
  const { connections } = services;
  const { connectionId } = write;
  const show = isWhole ? showInformationMessage : showWarningMessage;
  const reason = result.reason && errorSentence(result.reason, connections);
  const replaced = (write.applied ?? []).flatMap(({ change: { key, value } }) => (value ? [{ key, value }] : []));
  const note =
    result.restored > 0 ? await recoveryNote(replaced, etcdPrefixesOf(connections, connectionId)) : undefined;
  const sentences = sentencesOf(result, write, isWhole);
  void services.journal().then(journal => journal.did(connectionId, sentences.filter(Boolean).join(' ')));
  const key = result.conflicts === 1 && !result.gone ? result.firstConflict : undefined;
  const isObject = key !== undefined && isObjectKey(key, etcdPrefixesOf(connections, connectionId));
  const advice = isObject ? await conflictAdvice(services, write, key) : [];
  const message = [...sentences, ...advice, note, reason].filter(Boolean).join(' ');
  void show(message, ...(isObject ? [l10n.t('Show History')] : [])).then(
    answer => answer && vscode.commands.executeCommand(commands.showHistory, { connectionId, key }),
  );
}

async function conflictAdvice({ connections }: Services, write: RecentWrite, key: Uint8Array): Promise<Lines> {
  const former = await liveStore(connections, write.connectionId)
    .then(store => readPast(store, key, { revision: write.revision - 1n, keysOnly: true }))
    .catch(throwIfUnexpected);
  return [
    typeof former === 'object' && l10n.t('You can restore the former revision from the history.'),
    former === 'compacted' &&
      l10n.t('Earlier revisions were compacted. A snapshot or a write-ahead log can have them.'),
  ];
}

/**
 * Returns the last write of the connection that the user works with. Says so if there is none.
 * @param isFocused True for that of the focused row only. Otherwise, it is the last write of the window if this connection has none.
 */
async function lastWrite(
  services: Services,
  recentWrites: RecentWrites,
  isFocused: boolean,
): Promise<RecentWrite | undefined> {
  const { connections, selection } = services;
  const [focused] = (isFocused && (await selection.focused?.())) || [];
  const connectionId = isFocused ? undefined : connectionOfActiveTab();
  const row = focused ?? (connectionId === undefined ? selectedTarget(services) : { connectionId });
  const found = (row && recentWrites.newest(row.connectionId)) ?? (isFocused ? undefined : recentWrites.newest());
  if (!found) {
    const name = isFocused && row && connections.find(row.connectionId)?.configuration.name;
    void showInformationMessage(
      name
        ? l10n.t("There is no change to undo on '{0}'. Only those of this window can be undone.", shortened(name))
        : l10n.t('There is no change to undo. Only those of this window can be undone.'),
    );
  }
  return found;
}

/** Undoing a new key deletes it. What overwrites, renames or deletes is confirmed as the write itself; what brings keys back is not. */
async function isConfirmed(
  configuration: ConnectionConfiguration,
  write: RecentWrite,
  isOfPalette: boolean,
): Promise<boolean> {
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
  const mustType = existingKeys > 0 ? question.mustType : undefined;
  return (await confirmed({ ...question, mustType }, { skipsDialog: !isOfPalette && deleted === 0 })) !== undefined;
}

/** Undoing a move again would also move keys that were there before, so it cannot be finished. */
function journalOf({ connectionId, applied = [], deletedPrefix, move }: RecentWrite, task: string): JournaledChange {
  const createsBelow = deletedPrefix ?? (move?.request.isPrefix ? move.request.from : undefined);
  const keys = applied.map(({ change: { key }, revision: modRevision = 0n }) => ({ key, modRevision }));
  return { connectionId, task, ...(createsBelow ? { createsBelow } : { keys }) };
}

async function takeBack(
  services: Services,
  store: EtcdStore,
  write: RecentWrite,
  given: UndoOptions,
): Promise<UndoResult> {
  const { connectionId, applied = [], deletedPrefix, move, revision, rewrite } = write;
  if (rewrite) {
    const reader = await readableReader(services.connections, connectionId);
    return undoRewrite({ reader, store }, rewrite.request, rewrite.report, given);
  }
  const options = { ...given, codec: valueCodec(services, connectionId) };
  if (move) {
    const { from, to } = move.request;
    const back = { ...move.request, from: to, to: from };
    const { moved, outcome, reason, unknown } = await followKeys(connectionId, back, () =>
      undoMove(store, move.request, move.report, options),
    );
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
    ? undoDeletion(store, deletedPrefix, revision, {
        ...options,
        known: write.deletedSample,
        spared: write.deletionSpared,
      })
    : undoChanges(store, { changes: applied }, options);
}

/** Returns what was undone. A deletion is undone by restoring the keys. */
function undoneText(restored: number, { range, applied, deletedPrefix }: RecentWrite): string {
  const keys = restored === 1 && range.rangeEnd === undefined ? quoted(range.key) : keysText(restored);
  return deletedPrefix || applied?.every(({ change }) => change.value === undefined)
    ? l10n.t('Restored {0}.', keys)
    : l10n.t('Undid the change to {0}.', keys);
}

function sentencesOf(result: UndoResult, write: RecentWrite, isWhole: boolean): Lines {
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
