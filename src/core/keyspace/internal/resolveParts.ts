/** Resolves the parts of a level into its children: many parts in one transaction, several transactions in parallel. */

import { bytesFromText, compareBytes, concatBytes, latin1FromBytes } from '../../base/bytes';
import { Limiter } from '../../base/concurrency';
import { EtcdscopeError } from '../../base/errors';
import type { RangeResult } from '../../base/keyValue';
import { maxRangesTogether } from '../keyspaceReader';
import { childOfKey, type Level, type LevelChild, type Part } from '../levelChild';
import { cutBetweenNames, cutSpan, type Span, spanBoundariesByByte } from '../spans';
import { type CountedRead, type ReadContext, readCounted } from './countedRead';
import { alwaysRead, endOfChild, groupKeys, isPart } from './level';

/** The number of first keys to read from each piece: enough to distinguish a series of leaves from a directory. */
const keysToPeek = 4;

/** The maximum number of concurrent transactions, so that one listing does not use a server to capacity. */
const maxCallsAtOnce = 4;

/**
 * The maximum number of keys in the ranges of one transaction, an index walk of about 10 ms. etcd logs reads over 100
 * ms as slow.
 */
const maxKeysWalked = 50_000;

/**
 * From this number of keys on, the first walk over a level is divided among concurrent calls. That takes one more round
 * trip.
 */
const parallelFrom = 4 * maxKeysWalked;

/**
 * The maximum number of keys that one transaction returns, so that the response stays below gRPC's 4 MiB with keys of 1
 * kB.
 */
const maxKeysReturned = 3_000;

/** Splitting can take several more round trips, which are not worth it for this many keys. */
const maxKeysOfLastRound = 400;

/** They change only how a level is read, never the result. */
export interface LevelHints {
  /** The number of keys below the prefix, if an earlier count is known. */
  readonly expectedKeys?: number;
  /** Names, each with its delimiter. Those that exist are found with the first request. */
  readonly likelyDirectories?: readonly string[];
}

type Item = LevelChild | Part;

/** The reads that a part requires next, and the function that replaces the part with their results. */
interface Step {
  readonly part: Part;
  readonly reads: readonly CountedRead[];
  readonly apply: (results: readonly RangeResult[]) => readonly Item[];
}

/**
 * Returns the first children and parts of the level in `span`. Takes one call, unless
 * many keys are expected.
 */
export async function findParts(
  context: ReadContext,
  level: Level,
  span: Span,
  { expectedKeys = 0, likelyDirectories = [] }: LevelHints,
): Promise<{ readonly items: readonly Item[]; readonly revision: bigint }> {
  const reads = peek(cutSpan(span, firstBoundaries(level, likelyDirectories)));
  const results = await (expectedKeys < parallelFrom ? readCounted : readInParallel)(context, reads);
  return {
    items: groupResults(level, reads, results),
    revision: context.revision ?? (results[0] as RangeResult).revision,
  };
}

const letters = [...'abcdefghijklmnopqrstuvwxyz'];

/**
 * Returns where to cut a level before any key is known, for at most one transaction. A directory that ends at a
 * boundary is counted at once.
 */
function firstBoundaries(level: Level, likelyDirectories: readonly string[]): readonly Uint8Array[] {
  const below = (name: string) => concatBytes(level.prefix, bytesFromText(name));
  const ends = likelyDirectories
    .map(name => childOfKey(level, below(name), 0))
    .filter(({ isLeaf }) => !isLeaf)
    .map(endOfChild);
  const fan = [...spanBoundariesByByte(level.prefix)];
  const starts = fan.length + ends.length < maxRangesTogether ? fan : letters.map(below);
  return [...starts, ...ends].slice(0, maxRangesTogether - 1).sort(compareBytes);
}

/**
 * Reads in concurrent calls, because a server walks the ranges of one transaction on one processor. They require a
 * common revision, which the first read reports.
 */
async function readInParallel(context: ReadContext, reads: readonly CountedRead[]): Promise<readonly RangeResult[]> {
  const first = await readCounted(context, reads.slice(0, 1));
  const atRevision = { ...context, revision: context.revision ?? first[0]?.revision };
  const rest = reads.slice(1);
  // Neighbors go to different calls: most names begin with one of a few adjacent letters.
  const calls = Array.from({ length: Math.min(maxCallsAtOnce, rest.length) }, (_, call) =>
    rest.filter((_, index) => index % maxCallsAtOnce === call),
  );
  const results = await Promise.all(calls.map(call => readCounted(atRevision, call)));
  return [
    ...first,
    ...rest.map((_, index) => results[index % maxCallsAtOnce]?.[Math.floor(index / maxCallsAtOnce)] as RangeResult),
  ];
}

/** Resolves parts from the front until the first `max` items are children, or all items are. */
export async function resolveParts(
  context: ReadContext,
  level: Level,
  given: readonly Item[],
  max: number,
): Promise<readonly Item[]> {
  const limiter = new Limiter(maxCallsAtOnce);
  let items = given;
  for (;;) {
    const steps = nextSteps(level, items, max);
    if (steps.length === 0) {
      return items;
    }
    const replacements = new Map<Item, readonly Item[]>();
    let hasFailed = false;
    await Promise.all(
      packSteps(steps).map(pack =>
        limiter.run(async () => {
          if (hasFailed) {
            return;
          }
          try {
            const results = await readCounted(
              context,
              pack.flatMap(step => step.reads),
            );
            let at = 0;
            for (const step of pack) {
              replacements.set(step.part, step.apply(results.slice(at, at + step.reads.length)));
              at += step.reads.length;
            }
          } catch (error) {
            // The packs that are still waiting would be useless.
            hasFailed = true;
            throw error;
          }
        }, context.signal),
      ),
    );
    items = items.flatMap(item => replacements.get(item) ?? [item]);
  }
}

/** Returns steps for the parts that are expected to contain the first `max` children. */
function nextSteps(level: Level, items: readonly Item[], max: number): Step[] {
  const steps: Step[] = [];
  const isAlmostDone = items.reduce((sum, item) => sum + (isPart(item) ? item.count : 0), 0) <= maxKeysOfLastRound;
  let expected = 0;
  for (const item of items) {
    if (expected >= max) {
      break;
    }
    if (isPart(item)) {
      steps.push(
        item.way === 'split' && !isAlmostDone ? splitStep(level, item) : readStep(level, item, max - expected),
      );
      expected += item.expected;
    } else {
      expected++;
    }
  }
  return steps;
}

function readStep(level: Level, part: Part, wantedChildren: number): Step {
  const wantedKeys = Math.ceil((wantedChildren * part.count) / part.expected) + 1;
  const limit = Math.min(part.count, maxKeysReturned, Math.max(wantedKeys, alwaysRead));
  const reads = [{ key: part.first, rangeEnd: part.rangeEnd, limit }];
  return { part, reads, apply: results => groupResults(level, reads, results) };
}

function splitStep(level: Level, part: Part): Step {
  const child = childOfKey(level, part.first, part.count);
  const pieces = cutBetweenNames(part, endOfChild(child));
  const ends = findEndsOfNumbered(level, child).slice(0, maxRangesTogether - pieces.length);
  const reads = peek(pieces.flatMap(piece => cutSpan(piece, ends)));
  return {
    part,
    reads,
    apply: results => {
      const count = results.reduce((rest, result) => rest - result.count, part.count);
      if (count < 1 || (child.isLeaf && count !== 1)) {
        throw new EtcdscopeError('call.failed', { reason: 'counts of one revision contradict each other' });
      }
      return [{ ...child, count }, ...groupResults(level, reads, results)];
    },
  };
}

/**
 * Returns where the directories would end that differ from a child in one of its last digits, in ascending order.
 * Otherwise, each of `team-1/` to `team-9/` would take a round trip of its own.
 */
function findEndsOfNumbered(level: Level, { key, isLeaf }: LevelChild): readonly Uint8Array[] {
  const number = isLeaf ? null : /\d{1,3}(?=\D{1,3}$)/.exec(latin1FromBytes(key));
  if (!number || number.index < level.prefix.length) {
    return [];
  }
  const ends: Uint8Array[] = [];
  for (let at = number.index; at < number.index + number[0].length; at++) {
    for (let digit = (key[at] as number) + 1; digit <= nine; digit++) {
      ends.push(endOfChild(childOfKey(level, key.with(at, digit), 0)));
    }
  }
  return ends.sort(compareBytes);
}

const nine = 0x39;

function peek(pieces: readonly Span[]): CountedRead[] {
  return pieces.map(piece => ({ ...piece, limit: keysToPeek }));
}

function groupResults(level: Level, reads: readonly CountedRead[], results: readonly RangeResult[]): readonly Item[] {
  return results.flatMap(({ keyValues, count }, index) =>
    groupKeys(
      level,
      reads[index] as CountedRead,
      keyValues.map(({ key }) => key),
      count,
    ),
  );
}

/** Packs steps into as few calls as the limits above allow. Each step fits into a call of its own. */
function packSteps(steps: readonly Step[]): Step[][] {
  const packs: Step[][] = [];
  let operations = 0;
  let walked = 0;
  let returned = 0;
  for (const step of steps) {
    const mayReturn = step.reads.reduce((sum, read) => sum + read.limit, 0);
    const current = packs.at(-1);
    const fits =
      operations + step.reads.length <= maxRangesTogether &&
      walked + step.part.count <= maxKeysWalked &&
      returned + mayReturn <= maxKeysReturned;
    if (current && fits) {
      current.push(step);
      operations += step.reads.length;
      walked += step.part.count;
      returned += mayReturn;
    } else {
      packs.push([step]);
      operations = step.reads.length;
      walked = step.part.count;
      returned = mayReturn;
    }
  }
  return packs;
}
