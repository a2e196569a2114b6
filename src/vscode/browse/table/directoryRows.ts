import { keyText } from '#core/keyspace/keyText';
import { keysText } from '#report/messageText';
import type { TableRow } from './rowCells';

/** The row that a change of a key has created, updated or removed. */
export interface DirectoryChange {
  readonly id: string;
  /** Undefined if the directory has lost its last key. */
  readonly row: TableRow | undefined;
}

/** Gives each directory of a table one row that counts its keys, while keys come and go. */
export class DirectoryRows {
  private readonly known = new Map<string, { readonly row: TableRow; readonly count: number }>();

  get size(): number {
    return this.known.size;
  }

  get rows(): readonly TableRow[] {
    return [...this.known.values()].map(({ row }) => row);
  }

  /** Takes the change of a key. Returns undefined if no directory has a different number of keys because of it. */
  replace(before: TableRow | undefined, after: TableRow | undefined): DirectoryChange | undefined {
    const change = Number(after?.cells.directory !== undefined) - Number(before?.cells.directory !== undefined);
    const keyRow = change > 0 ? after : before;
    const directory = keyRow?.cells.directory;
    if (change === 0 || !keyRow || !directory) {
      return undefined;
    }
    const key = keyRow.key.subarray(0, directory.prefixLength);
    // A key can have the same bytes as its directory, but its text never contains this character.
    const id = `${keyText(key)}\0`;
    const count = (this.known.get(id)?.count ?? 0) + change;
    if (count === 0) {
      this.known.delete(id);
      return { id, row: undefined };
    }
    const { name } = directory;
    const value = { start: `<${keysText(count)}>`, searchText: '' };
    const cells = { name, cells: [name, '', '', ''], value, tokens: directory.tokens, isDirectory: true };
    const row: TableRow = { id, key, createRevision: 0n, modRevision: 0n, cells };
    this.known.set(id, { row, count });
    return { id, row };
  }
}
