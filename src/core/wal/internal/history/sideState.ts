/** The buckets beside the keys of a rebuilt snapshot. */

import { bytesFromText, textFromBytes } from '../../../base/bytes';
import { presentItems } from '../../../base/collections';
import type { BucketEntry } from '../../../snapshot/internal/pages/buckets';
import { SmallMessage } from '../../../snapshot/internal/smallMessages';
import { factsFrom } from '../../../snapshot/internal/survey/fileFacts';
import { type Buckets, bigEndian } from '../../../snapshot/internal/writing/writeSnapshot';
import { findDatabaseRelease, type SnapshotMember } from '../../../snapshot/snapshotDescription';
import type { JoinedLog } from './joinedLog';
import { type ChosenLeases, contradict, encodeLeases, leasesById } from './leaseHistory';
import { hasAuth, SideHistory } from './sideHistory';
import type { StoredTree } from './storedTree';
import { UsersAndRoles } from './usersAndRoles';

/** What is not as the cluster had it at the revision of the result. */
export interface SideAccount extends Omit<ChosenLeases, 'leases'> {
  /** `lost` if no source has users and roles; a revision if they are those of a different one. */
  readonly usersFrom: 'lost' | number | undefined;
  readonly usersWithoutPassword: readonly string[];
  /**
   * True if a database has different users or roles than the log has made. Those of the log are taken, since it has
   * checksums.
   */
  readonly areUsersDisputed: boolean;
  /** The number of requests to change users or roles after the revision of the result. */
  readonly discardedUserChanges: number;
  readonly isAuthEnabled: boolean;
  readonly members: readonly SnapshotMember[];
  /** See `findDatabaseRelease`. */
  readonly release: string | undefined;
  /** The alarms that the newest database has, and the result does not. */
  readonly clearedAlarms: readonly string[];
}

export class SideState extends SideHistory {
  /**
   * @param trees Those with buckets, oldest first.
   * @param origin The one from before a restore, which has replaced its members.
   */
  constructor(
    private readonly trees: readonly StoredTree[],
    log: JoinedLog | undefined,
    private readonly origin: StoredTree | undefined,
  ) {
    super(trees, log);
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
    // A downgrade would continue in the restored cluster.
    buckets.set('cluster', buckets.get('cluster')?.filter(({ key }) => textFromBytes(key) !== 'downgrade') ?? []);
    const isOfTree = nearest.at(-1)?.revision === revision;
    buckets.set('meta', withIndex(buckets.get('meta') ?? [], index ?? (isOfTree ? undefined : 0), log));

    const { leases, ...ofLeases } = this.leasesAt(index, usedLeases, nearest.at(-1));
    buckets.set('lease', leases);
    const { auth, ...ofUsers } = this.usersAt(revision, index, nearest.findLast(hasAuth));
    for (const [name, entries] of (auth ?? new UsersAndRoles(new Map())).buckets()) {
      buckets.set(name, entries);
    }
    const account: SideAccount = {
      ...ofUsers,
      ...ofLeases,
      ...(index === undefined && compareSnapshots(trees.filter(tree => tree.revision === revision))),
      usersWithoutPassword: auth?.withoutPassword.slice(0, 100) ?? [],
      isAuthEnabled: auth?.isEnabled ?? false,
      members: factsFrom(new Map([['members', buckets.get('members') ?? []]])).members,
      release: findDatabaseRelease(factsFrom(buckets)),
      clearedAlarms: [...new Set(trees.at(-1)?.facts.alarms.map(({ alarm }) => alarm))],
    };
    return { buckets, account };
  }

  /** @param nearest The database that is nearest to the result. */
  private leasesAt(
    index: number | undefined,
    used: ReadonlySet<bigint>,
    nearest: StoredTree | undefined,
  ): ChosenLeases {
    const stored = leasesById(this.trees.flatMap(({ buckets }) => buckets.get('lease') ?? []));
    if (this.leases && index !== undefined) {
      return this.leases.allAt(index, used, stored);
    }
    const own = leasesById(nearest?.buckets.get('lease'));
    const granted = (id: bigint) =>
      this.log?.leaseEvents.get(id)?.findLast(event => event.kind === 'grant')?.timeToLive;
    const contents = new Map([...used, ...own.keys()].map(id => [id, own.get(id) ?? stored.get(id) ?? granted(id)]));
    return { ...encodeLeases(contents), areLeasesUnproven: !nearest?.buckets.has('lease') };
  }

  /** @param stored The database with users and roles that is nearest to the result. */
  private usersAt(revision: number, index: number | undefined, stored: StoredTree | undefined) {
    const { log } = this;
    const base = this.authBaseFor(index ?? 0);
    const isReplayed = index !== undefined && base !== undefined && this.knowsAuthAt(index);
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
    const otherRevision = isOfOtherRevision ? stored?.revision : undefined;
    const included = (isReplayed ? index : stored?.index) ?? 0;
    return {
      auth,
      areUsersDisputed,
      discardedUserChanges:
        log?.authChanges.filter(each => each.index > included && each.index <= log.last).length ?? 0,
      usersFrom: auth ? otherRevision : ('lost' as const),
    };
  }
}

/** Only their Raft indexes order databases of the same revision, and a restore in between resets those. */
function compareSnapshots(trees: readonly StoredTree[]): Partial<SideAccount> {
  const [first, ...others] = trees.filter(tree => tree.kind === 'current' && hasAuth(tree));
  if (!first) {
    return {};
  }
  const users = new UsersAndRoles(first.buckets);
  const leases = leasesById(first.buckets.get('lease'));
  const hasOtherLeases = ({ buckets }: StoredTree) => {
    const own = leasesById(buckets.get('lease'));
    return (
      own.size !== leases.size ||
      [...own].some(([id, entry]) => !leases.has(id) || contradict(id, entry, leases.get(id)))
    );
  };
  return {
    ...(others.some(({ buckets }) => !users.isSameAs(new UsersAndRoles(buckets))) && { areUsersDisputed: true }),
    ...(others.some(hasOtherLeases) && { areLeasesUnproven: true }),
  };
}

/**
 * Records the last entry that a database includes, so that it can be combined with the log later. A restore overwrites
 * it.
 */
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
  const numbers = new Map(
    presentItems([['consistent_index', index], hasTerm && term ? (['term', term] as const) : undefined]),
  );
  return [
    ...meta.filter(({ key }) => !numbers.has(textFromBytes(key) ?? '')),
    ...Array.from(numbers, ([name, number]) => ({ key: bytesFromText(name), value: bigEndian(BigInt(number)) })),
  ];
}
