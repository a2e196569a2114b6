/**
 * Keeps the outcomes that a replay had to assume, until a witness confirms them. A wrong one shifts all later
 * revisions. So each later write whose revision is known is a witness: from a database, or from a client that has read
 * it and names it in a comparison.
 */

import { guardOf } from '../guardOfTransaction';
import { type LoggedKeys, type LoggedOperation, type LoggedRequest, putsIn, type Span } from '../loggedRequest';
import type { RequestSource } from '../replay';
import type { Assumption, JoinedHistory } from './joinedHistory';
import type { SideHistory } from './sideHistory';

interface OpenAssumption extends Assumption {
  readonly isWritten: boolean;
}

/** With this many, no witness can settle them anymore. */
const maxOpen = 100;
/** A cache of a client is not further behind than this many writes of a key. */
const maxVersionsBehind = 1000;
const maxOffsets = 1000;

export class Witnesses {
  private open: OpenAssumption[] = [];
  /**
   * The revision before the first request whose outcome depends on an open one. Two wrong ones can add up to the right
   * revision.
   */
  private entangledAt = Number.POSITIVE_INFINITY;
  /** By key: a client has named a revision that the replay has not given to it, and has not succeeded since. */
  private readonly objections = new Map<number, Assumption>();
  /**
   * After a restore: the keys that requests have tried to write since a database agreed, with the revision that all of
   * them expected.
   */
  private readonly attempts = new Map<number, number | 'various'>();

  constructor(private readonly history: JoinedHistory<SideHistory>) {}

  /** True while no assumption can have falsified the keys. */
  get isSettled(): boolean {
    const { history } = this;
    const last = history.assumptions.at(-1);
    return this.open.length === 0 && (!last || history.isSuperseded(last, history.revision));
  }

  get hasAssumed(): boolean {
    return this.open.length + this.history.assumptions.length > 0;
  }

  /**
   * Clients that outlive a restore name revisions of the discarded history. With an assumed origin, that can also show
   * a wrong one.
   */
  private get hasOutdatedClients(): boolean {
    return this.history.log?.entries.restoredAt !== undefined && !this.history.origin;
  }

  assume(assumption: OpenAssumption): void {
    if (this.open.length === maxOpen) {
      this.giveUp();
    }
    this.open.push(assumption);
  }

  /**
   * Compares a request with the state before it.
   * @param confirmedUpTo The last revision that a database has confirmed.
   */
  hear(index: number, request: LoggedRequest, source: RequestSource, confirmedUpTo: number): void {
    const guard = guardOf(request, source.bytes);
    if (guard?.target === 'mod' && guard.number > 0n) {
      this.checkRevision(
        index,
        this.history.table.replay.keys.numberOf(source, guard.key),
        Number(guard.number),
        confirmedUpTo,
      );
    }
    for (const put of this.hasOutdatedClients ? putsIn(request) : []) {
      const key = this.history.table.replay.keys.numberOf(source, put.key);
      const expected = guard?.target === 'mod' ? Number(guard.number) : 'various';
      this.attempts.set(key, (this.attempts.get(key) ?? expected) === expected ? expected : 'various');
    }
    if (this.open.length > 0 && this.dependsOnOpen(request, source)) {
      this.entangledAt = Math.min(this.entangledAt, this.history.revision);
    }
  }

  /** Records that a database agrees with the current revision. */
  confirmByDatabase(): void {
    this.confirm(this.history.revision);
    this.attempts.clear();
    this.giveUp();
  }

  /** Adds what is still unconfirmed to the history, unless that was taken back. */
  close(): void {
    const { history } = this;
    this.giveUp();
    for (const objection of this.objections.values()) {
      history.assumptions.push(objection);
    }
    history.assumptions = history.assumptions.filter(({ index }) => index <= history.lastIndex);
  }

  private giveUp(): void {
    this.history.assumptions.push(...this.open.splice(0));
    this.entangledAt = Number.POSITIVE_INFINITY;
  }

  /** The count of revisions proves the outcomes before one only if all of them can be wrong in the same direction. */
  private confirm(revision: number): void {
    const earlier = this.open.filter(each => each.revision < revision);
    if (this.entangledAt < revision || earlier.some(({ isWritten }) => isWritten !== earlier[0]?.isWritten)) {
      return;
    }
    this.open = this.open.slice(earlier.length);
    if (this.open.length === 0) {
      this.entangledAt = Number.POSITIVE_INFINITY;
    }
  }

  private checkRevision(index: number, key: number, named: number, confirmedUpTo: number): void {
    const { table, offsets } = this.history;
    const last = table.lastRowOf(key);
    const revisionOf = (row: number) => (row < 0 ? 0 : table.revisionOf(row));
    if (revisionOf(last) === named && table.rows.isDeletion[last] === 0) {
      this.objections.delete(key);
      // After two writes, an outdated client can name the revision of the first by chance.
      if (revisionOf(table.before[last] as number) <= (this.open[0]?.revision ?? -1)) {
        this.confirm(named);
      }
      return;
    }
    let row = last;
    for (let steps = 0; steps < maxVersionsBehind && revisionOf(row) > named; steps++) {
      row = table.before[row] as number;
    }
    const canBeOfLog = !this.hasOutdatedClients || (this.attempts.get(key) ?? named) !== named;
    if (canBeOfLog && named > confirmedUpTo && revisionOf(row) < named && !this.objections.has(key)) {
      const revision = Math.min(named - 1, this.history.revision);
      this.objections.set(key, { index, revision, keys: [key], isObjection: true });
    }
    if (revisionOf(last) > confirmedUpTo && offsets.size < maxOffsets) {
      offsets.add(named - revisionOf(last));
    }
  }

  private dependsOnOpen(request: LoggedRequest | LoggedOperation, source: RequestSource): boolean {
    const { keys } = this.history.table.replay;
    const isOpenKey = (key: Span) => this.open.some(each => each.keys.includes(keys.numberOf(source, key)));
    const isAffected = ({ key, rangeEnd }: LoggedKeys) => rangeEnd.end > rangeEnd.start || isOpenKey(key);
    const isShifted = (revision: bigint) => revision > (this.open[0]?.revision ?? 0);
    switch (request.kind) {
      case 'put':
        return (request.keepsValue || request.keepsLease) && isOpenKey(request.key);
      case 'delete':
        return isAffected(request);
      case 'read':
        return request.revision !== 0n;
      case 'transaction':
        return (
          request.compares.some(each => isAffected(each) || isShifted(each.number)) ||
          [...request.success, ...request.failure].some(each => this.dependsOnOpen(each, source))
        );
      default:
        return request.kind === 'revoke';
    }
  }
}
