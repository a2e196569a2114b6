/** Counts and groups the differences of a comparison. Nothing here reads a source. */

import { compareBytes, emptyBytes } from '#core/base/bytes';
import { getOrCreate, groupBy } from '#core/base/collections';
import type { DifferenceKind } from '#core/keyspace/compareKeyspaces';
import { delimitersFrom, nextDelimiter } from '#core/keyspace/delimiters';
import { keyText } from '#core/keyspace/keyText';
import { isShortLived } from '#core/kubernetes/registryObjects';
import { describeRegistryKey, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { DescribedChange } from '#core/values/describeChange';
import { defaultLimit, type Listed } from '../../listed';
import type { Comparison } from './comparison';
import type { ListedDifference } from './differenceList';

/** Which of the differences a report is about, and which of these it lists. */
export interface Selection {
  /** True includes Events and Leases, which differ between any two states and would hide the rest. */
  readonly all?: boolean | undefined;
  readonly limit?: number | undefined;
  readonly skip?: number | undefined;
}

export type Counts = Record<DifferenceKind, number>;

/** The selected differences of a comparison. */
export interface Differences {
  readonly comparison: Comparison;
  readonly selection: Selection;
  /** Those that are in `comparison.listed`. */
  readonly keys: readonly ListedDifference[];
  readonly counts: Counts;
  /** The namespaces with most differences. */
  readonly namespaces: readonly (Counts & { readonly name: string })[];
  /** The directories with most differences. */
  readonly directories: readonly Directory[];
  /** The number of omitted keys that change all the time. */
  readonly routine: number;
  readonly rows: Listed<ListedDifference>;
  /** How the values of the rows have changed, as far as they were read. Undefined for a value that is gone. */
  readonly writes: ReadonlyMap<ListedDifference, DescribedChange | undefined>;
}

const maxCounted = 10_000;
const maxNamespaces = 20;
export const maxDirectories = 50;

const noCounts = (): Counts => ({ created: 0, changed: 0, deleted: 0 });
const total = ({ created, changed, deleted }: Counts) => created + changed + deleted;

/** Counts differences one at a time, so that the counts and the rows of a first run are not limited by `maxListed`. */
export class DifferenceTally {
  private readonly counts = noCounts();
  private readonly byNamespace = new Map<string, Counts>();
  private readonly rows: ListedDifference[] = [];
  private routine = 0;

  constructor(
    private readonly selection: Selection,
    private readonly etcdPrefixes: EtcdPrefixes,
  ) {}

  add(difference: ListedDifference): void {
    const { byNamespace, counts, rows } = this;
    const { limit = defaultLimit, skip = 0 } = this.selection;
    if (this.isRoutine(difference)) {
      this.routine++;
      return;
    }
    if (total(counts) >= skip && rows.length < limit) {
      rows.push(difference);
    }
    counts[difference.kind]++;
    const namespace = namespaceName(difference.key, this.etcdPrefixes);
    if (namespace !== undefined && (byNamespace.has(namespace) || byNamespace.size < maxCounted)) {
      getOrCreate(byNamespace, namespace, noCounts)[difference.kind]++;
    }
  }

  /** Call it when all differences of the comparison have been added. */
  finish(comparison: Comparison): Differences {
    const { selection, counts, routine } = this;
    const items = this.rows.toSorted((a, b) => compareBytes(a.key, b.key));
    const keys = comparison.listed.filter(each => !this.isRoutine(each));
    return {
      comparison,
      selection,
      keys,
      counts,
      namespaces: Array.from(this.byNamespace, ([name, own]) => ({ name, ...own }))
        .sort((a, b) => total(b) - total(a))
        .slice(0, maxNamespaces),
      directories: largestDirectories(comparison, keys),
      routine,
      rows: { items, skip: selection.skip ?? 0, total: total(counts) },
      writes: new Map(),
    };
  }

  private isRoutine({ key }: ListedDifference): boolean {
    return !this.selection.all && isShortLived(key, this.etcdPrefixes);
  }
}

/** Returns the namespace that an object is in, or the name of a Namespace itself. */
export function namespaceName(key: Uint8Array, etcdPrefixes: EtcdPrefixes): string | undefined {
  const described = describeRegistryKey(key, etcdPrefixes);
  return described?.what === 'namespace' ? described.name : described?.namespace;
}

interface Directory {
  readonly name: string;
  readonly counts: Counts;
}

/** Returns the largest directories on the first level at which the selected keys differ. */
function largestDirectories(comparison: Comparison, keys: readonly ListedDifference[]): readonly Directory[] {
  const delimiters = delimitersFrom(comparison.delimiter);
  // A few keys at either end, such as `compact_rev_key`, must not move that level to the top.
  const first = keys[2]?.key ?? emptyBytes;
  const last = keys.at(-3)?.key ?? emptyBytes;
  const firstDifference = first.findIndex((byte, index) => byte !== last[index]);
  const from = firstDifference < 0 ? first.length : firstDifference;
  const directoryName = ({ key }: ListedDifference) =>
    keyText(key.subarray(0, nextDelimiter(key, delimiters, from)?.end ?? 0));
  return [...groupBy(keys, directoryName)]
    .filter(([name]) => name !== '')
    .sort(([, a], [, b]) => b.length - a.length)
    .slice(0, maxDirectories)
    .map(([name, own]) => ({ name, counts: countKinds(own) }));
}

function countKinds(differences: readonly ListedDifference[]): Counts {
  const counts = noCounts();
  for (const { kind } of differences) {
    counts[kind]++;
  }
  return counts;
}
