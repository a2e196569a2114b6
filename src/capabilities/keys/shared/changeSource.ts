/** The source that a change takes its values from. */

import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import { addEtcdPrefixes } from '#core/kubernetes/registryPath';
import type { RunContext } from '../../capability';
import { gapSentence } from '../../completeness';
import { prefixesOfSources } from '../../knownRegistries';
import { areDifferentClusters } from '../../sameCluster';
import type { Source } from '../../source';
import { type SourceGap, sourceGaps } from '../../sourceGaps';
import type { ChangedCluster } from './changedCluster';

/** Opens what the option `from` names. Without it, the source is the cluster itself. */
export async function openChangeSource(
  cluster: ChangedCluster,
  name: string | undefined,
  { openSource }: RunContext,
): Promise<Source> {
  if (name === undefined) {
    return cluster;
  }
  if (!openSource) {
    throw new EtcdscopeError('configuration.invalid', { reason: 'unknownConnection', connectionId: name });
  }
  const source = await openSource(name);
  await adoptPrefixes(cluster, source);
  return source;
}

export async function isFromOtherCluster(cluster: ChangedCluster, source: Source): Promise<boolean> {
  return source.store !== cluster.store && areDifferentClusters(source, cluster);
}

/** Returns a warning for each reason why the values of a file can be wrong. Waits until its digest is checked. */
export async function corruptionLines(source: Source): Promise<readonly string[]> {
  if (source.kind === 'snapshot') {
    await source.integrity.checked;
  }
  const lines: Partial<Record<SourceGap, string>> = {
    unreadablePages: l10n.t('⚠ The snapshot is corrupted: keys can be missing, outdated, or deleted long ago.'),
    corruptedLog: `⚠ ${gapSentence('corruptedLog')}`,
    deniedWrites: `⚠ ${gapSentence('deniedWrites')}`,
    endsEarly: `⚠ ${gapSentence('endsEarly')}`,
    partsLeftOut: `⚠ ${gapSentence('partsLeftOut')}`,
    cutOff: l10n.t('⚠ The snapshot is incomplete: the file ends before its database does.'),
    wrongDigest: l10n.t('⚠ The snapshot does not match its SHA-256 digest: values can be corrupted.'),
  };
  return sourceGaps(source).flatMap(gap => lines[gap] ?? []);
}

/**
 * Adds the prefixes of a source to those of the cluster that gets its keys. That cluster can be new, or can have lost
 * all keys of an API server, and the plan must still omit Leases and the records of allocated addresses.
 */
export async function adoptPrefixes(cluster: ChangedCluster, source: Source): Promise<void> {
  addEtcdPrefixes(cluster, await prefixesOfSources(source));
}
