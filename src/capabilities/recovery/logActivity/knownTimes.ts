import { bytesFromText } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { throwUnless } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions } from '#core/base/keyValue';
import type { KeyRevision } from '#core/keyspace/liveHistory';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import type { WriteAheadLog } from '#core/wal/writeAheadLog';
import { knownRegistries } from '../../knownRegistries';
import { renewTime } from '../../leaseTimes';

/** A time at which this revision was the last one. Between two of these points, etcd stores no times. */
export interface KnownTime {
  readonly revision: bigint;
  /** Milliseconds since 1970. */
  readonly time: number;
}

/** Leases whose history is compared to find the best one. Each node has one. */
const maxLeases = 500;
/** Only Kubernetes itself writes in these namespaces. In others, anybody could write a wrong time. */
const leaseNamespaces = ['kube-node-lease', 'kube-system'];
/** The maximum number of API servers whose Leases are read. */
const maxRegistries = 16;
/** Milliseconds. A file that is even newer was copied without its modification time. */
const maxSilence = 24 * 3_600_000;
/** Renewals that are read. */
const maxRenewals = 300;
/** Milliseconds. The files of a log all have the same time if they were copied without their modification times. */
const minFileSpan = 60_000;
/** Milliseconds. A cluster that wrote almost nothing for this long was switched off. */
const minPause = 30 * 60_000;
/** How many times slower than usual the revisions rise in a pause. */
const pauseFactor = 20;

/**
 * Finds times of revisions, in ascending order: the holder of a Kubernetes Lease writes the time with each renewal,
 * every few seconds. Without Leases, the files of a log show when each of them was finished. Returns an empty list if
 * neither is there.
 */
export async function readKnownTimes(
  file: SnapshotStore | WriteAheadLog,
  options: CallOptions = {},
): Promise<readonly KnownTime[]> {
  const renewals = await readRenewals(file, options);
  const times = 'report' in file ? file.report.times : [];
  const ofFiles = ascending(times.map(({ revision, time }) => ({ revision, time: time.getTime() })));
  const first = ofFiles[0];
  const last = ofFiles.at(-1);
  const lastRenewal = renewals.at(-1);
  if (lastRenewal && renewals.length > 1) {
    return ascending(presentItems([...renewals, last && last.time - lastRenewal.time < maxSilence && last]));
  }
  return first && last && last.time - first.time >= minFileSpan ? ofFiles : [];
}

async function readRenewals(file: SnapshotStore | WriteAheadLog, options: CallOptions): Promise<readonly KnownTime[]> {
  let key: Uint8Array | undefined;
  let revisions: readonly KeyRevision[] = [];
  const registries = await knownRegistries(file).catch(() => registryPrefixes);
  const leaseFolders = registries
    .slice(0, maxRegistries)
    .flatMap(prefix => leaseNamespaces.map(namespace => `${prefix}/leases/${namespace}/`));
  for (const leaseFolder of leaseFolders) {
    const range = { ...prefixRange(bytesFromText(leaseFolder)), limit: maxLeases, keysOnly: true };
    for (const lease of (await file.range(range, options)).keyValues) {
      const history = (await file.history(lease.key, options)).filter(({ type }) => type === 'put');
      if (spanOf(history) > spanOf(revisions)) {
        key = lease.key;
        revisions = history;
      }
    }
  }
  if (!key) {
    return [];
  }
  const leaseKey = key;
  const read = async (at: number): Promise<Renewal | undefined> => {
    const { modRevision, readRevision } = revisions[at] as KeyRevision;
    const found = await file
      .range({ key: leaseKey, revision: readRevision }, options)
      .catch(error => throwUnless(error, 'log.valueMissing'));
    const [keyValue] = found?.keyValues ?? [];
    const time = keyValue && renewTime(keyValue);
    return time === undefined ? undefined : { at, revision: modRevision, time };
  };
  const step = Math.max(1, (revisions.length - 1) / maxRenewals);
  const points: Renewal[] = [];
  for (let at = 0; at < revisions.length; at += step) {
    const renewal = await read(Math.floor(at));
    if (renewal) {
      points.push(renewal);
    }
  }
  return withPauseEnds(ascending(points), read);
}

interface Renewal extends KnownTime {
  /** The index of the renewal among all of its Lease. */
  readonly at: number;
}

/** Adds the last renewal before the cluster was switched off, and the first one after it. */
async function withPauseEnds(
  points: readonly Renewal[],
  read: (at: number) => Promise<Renewal | undefined>,
): Promise<readonly Renewal[]> {
  const rate = (from: KnownTime, to: KnownTime) => Number(to.revision - from.revision) / (to.time - from.time);
  const rates = points.slice(1).map((point, index) => rate(points[index] as Renewal, point));
  const usual = rates.toSorted((a, b) => a - b)[Math.floor(rates.length / 2)] ?? 0;
  const renewals: Renewal[] = points.slice(0, 1);
  for (const next of points.slice(1)) {
    let from = renewals.at(-1) as Renewal;
    let to = next;
    if (to.time - from.time >= minPause && rate(from, to) < usual / pauseFactor) {
      while (to.at - from.at > 1) {
        const middle = await read(Math.floor((from.at + to.at) / 2));
        if (!middle || middle.time <= from.time || middle.time >= to.time) {
          break;
        }
        [from, to] = middle.time - from.time > to.time - middle.time ? [from, middle] : [middle, to];
      }
    }
    renewals.push(...new Set([from, to, next].filter(point => point !== renewals.at(-1))));
  }
  return renewals;
}

function spanOf(revisions: readonly KeyRevision[]): bigint {
  return (revisions.at(-1)?.modRevision ?? 0n) - (revisions[0]?.modRevision ?? 0n);
}

/**
 * Leaves out the points that contradict an earlier one, such as the first renewals of a new holder whose clock is
 * behind.
 */
function ascending<Point extends KnownTime>(points: readonly Point[]): readonly Point[] {
  const kept: Point[] = [];
  for (const point of points) {
    const last = kept.at(-1);
    if (!last || (point.revision > last.revision && point.time > last.time)) {
      kept.push(point);
    }
  }
  return kept;
}
