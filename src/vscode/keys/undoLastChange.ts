import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { ChangeOutcome, Lines } from '#capabilities/clusterChange';
import { type UndoChange, type UndoOutcome, undoChange, undoPlan } from '#capabilities/keys/index';
import type { ClusterSource } from '#capabilities/source';
import { isObjectKey } from '#capabilities/values/shared/documentFormat';
import { isRecord, presentItems } from '#core/base/collections';
import { hasCode, throwIfUnexpected } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import type { UndoResult } from '#core/writes/undoResult';
import { commands } from '#manifest/commands';
import { errorSentence } from '#report/errors/errorSentences';
import { shortened } from '#report/messageText';
import { connectedCluster, liveStore } from '../shared/connections/connectedSource';
import { etcdPrefixesOf } from '../shared/connections/connection';
import { showInformationMessage, showWarningMessage, withCancellableProgress } from '../shared/dialogs/dialogs';
import { connectionOfActiveTab } from '../shared/panels/openTabs';
import type { Services } from '../shared/services';
import { selectedTarget } from '../shared/targets/commandTarget';
import { reviewAndApply } from '../shared/writes/confirmAndApply';
import {
  askInDialog,
  askToApply,
  type ConfirmedChange,
  clusterToChange,
  requireGeneration,
} from '../shared/writes/confirmChange';
import { confirmRemarks } from '../shared/writes/confirmObjection';
import type { RecentWrite, RecentWrites } from '../shared/writes/recentWrites';
import { untilSettled } from '../shared/writes/settleWrites';
import { isAllSaved } from '../shared/writes/unsavedKey';
import { followKeys } from './followEditors';

/**
 * Undoes the write whose message offered it, or the last one. The latter can be long ago, so the user sees which one it
 * is before anything is written. The key binding of the etcd view passes `focused`: then it is the last one of the
 * connection whose row has the focus.
 * @param options See {@link UndoOptions}.
 */
export async function undoLastChange(
  services: Services,
  given: unknown,
  options?: unknown,
): Promise<UndoOutcome | undefined> {
  const { atRest, connections, log } = services;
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
    return undefined;
  }
  const write = recentWrites.take(chosen);
  if (!write) {
    if (!isLast) {
      void showInformationMessage(l10n.t('Undo has already run for this change.'));
    }
    return undefined;
  }
  const { connectionId, range } = write;
  const configuration = connections.find(connectionId)?.configuration;
  if (!configuration) {
    void showInformationMessage(l10n.t('The last change cannot be undone: its connection was removed.'));
    return undefined;
  }
  const places = write.applied?.map(({ change: { key } }) => ({ key })) ?? [range];
  const connect = () => connectToWritten(services, write);
  const states = recentWrites.statesOf(connectionId);
  const change = undoChange(
    { configuration, atRest, states, connect, confirmRemarks: lines => confirmRemarks(configuration, lines) },
    write,
  );
  const { isQuiet = false, isReviewed = false } = isRecord(options) ? (options as UndoOptions) : {};
  const review = l10n.t('Review Changes…');
  const answer =
    isAllSaved(connectionId, places) && (await askInDialog(change, { skipsDialog: !isLast, isReviewed }, [review]));
  const start = answer === change.confirmLabel && (await askToApply(services, change, { isReviewed: true }));
  if (!start) {
    // It can still be undone.
    recentWrites.add(write);
    return answer === review ? reviewUndo(services, write, change) : undefined;
  }
  const outcome = await runUndo(services, write, change.task, start);
  if (outcome.level !== 'good') {
    keepRest(recentWrites, write, outcome.result);
  }
  if (outcome.logLine) {
    log.info(outcome.logLine);
  }
  if (isReviewed) {
    return outcome;
  }
  void services.journal().then(journal => journal.did(connectionId, outcome.sentence));
  if (outcome.level !== 'good' || !isQuiet) {
    await reportUndo(services, write, outcome);
  }
  return outcome;
}

interface UndoOptions {
  /** True if the caller shows a good outcome itself. */
  readonly isQuiet?: boolean;
  /** True if the page Review Changes has asked. It also records and shows the outcome. */
  readonly isReviewed?: boolean;
}

/** Shows the rows of Undo on the page Review Changes. The write can be undone in other ways while the page is open. */
async function reviewUndo(services: Services, write: RecentWrite, change: UndoChange): Promise<undefined> {
  const cluster = await clusterToChange(services, write.connectionId);
  requireGeneration(services.connections, write.connectionId, write.generation);
  const apply = async (): Promise<ChangeOutcome> => {
    const outcome = await undoLastChange(services, write, { isReviewed: true });
    const reason = outcome?.result.reason && errorSentence(outcome.result.reason, services.connections);
    const sentence = presentItems([outcome?.sentence ?? l10n.t('Nothing was undone.'), reason]).join(' ');
    return { level: outcome?.level ?? 'warning', sentence, note: outcome?.note };
  };
  // Undo itself asks for what must be typed.
  await reviewAndApply(
    services,
    cluster,
    { ...change, mustType: undefined, plan: undoPlan(cluster, write), apply },
    {},
  );
  return undefined;
}

/** Connecting shows whether this is still the cluster that was written to. */
async function connectToWritten(
  { connections }: Services,
  { connectionId, generation }: RecentWrite,
): Promise<ClusterSource> {
  const cluster = await connectedCluster(connections, connectionId);
  requireGeneration(connections, connectionId, generation);
  return cluster;
}

async function runUndo(
  services: Services,
  write: RecentWrite,
  task: string,
  start: ConfirmedChange<UndoOutcome>,
): Promise<UndoOutcome> {
  const { keyChanges } = services;
  const { connectionId, range, move } = write;
  const undo = () => withCancellableProgress(task, (_report, signal) => start({ signal }));
  try {
    const { store } = await connectToWritten(services, write);
    await untilSettled(connectionId, store);
    if (!move) {
      return await undo();
    }
    const back = { ...move.request, from: move.request.to, to: move.request.from };
    return await followKeys(services, connectionId, back, undo);
  } catch (error) {
    if (!hasCode(error, 'cluster.replaced', 'revision.compacted')) {
      // It can be tried again: keys that are already restored are left alone.
      (await services.recentWrites()).add(write);
    }
    throw error;
  } finally {
    keyChanges.fire({ connectionId, ...range });
    if (move) {
      keyChanges.fire({ connectionId, ...prefixRange(move.request.from) });
    }
  }
}

/** Offers what was not undone as a change that can be undone later. */
function keepRest(recentWrites: RecentWrites, write: RecentWrite, result: UndoResult): void {
  const isToContinue = result.isCancelled || (result.reason && result.withoutOwner);
  if (result.restored > 0 || isToContinue || !write.isRest) {
    // The former values are not lost: the user can remove what is in the way. Other changes come first, and nothing is
    // offered for ever.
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

async function reportUndo(
  services: Services,
  write: RecentWrite,
  { level, sentence, note, result }: UndoOutcome,
): Promise<void> {
  const { connections } = services;
  const { connectionId } = write;
  const show = level === 'good' ? showInformationMessage : showWarningMessage;
  const reason = result.reason && errorSentence(result.reason, connections);
  const key = result.conflicts === 1 && !result.gone ? result.firstConflict : undefined;
  const isObject = key !== undefined && isObjectKey(key, etcdPrefixesOf(connections, connectionId));
  const advice = isObject ? await conflictAdvice(services, write, key) : [];
  const message = [sentence, ...advice, note, reason].filter(Boolean).join(' ');
  void show(message, ...presentItems([isObject && l10n.t('Show History')])).then(
    answer => answer && vscode.commands.executeCommand(commands.showHistory, { connectionId, key }),
  );
}

async function conflictAdvice({ connections }: Services, write: RecentWrite, key: Uint8Array): Promise<Lines> {
  const former = await liveStore(connections, write.connectionId)
    .then(store => readKeyAtRevision(store, key, { revision: write.revision - 1n, keysOnly: true }))
    .catch(throwIfUnexpected);
  return [
    typeof former === 'object' && l10n.t('You can restore the former revision from the history.'),
    former === 'compacted' &&
      l10n.t('Earlier revisions were compacted. A snapshot or a write-ahead log can have them.'),
  ];
}

/**
 * Returns the last write of the connection that the user works with. Says so if there is none.
 * @param isFocused True for that of the focused row only. Otherwise, it is the last write of the window if this
 * connection has none.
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
