/** Remembers how the user wants to see the keys of a prefix, also for later windows. */

import type { ColumnPath } from '#capabilities/browse/shared/valueColumns';
import { flag, list, optional, record, text } from '#core/base/shape';
import { keyText } from '#core/keyspace/keyText';
import { type TableSort, tableSort } from '#protocol/tableMessages';
import type { EditorStorage, Stored } from '../../shared/editorStorage';
import type { PrefixTarget } from '../../shared/targets/keyTarget';

export interface KeyView {
  /** Absent for the columns that the values suggest. */
  readonly fields?: readonly ColumnPath[] | undefined;
  readonly sort?: TableSort | undefined;
  /** True to list the keys of all directories, instead of one row for each directory. */
  readonly isFlat?: boolean | undefined;
}

export const maxFieldColumns = 30;
/** The prefixes that were changed longest ago are forgotten. */
const maxPrefixes = 200;

const storedView = record({
  id: text(),
  fields: optional(list(list(text(), 10), maxFieldColumns)),
  sort: optional(tableSort),
  isFlat: optional(flag),
});

export class KeyViews {
  private readonly stored: Stored<readonly (KeyView & { readonly id: string })[]>;

  constructor(storage: EditorStorage) {
    this.stored = storage.list('table.keyViews', storedView, ['id']);
  }

  find(target: PrefixTarget): KeyView {
    const { id: _, ...view } = this.stored.read().find(({ id }) => id === identify(target)) ?? {};
    return view;
  }

  async update(target: PrefixTarget, change: KeyView): Promise<void> {
    const id = identify(target);
    const others = this.stored.read().filter(each => each.id !== id);
    await this.stored.write([...others, { ...this.find(target), ...change, id }].slice(-maxPrefixes));
  }
}

function identify({ connectionId, prefix }: PrefixTarget): string {
  return `${connectionId} ${keyText(prefix)}`;
}
