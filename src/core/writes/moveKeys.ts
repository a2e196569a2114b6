/** Moves, copies and rewrites many keys, and finishes such a change. */

import { LRUCache } from 'lru-cache';
import { compareBytes, concatBytes, emptyBytes, equalBytes, hexFromBytes, startsWithBytes } from '../base/bytes';
import { digestOf } from '../base/checksums';
import type { CallOptions, KeyValue } from '../base/keyValue';
import type { EtcdStore } from '../etcd/etcdStore';
import { mappedKey, type PrefixMapping } from '../keyspace/compareKeyspaces';
import { type KeyspaceReader, maxKeyBytesTogether, maxRangesTogether } from '../keyspace/keyspaceReader';
import { walkKeys } from '../keyspace/walkKeys';
import { readAtRestNames } from '../kubernetes/atRestLabel';
import { describeRegistryKey, type EtcdPrefixes } from '../kubernetes/registryPath';
import {
  type AppliedChange,
  type ApplyOptions,
  applyChanges,
  type ChangeReport,
  checkHistory,
  isAsShown,
  type KnownState,
  type LeftReason,
  type ShownKeyspace,
  settleChanges,
} from './applyChanges';
import { FormerStates, type MoveRequest } from './changeJournal';
import {
  type ChangePlan,
  type DesiredKey,
  type PlannedChange,
  pagesBelow,
  readPages,
  withCurrentStates,
  withoutValue,
} from './changePlan';
import { changePages, type PageChanges, type PagesOptions, type PagesReport } from './internal/changePages';
import type { UndoOptions, UndoResult } from './undo';

export interface MovedKey {
  /** The revision that the key had under its old name. */
  readonly formerRevision: bigint;
  /** Of its value. A cluster that was set up again can have a different value at the same revision. */
  readonly digest: string;
}

export interface MoveReport extends Omit<PagesReport, 'changed'> {
  readonly moved: number;
  /** The last 10,000 keys that were moved, by their new names in hexadecimal. */
  readonly movedKeys: Pick<ReadonlyMap<string, MovedKey>, 'get'>;
  /**
   * The first of them. They show later whether it is the history of the same cluster, also for keys that are not
   * remembered.
   */
  readonly known: readonly KnownState[];
}

/**
 * Returns the value of a copy; undefined if it has the same one, and `unreviewed` if the key must not be copied,
 * because the user has not seen how its value would change.
 */
export type CopyRewrite = (keyValue: KeyValue) => Promise<Uint8Array | 'unreviewed' | undefined>;

export interface MoveOptions extends PagesOptions {
  /** Changes the values of copies. */
  readonly rewrite?: CopyRewrite;
  /**
   * What the user has confirmed. Keys that are new since then, or have changed in more than their status, are not
   * moved.
   */
  readonly shown?: ShownKeyspace;
}

const maxMovedKeys = 10_000;
const maxKnown = 10;

/** How often to read again what other clients have changed in the meantime. */
const maxRounds = 3;

/**
 * Gives keys new names, with their values and leases. Each key is created and deleted in one transaction, and only if
 * neither name was written by somebody else. Never overwrites a key. Calling it again moves what is left.
 * @throws {EtcdscopeError} `store.readOnly`, and errors of reading before anything was moved. All others are in the
 * report.
 */
export async function moveKeys(
  store: EtcdStore,
  { from, to, isPrefix, isCopy }: MoveRequest,
  { rewrite, shown, ...options }: MoveOptions = {},
): Promise<MoveReport> {
  const plan = async (keyValue: KeyValue): Promise<PlannedChange | LeftReason> => {
    const { key, lease } = keyValue;
    const newKey = concatBytes(to, key.subarray(from.length));
    const obstacle = obstacleTo(keyValue, newKey, store.etcdPrefixes);
    if (obstacle) {
      return obstacle;
    }
    if (!isCopy && shown && !(await isAsShown(shown, keyValue))) {
      return 'changed';
    }
    const value = isCopy ? await rewrite?.(keyValue) : undefined;
    return value === 'unreviewed'
      ? value
      : { key: newKey, value: value ?? keyValue.value, lease, ...(!isCopy && { movedFrom: keyValue }) };
  };
  const movedKeys = new LRUCache<string, MovedKey>({ max: maxMovedKeys });
  const known: KnownState[] = [];
  const didChange = ({ modRevision }: KeyValue, { key, value }: PlannedChange, revision: bigint) => {
    const digest = digestOf(value as Uint8Array);
    movedKeys.set(hexFromBytes(key), { formerRevision: modRevision, digest });
    if (known.length < maxKnown) {
      known.push({ key: key.slice(), modRevision: revision, revision, content: digest });
    }
  };
  return { ...(await movePages(store, { from, isPrefix, isCopy }, { plan, didChange }, options)), movedKeys, known };
}

/**
 * Takes back what {@link moveKeys} did, except keys that somebody else has written since. `moved` in the report is the
 * number of keys that have their former name again, or are no longer copied.
 * @throws {EtcdscopeError} as {@link moveKeys}; `cluster.replaced` if it is not the same cluster.
 */
export async function undoMove(
  store: EtcdStore,
  { from, to, isPrefix, isCopy }: MoveRequest,
  {
    revisions: written,
    movedKeys,
    known = [],
    unknown = [],
  }: Pick<MoveReport, 'revisions' | 'movedKeys'> & Partial<Pick<MoveReport, 'known' | 'unknown'>>,
  { states = new FormerStates(), ...options }: PagesOptions & Pick<UndoOptions, 'states'> = {},
): Promise<Omit<MoveReport, 'movedKeys' | 'known'>> {
  await checkHistory(store, known, options);
  const settled = await settleChanges(store, unknown, options);
  const revisions = new Set([...written, ...settled.map(({ revision }) => revision)]);
  const plan = (before: KeyValue): PlannedChange | undefined => {
    const { key, value, lease } = before;
    const digest = movedKeys.get(hexFromBytes(key))?.digest;
    if (!revisions.has(states.revisionOf(before)) || (digest !== undefined && digest !== digestOf(value))) {
      return undefined;
    }
    return isCopy
      ? { key, lease, before }
      : { key: concatBytes(from, key.subarray(to.length)), value, lease, movedFrom: before };
  };
  const didChange = ({ key: name }: KeyValue, { key }: PlannedChange, revision: bigint) => {
    const former = movedKeys.get(hexFromBytes(name));
    if (!isCopy && former !== undefined) {
      states.add(key, revision, former.formerRevision);
    }
  };
  return movePages(store, { from: to, isPrefix, isCopy }, { plan, didChange }, options);
}

/**
 * Returns true if {@link moveKeys} finishes an interrupted request when it is called again. From `a/a/` to `a/`, keys
 * that have moved can be among those to move, and would move twice.
 */
export function isRepeatable({ from, to, isPrefix }: MoveRequest): boolean {
  return !isPrefix || !startsWithBytes(from, to);
}

async function movePages(
  store: EtcdStore,
  { from, isPrefix, isCopy }: Omit<MoveRequest, 'to'>,
  changes: Pick<PageChanges, 'plan' | 'didChange'>,
  options: PagesOptions,
): Promise<Omit<MoveReport, 'movedKeys' | 'known'>> {
  const pages = () => (isPrefix ? pagesBelow(store, from, options) : readPages(store, [{ key: from }], options));
  // What is copied stays, so its name does not become free.
  const isAmongSources = (key: Uint8Array) => !isCopy && startsWithBytes(key, from);
  const { changed, ...report } = await changePages(store, { ...changes, pages, isAmongSources, maxRounds }, options);
  return { ...report, moved: changed };
}

export type NameObstacle = 'encrypted' | 'kubernetes' | 'unnamed';

/** Returns why a key must not get a new name; undefined if it can. */
export function obstacleTo(
  { key, value }: KeyValue,
  newKey: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): NameObstacle | undefined {
  if (newKey.length === 0) {
    return 'unnamed';
  }
  const provider = readAtRestNames(value)?.provider;
  // These providers authenticate the key together with its value (k8s.io/apiserver, pkg/storage/value/encrypt).
  if (provider === 'aesgcm' || provider === 'kms') {
    return 'encrypted';
  }
  const object = describeRegistryKey(key, etcdPrefixes);
  const renamed = describeRegistryKey(newKey, etcdPrefixes);
  const names = ({ group, resource, namespace, name }: typeof object & {}) =>
    JSON.stringify([group, resource, namespace, name]);
  // Its value contains its name, namespace and kind, and an API server expects the same in the key.
  return object?.name !== undefined && renamed?.name !== undefined && names(object) !== names(renamed)
    ? 'kubernetes'
    : undefined;
}

/**
 * Counts the keys below one prefix that have a key of the same name below another, so that they could not be moved or
 * copied there.
 * @throws whatever the reader throws.
 */
export async function moveConflicts(
  reader: KeyspaceReader,
  { from, to, isCopy }: Pick<MoveRequest, 'from' | 'to' | 'isCopy'>,
  options: CallOptions = {},
): Promise<{ readonly count: number; readonly first?: Uint8Array }> {
  const [left, right] = [from, to].map(prefix => names(reader, prefix, options)) as [Names, Names];
  /** From `a/a/` to `a/`, a name that begins with `a/` is taken by a key that moves itself. */
  const inner = !isCopy && startsWithBytes(from, to) ? from.subarray(to.length) : emptyBytes;
  let count = 0;
  let first: Uint8Array | undefined;
  let moving: Uint8Array[] = [];
  let bytes = 0;
  const add = (taken: readonly Uint8Array[]) => {
    count += taken.length;
    first ??= taken[0];
  };
  const decide = async () => {
    add(await takenNames(reader, { to, inner }, moving, options));
    moving = [];
    bytes = 0;
  };
  let one = await left.next();
  let other = await right.next();
  while (!one.done && !other.done) {
    const order = compareBytes(one.value, other.value);
    if (order === 0 && isMoving(one.value, { to, inner })) {
      moving.push(one.value);
      bytes += to.length + one.value.length;
      if (moving.length === maxRangesTogether || bytes > maxKeyBytesTogether) {
        await decide();
      }
    } else if (order === 0) {
      add([one.value]);
    }
    one = order <= 0 ? await left.next() : one;
    other = order >= 0 ? await right.next() : other;
  }
  await Promise.all([left.return(), right.return()]);
  await decide();
  return { count, ...(first && { first }) };
}

/** Returns those of some names whose keys stay, because one that moves before them has no free name. */
async function takenNames(
  reader: KeyspaceReader,
  prefixes: Prefixes,
  moving: readonly Uint8Array[],
  options: CallOptions,
): Promise<readonly Uint8Array[]> {
  const { to, inner } = prefixes;
  const taken: Uint8Array[] = [];
  let open = moving.map(name => ({ name, next: name.subarray(inner.length) }));
  while (open.length > 0) {
    const results = await reader.ranges(
      open.map(({ next }) => ({ key: concatBytes(to, next), countOnly: true })),
      options,
    );
    const existing = open.filter((_, index) => (results[index]?.count ?? 0) > 0);
    taken.push(...existing.filter(({ next }) => !isMoving(next, prefixes)).map(({ name }) => name));
    open = existing.flatMap(({ name, next }) =>
      isMoving(next, prefixes) ? [{ name, next: next.subarray(inner.length) }] : [],
    );
  }
  return taken;
}

interface Prefixes {
  readonly to: Uint8Array;
  /** What the old prefix has in addition; empty if no key moves to the old name of another one. */
  readonly inner: Uint8Array;
}

/** Returns true if the name is the old one of a key that moves. A key must keep at least one byte. */
function isMoving(name: Uint8Array, { to, inner }: Prefixes): boolean {
  return inner.length > 0 && to.length + name.length > inner.length && startsWithBytes(name, inner);
}

type Names = AsyncGenerator<Uint8Array, void, undefined>;

/** Yields what follows the prefix in each key, in order. */
async function* names(reader: KeyspaceReader, prefix: Uint8Array, options: CallOptions): Names {
  for await (const { keys } of walkKeys(reader, prefix, options)) {
    for (const key of keys) {
      yield key.subarray(prefix.length);
    }
  }
}

export interface RenamedCopies {
  /** Without leases, which belong to a cluster. */
  readonly copies: readonly Required<Omit<DesiredKey, 'lease'>>[];
  /** Keys that cannot be used under the new name, by the reason: see `LeftReason`. */
  readonly encrypted: readonly Uint8Array[];
  readonly kubernetes: readonly Uint8Array[];
  readonly unnamed: readonly Uint8Array[];
}

/** Returns what to write so that the keys below one prefix exist below another. */
export function renamedCopies(
  keyValues: readonly KeyValue[],
  mapping: PrefixMapping,
  etcdPrefixes: EtcdPrefixes,
): RenamedCopies {
  const left: { readonly [Reason in NameObstacle]: Uint8Array[] } = { encrypted: [], kubernetes: [], unnamed: [] };
  const copies = keyValues.flatMap(keyValue => {
    const key = mappedKey(keyValue.key, mapping) ?? emptyBytes;
    const obstacle = equalBytes(key, keyValue.key) ? undefined : obstacleTo(keyValue, key, etcdPrefixes);
    if (obstacle) {
      left[obstacle].push(keyValue.key);
    }
    return !obstacle ? [{ key, value: keyValue.value }] : [];
  });
  return { copies, ...left };
}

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
      const content = digestOf(change.value as Uint8Array);
      known.push({ key: change.key.slice(), modRevision: written, revision: written, content });
    }
  };
  const pages = () =>
    prefix ? pagesBelow(reader, prefix, { ...options, sharesMemory: !keepsValues }) : readPages(reader, keys, options);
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
  { states = new FormerStates(), signal }: Pick<UndoOptions, 'states' | 'signal'> = {},
): Promise<UndoResult> {
  const options = { signal } as CallOptions;
  await checkHistory(store, known, options);
  const settled = await settleChanges(store, unknown, options);
  const revisions = new Set([...written, ...settled.map(each => each.revision)]);
  const confirmed = settled.filter(each => each.revision !== undefined).length;
  /** The current states of the keys of one page, without their values. */
  const current = new Map<string, KeyValue | undefined>();
  async function* pages(): AsyncGenerator<readonly KeyValue[]> {
    const past = { ...options, revision };
    for await (const former of prefix ? pagesBelow(reader, prefix, past) : readPages(reader, keys, past)) {
      current.clear();
      for await (const [{ key }, state] of withCurrentStates(reader, former, { signal, keysOnly: true })) {
        current.set(hexFromBytes(key), state);
      }
      yield former;
    }
  }
  const plan = ({ key, value, lease }: KeyValue): PlannedChange | undefined => {
    const before = current.get(hexFromBytes(key));
    return before && revisions.has(states.revisionOf(before))
      ? { key, value, lease, before: withoutValue(before) }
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

/**
 * Carries out the rest of a plan.
 * @param earlier What was decided before the cluster stopped answering; empty to begin.
 * @throws {EtcdscopeError} as {@link applyChanges}, and errors of reading before anything more is written.
 */
export async function continueChanges(
  store: EtcdStore,
  plan: ChangePlan,
  earlier: readonly AppliedChange[],
  { signal, onProgress }: ApplyOptions = {},
): Promise<ChangeReport> {
  const settled = await settleChanges(store, earlier, { signal });
  const decided = settled.filter(({ outcome }) => outcome !== 'unknown');
  const isDecided = new Set(decided.map(({ change, planned }) => planned ?? change));
  const report = await applyChanges(
    store,
    { ...plan, changes: plan.changes.filter(change => !isDecided.has(change)) },
    { signal, onProgress: done => onProgress?.(decided.length + done) },
  );
  const isDoubtful = new Set(settled.filter(({ outcome }) => outcome === 'unknown').map(({ change }) => change));
  // A cluster that responds again can still carry out what it had received. That is then the conflict.
  const late = report.changes.flatMap(({ change, outcome }): readonly AppliedChange[] =>
    outcome === 'conflict' && isDoubtful.has(change) ? [{ change, outcome: 'unknown' }] : [],
  );
  const done = (await settleChanges(store, late).catch(() => [])).filter(({ outcome }) => outcome === 'done');
  const found = new Map(done.map(applied => [applied.change, applied]));
  return { ...report, changes: [...decided, ...report.changes.map(applied => found.get(applied.change) ?? applied)] };
}
