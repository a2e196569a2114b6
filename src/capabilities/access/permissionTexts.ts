/** Describes permissions in words, and detects those that cover different keys than they seem to. */

import * as l10n from '@vscode/l10n';
import type { KeyRange } from '#core/base/keyRange';
import type { Access } from '#core/etcd/accessRights';
import type { KeyPermission } from '#core/keyspace/readableKeyspace';
import { hasAsterisk, quoted } from '#report/keyInput';
import { rangeKind } from '#report/keyRangeText';
import { firstNames, shortened } from '#report/messageText';
import { directoryOfPrefix, endsWithinName, findPrefixNeighbor } from '../prefixNeighbor';
import type { ClusterSource } from '../source';

/** The name of the role that can do everything, and of the user that must have it. */
export const root = 'root';

export function rightsText({ canRead, canWrite }: Omit<KeyPermission, 'key'>): string {
  if (canRead) {
    return canWrite ? l10n.t('read and write') : l10n.t('read');
  }
  return l10n.t('write');
}

export function namesText(names: readonly string[]): string {
  return names.length === 0 ? l10n.t('none') : firstNames(names, 10, name => shortened(name));
}

export function usersOf({ users }: Access, role: string): readonly string[] {
  return [...users].flatMap(([user, roles]) => (roles.includes(role) ? [user] : []));
}

/** Returns a warning if a range probably covers different keys than intended. Reads one such key as an example. */
export async function warnAboutRange(
  source: ClusterSource,
  range: KeyRange,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const { key } = range;
  if (hasWildcard(range)) {
    return describeWildcard(range);
  }
  switch (isSurprising(range) && rangeKind(range)) {
    case 'from':
      return l10n.t('The range has no end: it covers every key that sorts after {0}, with any prefix.', quoted(key));
    case 'key':
      return l10n.t('{0} is granted as a single key, which covers none of the keys below it.', quoted(key));
    case 'prefix': {
      // The sentence is also true without an example, which the user may not be permitted to read.
      const neighbor = await findPrefixNeighbor(source, key, { signal }).catch(() => undefined);
      const words = { prefix: quoted(key), directory: quoted(directoryOfPrefix(source, key)) };
      return (
        neighbor?.sentence ??
        l10n.t('The prefix {prefix} covers every key that begins with it, not only those below {directory}.', words)
      );
    }
    default:
      return undefined;
  }
}

function hasWildcard(range: KeyRange): boolean {
  return hasAsterisk(range.key) && ['key', 'prefix'].includes(rangeKind(range));
}

function describeWildcard({ key, rangeEnd }: KeyRange): string {
  const fact = rangeEnd
    ? l10n.t('etcd has no wildcards: this covers only keys that begin with {0}, with the asterisk itself.', quoted(key))
    : l10n.t('etcd has no wildcards: this covers only the key named {0}.', quoted(key));
  // A prefix in place of a pattern such as `/app/*/db` would grant much more.
  if (hasAsterisk(key.subarray(0, -1))) {
    return fact;
  }
  const advice = l10n.t(
    'For all keys that begin with {0}, grant it with {1}.',
    quoted(key.subarray(0, -1)),
    '--prefix',
  );
  return `${fact} ${advice}`;
}

export function isSurprising(range: KeyRange): boolean {
  const kind = rangeKind(range);
  const last = String.fromCharCode(range.key.at(-1) ?? 0);
  return (
    hasWildcard(range) ||
    kind === 'from' ||
    (kind === 'key' && last === '/') ||
    (kind === 'prefix' && endsWithinName(range.key))
  );
}
