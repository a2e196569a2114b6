/** Leases, users and roles at any entry of the log, and the other buckets beside the keys. */

import { bytesFromText, textFromBytes } from '../../base/bytes';
import { firstNotBefore } from '../../base/collections';
import type { BucketEntry } from '../pages/buckets';
import { SmallMessage } from '../smallMessages';
import { factsFrom, type SnapshotMember } from '../survey/fileFacts';
import type { JoinedLog } from './joinedLog';
import type { StoredTree } from './storedTree';
import { authBuckets, UsersAndRoles } from './usersAndRoles';
import { type Buckets, bigEndian, leaseEntry } from './writeSnapshot';

/** Seconds for a lease whose TTL is lost: that of the Events of Kubernetes. Without a lease, its keys would never expire. */
export const assumedTimeToLive = 3600n;

/** What is not as the cluster had it at the revision of the result. */
export interface SideAccount {
  /** The number of leases that got {@link assumedTimeToLive}. */
  readonly assumedLeases: number;
  /** `lost` if no source has users and roles; a revision if they are those of a different one. */
  readonly usersFrom: 'lost' | number | undefined;
  readonly usersWithoutPassword: readonly string[];
  /** True if a database has different users or roles than the log has made. Those of the log are taken, since it has checksums. */
  readonly areUsersDisputed: boolean;
  /** The number of requests to change users or roles after the revision of the result. */
  readonly discardedUserChanges: number;
  readonly isAuthEnabled: boolean;
  readonly members: readonly SnapshotMember[];
  /** The alarms that the newest database has, and the result does not. */
  readonly clearedAlarms: readonly string[];
}

interface AuthBase {
  readonly index: number;
  readonly buckets: Buckets;
}

export class SideState {
  /** For each lease of any database, its entry there. */
  private readonly storedLeases = new Map<bigint, Uint8Array>();
  /** The entries after which all leases are known, in order. */
  private readonly leaseBases: readonly { readonly index: number; readonly leases: ReadonlySet<bigint> }[];
  private readonly authBases: readonly AuthBase[];
  private auth: { readonly base: AuthBase; readonly state: UsersAndRoles; index: number; next: number } | undefined;

  /**
   * @param trees Those with buckets, oldest first.
   * @param origin The one from before a restore, which has replaced its members.
   */
  constructor(
    private readonly trees: readonly StoredTree[],
    private readonly log: JoinedLog | undefined,
    private readonly origin: StoredTree | undefined,
  ) {
    const reached = trees.filter(tree => log?.reaches(tree));
    const isFromBeginning = log?.entries.isFromBeginning === true;
    for (const { key, value } of trees.flatMap(({ buckets }) => buckets.get('lease') ?? [])) {
      this.storedLeases.set(leaseId(key), value);
    }
    this.leaseBases = [
      ...(isFromBeginning ? [{ index: 0, leases: new Set<bigint>() }] : []),
      ...reached.flatMap(({ index, buckets }) =>
        buckets.has('lease') ? { index, leases: new Set(idsIn(buckets.get('lease') ?? [])) } : [],
      ),
    ];
    this.authBases = [...(isFromBeginning ? [{ index: 0, buckets: new Map() }] : []), ...reached.filter(hasAuth)];
  }

  /** Returns true if a lease exists after an entry. */
  hasLease(lease: bigint, index: number): boolean {
    const events = this.log?.leaseEvents.get(lease) ?? [];
    const next = firstNotBefore(at => (events[at]?.index ?? 0) <= index, events.length);
    const [before, after] = [events[next - 1], events[next]];
    // The nearest event or database decides, unless a hole in the log is in between.
    if (before && !this.hasHole(before.index, index)) {
      return before.timeToLive !== undefined;
    }
    const base = this.leaseBases.find(
      each => !this.hasHole(each.index, index) && each.index < (after?.index ?? Number.POSITIVE_INFINITY),
    );
    if (base) {
      return base.leases.has(lease);
    }
    // Clients rarely name a lease that does not exist.
    return after ? after.timeToLive === undefined : !before || before.timeToLive !== undefined;
  }

  private hasHole(one: number, other: number): boolean {
    const holes = this.log?.entries.holes ?? [];
    return holes.some(({ from, to }) => to > Math.min(one, other) && from <= Math.max(one, other));
  }

  /** Returns users and roles after an entry; those of the oldest database if the entry is before it. Valid until the next call. */
  authAt(index: number): UsersAndRoles | undefined {
    const base = this.authBases.findLast(each => each.index <= index) ?? this.authBases[0];
    const changes = this.log?.authChanges ?? [];
    if (!base) {
      return undefined;
    }
    if (this.auth?.base !== base || this.auth.index > index) {
      const next = firstNotBefore(at => (changes[at]?.index ?? 0) <= base.index, changes.length);
      this.auth = { base, state: new UsersAndRoles(base.buckets), index, next };
    }
    const { auth } = this;
    for (auth.index = index; (changes[auth.next]?.index ?? Number.POSITIVE_INFINITY) <= index; auth.next++) {
      auth.state.apply(new SmallMessage(changes[auth.next]?.request as Uint8Array));
    }
    return auth.state;
  }

  /**
   * Returns the buckets of the result.
   * @param index The last entry of the log that it includes; undefined if the log does not reach its revision.
   * @param usedLeases Those of its keys.
   */
  bucketsAt(
    revision: number,
    index: number | undefined,
    usedLeases: ReadonlySet<bigint>,
  ): { readonly buckets: Buckets; readonly account: SideAccount } {
    const { trees, log } = this;
    // The last of the nearest is the newest.
    const nearest = trees.toSorted((a, b) => Math.abs(b.revision - revision) - Math.abs(a.revision - revision));
    const buckets = new Map(nearest.flatMap(tree => [...tree.buckets]));
    // The members are those that the cluster had last, because a restore plan is for them.
    const added = Array.from(log?.entries.voters.added ?? [], ([id, value]) => ({
      key: bytesFromText(id.toString(16)),
      value,
    }));
    buckets.set(
      'members',
      trees.findLast(tree => tree !== this.origin && tree.buckets.has('members'))?.buckets.get('members') ?? added,
    );
    buckets.set('alarm', []);
    const isOfTree = nearest.at(-1)?.revision === revision;
    buckets.set('meta', withIndex(buckets.get('meta') ?? [], index ?? (isOfTree ? undefined : 0), log));

    const { leases, assumedLeases } = this.leasesAt(index, usedLeases, buckets.get('lease') ?? []);
    buckets.set('lease', leases);
    const { auth, ...ofUsers } = this.usersAt(revision, index, nearest.findLast(hasAuth));
    for (const [name, entries] of (auth ?? new UsersAndRoles(new Map())).buckets()) {
      buckets.set(name, entries);
    }
    const account: SideAccount = {
      ...ofUsers,
      assumedLeases,
      usersWithoutPassword: auth?.withoutPassword.slice(0, 100) ?? [],
      isAuthEnabled: auth?.isEnabled ?? false,
      members: factsFrom(new Map([['members', buckets.get('members') ?? []]])).members,
      clearedAlarms: [...new Set(trees.at(-1)?.facts.alarms.map(({ alarm }) => alarm))],
    };
    return { buckets, account };
  }

  /** @param nearest The entries of the database that is nearest to the result. */
  private leasesAt(index: number | undefined, used: ReadonlySet<bigint>, nearest: readonly BucketEntry[]) {
    const { log } = this;
    const known = [...this.storedLeases.keys(), ...(log?.leaseEvents.keys() ?? [])];
    const existing = index === undefined ? idsIn(nearest) : known.filter(lease => this.hasLease(lease, index));
    let assumedLeases = 0;
    const leases = Array.from(new Set([...used, ...existing]), lease => {
      const grant = log?.leaseEvents
        .get(lease)
        ?.findLast(event => event.timeToLive !== undefined && event.index <= (index ?? event.index));
      const stored = this.storedLeases.get(lease);
      // A hole can hide that the lease was granted again.
      const granted =
        stored && grant && this.hasHole(grant.index, index ?? Number.POSITIVE_INFINITY) ? undefined : grant?.timeToLive;
      assumedLeases += stored || granted !== undefined ? 0 : 1;
      // The log has checksums. A checkpoint adds the remaining time to what is stored.
      const isStored = stored && (granted === undefined || new SmallMessage(stored).number(2) === granted);
      return isStored ? { key: bigEndian(lease), value: stored } : leaseEntry(lease, granted ?? assumedTimeToLive);
    });
    return { leases, assumedLeases };
  }

  /** @param stored The database with users and roles that is nearest to the result. */
  private usersAt(revision: number, index: number | undefined, stored: StoredTree | undefined) {
    const { log } = this;
    const base = this.authBases.findLast(each => each.index <= (index ?? 0)) ?? this.authBases[0];
    const isReplayed =
      index !== undefined &&
      base !== undefined &&
      !this.hasHole(base.index, index) &&
      !log?.authChanges.some(each => each.index > index && each.index <= base.index);
    let auth = isReplayed ? this.authAt(index) : stored && new UsersAndRoles(stored.buckets);
    const checking = this.authBases.find(
      each => isReplayed && each.index < base.index && !this.hasHole(each.index, index),
    );
    const logged = checking && new UsersAndRoles(checking.buckets);
    for (const change of log?.authChanges ?? []) {
      if (checking && change.index > checking.index && change.index <= (index ?? 0)) {
        logged?.apply(new SmallMessage(change.request));
      }
    }
    const areUsersDisputed = logged !== undefined && auth !== undefined && !logged.isSameAs(auth);
    auth = areUsersDisputed && logged.withoutPassword.length === 0 ? logged : auth;
    const isOfOtherRevision =
      !isReplayed && stored?.revision !== revision && (auth?.isUsed || (log?.authChanges.length ?? 0) > 0);
    const included = (isReplayed ? index : stored?.index) ?? 0;
    return {
      auth,
      areUsersDisputed,
      discardedUserChanges:
        log?.authChanges.filter(each => each.index > included && each.index <= log.last).length ?? 0,
      usersFrom: !auth ? ('lost' as const) : isOfOtherRevision ? stored?.revision : undefined,
    };
  }
}

function idsIn(entries: readonly BucketEntry[]): readonly bigint[] {
  return entries.map(({ key }) => leaseId(key));
}

function hasAuth({ buckets }: StoredTree): boolean {
  return authBuckets.every(name => buckets.has(name));
}

/** The key of a lease is its ID (server/lease/lessor.go, int64ToBytes). */
function leaseId(key: Uint8Array): bigint {
  return key.length === 8 ? Buffer.from(key).readBigInt64BE() : 0n;
}

/** Records the last entry that a database includes, so that it can be combined with the log later. A restore overwrites it. */
function withIndex(
  meta: readonly BucketEntry[],
  index: number | undefined,
  log: JoinedLog | undefined,
): readonly BucketEntry[] {
  if (index === undefined) {
    return meta;
  }
  const term = log?.entries.termOf(index);
  const hasTerm = meta.some(({ key }) => textFromBytes(key) === 'term');
  const numbers = new Map([['consistent_index', index], ...(hasTerm && term ? [['term', term] as const] : [])]);
  return [
    ...meta.filter(({ key }) => !numbers.has(textFromBytes(key) ?? '')),
    ...Array.from(numbers, ([name, number]) => ({ key: bytesFromText(name), value: bigEndian(BigInt(number)) })),
  ];
}
