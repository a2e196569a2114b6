/** Deletes the keys that a file or a pipe lists. */
import * as l10n from '@vscode/l10n';
import { emptyBytes, latin1FromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { readRegularFile, withFilePurpose } from '#core/base/regularFile';
import { stdinPath } from '#core/base/remotePath';
import { decodeTextFile } from '#core/base/textFile';
import { bytesFromKeyText, keyText } from '#core/keyspace/keyText';
import { planChanges } from '#core/writes/changePlan';
import { hasAsterisk, namesOf } from '#report/keyInput';
import { numberText } from '#report/messageText';
import { wildcardInKeyText } from '#report/wildcardTexts';
import type { RunContext } from '../capability';
import { type ClusterChange, noChange, refusedChange } from '../clusterChange';
import type { ChangedCluster } from './shared/changedCluster';
import { maxDeletedOneByOne, plannedDeletion, tooManyText } from './shared/deletionChanges';

/** Bytes: more than 100 for each key of the longest list. */
const maxListBytes = 64 * 1024 * 1024;

/**
 * Plans the deletion. Each line is one key in the notation of `keyText`: never a prefix, or the name of an object.
 * @throws EtcdscopeError `file.unreadable`, and what the cluster throws.
 */
export async function listedDeletion(
  cluster: ChangedCluster,
  path: string,
  { readPipe, signal }: RunContext,
): Promise<ClusterChange> {
  const reading = path === stdinPath ? readPipe?.(maxListBytes) : readRegularFile(path, maxListBytes);
  const bytes = reading && (await withFilePurpose('listOfKeys', reading));
  const text = decodeTextFile(bytes ?? emptyBytes);
  if (text === undefined || text.includes('\0')) {
    return refusedChange(l10n.t('Nothing was deleted: the list is not text. Create it with etcdscope list.'));
  }
  const keys = new Map<string, Uint8Array>();
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    const key = bytesFromKeyText(line);
    if (!key) {
      return refusedChange(
        l10n.t(
          'Nothing was deleted: line {0} of the list has a single backslash. Write a backslash as \\\\, and other bytes as \\x00 to \\xff.',
          numberText(index + 1),
        ),
      );
    }
    // etcdctl get --keys-only prints an empty line after each key.
    if (key.length > 0 && keys.set(latin1FromBytes(key), key).size > maxDeletedOneByOne) {
      return refusedChange(tooManyText(maxDeletedOneByOne));
    }
  }
  if (keys.size === 0) {
    return noChange(l10n.t('Nothing was deleted: the list has no keys.'));
  }
  const desired = Array.from(keys.values(), key => ({ key }));
  const plan = await planChanges(cluster.store, desired, { signal });
  for (const { key } of plan.changes) {
    keys.delete(latin1FromBytes(key));
  }
  const missing = namesOf([...keys.values()]);
  const spaceAdvice = [...keys.keys()].some(key => /^[ \t]|[ \t]$/.test(key))
    ? l10n.t('A line begins or ends with a space or a tab, which counts as a part of its key.')
    : undefined;
  if (plan.changes.length === 0) {
    const pattern = [...keys.values()].find(hasAsterisk);
    return noChange(
      l10n.t('Nothing was deleted: no listed key exists. Each line must be an exact key: {0}.', missing),
      pattern ? wildcardInKeyText(keyText(pattern), 'delete') : spaceAdvice,
    );
  }
  return plannedDeletion(
    cluster,
    plan,
    presentItems([keys.size > 0 && l10n.t('Listed, but do not exist: {0}.', missing), spaceAdvice]),
  );
}
