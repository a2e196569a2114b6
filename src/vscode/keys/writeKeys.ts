import * as l10n from '@vscode/l10n';
import type { RunContext } from '#capabilities/capability';
import type { ClusterChange } from '#capabilities/clusterChange';
import { errorAbout } from '#capabilities/errorAbout';
import type { WritingOptions } from '#capabilities/keys/index';
import { parseTimeToLive } from '#capabilities/keys/index';
import type { ChangedCluster } from '#capabilities/keys/shared/changedCluster';
import { emptyBytes } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { showInputBox, withCancellableProgress } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { loadMessageTypes } from '../shared/values/messageTypeSettings';
import { clusterToChange, confirmAndApply } from '../shared/writes/confirmChange';
import { findTimeProblem } from './leaseCommands';

/** Writes many keys to a cluster, after showing what that changes. */
export async function writeKeys(
  services: Services,
  connectionId: string,
  plan: (cluster: ChangedCluster, options: RunContext & Pick<WritingOptions, 'typeOf'>) => Promise<ClusterChange>,
): Promise<void> {
  try {
    const cluster = await clusterToChange(services, connectionId);
    const typeOf = await loadMessageTypes(cluster.etcdPrefixes);
    const change = await withCancellableProgress(l10n.t('Comparing keys'), (report, signal) =>
      plan(cluster, { signal, typeOf, progress: share => report({ share }) }),
    );
    await confirmAndApply(services, cluster, change);
  } catch (error) {
    throw errorAbout(error, { connectionId, prefix: emptyBytes });
  }
}

/** Asks for the time of the leases whose time the source does not know. @throws EtcdscopeError `cancelled`. */
export async function askSeconds(): Promise<number> {
  const typed = await showInputBox({
    title: l10n.t('Time to Live of the New Leases'),
    prompt: l10n.t('The source does not say when its leases expire. Enter a time, such as 30s, 10m or 2h.'),
    validateInput: findTimeProblem,
  });
  const seconds = parseTimeToLive(typed ?? '');
  if (seconds === undefined) {
    throw new EtcdscopeError('cancelled');
  }
  return seconds;
}
