import { startsWithBytes } from '../../../base/bytes';
import { getOrCreate } from '../../../base/collections';
import { throwIfUnexpected } from '../../../base/errors';
import type { CallOptions } from '../../../base/keyValue';
import type { KeyspaceReader } from '../../../keyspace/keyspaceReader';
import { hasPastValues, type PastValues } from '../../../keyspace/pastValues';
import type { EarlierPlaintext } from '../../auditReport';
import type { ResourceTally } from './resourceTally';

export interface EarlierOptions extends CallOptions {
  /** The audited prefixes. */
  readonly prefixes: readonly Uint8Array[];
  /** The prefixes that were left out of those. */
  readonly except: readonly Uint8Array[];
  /** The audited revision. */
  readonly revision: bigint;
  /** Returns the resource for a prefix that no longer contains any objects. */
  readonly resourceOf: (prefix: Uint8Array) => string;
}

interface ResourceRange {
  readonly resource: string;
  readonly prefix: Uint8Array;
}

/**
 * Counts plaintext that etcd still contains although the object has since been encrypted or deleted.
 * `etcdctl get --rev` prints it, and anyone with access to the database file can read it. Covers only resources that
 * are at least partly encrypted now. For others, the current objects already show the problem.
 *
 * @returns undefined if there is nothing to check; a `problem` if the check was not possible.
 * @throws EtcdscopeError `cancelled`.
 */
export async function countEarlierPlaintext(
  reader: KeyspaceReader,
  tallies: readonly ResourceTally[],
  options: EarlierOptions,
): Promise<EarlierPlaintext | undefined> {
  const ranges = rangesToCheck(tallies, options);
  if (ranges.length === 0) {
    return undefined;
  }
  if (!hasPastValues(reader)) {
    return { problem: 'notReadable', resources: [] };
  }
  const { revision, signal } = options;
  try {
    const prefixes = ranges.map(({ prefix }) => prefix);
    const values = await reader.countPastValues({ prefixes, revision, signal });
    const { compactRevision, isConfirmed, keys, freed, fragments } = values;
    const pages = { includesFreePages: freed !== undefined, ...(fragments !== undefined && { fragments }) };
    return { revision, compactRevision, isConfirmed, keys, ...pages, resources: countsOf(values, ranges, tallies) };
  } catch (error) {
    throwIfUnexpected(error, 'cancelled');
    return { problem: error.code, resources: [] };
  }
}

/** Returns the audited parts of the resources' directories, without overlaps. */
function rangesToCheck(
  tallies: readonly ResourceTally[],
  { prefixes, except, resourceOf }: EarlierOptions,
): readonly ResourceRange[] {
  const found = tallies.flatMap(tally => tally.directories.map(directory => ({ tally, directory })));
  const audited = found
    .filter(({ tally }) => tally.plaintext < tally.total || tally.keys?.writesPlain === false)
    .flatMap(({ tally, directory }) =>
      prefixes.flatMap((prefix): readonly ResourceRange[] => {
        const both = overlap(prefix, directory);
        return both ? [{ resource: tally.name, prefix: both }] : [];
      }),
    );
  // All objects of a resource may have been deleted.
  const empty = prefixes
    .filter(prefix => prefix.length > 0 && !found.some(({ directory }) => overlap(prefix, directory)))
    .filter(prefix => !except.some(omitted => overlap(prefix, omitted)))
    .map(prefix => ({ resource: resourceOf(prefix), prefix }));
  return [...audited, ...empty].filter(
    ({ prefix }, index, all) =>
      !all.some(
        (other, at) =>
          at !== index && startsWithBytes(prefix, other.prefix) && (prefix.length > other.prefix.length || at < index),
      ),
  );
}

/** Returns the longer of two prefixes if it begins with the other one. */
function overlap(one: Uint8Array, other: Uint8Array): Uint8Array | undefined {
  if (startsWithBytes(one, other)) {
    return one;
  }
  return startsWithBytes(other, one) ? other : undefined;
}

function countsOf(
  { stored, freed }: PastValues,
  ranges: readonly ResourceRange[],
  tallies: readonly ResourceTally[],
): EarlierPlaintext['resources'] {
  const counts = new Map<string, { resource: string; revisions: number; freed: number }>();
  for (const [index, { resource }] of ranges.entries()) {
    const count = getOrCreate(counts, resource, () => ({ resource, revisions: 0, freed: 0 }));
    count.revisions += stored[index] ?? 0;
    count.freed += freed?.[index] ?? 0;
  }
  return [...counts.values()]
    .map(count => {
      // The counts include the current values.
      const current = tallies.find(({ name }) => name === count.resource)?.readable ?? 0;
      return { ...count, revisions: Math.max(0, count.revisions - current) };
    })
    .filter(({ revisions, freed: free }) => revisions + free > 0);
}
