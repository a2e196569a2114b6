/** Keeps a copy from overwriting the secrets of its target, such as the passwords of production with those of staging. */

import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { yieldIfDue } from '#core/base/eventLoop';
import { isSecretByName } from '#core/kubernetes/secretKeys';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { hidesOnlySecrets, losesSecret, separateSecrets } from '#core/values/separateSecrets';
import { decodeContent } from '#core/values/unpackValue';
import type { PlannedChange } from '#core/writes/changePlan';
import { quoted } from '#report/keyInput';
import type { ChangeOverride, ClusterChange } from '../clusterChange';
import { optionName } from '../commandText';
import { type ChangedCluster, objectReader } from './shared/changedCluster';

/** What differs between a stored value and its copy: only secrets, or more. */
type Difference = 'secrets' | 'more';

/** Returns the changes whose new value lacks a secret of the stored one. */
export async function findOverwrittenSecrets(
  cluster: ChangedCluster,
  changes: readonly PlannedChange[],
): Promise<ReadonlyMap<PlannedChange, Difference>> {
  const { etcdPrefixes } = cluster;
  const { codec } = objectReader(cluster);
  const found = new Map<PlannedChange, Difference>();
  for (const change of changes) {
    await yieldIfDue();
    const { key, before, value } = change;
    if (!before || !value) {
      continue;
    }
    const separate = async (stored: Uint8Array) =>
      separateSecrets(key, await codec.plaintextOf(key, stored), etcdPrefixes, {
        wasEncrypted: isEncryptedAtRest(stored),
      });
    // Binary data is hidden wherever values are shown, but nothing says that it is a secret.
    const isBinary = ['binary', 'protobuf'].includes(decodeContent(key, before.value, etcdPrefixes).format);
    const canBeSecret = !isBinary || isSecretByName(key, etcdPrefixes, before.value);
    if (before.isValueMissing) {
      found.set(change, 'more');
    } else if (canBeSecret) {
      const stored = await separate(before.value);
      const copy = await separate(value);
      if (losesSecret(stored, copy)) {
        found.set(change, hidesOnlySecrets(stored) && equalBytes(stored.rest, copy.rest) ? 'secrets' : 'more');
      }
    }
  }
  return found;
}

/** Names all skipped keys with one kind of difference; undefined if there are none. */
export function describeKeptSecrets(
  kept: ReadonlyMap<PlannedChange, Difference>,
  difference: Difference,
): string | undefined {
  const names = [...kept].flatMap(([{ key }, each]) => (each === difference ? [quoted(key)] : [])).join(', ');
  if (names === '') {
    return undefined;
  }
  return difference === 'secrets'
    ? l10n.t('Skipped, because only their secrets differ: {0}.', names)
    : l10n.t('Skipped with all their differences, because the copy would overwrite a secret: {0}.', names);
}

export function overwriteSecrets(plan: () => Promise<ClusterChange>): ChangeOverride {
  const advice = l10n.t('To also overwrite secrets, use {0}.', optionName('overwriteSecrets'));
  return { label: l10n.t('Overwrite Secrets…'), advice, plan };
}
