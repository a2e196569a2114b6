import * as l10n from '@vscode/l10n';
import { equalBytes } from '../../../core/base/bytes';
import type { Leftover, LeftoverReport } from '../../../core/inspection/leftovers/leftoverReport';
import { pagesOf } from '../../../core/writes/changePages';
import { counted } from '../../../report/foundObjects';
import type { RunContext } from '../../capability';
import type { Source } from '../../source';
import { isDecryptionFailure } from '../../values/writeHazards';

/**
 * Returns a report in which the objects that the given EncryptionConfiguration has failed on are a finding instead of "not checked".
 * @throws whatever the reader throws.
 */
export async function withUndecryptable(
  report: LeftoverReport,
  { reader, configuration }: Source,
  { atRest, signal }: RunContext,
): Promise<LeftoverReport> {
  const { encrypted } = report;
  if (!atRest) {
    return report;
  }
  const keys: Uint8Array[] = [];
  const keyNames = new Set<string>();
  for await (const page of pagesOf(
    reader,
    encrypted.keys.map(key => ({ key })),
    { signal },
  )) {
    for (const { key, value } of page) {
      const { protection } = await atRest.open({ connectionId: configuration.id, key }, value, { signal });
      if (protection?.kind === 'locked' && isDecryptionFailure(protection.error)) {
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
    'First check that this is the file of the API servers. Then add the missing key to it, from an earlier version or from a different control plane node, and restart them. Without that key, restore the object from a revision or a backup that can be decrypted. Delete it only if there is none.',
  );
}
