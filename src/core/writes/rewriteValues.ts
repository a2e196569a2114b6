/** Changes the values of many keys. */

import { hexFromBytes } from '../base/bytes';
import { digestOfValue } from '../base/checksums';
import type { CallOptions, KeyValue } from '../base/keyValue';
import type { EtcdStore } from '../etcd/etcdStore';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { placeOfStoredKey } from '../kubernetes/registryObjects';
import type { AppliedChange, LeftReason } from './applyChanges';
import type { PlannedChange } from './changePlan';
import { withCurrentStates, withoutValue } from './changePlan';
import { FormerStates } from './formerStates';
import { Generations } from './generations';
import type { PagesOptions, PagesReport } from './internal/changePages';
import { changePages } from './internal/changePages';
import { joinPages, keyPagesOf } from './keyPages';
import type { KnownState } from './knownStates';
import { checkHistory } from './knownStates';
import { maxKnown } from './moveKeys';
import { settleChanges } from './settleChanges';
import type { UndoOptions, UndoResult } from './undoResult';
import { plainCodec } from './valueCodec';

/**
 * Returns the new value of a key; undefined if it keeps its value, and `skipped` if finding it out takes too long.
 * Otherwise always the same one for the same value.
 */
export type Rewrite = (keyValue: KeyValue) => Promise<Uint8Array | 'skipped' | undefined>;

export interface RewriteRequest {
  /** The keys whose values change, or the first of them. */
  readonly keys: readonly Pick<KeyValue, 'key' | 'modRevision'>[];
  /** The number of all keys. */
  readonly count: number;
  /**
   * The prefix below which all keys are, if they are to be found by reading it. Required if there are more than
   * {@link keys}.
   */
  readonly prefix?: Uint8Array;
  /** The revision at which the values were read. What other clients have written since is left alone. */
  readonly revision: bigint;
}

export interface RewriteReport extends PagesReport {
  /** What was written, or may have been, with the former values; only on request. */
  readonly applied: readonly AppliedChange[];
  /** Some of the keys that were written. They show later whether it is the history of the same cluster. */
  readonly known: readonly KnownState[];
}

export interface RewriteOptions extends PagesOptions {
  /** Keeps all former and new values in memory for {@link RewriteReport.applied}. */
  readonly keepsValues?: boolean;
}

/**
 * Changes the values of any number of keys. Reads them again, and writes each on the condition that it is as it was
 * read. Leases stay.
 * @param reader reads the keys that the user can read.
 * @throws {EtcdscopeError} as {@link changePages} does.
 */
export async function rewriteValues(
  { reader, store }: { readonly reader: KeyspaceReader; readonly store: EtcdStore },
  { keys, count, prefix, revision }: RewriteRequest,
  rewrite: Rewrite,
  { keepsValues = false, ...options }: RewriteOptions = {},
): Promise<RewriteReport> {
  const applied: AppliedChange[] = [];
  const known: KnownState[] = [];
  const planned = count === keys.length ? new Set(keys.map(({ key }) => hexFromBytes(key))) : undefined;
  const plan = async (before: KeyValue): Promise<PlannedChange | LeftReason | undefined> => {
    const { key, createRevision, modRevision, lease } = before;
    if (planned && !planned.has(hexFromBytes(key))) {
      return undefined;
    }
    const value = await rewrite(before);
    if (modRevision > revision) {
      return planned || (value && createRevision <= revision) ? 'changed' : undefined;
    }
    return value === 'skipped' ? value : value && { key, before, value, lease };
  };
  const didChange = (_source: KeyValue, change: PlannedChange, written: bigint) => {
    if (keepsValues) {
      applied.push({ change, outcome: 'done', revision: written });
    }
    if (known.length < maxKnown) {
      const content = digestOfValue(change.value as Uint8Array);
      known.push({ key: change.key.slice(), modRevision: written, revision: written, content });
    }
  };
  const pages = () => joinPages(keyPagesOf(reader, { prefix, keys }, { ...options, sharesMemory: !keepsValues }));
  const report = await changePages(store, { pages, plan, didChange, isUnordered: true, maxRounds: 1 }, options);
  return { ...report, applied: keepsValues ? [...applied, ...report.unknown] : [], known };
}

/**
 * Takes back what {@link rewriteValues} did, with the former values from history. Keys that somebody else has written
 * since are left alone.
 * @throws {EtcdscopeError} `revision.compacted` if the former values are no longer stored; `cluster.replaced` if it is
 * not the same cluster.
 */
export async function undoRewrite(
  { reader, store }: { readonly reader: KeyspaceReader; readonly store: EtcdStore },
  { keys, prefix, revision }: RewriteRequest,
  { revisions: written, unknown, known, changed }: Omit<RewriteReport, 'applied'>,
  { states = new FormerStates(), codec = plainCodec, signal }: Pick<UndoOptions, 'states' | 'codec' | 'signal'> = {},
): Promise<UndoResult> {
  const options = { signal } as CallOptions;
  await checkHistory(store, known, options);
  const settled = await settleChanges(store, unknown, options);
  const revisions = new Set([...written, ...settled.map(each => each.revision)]);
  const confirmed = settled.filter(each => each.revision !== undefined).length;
  /** The current states of the keys of one page. */
  const current = new Map<string, KeyValue | undefined>();
  async function* pages(): AsyncGenerator<readonly KeyValue[]> {
    const read = keyPagesOf(reader, { prefix, keys }, { ...options, revision });
    for await (const former of joinPages(read)) {
      current.clear();
      // Only the generation of an object depends on the current value.
      const keysOnly = !former.some(({ key }) => placeOfStoredKey(key, reader.etcdPrefixes));
      for await (const [{ key }, state] of withCurrentStates(reader, former, { signal, keysOnly })) {
        current.set(hexFromBytes(key), state);
      }
      yield former;
    }
  }
  const generations = new Generations({ reader, codec });
  const plan = async ({ key, value, lease }: KeyValue): Promise<PlannedChange | undefined> => {
    const before = current.get(hexFromBytes(key));
    return before && revisions.has(states.revisionOf(before))
      ? { key, value: await generations.continue({ key, value }, before.value), lease, before: withoutValue(before) }
      : undefined;
  };
  const didChange = ({ key, modRevision }: KeyValue, _change: PlannedChange, restored: bigint) =>
    states.add(key, restored, modRevision);
  const report = await changePages(store, { pages, plan, didChange, isUnordered: true, maxRounds: 1 }, options);
  const rest = Math.max(0, changed + confirmed - report.changed - report.unknown.length);
  return {
    restored: report.changed,
    conflicts: report.outcome === 'done' ? rest : 0,
    failed: report.outcome === 'done' ? 0 : rest,
    unknown: report.unknown.length,
    ...(report.reason && { reason: report.reason }),
    ...(report.outcome === 'cancelled' && { isCancelled: true }),
  };
}
