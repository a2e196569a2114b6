import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { findLeftovers, type LeftoverOptions } from '#core/inspection/findLeftovers';
import type { Leftover, LeftoverReport } from '#core/inspection/leftoverReport';
import { readKeyPages } from '#core/writes/keyPages';
import { counted } from '#report/foundObjects';
import type { AtRest } from '../encryption/shared/atRestValues';
import type { Source } from '../source';
import { isDecryptionFailure } from './encryptionHazards';

/**
 * As `findLeftovers`. The objects that the given EncryptionConfiguration fails on are a finding instead of "not
 * checked".
 * @throws whatever the reader throws.
 */
export async function findLeftoversIn(
  { reader, configuration }: Source,
  atRest: AtRest | undefined,
  options: LeftoverOptions,
): Promise<LeftoverReport> {
  const { signal } = options;
  const hasProvider = await atRest?.providerCheck?.(configuration.id);
  const report = await findLeftovers(reader, { ...options, hasProvider });
  const { encrypted } = report;
  if (!atRest || !hasProvider) {
    return report;
  }
  const keys: Uint8Array[] = [];
  const keyNames = new Set<string>();
  for await (const page of readKeyPages(
    reader,
    encrypted.keys.map(key => ({ key })),
    { signal },
  )) {
    for (const { key, value } of page) {
      const { protection } = await atRest.open({ connectionId: configuration.id, key }, value, { signal });
      if (
        protection &&
        (!hasProvider(key, value) || (protection.kind === 'locked' && isDecryptionFailure(protection.error)))
      ) {
        keys.push(key);
        keyNames.add(protection.keyName);
      }
    }
  }
  if (keys.length === 0) {
    return report;
  }
  const others = encrypted.keys.filter(key => !keys.some(failed => equalBytes(failed, key)));
  // A report names only the first objects. The same configuration has failed on the rest.
  const count = others.length === 0 ? encrypted.count : keys.length;
  const found: Leftover = {
    reason: 'undecryptable',
    resource: encrypted.resource,
    cause: [...keyNames].join(', '),
    keys,
    count,
  };
  return {
    ...report,
    leftovers: [found, ...report.leftovers],
    encrypted: { ...encrypted, keys: others, count: encrypted.count - count },
  };
}

export function undecryptableText(count: number): string {
  return counted(count, l10n.t('The EncryptionConfiguration cannot decrypt 1 object'), count =>
    l10n.t('The EncryptionConfiguration cannot decrypt {0} objects', count),
  );
}

export function undecryptableAdvice(): string {
  return l10n.t(
    'First check that this is the file of the API servers. Then add the missing key to the providers of this resource, from an earlier version or from a different control plane node, and restart them. For plaintext, add `identity: {}` as the last provider. Without that key, restore the object from a revision or a backup that can be decrypted. Delete it only if there is none.',
  );
}
