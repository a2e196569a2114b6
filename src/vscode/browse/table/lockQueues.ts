import { getOrCreate } from '#core/base/collections';
import { outerLockNames } from '#core/keyspace/locks';
import type { TableRow } from './rowCells';
import { SortedList } from './sortedList';

/** Knows which rows hold their locks, by the rule of `findLocks`, while keys come and go. */
export class LockQueues {
  /**
   * By the name of a lock, the keys that its clients wait for: its own and those of the locks below it, the oldest
   * first.
   */
  private readonly queues = new Map<string, SortedList<TableRow>>();

  isHolder(row: TableRow): boolean {
    return this.findHolder(row.cells.lock ?? '') === row;
  }

  /** Takes the change of a key. Returns the other rows that may have gained or lost their lock by it. */
  replace(before: TableRow | undefined, after: TableRow | undefined): readonly TableRow[] {
    const left = listQueueNames(before);
    const joined = listQueueNames(after);
    const findHolders = () => [...left, ...joined].flatMap(name => this.findHolder(name) ?? []);
    const earlierHolders = findHolders();
    for (const name of left) {
      const queue = this.queues.get(name);
      if (before && queue?.remove(before) !== undefined && queue.length === 0) {
        this.queues.delete(name);
      }
    }
    if (after) {
      for (const name of joined) {
        getOrCreate(this.queues, name, () => new SortedList(compareAges)).add(after);
      }
    }
    return [...new Set([...earlierHolders, ...findHolders()])].filter(row => row !== before && row !== after);
  }

  private findHolder(name: string): TableRow | undefined {
    return this.queues.get(name)?.slice(0, 1)[0];
  }
}

function listQueueNames(row: TableRow | undefined): readonly string[] {
  const name = row?.cells.lock;
  return name === undefined ? [] : [name, ...outerLockNames(name)];
}

/** The keys of one transaction have the same revision. */
function compareAges(one: TableRow, other: TableRow): number {
  return Number(one.createRevision - other.createRevision) || Buffer.compare(one.key, other.key);
}
