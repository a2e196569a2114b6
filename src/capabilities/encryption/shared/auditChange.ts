import { sumOf } from '#core/base/collections';
import { plaintext } from '../audit/atRestState';
import type { SavedVerdict } from '../audit/auditView';
import type { SecretsReading } from './secretsReading';

/**
 * How the Secrets differ from an audit. `written`: there are other ones, which look like those that it has read.
 * `plaintext`: the number in plaintext, but there still are some. `verdict`: the findings of the audit no longer apply,
 * or a new one is missing.
 */
export type AuditChange = 'none' | 'written' | 'plaintext' | 'verdict';

/** Compares an audit with a reading. An audit that has not included the Secrets has no change. */
export function findAuditChange(
  audit: Pick<SavedVerdict, 'at' | 'figures' | 'revision' | 'plaintextSecrets'>,
  reading: SecretsReading,
): AuditChange {
  const { plaintextSecrets, revision = '0', figures = [] } = audit;
  if (plaintextSecrets === undefined || reading.source === 'audit' || (!reading.isLive && reading.at <= audit.at)) {
    return 'none';
  }
  if (reading.source === 'watch' && reading.revision < BigInt(revision)) {
    return 'none';
  }
  if (plaintextSecrets === 0 && (reading.plaintextRevision ?? 0n) > BigInt(revision)) {
    return 'verdict';
  }
  const audited = figures.filter(([resource]) => resource === 'secrets');
  const isSameCount = reading.count === sumOf(audited, ([, , count]) => count);
  if (isSameCount && reading.modRevision !== undefined && reading.modRevision <= BigInt(revision)) {
    return 'none';
  }
  const isComplete = reading.sampled === reading.count;
  if (reading.plaintext > plaintextSecrets || (isComplete && reading.plaintext < plaintextSecrets)) {
    return reading.plaintext > 0 && plaintextSecrets > 0 ? 'plaintext' : 'verdict';
  }
  if (plaintextSecrets === 0 && !isComplete && (reading.source === 'watch' || !isSameCount)) {
    // The Secrets that were written since the audit can be the unread ones.
    return 'verdict';
  }
  const describe = (names: readonly string[]) =>
    [...new Set(names)]
      .filter(name => name !== plaintext)
      .sort()
      .join();
  const { byEncryption } = reading;
  if (byEncryption && describe([...byEncryption.keys()]) !== describe(audited.map(([, atRest]) => atRest))) {
    return reading.plaintext > 0 ? 'plaintext' : 'verdict';
  }
  // A label does not show that the key behind its name decrypts the value.
  const isRewritten = (reading.modRevision ?? 0n) > BigInt(revision);
  return isSameCount && !isRewritten ? 'none' : 'written';
}
