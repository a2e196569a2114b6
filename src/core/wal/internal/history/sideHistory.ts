import { firstNotBefore } from '../../../base/collections';
import { SmallMessage } from '../../../snapshot/internal/smallMessages';
import type { StoredSide } from '../loggedDatabase';
import { AlarmHistory } from './alarmHistory';
import type { JoinedLog } from './joinedLog';
import { LeaseHistory, leasesById } from './leaseHistory';
import { combineOutcomes } from './outcome';
import { authBuckets, UsersAndRoles } from './usersAndRoles';

type AuthBase = Pick<StoredSide, 'index' | 'buckets'>;

/** Alarms, leases, users and roles at any entry of the log. They decide whether etcd has refused its request. */
export class SideHistory {
  readonly alarms: AlarmHistory;
  /** Undefined without a log. */
  readonly leases: LeaseHistory | undefined;
  /** True if a database shows several members. */
  readonly hasPeers: boolean;
  protected readonly authBases: readonly AuthBase[];
  private auth: { readonly base: AuthBase; readonly state: UsersAndRoles; index: number; next: number } | undefined;

  /** @param trees Oldest first. */
  constructor(
    trees: readonly StoredSide[],
    protected readonly log: JoinedLog | undefined,
  ) {
    const reached = trees.filter(tree => log?.reaches(tree));
    const isFromBeginning = log?.entries.isFromBeginning === true;
    const beginning = isFromBeginning ? [{ index: 0, buckets: new Map(), leases: new Map(), alarms: [] }] : [];
    const having = (bucket: string) => reached.filter(({ buckets }) => buckets.has(bucket));
    const alarms = having('alarm').map(({ index, facts }) => ({ index, alarms: facts.alarms }));
    const leases = having('lease').map(({ index, buckets }) => ({ index, leases: leasesById(buckets.get('lease')) }));
    this.alarms = new AlarmHistory(log, [...beginning, ...alarms]);
    this.leases =
      log &&
      new LeaseHistory(log, [...beginning, ...leases], event =>
        combineOutcomes(this.alarms.judge(event.index, event), {
          isRefused: false,
          isProven: !log.userRevocations.has(event.index),
        }),
      );
    this.authBases = [...beginning, ...reached.filter(hasAuth)];
    this.hasPeers = trees.some(({ facts }) => facts.members.length > 1);
  }

  protected hasHole(one: number, other: number): boolean {
    return this.log?.hasHole(one, other) ?? false;
  }

  /**
   * Returns true if a source shows users and roles after an entry. Otherwise, {@link authAt} returns those of a
   * different moment.
   */
  knowsAuthAt(index: number): boolean {
    const base = this.authBaseFor(index);
    const nextChange = this.log?.authChanges[this.firstChangeAfter(index)]?.index ?? Number.POSITIVE_INFINITY;
    return base !== undefined && !this.hasHole(base.index, index) && nextChange > base.index;
  }

  protected authBaseFor(index: number): AuthBase | undefined {
    return this.authBases.findLast(each => each.index <= index) ?? this.authBases[0];
  }

  private firstChangeAfter(index: number): number {
    const changes = this.log?.authChanges ?? [];
    return firstNotBefore(at => (changes[at]?.index ?? 0) <= index, changes.length);
  }

  /**
   * Returns users and roles after an entry; those of the oldest database if the entry is before it. Valid until the
   * next call.
   */
  authAt(index: number): UsersAndRoles | undefined {
    const base = this.authBaseFor(index);
    const changes = this.log?.authChanges ?? [];
    if (!base) {
      return undefined;
    }
    if (this.auth?.base !== base || this.auth.index > index) {
      const next = this.firstChangeAfter(base.index);
      this.auth = { base, state: new UsersAndRoles(base.buckets), index, next };
    }
    const { auth } = this;
    for (auth.index = index; (changes[auth.next]?.index ?? Number.POSITIVE_INFINITY) <= index; auth.next++) {
      auth.state.apply(new SmallMessage(changes[auth.next]?.request as Uint8Array));
    }
    return auth.state;
  }
}

export function hasAuth({ buckets }: StoredSide): boolean {
  return authBuckets.every(name => buckets.has(name));
}
