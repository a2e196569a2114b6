import * as l10n from '@vscode/l10n';
import { bytesFromText, concatBytes, equalBytes } from '#core/base/bytes';
import { presentItems, sumOf } from '#core/base/collections';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { listLevel } from '#core/keyspace/listLevel';
import { quoted } from '#report/keyInput';
import { keysText } from '#report/messageText';

const maxNamed = 10;

/**
 * Returns the directories that the keys with a prefix are in, as a line of a question; undefined if there is only the
 * expected one. The first keys do not show a neighbor such as `/db2/` for the prefix `/db`, because it sorts last.
 * @param count The number of all keys with the prefix.
 */
export async function describeReachedDirectories(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  count: number,
  delimiter: string,
): Promise<string | undefined> {
  const { children } = await listLevel(reader, prefix, { delimiter });
  const directories = children.filter(({ isLeaf }) => !isLeaf);
  const meant = concatBytes(prefix, bytesFromText(delimiter));
  const own = directories.find(({ key }) => equalBytes(key, meant));
  if (directories.length === 0 || own?.count === count) {
    return undefined;
  }
  const named = presentItems([own, ...directories.filter(each => each !== own)]).slice(0, maxNamed);
  const parts = named.map(each => l10n.t('{0} in {1}', keysText(each.count), quoted(each.key)));
  const others = count - sumOf(named, each => each.count);
  if (others > 0) {
    parts.push(l10n.t('{0} elsewhere', keysText(others)));
  }
  const reached = l10n.t('It reaches {0}.', parts.join(', '));
  return own ? `⚠ ${reached} ${l10n.t('Did you mean {0}?', quoted(meant))}` : reached;
}
