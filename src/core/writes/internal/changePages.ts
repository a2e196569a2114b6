/**
 * Changes any number of keys: what was read, planned and written of a page is released before the next one, so that
 * only two pages are in memory.
 */

import { equalBytes, latin1FromBytes } from '../../base/bytes';
import { type EtcdscopeError, hasCode, isEtcdscopeError } from '../../base/errors';
import { yieldIfDue } from '../../base/eventLoop';
import type { CallOptions, KeyValue } from '../../base/keyValue';
import type { EtcdStore } from '../../etcd/etcdStore';
import { type AppliedChange, applyChanges, type ChangeReport, type LeftKeys, type LeftReason } from '../applyChanges';
import type { PlannedChange } from '../changePlan';
import { WriteWindow } from '../writeWindow';

export interface PagesReport {
  /** `stopped`: an error has ended it, and `reason` says which. What was written before stays written. */
  readonly outcome: ChangeReport['outcome'];
  /** The number of keys that were written. */
  readonly changed: number;
  readonly left: readonly LeftKeys[];
  /** The revisions of the writes. With them, the keys are recognized again. */
  readonly revisions: ReadonlySet<bigint>;
  readonly reason?: EtcdscopeError;
  /** The changes of the keys left as `unknown`. `settleChanges` finds out whether they were written. */
  readonly unknown: readonly AppliedChange[];
}

export interface PagesOptions extends CallOptions {
  /** Called after each transaction with the number of keys that were written. */
  readonly onProgress?: (changed: number) => void;
}

type Planned = PlannedChange | LeftReason | undefined;

export interface PageChanges {
  /** Yields the keys to consider, from the first one in each round. */
  readonly pages: () => AsyncIterable<readonly KeyValue[]>;
  /** Returns what to do with a key, or why it must stay; undefined for keys that are not concerned. */
  readonly plan: (keyValue: KeyValue) => Planned | Promise<Planned>;
  readonly didChange: (source: KeyValue, change: PlannedChange, revision: bigint) => void;
  /** Returns true for a name that becomes free when the keys before it have moved. */
  readonly isAmongSources?: (key: Uint8Array) => boolean;
  /** As in `ChangePlan`. */
  readonly isUnordered?: boolean;
  /** How often to read again what other clients have changed in the meantime. */
  readonly maxRounds: number;
}

/**
 * Plans and writes page by page, in guarded transactions.
 * @throws {EtcdscopeError} `store.readOnly`, and errors of reading before anything was written. All others are in the
 * report.
 */
export async function changePages(store: EtcdStore, changes: PageChanges, options: PagesOptions): Promise<PagesReport> {
  const { pages, isUnordered = false, maxRounds } = changes;
  const totals: Totals = { changed: 0, revisions: new Set(), unknown: [] };
  const window = new WriteWindow();
  for (let number = 1; ; number++) {
    const round = new Round(changes, totals);
    try {
      for await (const keyValues of pages()) {
        const planned = await round.planPage(keyValues);
        const done = totals.changed;
        const applied = await applyChanges(
          store,
          { unchanged: 0, changes: planned.map(({ change }) => change), isUnordered },
          { ...options, window, onProgress: decided => options.onProgress?.(done + decided) },
        );
        round.recordOutcomes(planned, applied.changes);
        if (applied.outcome !== 'done') {
          return round.report(applied.outcome, applied.reason);
        }
      }
    } catch (error) {
      return round.reportOrThrow(error);
    }
    const needsAnotherRound = round.canHaveFreedNames || (round.hasExternalChanges && number < maxRounds);
    if (!needsAnotherRound) {
      return round.report('done');
    }
  }
}

/** The results of all rounds so far, as in `PagesReport`. */
interface Totals {
  changed: number;
  readonly revisions: Set<bigint>;
  readonly unknown: AppliedChange[];
}

interface PlannedKey {
  readonly source: KeyValue;
  readonly change: PlannedChange;
}

/** One pass over all pages. */
class Round {
  private readonly left = new Map<LeftReason, LeftKeys>();
  private readonly changedBefore: number;
  /** True if a name is taken by a key that is about to move itself: from `a/a/x` and `a/x` to `a/x` and `x`. */
  private isWaiting = false;

  constructor(
    private readonly changes: PageChanges,
    private readonly totals: Totals,
  ) {
    this.changedBefore = totals.changed;
  }

  get canHaveFreedNames(): boolean {
    return this.isWaiting && this.totals.changed > this.changedBefore;
  }

  get hasExternalChanges(): boolean {
    return this.left.has('changed');
  }

  async planPage(keyValues: readonly KeyValue[]): Promise<readonly PlannedKey[]> {
    const names = new Set(keyValues.map(({ key }) => latin1FromBytes(key)));
    const planned: PlannedKey[] = [];
    for (const source of keyValues) {
      await yieldIfDue();
      // What was already written can be among the keys, too.
      const change = this.totals.revisions.has(source.modRevision) ? undefined : await this.changes.plan(source);
      if (typeof change === 'string') {
        this.leave(change, source);
      } else if (change?.movedFrom !== undefined && names.has(latin1FromBytes(change.key))) {
        // etcd refuses a transaction that writes a key twice.
        this.isWaiting = true;
        this.leave('exists', change);
      } else if (change) {
        planned.push({ source, change });
      }
    }
    return planned;
  }

  recordOutcomes(planned: readonly PlannedKey[], applied: readonly AppliedChange[]): void {
    const { totals } = this;
    for (const [index, { outcome, change, conflict, revision }] of applied.entries()) {
      const { source } = planned[index] as PlannedKey;
      if (revision !== undefined) {
        totals.changed++;
        totals.revisions.add(revision);
        this.changes.didChange(source, change, revision);
      } else if (outcome === 'conflict') {
        this.recordConflict(source, change, conflict);
      } else if (outcome !== 'done' && outcome !== 'notReached') {
        this.leave(outcome, source);
        if (outcome === 'unknown') {
          totals.unknown.push({ change, outcome });
        }
      }
    }
  }

  report(outcome: PagesReport['outcome'], reason?: EtcdscopeError): PagesReport {
    const { changed, revisions, unknown } = this.totals;
    return { outcome, changed, left: [...this.left.values()], revisions, unknown, ...(reason && { reason }) };
  }

  reportOrThrow(error: unknown): PagesReport {
    // What was written before is in the report, so that it can be undone.
    if (!isEtcdscopeError(error) || this.totals.changed === 0) {
      throw error;
    }
    return hasCode(error, 'cancelled') ? this.report('cancelled') : this.report('stopped', error);
  }

  private recordConflict(source: KeyValue, change: PlannedChange, conflict: Uint8Array | undefined): void {
    const isTaken = change.before === undefined && conflict !== undefined && equalBytes(conflict, change.key);
    if (isTaken) {
      this.isWaiting ||= this.changes.isAmongSources?.(change.key) ?? false;
      this.leave('exists', change);
    } else {
      this.leave('changed', source);
    }
  }

  private leave(why: LeftReason, { key }: Pick<KeyValue, 'key'>): void {
    const { count, first } = this.left.get(why) ?? { count: 0, first: key.slice() };
    this.left.set(why, { why, count: count + 1, first });
  }
}
