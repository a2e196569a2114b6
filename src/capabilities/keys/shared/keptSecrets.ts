/** Keeps a copy from overwriting the secrets of its target, such as the passwords of production with those of staging. */

import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { yieldIfDue } from '#core/base/eventLoop';
import { isSecretByName } from '#core/kubernetes/secretKeys';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { changesSecretField, hidesOnlySecrets, losesSecret, separateSecrets } from '#core/values/separateSecrets';
import { decodeContent } from '#core/values/unpackValue';
import type { PlannedChange } from '#core/writes/changePlan';
import { namesOf, quoted } from '#report/keyInput';
import type { ChangeAdvice } from '../../clusterChange';
import { optionName } from '../../commandText';
import { valueCodec } from '../../encryption/shared/connectionCodec';
import type { RowKeyspace } from './planRows';

/** What differs between a stored value and its copy: only secrets, or more. */
type Difference = 'secrets' | 'more';

/** Returns the changes whose new value lacks a secret of the stored one. */
export async function findOverwrittenSecrets(
  cluster: RowKeyspace,
  changes: readonly PlannedChange[],
): Promise<ReadonlyMap<PlannedChange, Difference>> {
  const { etcdPrefixes } = cluster;
  const codec = valueCodec(cluster, cluster.configuration.id);
  const found = new Map<PlannedChange, Difference>();
  for (const change of changes) {
    await yieldIfDue();
    const { key, before, value } = change;
    if (!before || !value) {
      continue;
    }
    // Binary data is hidden wherever values are shown, but nothing says that it is a secret.
    const isBinary = ['binary', 'protobuf'].includes(decodeContent(key, before.value, etcdPrefixes).format);
    const canBeSecret = !isBinary || isSecretByName(key, etcdPrefixes, before.value);
    if (before.isValueMissing) {
      found.set(change, 'more');
    } else if (canBeSecret) {
      const old = await codec.plaintextOf(key, before.value);
      const next = await codec.plaintextOf(key, value);
      const stored = separateSecrets(key, old, etcdPrefixes, { wasEncrypted: isEncryptedAtRest(before.value) });
      const copy = separateSecrets(key, next, etcdPrefixes, { wasEncrypted: isEncryptedAtRest(value) });
      const values = { stored: old, next, rest: stored.rest };
      if (losesSecret(stored, copy) || (stored.secrets.size > 0 && changesSecretField(key, values, etcdPrefixes))) {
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

/** Returns the warning of a copy that was asked to overwrite secrets; undefined if it overwrites none. */
export function describeOverwrittenSecrets(found: ReadonlyMap<PlannedChange, Difference>): string | undefined {
  const keys = [...found.keys()].map(({ key }) => key);
  return keys.length > 0 ? l10n.t('⚠ SECRETS ARE OVERWRITTEN in: {0}.', namesOf(keys)) : undefined;
}

/** It has no button, because a window lists these keys as rows that can be chosen. */
export function overwriteSecrets(): ChangeAdvice {
  return { advice: l10n.t('To also overwrite secrets, use {0}.', optionName('overwriteSecrets')) };
}
