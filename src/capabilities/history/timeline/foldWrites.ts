/**
 * Folds the writes of a history into lines. One change of a Deployment is followed by dozens of writes of controllers,
 * and Kubernetes renews its Leases all the time. etcd records no causes, so the results of a change are recognized by
 * their owners, their writers and their times.
 */

import { latin1FromBytes } from '#core/base/bytes';
import { getOrCreate, runsOf } from '#core/base/collections';
import { internalRecords } from '#core/kubernetes/registryObjects';
import { describeRegistryKey, type EtcdPrefixes, type RegistryKey, registryOfKey } from '#core/kubernetes/registryPath';
import { systemWriter } from '#core/why/alarmingChanges';
import type { HistoryScope } from '../shared/historyScope';
import { foldSeries } from './foldSeries';
import type { HistoryLine } from './historyLine';
import { changedFields, classifyWrite, isStatusRow, type RevisionRow, recordedTime } from './revisionRow';

/** Fewer keys of one transaction are easier to read as separate lines. */
const minTransactionKeys = 4;
/** Milliseconds without a write after which the results of a change have ended. */
const maxPause = 2 * 60_000;
/** Milliseconds. A CronJob never pauses, and its latest Job should not be folded into a line of yesterday. */
const maxDuration = 15 * 60_000;

/** A line while its results are collected. */
interface Group {
  row: RevisionRow;
  /** Oldest first. */
  readonly results: RevisionRow[];
  readonly isRoutine: boolean;
  firstTime: number | undefined;
  lastTime: number | undefined;
}

/** The last writes of an object. */
interface ObjectTrace {
  readonly group: Group;
  /** The group in which more than its status was written last. */
  readonly changedIn: Group | undefined;
  /** The number of deletions of its objects that this change still explains. */
  deletions: number;
}

/**
 * Returns the lines of a history, newest first. Each write is in exactly one line.
 * @param rows Newest first, with their details.
 */
export function foldWrites(
  rows: readonly RevisionRow[],
  scope: HistoryScope,
  etcdPrefixes: EtcdPrefixes,
): readonly HistoryLine[] {
  const folder = new WriteFolder(scope, etcdPrefixes);
  const transactions: HistoryLine[] = [];
  for (const run of runsOf(rows.toReversed(), ({ written }) => written.modRevision)) {
    const [row] = run;
    if (row && run.length >= minTransactionKeys) {
      transactions.push({ row, folded: run, isGroup: true, isRoutine: run.every(each => folder.isNoise(each)) });
    } else {
      folder.addAll(run);
    }
  }
  const indexes = new Map(rows.map((row, index) => [row, index]));
  const findIndex = ({ row }: HistoryLine) => indexes.get(row) ?? 0;
  const lines = [...folder.listLines(), ...transactions].sort((a, b) => findIndex(a) - findIndex(b));
  // Whoever asks for the history of one key wants to see each of its values.
  return 'key' in scope ? lines : foldSeries(lines);
}

/**
 * Omits the rows of applications whose details no line uses: a large transaction is shown by its oldest row.
 * @param rows Newest first.
 */
export function withoutFoldedKeys(rows: readonly RevisionRow[], etcdPrefixes: EtcdPrefixes): readonly RevisionRow[] {
  return runsOf(rows, ({ written }) => written.modRevision).flatMap(run =>
    run.length < minTransactionKeys
      ? run
      : run.filter(row => row === run.at(-1) || registryOfKey(row.key, etcdPrefixes) !== undefined),
  );
}

/** The rows are folded again after each new write, and parsing their keys would take most of that time. */
const places = new WeakMap<RevisionRow, { readonly id: string; readonly place: RegistryKey | undefined }>();

class WriteFolder {
  private readonly groups: Group[] = [];
  private readonly byKey = new Map<string, Group>();
  private readonly byUid = new Map<string | undefined, ObjectTrace>();
  /** The namespaces that are being created or deleted. */
  private readonly byNamespace = new Map<string | undefined, Group>();
  /** The time of the last renewal of a Lease, for the writes that record none. */
  private clock: number | undefined;
  /** Whoever asks for the history of Leases or Events wants to see their writes. */
  private readonly wantedResource: string | undefined;

  constructor(
    private readonly scope: HistoryScope,
    private readonly etcdPrefixes: EtcdPrefixes,
  ) {
    this.wantedResource = describeRegistryKey('key' in scope ? scope.key : scope.prefix, etcdPrefixes)?.resource;
  }

  /** Returns true for a write of a key that Kubernetes maintains all the time. */
  isNoise(row: RevisionRow): boolean {
    const { id, place } = this.locate(row);
    if ('key' in this.scope || !place) {
      return !('key' in this.scope) && id === 'compact_rev_key';
    }
    const { resource, what } = place;
    const isMaintained = what === 'lease' || what === 'event' || resource === 'ipaddresses';
    return resource !== this.wantedResource && (isMaintained || internalRecords.has(resource));
  }

  /** @param rows Oldest first. */
  addAll(rows: readonly RevisionRow[]): void {
    for (const row of rows) {
      const { place } = this.locate(row);
      if (place?.what === 'lease') {
        this.clock = recordedTime(row) ?? this.clock;
      }
      if (!place || this.isNoise(row)) {
        this.open(row, this.isNoise(row));
      } else {
        this.addObject(row, place);
      }
    }
  }

  listLines(): readonly HistoryLine[] {
    return this.groups.flatMap(({ row, results, isRoutine }): readonly HistoryLine[] =>
      isRoutine
        ? [row, ...results].map(each => ({ row: each, folded: [], isRoutine }))
        : [{ row, folded: results.toReversed() }],
    );
  }

  private addObject(row: RevisionRow, place: RegistryKey): void {
    const { id } = this.locate(row);
    const { uid, controllerUid, isHousekeeping = false, isDeletionRequest } = row.links ?? {};
    const isStatus = isStatusRow(row) && !isDeletionRequest;
    const isUnasked = isStatus || (isHousekeeping && !('key' in this.scope) && !isByClient(row));
    const cause = this.findCause(row, place, isStatus);
    const group = cause ?? this.open(row, isUnasked);
    if (cause) {
      this.join(cause, row);
    }
    // A routine write, such as a new status, is no reason to hide what follows it.
    if (group.isRoutine && isStatus) {
      return;
    }
    this.byKey.set(id, group);
    const before = this.byUid.get(uid);
    const kept = { changedIn: before?.changedIn, deletions: before?.deletions ?? 0 };
    this.byUid.set(
      uid,
      isStatus ? { group, ...kept } : { group, changedIn: group, deletions: countDeletions(row, kept.deletions) },
    );
    if (!cause && controllerUid !== undefined) {
      // The controller replaces a Pod that somebody has deleted.
      this.byUid.set(controllerUid, { changedIn: undefined, deletions: 0, ...this.byUid.get(controllerUid), group });
    }
    if (!cause && place.what === 'namespace' && (isDeletionRequest || classifyWrite(row) === 'created')) {
      this.byNamespace.set(place.name, group);
    } else if (place.what === 'namespace' && classifyWrite(row) === 'deleted') {
      // What follows is about a new or a restored namespace.
      this.byNamespace.delete(place.name);
    }
  }

  private findCause(row: RevisionRow, place: RegistryKey, isStatus: boolean): Group | undefined {
    const { controllerUid, wasTerminating = false, isDeletionRequest = false } = row.links ?? {};
    if (row.details?.origin?.kind === 'thisWindow') {
      return undefined;
    }
    const action = classifyWrite(row);
    const isDeletion = isDeletionRequest || (action === 'deleted' && !wasTerminating);
    const own = this.byKey.get(this.locate(row).id);
    const owner = controllerUid === undefined ? undefined : this.byUid.get(controllerUid);
    const namespace = this.byNamespace.get(place.namespace);
    const isEnding = namespace !== undefined && classifyWrite(namespace.row) !== 'created';
    let candidates: readonly (Group | undefined | false)[];
    if (isDeletion) {
      // A deletion records no writer. Unless a change of the owner explains it, a person can have asked for it.
      candidates = [isEnding && namespace, owner !== undefined && owner.deletions-- > 0 && owner.changedIn];
    } else if (isStatus || (wasTerminating && !isByClient(row))) {
      candidates = [own, owner?.group];
    } else if (action === 'created') {
      candidates = [owner?.group, isBySystem(row) && !isEnding && namespace];
    } else {
      candidates = isByClient(row) || !owner ? [isBySystem(row) && own] : [owner.group, own];
    }
    return candidates.find((group): group is Group => Boolean(group) && this.isRecent(group as Group, row));
  }

  private isRecent({ firstTime, lastTime }: Group, row: RevisionRow): boolean {
    const time = this.findTime(row);
    return time === undefined || (time - (lastTime ?? time) <= maxPause && time - (firstTime ?? time) <= maxDuration);
  }

  private open(row: RevisionRow, isRoutine: boolean): Group {
    const time = this.findTime(row);
    const group = { row, results: [], isRoutine, firstTime: time, lastTime: time };
    this.groups.push(group);
    return group;
  }

  private join(group: Group, row: RevisionRow): void {
    group.lastTime = this.findTime(row) ?? group.lastTime;
    group.firstTime ??= group.lastTime;
    const endsRequest = group.row.links?.isDeletionRequest && this.locate(group.row).id === this.locate(row).id;
    if (endsRequest && row.written.type === 'delete') {
      // What the user wants to see, and to take back, is that the object is gone.
      group.results.unshift(group.row);
      group.row = row;
    } else {
      group.results.push(row);
    }
  }

  private findTime(row: RevisionRow): number | undefined {
    return recordedTime(row) ?? row.arrivedAt ?? this.clock;
  }

  private locate(row: RevisionRow) {
    return getOrCreate(places, row, () => ({
      id: latin1FromBytes(row.key),
      place: describeRegistryKey(row.key, this.etcdPrefixes),
    }));
  }
}

/**
 * Returns how many deletions of its objects a change explains. A ReplicaSet deletes only as many Pods as it was scaled
 * down by. Other owners, such as a StatefulSet, replace their objects after any change.
 * @param open The number that its earlier changes still explain.
 */
function countDeletions(row: RevisionRow, open: number): number {
  if (row.details?.kind !== 'ReplicaSet' || row.written.type === 'delete' || row.links?.isDeletionRequest) {
    return Number.POSITIVE_INFINITY;
  }
  const { before = '0', after = '0' } = changedFields(row).find(({ path }) => path === 'spec.replicas') ?? {};
  return Math.max(0, open) + Math.max(0, Number(before) - Number(after) || 0);
}

function isBySystem({ details }: RevisionRow): boolean {
  return details?.origin?.kind === 'writer' && systemWriter.test(details.origin.manager.name);
}

/** Returns true if the write has recorded a manager that is not a part of Kubernetes. */
function isByClient(row: RevisionRow): boolean {
  return row.details?.origin?.kind === 'writer' && !isBySystem(row);
}
