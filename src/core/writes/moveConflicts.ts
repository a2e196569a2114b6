import { compareBytes, concatBytes, emptyBytes, startsWithBytes } from '../base/bytes';
import type { CallOptions } from '../base/keyValue';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { maxKeyBytesTogether, maxRangesTogether } from '../keyspace/keyspaceReader';
import { walkKeys } from '../keyspace/walkKeys';
import type { MoveRequest } from './changeJournal';

/**
 * Counts the keys below one prefix that have a key of the same name below another, so that they could not be moved or
 * copied there.
 * @throws whatever the reader throws.
 */
export async function moveConflicts(
  reader: KeyspaceReader,
  { from, to, isCopy }: Pick<MoveRequest, 'from' | 'to' | 'isCopy'>,
  options: CallOptions = {},
): Promise<{ readonly count: number; readonly first?: Uint8Array }> {
  const [left, right] = [from, to].map(prefix => names(reader, prefix, options)) as [Names, Names];
  /** From `a/a/` to `a/`, a name that begins with `a/` is taken by a key that moves itself. */
  const inner = !isCopy && startsWithBytes(from, to) ? from.subarray(to.length) : emptyBytes;
  let count = 0;
  let first: Uint8Array | undefined;
  let moving: Uint8Array[] = [];
  let bytes = 0;
  const add = (taken: readonly Uint8Array[]) => {
    count += taken.length;
    first ??= taken[0];
  };
  const decide = async () => {
    add(await takenNames(reader, { to, inner }, moving, options));
    moving = [];
    bytes = 0;
  };
  let one = await left.next();
  let other = await right.next();
  while (!one.done && !other.done) {
    const order = compareBytes(one.value, other.value);
    if (order === 0 && isMoving(one.value, { to, inner })) {
      moving.push(one.value);
      bytes += to.length + one.value.length;
      if (moving.length === maxRangesTogether || bytes > maxKeyBytesTogether) {
        await decide();
      }
    } else if (order === 0) {
      add([one.value]);
    }
    one = order <= 0 ? await left.next() : one;
    other = order >= 0 ? await right.next() : other;
  }
  await Promise.all([left.return(), right.return()]);
  await decide();
  return { count, ...(first && { first }) };
}

/** Returns those of some names whose keys stay, because one that moves before them has no free name. */
async function takenNames(
  reader: KeyspaceReader,
  prefixes: Prefixes,
  moving: readonly Uint8Array[],
  options: CallOptions,
): Promise<readonly Uint8Array[]> {
  const { to, inner } = prefixes;
  const taken: Uint8Array[] = [];
  let open = moving.map(name => ({ name, next: name.subarray(inner.length) }));
  while (open.length > 0) {
    const results = await reader.ranges(
      open.map(({ next }) => ({ key: concatBytes(to, next), countOnly: true })),
      options,
    );
    const existing = open.filter((_, index) => (results[index]?.count ?? 0) > 0);
    taken.push(...existing.filter(({ next }) => !isMoving(next, prefixes)).map(({ name }) => name));
    open = existing.flatMap(({ name, next }) =>
      isMoving(next, prefixes) ? [{ name, next: next.subarray(inner.length) }] : [],
    );
  }
  return taken;
}

interface Prefixes {
  readonly to: Uint8Array;
  /** What the old prefix has in addition; empty if no key moves to the old name of another one. */
  readonly inner: Uint8Array;
}

/** Returns true if the name is the old one of a key that moves. A key must keep at least one byte. */
function isMoving(name: Uint8Array, { to, inner }: Prefixes): boolean {
  return inner.length > 0 && to.length + name.length > inner.length && startsWithBytes(name, inner);
}

type Names = AsyncGenerator<Uint8Array, void, undefined>;

/** Yields what follows the prefix in each key, in order. */
async function* names(reader: KeyspaceReader, prefix: Uint8Array, options: CallOptions): Names {
  for await (const { keys } of walkKeys(reader, prefix, options)) {
    for (const key of keys) {
      yield key.subarray(prefix.length);
    }
  }
}
