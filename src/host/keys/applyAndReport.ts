import * as l10n from '@vscode/l10n';
import { compareBytes } from '../../core/base/bytes';
import { EtcdscopeError, isOutage } from '../../core/base/errors';
import { type KeyRange, nextKey } from '../../core/base/keyValue';
import type { AppliedChange, ChangePlan, PlannedChange } from '../../core/changes';
import { loadChanges } from '../../core/lazy';
import { errorSentence } from '../../report/errors/errorSentences';
import { numberText } from '../../report/numberText';
import { showError } from '../commandRegistry';
import { liveStore } from '../connections/liveStore';
import { showInformationMessage } from '../dialogs/dialogs';
import { withCancellableProgress } from '../dialogs/progress';
import type { Services } from '../services';
import { keysText } from './objectDetailTexts';
import { outcomeSentences } from './outcomeSentences';
import type { RecentWrite } from './recentWrites';
import { recoveryNoteOf } from './recoveryNote';

/** The maximum number of bytes to keep for Undo. The last 20 writes of the window are kept. */
export const maxUndoBytes = 8 * 1024 * 1024;

export interface ApplyTexts {
  readonly progress: string;
  readonly done: (keys: string, all: string) => string;
}

/**
 * Carries out a plan that the user has confirmed. Reports what happened to which keys, with a button that undoes it. If the cluster stops
 * answering, a second button continues with the rest of the plan, and one Undo then takes back everything.
 */
export async function applyAndReport(
  services: Services,
  connectionId: string,
  plan: ChangePlan,
  texts: ApplyTexts,
): Promise<void> {
  await continuePlan(services, { connectionId, plan, texts, earlier: [] });
}

interface StartedPlan {
  readonly connectionId: string;
  /** See `Connection.generation`. Absent before the first attempt. */
  readonly generation?: number | undefined;
  readonly plan: ChangePlan;
  readonly texts: ApplyTexts;
  /** What was decided before the cluster stopped answering. */
  readonly earlier: readonly AppliedChange[];
}

async function continuePlan(services: Services, started: StartedPlan): Promise<void> {
  const { connectionId, plan, texts, earlier } = started;
  const { connections } = services;
  const store = await liveStore(connections, connectionId);
  const { generation } = connections.find(connectionId) ?? {};
  if ('generation' in started && generation !== started.generation) {
    throw new EtcdscopeError('cluster.replaced', { connectionId });
  }
  const { continueChanges, journaled } = await loadChanges();
  const { progress, done: doneText } = texts;
  const keys = plan.changes.map(({ key, before }) => ({ key, modRevision: before?.modRevision ?? 0n }));
  const { changes, reason, outcome } = await withCancellableProgress(progress, undefined, (report, signal) => {
    const onProgress = (done: number) => report({ share: done / plan.changes.length });
    return journaled(store, { connectionId, task: progress, keys }, () =>
      continueChanges(store, plan, earlier, { signal, onProgress }),
    );
  });
  const applied = changes.filter(each => each.outcome === 'done');
  services.log.info(`Wrote or deleted ${applied.length} of ${plan.changes.length} keys on ${connectionId}`);
  const range = rangeAround(plan.changes);
  services.keyChanges.fire({ connectionId, ...range });
  const sentence = [
    ...outcomeSentences(
      changes,
      plan.changes.length,
      doneText(numberText(applied.length), keysText(plan.changes.length)),
    ),
    ...(reason ? [errorSentence(reason, connections)] : []),
  ].join(' ');
  // Undo finds out whether the unknown ones were carried out.
  const written = changes.filter(each => each.outcome === 'done' || each.outcome === 'unknown');
  const note = await recoveryNoteOf(written);
  const revision = applied.at(-1)?.revision ?? 0n;
  const write = { connectionId, generation, sentence, range, revision, applied: written };
  const result = written.length > 0 && canUndo(plan.changes) ? { sentence, write } : { sentence };
  if (outcome === 'stopped' && isOutage(reason)) {
    const decided = changes.filter(each => each.outcome !== 'notReached');
    offerRest(services, { ...started, generation, earlier: decided }, result);
  } else if (result.write) {
    void (await services.recentWrites()).announce(write, note);
  } else {
    void showInformationMessage([sentence, note].filter(Boolean).join(' '));
  }
}

/** Says what was done before the cluster stopped answering, with a button that continues. The command has ended until the user decides. */
function offerRest(
  services: Services,
  started: StartedPlan,
  { sentence, write }: { readonly sentence: string; readonly write?: RecentWrite },
): void {
  const retry = l10n.t('Retry');
  const offer = async () => {
    const recentWrites = await services.recentWrites();
    const chosen = await (write
      ? recentWrites.announce(write, undefined, retry)
      : showInformationMessage(sentence, retry));
    // After Undo, nothing is left to continue.
    if (chosen !== retry || (write && !recentWrites.take(write))) {
      return;
    }
    try {
      await continuePlan(services, started);
    } catch (error) {
      // Nothing more was written, and what was written before can still be undone.
      if (!isOutage(error)) {
        if (write) {
          recentWrites.add(write);
        }
        throw error;
      }
      offerRest(services, started, { sentence, ...(write && { write }) });
    }
  };
  offer().catch(error => showError(services, error));
}

/** Returns what to say before the changes about undoing them. */
export function undoText(changes: readonly PlannedChange[]): string {
  return canUndo(changes)
    ? l10n.t('You can undo this until you close the window.')
    : l10n.t('This is too large to undo. Save a snapshot first if you are not sure.');
}

function canUndo(changes: readonly PlannedChange[]): boolean {
  const bytes = changes.reduce((sum, { before, value }) => sum + (before?.value.length ?? 0) + (value?.length ?? 0), 0);
  return bytes <= maxUndoBytes && !changes.some(({ before }) => before?.isValueMissing);
}

/** Returns the smallest range that contains all changed keys. */
export function rangeAround(changes: readonly Pick<PlannedChange, 'key'>[]): KeyRange {
  const keys = changes.map(({ key }) => key).sort(compareBytes);
  const [first, last] = [keys[0], keys.at(-1)];
  return first && last
    ? { key: first, rangeEnd: nextKey(last) }
    : { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
}
