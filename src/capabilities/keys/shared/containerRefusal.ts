import * as l10n from '@vscode/l10n';
import { namespaceOfKey } from '#core/kubernetes/registryObjects';
import { type DeletedKeys, findRemainingObjects } from '#core/writes/remainingObjects';
import { quoted } from '#report/keyInput';
import { keysText } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import { type ClusterChange, refusedChange } from '../../clusterChange';
import type { ChangedCluster } from './changedCluster';

/**
 * Returns the refusal to delete a namespace or a CustomResourceDefinition without its objects; undefined if a deletion
 * leaves none behind.
 * @throws EtcdscopeError what the cluster throws.
 */
export async function containerRefusal(
  { store, etcdPrefixes }: Pick<ChangedCluster, 'store' | 'etcdPrefixes'>,
  deleted: DeletedKeys,
): Promise<ClusterChange<never> | undefined> {
  const remaining = await findRemainingObjects(store, deleted);
  if (!remaining) {
    return undefined;
  }
  const { container, examples, count } = remaining;
  return refusedChange(
    l10n.t(
      'Nothing was deleted: {0} still has objects, which would stay in etcd and reappear if it is created again: {1}, such as {2}.',
      quoted(container),
      keysText(count),
      examples.map(quoted).join(', '),
    ),
    l10n.t('Use kubectl delete, which deletes the objects first, or include them in this deletion.'),
    namespaceOfKey(container, etcdPrefixes) !== undefined &&
      l10n.t('If the namespace is stuck, {0} shows what it waits for.', nameCommand('leftovers')),
  );
}
