import { emptyBytes } from '../../../core/base/bytes';
import type { CallOptions } from '../../../core/base/keyValue';
import { type Delimiters, parentOf } from '../../../core/keyspace/delimiters';
import type { Deletion } from '../../../core/keyspace/history/deletedKeys';
import type { TimeSpan } from '../../../core/keyspace/history/revisionClock';
import { isShortLived } from '../../../core/kubernetes/registryObjects';
import { describeRegistryKey, type EtcdPrefixes, resourceNameOf } from '../../../core/kubernetes/registryPath';
import type { SnapshotStore, WriteAheadLog } from '../../../core/snapshot';
import { type KnownTime, readKnownTimes } from './knownTimes';

/** Revisions, both included. */
export interface RevisionSpan {
  readonly from: bigint;
  readonly to: bigint;
}

/** A bar of the timeline. */
export interface Period extends RevisionSpan {
  /** Begins and ends at a known time. Absent if too few are known, and for revisions before the first or after the last one. */
  readonly time?: TimeSpan;
  readonly writes: number;
  /** The number of {@link LostKey}s. */
  readonly deletions: number;
  /** True if some of its revisions are estimates. */
  readonly isEstimate: boolean;
}

/** A key that was deleted, and does not exist at the end of the file either. */
export interface LostKey {
  readonly key: Uint8Array;
  readonly revision: bigint;
  /** True if the revision is an estimate. */
  readonly isEstimate: boolean;
  /** Absent for keys outside of Kubernetes' namespaces. */
  readonly namespace?: string;
  /** The resource, such as `deployments.apps`, or the directory of a key that is not of Kubernetes. */
  readonly what: string | Uint8Array;
  readonly isNamespace: boolean;
}

export interface LogActivity {
  readonly periods: readonly Period[];
  /** The usual length of a period in milliseconds. Absent if too few times are known: then the periods have equally many revisions. */
  readonly length?: number;
  readonly known: readonly KnownTime[];
  readonly lost: readonly LostKey[];
  /** The number of deleted Events, leases and other keys that expire. */
  readonly expired: number;
}

const maxPeriods = 120;
/** With fewer known times, revisions show more of what happened. */
const minKnownTimes = 20;
/** The number of equal parts if too few times are known. */
const partsWithoutTimes = 60;

/** Returns when a snapshot or a write-ahead log was written to, as far back as it reaches, and what was deleted. Reads few values. */
export async function readLogActivity(
  file: SnapshotStore | WriteAheadLog,
  { delimiters, ...options }: CallOptions & { readonly delimiters: Delimiters },
): Promise<LogActivity> {
  const times = await readKnownTimes(file, options);
  // Of those from before the file begins, only the last one is of use.
  const known = times.slice(
    Math.max(
      0,
      times.findLastIndex(({ revision }) => revision < revisionsOf(file)[0]),
    ),
  );
  const { deletions } = await file.deletions(emptyBytes, options);
  const lost = deletions.flatMap(deletion => lostKey(deletion, delimiters, file.etcdPrefixes) ?? []);
  const length = known.length < minKnownTimes ? undefined : usualLength(known);
  const periods = (length === undefined ? equalSpans(file) : datedSpans(file, known, length)).map(span => ({
    ...span,
    writes: file.changesUpTo(span.to) - file.changesUpTo(span.from - 1n),
    deletions: lostIn(lost, span).length,
    isEstimate: file.hasEstimates(span.from, span.to),
  }));
  return { periods, known, length, lost, expired: deletions.length - lost.length };
}

export function lostIn(lost: readonly LostKey[], { from, to }: RevisionSpan): readonly LostKey[] {
  return lost.filter(({ revision }) => revision >= from && revision <= to);
}

/** Returns undefined for keys that come and go by design. */
function lostKey(
  { key, revision, hadLease, isLikely = false }: Deletion,
  delimiters: Delimiters,
  etcdPrefixes: EtcdPrefixes,
): LostKey | undefined {
  if (hadLease || isShortLived(key, etcdPrefixes)) {
    return undefined;
  }
  const described = describeRegistryKey(key, etcdPrefixes);
  const isNamespace = described?.what === 'namespace';
  const namespace = isNamespace ? described.name : described?.namespace;
  return {
    key,
    revision,
    isEstimate: isLikely,
    ...(namespace !== undefined && { namespace }),
    what: described ? resourceNameOf(described) : parentOf(key, delimiters),
    isNamespace,
  };
}

/** Returns the shortest length of periods for which enough times are known, and which does not make too many of them. */
function usualLength(known: readonly KnownTime[]): number {
  const gaps = known.slice(1).map(({ time }, index) => time - (known[index] as KnownTime).time);
  // Without the longest, in which the cluster was switched off or had no API server.
  const usual = gaps.sort((a, b) => a - b).slice(0, Math.ceil(0.9 * gaps.length));
  return Math.max(usual.at(-1) ?? 0, usual.reduce((sum, gap) => sum + gap, 0) / maxPeriods);
}

type Span = Pick<Period, 'from' | 'to' | 'time'>;

/** Divides the revisions only at known times. A longer time without any is one period: when it was written to is unknown. */
function datedSpans(file: SnapshotStore | WriteAheadLog, known: readonly KnownTime[], length: number): readonly Span[] {
  const [oldest, newest] = revisionsOf(file);
  const [first, ...others] = known as readonly [KnownTime, ...KnownTime[]];
  const spans: Span[] = first.revision < oldest ? [] : [{ from: oldest, to: first.revision }];
  let [start, end] = [first, first];
  const close = () => {
    if (end !== start) {
      const from = (spans.at(-1)?.to ?? oldest - 1n) + 1n;
      spans.push({ from, to: end.revision, time: { from: start.time, to: end.time } });
      start = end;
    }
  };
  for (const next of others) {
    if (next.time - end.time > length) {
      close();
    }
    end = next;
    if (end.time - start.time >= length) {
      close();
    }
  }
  close();
  return end.revision < newest ? [...spans, { from: end.revision + 1n, to: newest }] : spans;
}

function equalSpans(file: SnapshotStore | WriteAheadLog): readonly Span[] {
  const [first, last] = revisionsOf(file);
  const size = (last - first) / BigInt(partsWithoutTimes) + 1n;
  const spans: Span[] = [];
  for (let from = first; from <= last; from += size) {
    const to = from + size - 1n;
    spans.push({ from, to: to < last ? to : last });
  }
  return spans;
}

/** Returns the oldest and the newest revision of a file. */
function revisionsOf({ compactRevision, revision }: SnapshotStore | WriteAheadLog): readonly [bigint, bigint] {
  return [compactRevision > 0n ? compactRevision : 1n, revision];
}
