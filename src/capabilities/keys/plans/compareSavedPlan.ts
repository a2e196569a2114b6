/** Compares the rows of a saved plan with the cluster: each is still to be written, already done, or stale. */

import { bytesFromText, equalBytes } from '#core/base/bytes';
import { presentItems, sumOf } from '#core/base/collections';
import { EtcdscopeError, throwUnless } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import type { CallOptions, KeyValue } from '#core/base/keyValue';
import { bytesFromKeyText, keyText } from '#core/keyspace/keyText';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import { type PlannedChange, withCurrentStates } from '#core/writes/changePlan';
import { isStatusUpdate } from '#core/writes/concurrentChanges';
import { changedValue } from '#core/writes/valueCodec';
import { joinParts } from '#core/writes/valueParts';
import { type ChangedCluster, maxValueFileBytes } from '../shared/changedCluster';
import type { KeyPlan } from './keyPlan';
import type { PlanFile, PlanHeader, SavedRow } from './planFile';
import { SavedStates } from './savedStates';

export interface ComparedPlan {
  /** The rows that are still to be written. */
  readonly plan: KeyPlan;
  /** The number of keys that already have their planned state. */
  readonly done: number;
  /** The keys that have changed since the plan was saved. */
  readonly stale: readonly Uint8Array[];
}

/** The bytes of keys and values up to which the rows stay in memory. */
const maxKeptBytes = 64 * 1024 * 1024;
const bytesOfRow = 300;

/** @throws EtcdscopeError `plan.invalid`, and whatever reading throws. */
export async function compareSavedPlan(
  cluster: ChangedCluster,
  file: PlanFile,
  options: CallOptions,
): Promise<ComparedPlan> {
  const comparison = new Comparison(cluster, file);
  const stale: Uint8Array[] = [];
  const kept: (readonly PlannedChange[])[] = [];
  let count = 0;
  let done = 0;
  let bytes = 0;
  for await (const page of comparison.pages(options)) {
    stale.push(...page.stale);
    count += page.changes.length;
    done += page.done;
    bytes += sumOf(
      page.changes,
      ({ key, value, before }) => key.length + (value?.length ?? 0) + (before?.value.length ?? 0) + bytesOfRow,
    );
    if (bytes <= maxKeptBytes) {
      kept.push(page.changes);
    }
  }
  async function* readAgain(reading: CallOptions) {
    for await (const {
      changes,
      stale: [key],
    } of comparison.pages(reading)) {
      if (key) {
        throw new EtcdscopeError('key.conflict', { connectionId: cluster.configuration.id, key: keyText(key) });
      }
      yield changes;
    }
  }
  const plan: KeyPlan = {
    cluster,
    count,
    pages: bytes <= maxKeptBytes ? () => kept : readAgain,
    groupOf: change => comparison.groups.get(change),
    newLeases: comparison.newLeases,
    stopsAtConflict: true,
  };
  return { plan, done, stale };
}

/** Returns false if the cluster is not that of the plan, or was restored since. */
export async function isClusterOfPlan(
  cluster: ChangedCluster,
  { cluster: saved, witness }: PlanHeader,
  options: CallOptions,
): Promise<boolean> {
  const { store } = cluster;
  const key = keyOf(witness?.key ?? '/');
  const mark = {
    clusterId: BigInt(saved.id),
    revision: BigInt(saved.revision),
    raftTerm: BigInt(saved.raftTerm),
    otherEntries: saved.otherEntries === undefined ? undefined : BigInt(saved.otherEntries),
  };
  try {
    if (!(await store.continues(mark, { key }, options))) {
      return false;
    }
    if (!witness) {
      return true;
    }
    const revision = BigInt(witness.expected.revision);
    const past = await readKeyAtRevision(store, key, { ...options, revision });
    const found = past === 'compacted' ? await store.get(key, options) : past;
    if (found?.modRevision === revision) {
      return await new SavedStates(cluster).hasDigest(found, witness.expected);
    }
    // After a compaction, the witness can have been changed or deleted, but it cannot be older.
    return past === 'compacted' && (!found || found.modRevision > revision);
  } catch (error) {
    throwUnless(error, 'auth.permissionDenied');
    // This user may not read the witness. The keys of the plan are still compared.
    return store.history.known?.clusterId === mark.clusterId;
  }
}

function keyOf(text: string): Uint8Array {
  return bytesFromKeyText(text) as Uint8Array;
}

type Verdict = PlannedChange | 'done' | 'stale';

interface ComparedPage {
  readonly changes: PlannedChange[];
  readonly stale: Uint8Array[];
  done: number;
}

const maxPageBytes = 16 * 1024 * 1024;

class Comparison {
  readonly groups = new WeakMap<PlannedChange, number>();
  readonly newLeases: ReadonlyMap<bigint, number>;
  private readonly states: SavedStates;

  constructor(
    private readonly cluster: ChangedCluster,
    private readonly file: PlanFile,
  ) {
    this.states = new SavedStates(cluster);
    this.newLeases = new Map(file.header.newLeases?.map(({ id, seconds }) => [BigInt(id), seconds]));
  }

  async *pages(options: CallOptions): AsyncGenerator<ComparedPage> {
    for await (const rows of this.file.pages(options)) {
      yield* this.compareRows(rows, options);
    }
  }

  /** A short row can stand for a large value, so the values that are read can end a page too. */
  private async *compareRows(rows: readonly SavedRow[], options: CallOptions): AsyncGenerator<ComparedPage> {
    const reads = rows.flatMap(row =>
      presentItems([row.from !== undefined && { key: keyOf(row.from), row: undefined }, { key: keyOf(row.key), row }]),
    );
    let page: ComparedPage = { changes: [], stale: [], done: 0 };
    let bytes = 0;
    let source: KeyValue | undefined;
    let lastGroup: number | undefined;
    for await (const [{ row }, state] of withCurrentStates(this.cluster.store, reads, options)) {
      bytes += state?.value.length ?? 0;
      if (!row) {
        source = state;
        continue;
      }
      if (bytes > maxPageBytes && (row.group === undefined || row.group !== lastGroup)) {
        yield page;
        page = { changes: [], stale: [], done: 0 };
        bytes = 0;
      }
      lastGroup = row.group;
      await yieldIfDue();
      const verdict =
        row.from === undefined
          ? await this.judgeWrite(row, state, options)
          : await this.judgeMove(row, source, state, options);
      if (verdict === 'done') {
        page.done++;
      } else if (verdict === 'stale') {
        page.stale.push(keyOf(row.from === undefined || state ? row.key : row.from));
      } else {
        page.changes.push(verdict);
        if (row.group !== undefined) {
          this.groups.set(verdict, row.group);
        }
      }
    }
    yield page;
  }

  private async judgeMove(
    { key, from = '', expected }: SavedRow,
    source: KeyValue | undefined,
    target: KeyValue | undefined,
    options: CallOptions,
  ): Promise<Verdict> {
    if (expected && source && !target && (await this.states.findUnchanged(expected, source, options))) {
      return { key: keyOf(key), value: source.value, lease: source.lease, movedFrom: source };
    }
    // What is secret in a value also depends on its name.
    const moved = target && !source && { key: keyOf(from), value: target.value };
    return expected && moved && (await this.states.hasDigest(moved, expected)) ? 'done' : 'stale';
  }

  private async judgeWrite(row: SavedRow, current: KeyValue | undefined, options: CallOptions): Promise<Verdict> {
    const { expected, parts } = row;
    const key = keyOf(row.key);
    const lease = BigInt(row.lease ?? 0);
    if (row.action === 'delete' && !current) {
      return 'done';
    }
    const base = expected && current && (await this.states.findUnchanged(expected, current, options));
    if (expected ? !base : current) {
      return current && (await this.hasPlannedState(row, current)) ? 'done' : 'stale';
    }
    if (row.action === 'delete') {
      return { key, lease, before: current };
    }
    const value = parts && base ? await this.joinValue(base, parts) : literalValue(row);
    return { key, value, lease, ...(current && { before: current }) };
  }

  private joinValue(base: KeyValue, parts: NonNullable<SavedRow['parts']>): Promise<Uint8Array> {
    return changedValue(this.states.codec, base, plaintext => {
      const joined = joinParts(plaintext, parts, maxValueFileBytes);
      if (!joined) {
        throw new EtcdscopeError('plan.invalid', { reason: 'parts', key: keyText(base.key) });
      }
      return equalBytes(joined, plaintext) ? plaintext : joined;
    });
  }

  private async hasPlannedState(row: SavedRow, current: KeyValue): Promise<boolean> {
    const lease = BigInt(row.lease ?? 0);
    const formerLease = BigInt(row.expected?.lease ?? 0);
    const hasLease = this.newLeases.has(lease) ? ![0n, formerLease].includes(current.lease) : current.lease === lease;
    if (row.action === 'delete' || !hasLease) {
      return false;
    }
    if (row.digest !== undefined) {
      // If the row changes nothing that its digest shows, the digest cannot show that it is done.
      const isTelling = row.digest !== row.expected?.digest || lease !== formerLease;
      return isTelling && (await this.states.hasDigest(current, { digest: row.digest, isMasked: true }));
    }
    const value = literalValue(row);
    return (
      equalBytes(value, current.value) || (await isStatusUpdate(this.states.codec, { ...current, value }, current))
    );
  }
}

function literalValue({ value, valueBase64 = '' }: SavedRow): Uint8Array {
  return value === undefined ? Buffer.from(valueBase64, 'base64') : bytesFromText(value);
}
