/** What a command does when it is called on several rows of a view. */
import * as l10n from '@vscode/l10n';
import { emptyBytes, hexFromBytes, startsWithBytes } from '#core/base/bytes';
import { type KeyRange, prefixRange } from '#core/base/keyRange';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { limitedReader } from '#core/keyspace/limitedReader';
import { unitedSpans } from '#core/keyspace/spans';
import { showInformationMessage } from '../dialogs/dialogs';
import type { Services } from '../services';
import { isKeyTarget, isPrefixTarget, type KeyTarget, type PrefixTarget, rowsOf } from './keyTarget';

export type KeysRow = KeyTarget | PrefixTarget;

/**
 * Returns the rows that a command was called on: those selected in the etcd view if it was called from the Command
 * Palette.
 */
export function givenRows(
  { selection }: Pick<Services, 'selection'>,
  row: unknown,
  selected: unknown,
): readonly unknown[] {
  return row === undefined ? selection.targets() : rowsOf(row, selected);
}

/** Returns the selected keys and directories, each once, without those that are in a selected directory. */
export function keyRowsOf(row: unknown, selected: unknown): readonly KeysRow[] {
  const rows = rowsOf(row, selected).filter(each => isKeyTarget(each) || isPrefixTarget(each));
  const directories = rows.filter(isPrefixTarget);
  const idOf = (each: KeysRow) =>
    `${each.connectionId} ${'key' in each ? 'key' : 'prefix'} ${hexFromBytes(start(each))}`;
  const isCovered = (each: KeysRow) =>
    directories.some(
      directory =>
        directory !== each &&
        directory.connectionId === each.connectionId &&
        startsWithBytes(start(each), directory.prefix) &&
        ('key' in each || directory.prefix.length < each.prefix.length),
    );
  return [...new Map(rows.filter(each => !isCovered(each)).map(each => [idOf(each), each])).values()];
}

function start(row: KeysRow): Uint8Array {
  return 'key' in row ? row.key : row.prefix;
}

export function rangeOfRow(row: KeysRow): KeyRange {
  return 'key' in row ? { key: row.key } : prefixRange(row.prefix);
}

/** Returns the connection of some rows. If there is none, or more than one, informs the user and returns undefined. */
export function connectionIdOf(rows: readonly KeysRow[]): string | undefined {
  const ids = new Set(rows.map(({ connectionId }) => connectionId));
  if (ids.size !== 1) {
    void showInformationMessage(
      ids.size === 0
        ? l10n.t('Select keys or directories in the etcd view first.')
        : l10n.t('Select keys of one connection only.'),
    );
    return undefined;
  }
  return [...ids][0];
}

/**
 * Returns a reader for some rows, and the prefixes that it is to read. A single directory is read as fast as the source
 * can.
 */
export function readerOfRows(
  source: KeyspaceReader,
  rows: readonly KeysRow[],
): { readonly reader: KeyspaceReader; readonly prefixes: readonly Uint8Array[] } {
  return rows.every(isPrefixTarget)
    ? { reader: source, prefixes: rows.map(({ prefix }) => prefix) }
    : { reader: limitedReader(source, unitedSpans(rows.map(rangeOfRow))), prefixes: [emptyBytes] };
}
