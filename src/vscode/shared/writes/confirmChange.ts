/**
 * Every change of a cluster in VS Code goes through this file, which asks its question and then requests the writer.
 * The one exception is saving a document: `vscode/values/fileSystem/fileWriter.ts`.
 */

import * as l10n from '@vscode/l10n';
import type {
  ApplyContext,
  ChangeControl,
  ChangeOutcome,
  ChangeQuestion,
  ClusterChange,
} from '#capabilities/clusterChange';
import type { ChangedCluster } from '#capabilities/keys/shared/changedCluster';
import { mayBeProduction } from '#capabilities/protection';
import type { ClusterSource } from '#capabilities/source';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError, isOutage } from '#core/base/errors';
import type { KeyRange } from '#core/base/keyRange';
import { shortenedKey } from '#report/keyInput';
import { grantWriter } from '#sources/protection/admitChange';
import { showError } from '../commandRegistry';
import { connectedCluster } from '../connections/connectedSource';
import type { Connections } from '../connections/connection';
import { requireWritable, requireWriteAccess } from '../connections/writePermissions';
import { confirmByTyping } from '../dialogs/confirmation';
import { showInformationMessage, showQuickPick, showWarningMessage, withCancellableProgress } from '../dialogs/dialogs';
import type { Services } from '../services';
import { previewOfPlan } from './previewPlan';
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
  /**
   * Shows all changes in an editor. Returns the text of a notification that repeats the question, because a dialog
   * would cover the editor. By default, it shows the rows of the plan.
   */
  readonly preview?: () => Promise<string>;
}

/**
 * Asks a question, and for the text that must be typed. Returns the change or the alternative that the user has
 * confirmed.
 * @param last One more choice. Enter chooses the first.
 */
export async function confirmed<Question extends ChangeQuestion & { readonly alternatives?: readonly Question[] }>(
  change: Question,
  { skipsDialog = false, intro = [], preview = previewOfPlan(change) }: AskOptions = {},
  last?: NoInfer<Question>,
): Promise<Question | undefined> {
  const choices = presentItems([...(change.alternatives ?? []), change, last || undefined]);
  const labels = choices.map(({ confirmLabel }) => confirmLabel);
  const lines = change.consequences.flatMap(({ title, items = [] }, index) =>
    presentItems([
      index > 0 && `${title}:`,
      ...items.map(item => item.map(part => (typeof part === 'string' ? part : Object.values(part))).join('')),
    ]),
  );
  const show = l10n.t('Show Changes');
  const options = { modal: true, detail: [...intro, ...lines].join('\n') };
  // The preview must not push a choice off the buttons.
  const hasRoom = labels.length !== maxButtons;
  let answer =
    skipsDialog && !change.hasHazards
      ? change.confirmLabel
      : await askWithFewButtons(change, options, presentItems([...labels, preview && hasRoom && show]));
  if (preview && answer === show) {
    answer = await showInformationMessage(await preview(), ...labels);
  }
  const chosen = choices.find(({ confirmLabel }) => confirmLabel === answer);
  const { question: title = '', mustType: expected, typingPrompt: prompt = '' } = chosen ?? {};
  return expected === undefined || (await confirmByTyping({ title, prompt, expected })) ? chosen : undefined;
}

/** Beside Cancel. A native dialog with more buttons is hard to read. */
const maxButtons = 3;

/**
 * Shows a dialog. If it has too many choices, only the default and the main one get a button, and a list has the
 * others.
 */
async function askWithFewButtons(
  { question, confirmLabel }: ChangeQuestion,
  options: { readonly modal: boolean; readonly detail: string },
  labels: readonly string[],
): Promise<string | undefined> {
  if (labels.length <= maxButtons) {
    return showWarningMessage(question, options, ...labels);
  }
  const buttons = labels.filter((label, index) => index === 0 || label === confirmLabel);
  const more = l10n.t('Show More Choices…');
  const answer = await showWarningMessage(question, options, ...buttons, more);
  const others = labels.filter(label => !buttons.includes(label)).map(label => ({ label }));
  return answer === more ? (await showQuickPick(others, { title: question }))?.label : answer;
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
}

/** An outcome, with its entry in the list for Undo. */
export type Reported<Outcome> = Outcome & { readonly write: RecentWrite | undefined };

/**
 * Asks, carries out a change, and says what was done, with a button that undoes it. Returns undefined if there is
 * nothing to do, or if the user declines.
 * @throws EtcdscopeError `auth.permissionDenied` before the question, and whatever `apply` throws.
 */
export async function confirmAndApply<Outcome extends ChangeOutcome>(
  services: Services,
  cluster: ChangedCluster,
  change: ClusterChange<Outcome>,
  options: ChangeOptions = {},
): Promise<Reported<Outcome> | undefined> {
  const { override } = change;
  const askOverride = async () => override && confirmAndApply(services, cluster, await override.plan(), options);
  if (!change.apply) {
    if (override) {
      return (await showWarningMessage(change.question, { modal: true }, override.label)) ? askOverride() : undefined;
    }
    void showInformationMessage(change.question);
    return undefined;
  }
  await requireWritable(services.connections, cluster.configuration.id, change.keys ?? []);
  const offer = override && { question: '', confirmLabel: override.label, consequences: [] };
  const chosen = await confirmed(change, options, offer);
  const { apply, task } = chosen ?? {};
  if (!apply) {
    return chosen && askOverride();
  }
  const outcome = await withTask(task, withWriter(services.connections, apply, chosen));
  if (outcome.changedQuestion) {
    return confirmAndApply(services, cluster, outcome.changedQuestion as ClusterChange<Outcome>, options);
  }
  return { ...outcome, write: await report(services, cluster, { task, outcome }, options) };
}

function withTask<Outcome>(task: string | undefined, apply: ConfirmedChange<Outcome>): Promise<Outcome> {
  return task === undefined
    ? apply({})
    : withCancellableProgress(task, (show, signal) => apply({ signal, progress: share => show({ share }) }));
}

interface Applied {
  readonly task: string | undefined;
  readonly outcome: ChangeOutcome;
}

async function report(
  services: Services,
  cluster: ChangedCluster,
  applied: Applied,
  { calledOn, afterWrite, isQuiet }: ChangeOptions = {},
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
  if (resume) {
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
  { task, outcome: { sentence, resume } }: Applied,
  write: RecentWrite | undefined,
): Promise<void> {
  const retry = l10n.t('Retry');
  const recentWrites = await services.recentWrites();
  const ask = () => (write ? recentWrites.announce(write, undefined, retry) : showInformationMessage(sentence, retry));
  // `take` fails if the user has undone the write, in which case nothing is left to continue.
  while (resume && (await ask()) === retry && (!write || recentWrites.take(write))) {
    try {
      await report(services, cluster, {
        task,
        outcome: await withTask(task, withWriter(services.connections, resume)),
      });
      return;
    } catch (error) {
      // The retry has written nothing, so the earlier write is offered for Undo again.
      if (!isOutage(error)) {
        if (write) {
          recentWrites.add(write);
        }
        throw error;
      }
    }
  }
}
