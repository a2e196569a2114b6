/** Remembers how the user wants to see the keys of a prefix, also for later windows. */

import type { ColumnPath } from '#capabilities/browse/shared/valueColumns';
import { flag, list, optional, record, text } from '#core/base/shape';
import { keyText } from '#core/keyspace/keyText';
import { type TableSort, tableSort } from '#protocol/tableMessages';
import type { Memory } from '../../shared/services';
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
const memoryKey = 'table.keyViews';

const storedView = record({
  id: text(),
  fields: optional(list(list(text(), 10), maxFieldColumns)),
  sort: optional(tableSort),
  isFlat: optional(flag),
});

export class KeyViews {
  constructor(private readonly memory: Memory) {}

  find(target: PrefixTarget): KeyView {
    const { id: _, ...view } = this.read().find(({ id }) => id === identify(target)) ?? {};
    return view;
  }

  async update(target: PrefixTarget, change: KeyView): Promise<void> {
    const id = identify(target);
    const others = this.read().filter(each => each.id !== id);
    await this.memory.update(memoryKey, [...others, { ...this.find(target), ...change, id }].slice(-maxPrefixes));
  }

  private read() {
    const stored = this.memory.get<unknown>(memoryKey);
    return Array.isArray(stored) ? stored.filter(storedView) : [];
  }
}

function identify({ connectionId, prefix }: PrefixTarget): string {
  return `${connectionId} ${keyText(prefix)}`;
}
