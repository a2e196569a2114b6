import * as l10n from '@vscode/l10n';
import type { RunContext } from '#capabilities/capability';
import type { ClusterChange } from '#capabilities/clusterChange';
import { errorAbout } from '#capabilities/errorAbout';
import type { WritingOptions } from '#capabilities/keys/index';
import type { ChangedCluster } from '#capabilities/keys/shared/changedCluster';
import { emptyBytes } from '#core/base/bytes';
import type { Services } from '../shared/services';
import { loadMessageTypes } from '../shared/values/messageTypeSettings';
import { planAndApply } from '../shared/writes/confirmAndApply';
import { clusterToChange } from '../shared/writes/confirmChange';

/** Writes many keys to a cluster, after showing what that changes. */
export async function writeKeys(
  services: Services,
  connectionId: string,
  plan: (cluster: ChangedCluster, options: RunContext & Pick<WritingOptions, 'typeOf'>) => Promise<ClusterChange>,
): Promise<void> {
  try {
    const cluster = await clusterToChange(services, connectionId);
    const typeOf = await loadMessageTypes(cluster.etcdPrefixes);
    const title = l10n.t('Comparing keys');
    await planAndApply(services, cluster, { title, plan: control => plan(cluster, { ...control, typeOf }) });
  } catch (error) {
    throw errorAbout(error, { connectionId, prefix: emptyBytes });
  }
}
