import * as l10n from '@vscode/l10n';
import { withoutOwnerText } from '#capabilities/keys/shared/omittedObjects';
import {
  adoptPrefixes,
  bulkRestoration,
  type ComparedKeys,
  type ComparisonRequest,
  type RestorationOutcome,
} from '#capabilities/recovery/index';
import { withHeldStates } from '#capabilities/source';
import { isOutage } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import { keysText } from '#report/messageText';
import { showError } from '../../shared/commandRegistry';
import { connectedSource } from '../../shared/connections/connectedSource';
import { showWarningMessage, withCancellableProgress } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { confirmAndApply } from '../../shared/writes/confirmAndApply';
import { clusterToChange, type Reported, requireGeneration } from '../../shared/writes/confirmChange';
import { refuseSample } from '../../shared/writes/refuseSample';
import { followRestoration } from './restoreCheck';

/**
 * Restores many keys from the left side to the right side, after a review.
 * @param generation That of the right side when it was compared. Its revisions say nothing about a different cluster at
 * the same address.
 */
export async function restoreManyKeys(
  services: Services,
  request: ComparisonRequest,
  compared: ComparedKeys,
  generation: number | undefined,
): Promise<void> {
  refuseSample(services.connections.find(request.left.connectionId));
  const { connectionId } = request.right;
  const cluster = await clusterToChange(
    services,
    connectionId,
    compared.differences.map(({ key }) => ({ key })),
  );
  requireGeneration(services.connections, connectionId, generation);
  const source = withHeldStates(await connectedSource(services.connections, request.left.connectionId), request.held);
  await adoptPrefixes(cluster, source);
  const preparing = l10n.t(
    'Preparing to restore {0}',
    keysText(compared.differences.filter(({ left }) => left).length),
  );
  const change = await withCancellableProgress(preparing, (_report, signal) =>
    bulkRestoration(cluster, source, compared, { signal }),
  );
  const outcome = await confirmAndApply(services, cluster, change);
  if (outcome) {
    followManyRestored(services, request, generation, outcome);
  }
}

/** Checks whether Kubernetes keeps the restored objects, and offers to finish a restoration that was interrupted. */
export function followManyRestored(
  services: Services,
  request: ComparisonRequest,
  generation: number | undefined,
  { restored, write, sentence }: Reported<RestorationOutcome>,
): void {
  const { connectionId } = request.right;
  if (!restored) {
    return;
  }
  const { applied, uids, withoutOwner, rest } = restored;
  // Also what is too large to undo is checked.
  const followed = write ?? { connectionId, generation, sentence, range: prefixRange(request.prefix), revision: 0n };
  void followRestoration(services, followed, { applied, newUids: uids.values() });
  if (withoutOwner.length > 0 && rest) {
    const finish = async () => restoreManyKeys(services, request, await rest(), generation);
    offerToFinish(services, withoutOwner, finish).catch(error => showError(services, error));
  } else if (withoutOwner.length > 0) {
    void showWarningMessage(withoutOwnerText(withoutOwner, undefined));
  }
}

/** These objects exist, so a search for deleted keys no longer finds them: only this button gives them their owners. */
async function offerToFinish(services: Services, keys: readonly Uint8Array[], finish: () => Promise<void>) {
  const button = l10n.t('Finish Restoring');
  const text = withoutOwnerText(keys, l10n.t('Choose Finish Restoring as soon as the cluster accepts writes.'));
  while ((await showWarningMessage(text, button)) === button) {
    try {
      return await finish();
    } catch (error) {
      if (!isOutage(error)) {
        throw error;
      }
      showError(services, error);
    }
  }
}
