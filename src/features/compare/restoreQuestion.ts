import * as l10n from '@vscode/l10n';
import { keyText } from '../../core/keyspace/keyText';
import { describeRegistryKey } from '../../core/kubernetes/registryPath';
import { loadChanges } from '../../core/lazy';
import { areDifferentClusters } from '../../host/connections/sameCluster';
import { showWarningMessage } from '../../host/dialogs/dialogs';
import { confirmChange } from '../../host/keys/confirmChange';
import { connectionLine, kubernetesLine } from '../../host/keys/deletionQuestion';
import { quoted } from '../../host/keys/keyInput';
import { namesOf } from '../../host/keys/namesOf';
import { keysText } from '../../host/keys/objectDetailTexts';
import type { Services } from '../../host/services';
import { numberText } from '../../report/numberText';
import type { ComparisonRequest } from './comparison';
import type { ListedDifference } from './differenceList';
import { sideText } from './openDifference';
import { likelyText, remnantText } from './restoreNotes';
import { leftOutTexts, type RestorePlan } from './restorePlan';

/** Maximum number of keys that the question lists. */
const maxNamed = 10;

/** Asks what to restore. Returns nothing if the user closes the question. */
export async function askWhatToRestore(
  { connections }: Services,
  { left, right, findsDeletedKeys }: ComparisonRequest,
  plan: RestorePlan,
  {
    notes,
    conflicting,
  }: { readonly notes: readonly (string | undefined)[]; readonly conflicting: readonly Uint8Array[] },
): Promise<readonly ListedDifference[]> {
  const { deleted, changed } = plan;
  // What is overwritten comes first, so that it is not among those that are only counted.
  const wanted = [...changed, ...deleted];
  const configuration = connections.find(right.connectionId)?.configuration;
  const [source, target] = [await connections.reader(left.connectionId), await connections.reader(right.connectionId)];
  const isOther = left.connectionId !== right.connectionId && (await areDifferentClusters(source, target));
  const deletedLater = deleted.filter(({ isAfterEnd }) => isAfterEnd).length;
  const leased = changed.filter(({ right }) => right !== undefined && right.lease !== 0n).length;
  const expiring = deleted.filter(({ left }) => left !== undefined && left.lease !== 0n).length;
  const likely = wanted.filter(({ isLikely }) => isLikely).map(({ key }) => key);
  const remnants = wanted.filter(({ isRemnant }) => isRemnant).map(({ key }) => key);
  const isKubernetes = wanted.some(({ key }) => kubernetesLine(key) !== undefined);
  const { hasApiServer } = await loadChanges();
  // Only a direct write keeps the uids by which volumes find their claims.
  const isApplySafer =
    isKubernetes &&
    !wanted.some(({ key }) => describeRegistryKey(key)?.resource === 'persistentvolumeclaims') &&
    (await hasApiServer(target, wanted));
  const detail = [
    isOther ? l10n.t('⚠ THESE KEYS ARE FROM A DIFFERENT CLUSTER.') : undefined,
    configuration && connectionLine(configuration),
    ...notes,
    likely.length > 0 ? likelyText(namesOf(likely)) : undefined,
    remnants.length > 0 ? remnantText(namesOf(remnants)) : undefined,
    findsDeletedKeys
      ? deletedLater + remnants.length < deleted.length
        ? l10n.t('Each key as it was before its deletion.')
        : undefined
      : l10n.t('From: {0}', sideText(connections, left.connectionId, wanted[0]?.leftRevision ?? 0n)),
    deletedLater > 0
      ? l10n.t('Deleted after the end of the log, so that later changes are lost: {0}.', keysText(deletedLater))
      : undefined,
    deleted.length > 0 ? l10n.t('Created again: {0}.', keysText(deleted.length)) : undefined,
    expiring > 0
      ? l10n.t('Created again with their leases, and DELETED when these expire: {0}.', keysText(expiring))
      : undefined,
    changed.length > 0 ? l10n.t('Overwritten with their former values: {0}.', keysText(changed.length)) : undefined,
    leased > 0
      ? l10n.t('Overwritten, but DELETED when their current leases expire: {0}.', keysText(leased))
      : undefined,
    ...leftOutTexts(plan).map(([keys, text]) => (keys.length > 0 ? text : undefined)),
    isKubernetes
      ? l10n.t(
          'This writes directly to etcd, bypassing the API server: objects return with new uids and their old status.',
        )
      : undefined,
    isApplySafer
      ? l10n.t(
          'The API server is running, so kubectl apply is safer: cancel, and choose Export as YAML for kubectl apply.',
        )
      : undefined,
    '',
    ...wanted
      .slice(0, maxNamed)
      .map(({ key, kind }) => (kind === 'changed' ? l10n.t('{0} (overwritten)', quoted(key)) : quoted(key))),
    wanted.length > maxNamed ? l10n.t('and {0} more', numberText(wanted.length - maxNamed)) : undefined,
  ];
  const message = l10n.t('Restore {0}?', keysText(wanted.length));
  const conflicts = new Set(conflicting.map(keyText));
  const free = wanted.filter(({ key }) => !conflicts.has(keyText(key)));
  const choices: readonly Choice[] = [
    ...(free.length > 0 && free.length < wanted.length
      ? [{ label: l10n.t('Restore Without Conflicts ({0})', numberText(free.length)), keys: free }]
      : []),
    ...(deleted.length > 0 && changed.length > 0 && !isOther
      ? [{ label: l10n.t('Restore Only Deleted Keys ({0})', numberText(deleted.length)), keys: deleted }]
      : []),
    {
      label: wanted.length === 1 ? l10n.t('Restore 1 Key') : l10n.t('Restore {0} Keys', numberText(wanted.length)),
      keys: wanted,
    },
  ];
  const text = detail.filter(line => line !== undefined).join('\n');
  const answer = await showWarningMessage(message, { modal: true, detail: text }, ...choices.map(({ label }) => label));
  const { keys = [] } = choices.find(({ label }) => label === answer) ?? {};
  const existingKeys = keys.filter(({ kind }) => kind === 'changed').length;
  return keys.length > 0 &&
    configuration &&
    (await confirmChange(message, configuration, { existingKeys, isFromOtherCluster: isOther }))
    ? keys
    : [];
}

interface Choice {
  readonly label: string;
  readonly keys: readonly ListedDifference[];
}
