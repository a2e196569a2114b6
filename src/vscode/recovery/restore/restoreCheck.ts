/** Checks in the background whether Kubernetes keeps restored keys, and reports it. */

import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  checkKept,
  detailLines,
  keptVerdict,
  type RestoredObjects,
  restoredObjects,
  settlingTime,
} from '#capabilities/recovery/index';
import { presentItems } from '#core/base/collections';
import { DisposableStore } from '#core/base/disposable';
import { EtcdscopeError, hasCode, isEtcdscopeError } from '#core/base/errors';
import type { RestorationCheck } from '#core/restoration/checkRestored';
import type { AppliedChange } from '#core/writes/applyChanges';
import { quoted } from '#report/keyInput';
import { keysText } from '#report/messageText';
import { showError } from '../../shared/commandRegistry';
import { liveStore } from '../../shared/connections/connectedSource';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import { showInformationMessage, showWarningMessage, withProgress } from '../../shared/dialogs/dialogs';
import { showPreview } from '../../shared/dialogs/showPreview';
import type { Services } from '../../shared/services';
import { requireGeneration } from '../../shared/writes/confirmChange';
import type { RecentWrite } from '../../shared/writes/recentWrites';

/** Milliseconds after the restoration. */
const usualDelays: readonly number[] = [5000, settlingTime];

export interface FollowOptions {
  /** All changes of the restoration, also those that cannot be undone. Defaults to those of the write. */
  readonly applied?: readonly AppliedChange[];
  /** The uids that the restoration has written: the values of `RestorationPlan.uids`. */
  readonly newUids?: Iterable<string>;
  /** When to check, in milliseconds after the restoration. */
  readonly delays?: readonly number[];
  /** Ends the checks without a verdict. */
  readonly signal?: AbortSignal;
}

/**
 * Checks restored keys in the background, and reports whether Kubernetes keeps them. Ends without a verdict when the
 * connection is closed, and when the restoration is undone. Does nothing for keys that are no objects of an API server.
 * Never rejects.
 * @param write as it was announced, so that its undoing is noticed.
 */
export async function followRestoration(
  services: Services,
  write: RecentWrite,
  { applied = write.applied ?? [], newUids = [], delays = usualDelays, signal }: FollowOptions = {},
): Promise<void> {
  const { connectionId, generation, range } = write;
  let end: AbortSignal | undefined;
  const disposables = new DisposableStore();
  try {
    const objects = await restoredObjects(
      services.atRest,
      connectionId,
      applied,
      newUids,
      etcdPrefixesOf(services.connections, connectionId),
    );
    if (objects) {
      end = await findEnd(services, write, disposables);
      const followed = { ...objects, generation, range };
      await follow(services, followed, { delays, signal: signal ? AbortSignal.any([signal, end]) : end });
    }
  } catch (error) {
    if (!end?.aborted && !signal?.aborted) {
      showError(services, error);
    }
  } finally {
    disposables.dispose();
  }
}

type FollowedKeys = RestoredObjects & Pick<RecentWrite, 'generation' | 'range'>;

async function follow(
  services: Services,
  followed: FollowedKeys,
  { delays, signal }: { readonly delays: readonly number[]; readonly signal: AbortSignal },
): Promise<void> {
  const title = l10n.t('Checking whether Kubernetes keeps {0}', keysText(followed.restored.length));
  await withProgress({ location: vscode.ProgressLocation.Window, title }, async () => {
    let reported = 0;
    for (const [index, delay] of delays.entries()) {
      // A closing window does not wait for it.
      await sleep(Math.max(0, followed.writtenAt + delay - Date.now()), undefined, { signal, ref: false });
      const check = await checkNow(services, followed, signal);
      const isLast = index === delays.length - 1;
      // What is lost already is reported at once, and again only if more is lost.
      if (check.findings.length > reported || (isLast && (reported === 0 || check.reason))) {
        reported = check.findings.length;
        if (reported > 0) {
          services.keyChanges.fire({ connectionId: followed.connectionId, ...followed.range, isByOtherClient: true });
        }
        report(services, followed, check).catch(error => showError(services, error));
      }
    }
  });
}

/** Checks once. Never asks for a password: nobody expects a question in the background. */
async function checkNow(services: Services, followed: FollowedKeys, signal: AbortSignal): Promise<RestorationCheck> {
  const { atRest, connections, log } = services;
  const { connectionId, generation } = followed;
  try {
    await connections.connect(connectionId, { mayAsk: false });
    const store = await liveStore(connections, connectionId);
    requireGeneration(connections, connectionId, generation);
    const check = await checkKept(store, atRest, followed, signal);
    log.info(`Checked restored keys on ${connectionId}: ${check.kept.length} kept, ${check.findings.length} not`);
    return check;
  } catch (error) {
    if (!isEtcdscopeError(error) || signal.aborted) {
      throw error;
    }
    const reason = hasCode(error, 'cancelled') ? new EtcdscopeError('connection.closed', { connectionId }) : error;
    return { kept: [], findings: [], reason };
  }
}

async function report(services: Services, followed: FollowedKeys, check: RestorationCheck): Promise<void> {
  const { findings, reason } = check;
  const { level, sentence: text } = keptVerdict(check, followed, services.connections);
  if (text === '') {
    return;
  }
  const show = l10n.t('Show Keys');
  const again = l10n.t('Check Again');
  const buttons = presentItems([findings.length > 0 && show, reason && again]);
  // The user can have restored something else in the meantime.
  const examples = check.kept.slice(0, 1).map(key => l10n.t('This is about the restore of {0}.', quoted(key)));
  const answer =
    level === 'good'
      ? await showInformationMessage([text, ...examples].join(' '), ...buttons)
      : await showWarningMessage(text, ...buttons);
  if (answer === show) {
    const lines = [text, ...detailLines(check)];
    await showPreview(lines.join('\n'), l10n.t('Restored Keys'));
  } else if (answer === again) {
    await follow(services, followed, { delays: [0], signal: new AbortController().signal });
  }
}

/** Returns a signal that fires when there is nothing left to check: the connection was closed, or the write undone. */
async function findEnd(
  { connections, keyChanges, recentWrites }: Services,
  write: RecentWrite,
  disposables: DisposableStore,
): Promise<AbortSignal> {
  const controller = new AbortController();
  const writes = await recentWrites();
  const endIf = (isOver: () => boolean) => () => {
    if (isOver()) {
      controller.abort();
    }
  };
  const isClosed = () => (connections.find(write.connectionId)?.intent ?? 'closed') === 'closed';
  disposables.add(connections.onDidChangeState(endIf(isClosed)));
  disposables.add(connections.onDidChangeList(endIf(isClosed)));
  // Undoing fires when it is done. While it asks, the user may still decide against it.
  disposables.add(keyChanges.event(endIf(() => writes.isTaken(write))));
  return controller.signal;
}
