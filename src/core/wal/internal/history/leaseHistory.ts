import { firstNotBefore } from '../../../base/collections';
import type { BucketEntry } from '../../../snapshot/internal/pages/buckets';
import { SmallMessage } from '../../../snapshot/internal/smallMessages';
import { leaseEntry } from '../../../snapshot/internal/writing/writeSnapshot';
import type { JoinedLog, LeaseEvent } from './joinedLog';
import type { Outcome } from './outcome';

/**
 * Seconds for a lease whose TTL is lost: that of the Events of Kubernetes. Without a lease, its keys would never
 * expire.
 */
const assumedTimeToLive = 3600n;
/** Of a lease that clients grant again and again, only this many requests are followed. */
const maxEvents = 200;

/** The leases that a database has after its last entry, with their entries in its bucket. */
export interface StoredLeases {
  readonly index: number;
  readonly leases: ReadonlyMap<bigint, BucketEntry>;
}

interface LeaseState {
  readonly exists: boolean;
  /** True if `exists` is certain. */
  readonly isProven: boolean;
  /** What a database has, or the TTL of a grant in seconds; undefined if that is lost. */
  readonly content?: BucketEntry | bigint | undefined;
  /** True if the TTL can be that of a different grant. */
  readonly isAmbiguous?: boolean;
}

/** The leases of a result. */
export interface ChosenLeases {
  readonly leases: readonly BucketEntry[];
  /** The number of leases that got {@link assumedTimeToLive}. */
  readonly assumedLeases: number;
  /** True if leases can be missing, be left over, or have the TTL of a different grant. */
  readonly areLeasesUnproven: boolean;
}

/**
 * The leases at any entry of the log. A database wins up to its last entry; from there, only the requests count that
 * etcd has accepted.
 */
export class LeaseHistory {
  /** The outcomes of revocations that a replay has decided, by their entry. They depend on the keys of the lease. */
  readonly decided = new Map<number, Outcome>();

  /** @param bases Oldest first. */
  constructor(
    private readonly log: JoinedLog,
    private readonly bases: readonly StoredLeases[],
    private readonly judge: (event: LeaseEvent) => Outcome,
  ) {}

  /** Returns a lease after an entry. */
  stateAt(lease: bigint, index: number, bases = this.bases): LeaseState {
    const { log } = this;
    const events = log.leaseEvents.get(lease) ?? [];
    const firstAfter = (entry: number) =>
      firstNotBefore(at => (events[at] as LeaseEvent).index <= entry, events.length);
    const end = firstAfter(index);
    const unchanged = bases.findLast(base => firstAfter(base.index) === end && !log.hasHole(base.index, index));
    if (unchanged) {
      return storedState(unchanged, lease);
    }
    const base = bases.findLast(each => each.index <= index);
    const first = Math.max(firstAfter(base?.index ?? 0), end - maxEvents);
    const isFromBase = base !== undefined && first === firstAfter(base.index);
    // Clients rarely name a lease that does not exist, or grant one that does.
    let state = isFromBase ? storedState(base, lease) : { exists: events[first]?.kind !== 'grant', isProven: false };
    let knownAt = base?.index ?? 0;
    const advanceTo = (entry: number): LeaseState =>
      log.hasHole(knownAt, entry) ? { ...state, isProven: false } : state;
    for (const event of events.slice(first, end)) {
      state = applyEvent(advanceTo(event.index), event, this.decided.get(event.index) ?? this.judge(event));
      knownAt = event.index;
    }
    return advanceTo(index);
  }

  /** Returns all leases after an entry. @param used Those of the keys, which must exist. */
  allAt(index: number, used: ReadonlySet<bigint>, stored: StoredLeases['leases']): ChosenLeases {
    const { log, bases } = this;
    const ids = new Set([...used, ...bases.flatMap(({ leases }) => [...leases.keys()]), ...log.leaseEvents.keys()]);
    let areLeasesUnproven = bases.every(base => log.hasHole(base.index, index));
    const contents = new Map<bigint, LeaseState['content']>();
    for (const id of ids) {
      const { exists, isProven, content, isAmbiguous = false } = this.stateAt(id, index);
      areLeasesUnproven ||= isAmbiguous || (used.has(id) ? !exists : !isProven);
      if (exists || used.has(id)) {
        // A database has no checksums. The oldest source is the log itself or a backup, if there is any.
        const logged = this.stateAt(id, index, bases.slice(0, 1));
        const isDisputed = logged.isProven && !logged.isAmbiguous && contradict(id, logged.content, content);
        areLeasesUnproven ||= isDisputed;
        contents.set(id, isDisputed ? logged.content : (content ?? stored.get(id)));
      }
    }
    return { ...encodeLeases(contents), areLeasesUnproven };
  }
}

/**
 * Seconds. etcd raises a shorter TTL to one and a half election timeouts, which are rarely above 5 s
 * (server/etcdserver/server.go, minTTL).
 */
const maxRaisedTimeToLive = 8n;

/** Returns true if two records of a lease differ in what never changes: its ID and its TTL. */
export function contradict(id: bigint, one: LeaseState['content'], other: LeaseState['content']): boolean {
  const describe = (content: BucketEntry | bigint) => {
    const record = new SmallMessage((typeof content === 'bigint' ? leaseEntry(id, content) : content).value);
    return `${record.number(1)} ${record.number(2) > maxRaisedTimeToLive ? record.number(2) : 'short'}`;
  };
  return one !== undefined && other !== undefined && describe(one) !== describe(other);
}

export function encodeLeases(
  contents: ReadonlyMap<bigint, LeaseState['content']>,
): Omit<ChosenLeases, 'areLeasesUnproven'> {
  return {
    leases: Array.from(contents, ([id, content = assumedTimeToLive]) =>
      typeof content === 'bigint' ? leaseEntry(id, content) : content,
    ),
    assumedLeases: [...contents.values()].filter(content => content === undefined).length,
  };
}

/**
 * Returns the entries of the bucket `lease` by their keys, which are the IDs (server/lease/lessor.go, int64ToBytes).
 */
export function leasesById(entries: readonly BucketEntry[] = []): StoredLeases['leases'] {
  const valid = entries.filter(({ key }) => key.length === 8);
  return new Map(valid.map(entry => [Buffer.from(entry.key).readBigInt64BE(), entry]));
}

function storedState({ leases }: StoredLeases, lease: bigint): LeaseState {
  return { exists: leases.has(lease), isProven: true, content: leases.get(lease) };
}

/**
 * etcd puts a part of the ID of the member into the first two bytes (pkg/idutil). Clients that choose IDs use small
 * ones.
 */
const minGeneratedId = 2n ** 48n;

function applyEvent(before: LeaseState, event: LeaseEvent, { isRefused, isProven }: Outcome): LeaseState {
  const exists = event.kind === 'grant';
  if ((isRefused && isProven) || (before.isProven && before.exists === exists)) {
    return before;
  }
  if (isRefused) {
    return { ...before, isProven: false };
  }
  if (event.kind === 'revoke') {
    return { exists, isProven };
  }
  // A server refuses to grant a lease that exists, and never generates the same ID twice.
  const content = (before.exists && before.content) || event.timeToLive;
  return { exists, isProven, content, isAmbiguous: !before.isProven && event.lease < minGeneratedId };
}
