/**
 * Every change of a cluster in VS Code goes through this file, which asks its question and then requests the writer.
 * The one exception is saving a document: `vscode/values/fileSystem/fileWriter.ts`.
 */

import * as l10n from '@vscode/l10n';
import type { ApplyContext, ChangeControl, ChangeOutcome, ChangeQuestion } from '#capabilities/clusterChange';
import type { ChangedCluster } from '#capabilities/keys/shared/changedCluster';
import { mayBeProduction } from '#capabilities/protection';
import type { ClusterSource } from '#capabilities/source';
import { EtcdscopeError, isOutage } from '#core/base/errors';
import type { KeyRange } from '#core/base/keyRange';
import { shortenedKey } from '#report/keyInput';
import { grantWriter } from '#sources/protection/admitChange';
import { showError } from '../commandRegistry';
import { connectedCluster } from '../connections/connectedSource';
import type { Connections } from '../connections/connection';
import { requireWriteAccess } from '../connections/writePermissions';
import { confirmByTyping } from '../dialogs/confirmation';
import { showInformationMessage, showWarningMessage, withCancellableProgress } from '../dialogs/dialogs';
import type { Services } from '../services';
import { listDialogLines } from './questionLines';
import type { RecentWrite } from './recentWrites';

/**
 * Returns the cluster of a connection, after checking that its user may write the keys. Call it before the first
 * question.
 * @throws EtcdscopeError as `requireWriteAccess` does.
 */
export async function clusterToChange(
  { atRest, connections }: Services,
  connectionId: string,
  ranges: readonly KeyRange[] = [],
  extent: 'all' | 'any' = 'all',
): Promise<ChangedCluster> {
  await requireWriteAccess(connections, connectionId, ranges, extent);
  const source = await connectedCluster(connections, connectionId);
  return { ...source, atRest, connections, isFollowed: true };
}

/**
 * Checks that a connection still has the same cluster.
 * @throws EtcdscopeError `cluster.replaced` if it has met a restored or a different cluster since this generation, or
 * its address was edited.
 */
export function requireGeneration(
  connections: Connections,
  connectionId: string,
  generation: number | undefined,
): void {
  if (connections.find(connectionId)?.generation !== generation) {
    throw new EtcdscopeError('cluster.replaced', { connectionId });
  }
}

/**
 * Returns the current source of a connection, after checking that it leads to the cluster of an earlier one.
 * @throws EtcdscopeError `cluster.replaced`, and the errors of connecting.
 */
export async function requireSameCluster(
  connections: Connections,
  { configuration, generation }: Pick<ClusterSource, 'configuration' | 'generation'>,
): Promise<ClusterSource> {
  const { id: connectionId } = configuration;
  // Connecting again reveals whether the cluster was replaced.
  const current = await connectedCluster(connections, connectionId);
  requireGeneration(connections, connectionId, generation);
  return current;
}

export interface AskOptions {
  /** Skips the confirmation dialog. What must be typed is still asked for. */
  readonly skipsDialog?: boolean;
  /** The first lines of the dialog. */
  readonly intro?: readonly string[];
  /** True if the user has already answered the question, so that only what must be typed is asked for. */
  readonly isReviewed?: boolean;
}

/** Shows the dialog of a question. Returns the button that the user has chosen. Enter chooses that of the question. */
export async function askInDialog(
  change: ChangeQuestion,
  { skipsDialog = false, isReviewed = false, intro = [] }: AskOptions,
  others: readonly string[] = [],
): Promise<string | undefined> {
  const { question, confirmLabel, hasHazards } = change;
  if (isReviewed || (skipsDialog && !hasHazards)) {
    return confirmLabel;
  }
  const detail = listDialogLines(change, intro).lines.join('\n');
  return showWarningMessage(question, { modal: true, detail }, confirmLabel, ...others);
}

/** Asks a question, and for the text that must be typed. Returns true if the user has confirmed both. */
export async function confirmed(change: ChangeQuestion, options: AskOptions = {}): Promise<boolean> {
  const { question: title, mustType: expected, typingPrompt: prompt = '' } = change;
  return (
    (await askInDialog(change, options)) === change.confirmLabel &&
    (expected === undefined || (await confirmByTyping({ title, prompt, expected })))
  );
}

/** Carries out a change that the user has confirmed. */
export type ConfirmedChange<Outcome, Control = unknown> = (control: ChangeControl & Control) => Promise<Outcome>;

/**
 * Asks the question of a change, for a caller that shows the progress and the outcome itself.
 * @returns The function that carries it out; undefined if the user declines, or if there is nothing to do.
 */
export async function askToApply<Outcome, Control>(
  { connections }: Pick<Services, 'connections'>,
  change: ChangeQuestion & { readonly apply?: (context: ApplyContext & Control) => Promise<Outcome> },
  options: AskOptions = {},
): Promise<ConfirmedChange<Outcome, Control> | undefined> {
  const { apply } = change;
  return apply && (await confirmed(change, options)) ? withWriter(connections, apply, change) : undefined;
}

/**
 * Gives a change the writer. Call it only after the question.
 * @param asked The question that the user has confirmed.
 */
function withWriter<Outcome, Control>(
  connections: Connections,
  apply: (context: ApplyContext & Control) => Promise<Outcome>,
  asked: Pick<ChangeQuestion, 'mustType'> = {},
): ConfirmedChange<Outcome, Control> {
  const writer: ApplyContext['writer'] = async planned => {
    // A repair opens its own connection to a node. The store of a removed connection is closed, and fails.
    const current = connections.find(planned.configuration.id)
      ? await requireSameCluster(connections, planned)
      : planned;
    // Undo and Retry require no typing, also on production. Their questions have named the mark.
    const isConfirmedForProduction = asked.mustType !== undefined || mayBeProduction(planned.configuration);
    return grantWriter(current, { readEntries: async () => connections.entries, isConfirmedForProduction });
  };
  return control => apply({ ...control, writer });
}

export interface ChangeOptions extends AskOptions {
  /** The argument of a command that deletes keys, see `KeyChange`. */
  readonly calledOn?: unknown;
  /** Runs after the write, before it is reported. */
  readonly afterWrite?: () => Promise<void>;
  /** True if the caller shows a successful outcome and its Undo, instead of a notification. */
  readonly isQuiet?: boolean;
  /** True if the caller shows any outcome, with Retry and Undo. */
  readonly isShown?: boolean;
}

/** An outcome, with its entry in the list for Undo. */
export type Reported<Outcome> = Outcome & { readonly write: RecentWrite | undefined };

/** Carries out a change, with a notification that can cancel it if it has a task. */
export function withTask<Outcome>(task: string | undefined, apply: ConfirmedChange<Outcome>): Promise<Outcome> {
  return task === undefined
    ? apply({})
    : withCancellableProgress(task, (show, signal) => apply({ signal, progress: share => show({ share }) }));
}

interface Applied {
  readonly task: string | undefined;
  readonly outcome: ChangeOutcome;
}

/** Records an outcome, and says what was done. Returns its entry in the list for Undo. */
export async function reportOutcome(
  services: Services,
  cluster: ChangedCluster,
  applied: Applied,
  { calledOn, afterWrite, isQuiet, isShown }: ChangeOptions = {},
): Promise<RecentWrite | undefined> {
  const { level, sentence, note, logLine, changed = [], undo, resume } = applied.outcome;
  const { id: connectionId } = cluster.configuration;
  if (logLine) {
    services.log.info(logLine);
  }
  // The sentence about several keys only counts them.
  const firstKey = undo?.applied?.[1] && undo.applied[0]?.change.key;
  const entry = firstKey ? `${shortenedKey(firstKey)}, …: ${sentence}` : sentence;
  void services.journal().then(journal => journal.did(connectionId, entry));
  for (const range of changed) {
    services.keyChanges.fire({ connectionId, ...range, ...(level === 'good' && { calledOn }) });
  }
  await afterWrite?.();
  const recentWrites = await services.recentWrites();
  const write = undo && { connectionId, generation: cluster.generation, sentence, ...undo };
  if (isShown) {
    if (write) {
      recentWrites.add(write);
    }
  } else if (resume) {
    offerRest(services, cluster, applied, write).catch(error => showError(services, error));
  } else if (write && level === 'good' && isQuiet) {
    recentWrites.add(write);
  } else if (write && level !== 'bad') {
    void recentWrites.announce(write, note);
  } else {
    if (write) {
      recentWrites.add(write);
    }
    void (level === 'bad' ? showWarningMessage : showInformationMessage)([sentence, note].filter(Boolean).join(' '));
  }
  return write;
}

/**
 * Reports what was done before the cluster stopped answering, with a button that continues. The command does not wait
 * for the answer.
 */
async function offerRest(
  services: Services,
  cluster: ChangedCluster,
  { task, outcome }: Applied,
  write: RecentWrite | undefined,
): Promise<void> {
  const { sentence } = outcome;
  const retry = l10n.t('Retry');
  const recentWrites = await services.recentWrites();
  const ask = () => (write ? recentWrites.announce(write, undefined, retry) : showInformationMessage(sentence, retry));
  while ((await ask()) === retry) {
    try {
      const resumed = await withTask(task, control => resumeChange(services, outcome, write, control));
      if (resumed) {
        await reportOutcome(services, cluster, { task, outcome: resumed });
      }
      return;
    } catch (error) {
      if (!isOutage(error)) {
        throw error;
      }
      // The next question offers it again.
      recentWrites.take(write);
    }
  }
}

/**
 * Continues a change that an outage has interrupted. Returns undefined if the user has undone its write, so that nothing
 * is left to continue.
 */
export async function resumeChange(
  services: Services,
  { resume }: ChangeOutcome,
  write: RecentWrite | undefined,
  control: ChangeControl,
): Promise<ChangeOutcome | undefined> {
  const recentWrites = await services.recentWrites();
  if (!resume || (write && !recentWrites.take(write))) {
    return undefined;
  }
  try {
    return await withWriter(services.connections, resume)(control);
  } catch (error) {
    // The retry has written nothing, so the earlier write can still be undone.
    if (write) {
      recentWrites.add(write);
    }
    throw error;
  }
}
