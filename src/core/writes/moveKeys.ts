/** Gives many keys new names. */

import { LRUCache } from 'lru-cache';
import { concatBytes, hexFromBytes, startsWithBytes } from '../base/bytes';
import { digestOfValue } from '../base/checksums';
import type { KeyValue } from '../base/keyValue';
import type { EtcdStore } from '../etcd/etcdStore';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { describeRegistryKey } from '../kubernetes/registryPath';
import { readAtRestNames } from '../values/atRestLabel';
import type { LeftReason } from './applyChanges';
import type { MoveRequest } from './changeJournal';
import type { PlannedChange } from './changePlan';
import type { ShownKeyspace } from './concurrentChanges';
import { isUnchangedSinceShown } from './concurrentChanges';
import { FormerStates } from './formerStates';
import type { PageChanges, PagesOptions, PagesReport } from './internal/changePages';
import { changePages } from './internal/changePages';
import { joinPages, keyOrPrefix, keyPagesOf } from './keyPages';
import type { KnownState } from './knownStates';
import { checkHistory } from './knownStates';
import { settleChanges } from './settleChanges';
import type { UndoOptions } from './undoResult';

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

/** Returns the value of a copy; undefined if it has the same one. */
export type CopyRewrite = (keyValue: KeyValue) => Promise<Uint8Array | undefined>;

export interface MoveOptions extends PagesOptions {
  /** Changes the values of copies. */
  readonly rewrite?: CopyRewrite;
  /** Returns true for the new name of a key that the user has left out. */
  readonly isOmitted?: (newKey: Uint8Array) => boolean;
  /**
   * What the user has confirmed. Keys that are new since then, or have changed in more than their status, are not
   * moved or copied.
   */
  readonly shown?: ShownKeyspace;
}

const maxMovedKeys = 10_000;
export const maxKnown = 10;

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
  { rewrite, isOmitted, shown, ...options }: MoveOptions = {},
): Promise<MoveReport> {
  const plan = async (keyValue: KeyValue): Promise<PlannedChange | LeftReason | undefined> => {
    const { key, lease } = keyValue;
    const newKey = concatBytes(to, key.subarray(from.length));
    if (isOmitted?.(newKey)) {
      return undefined;
    }
    const obstacle = findRenameObstacle(keyValue, newKey, store.etcdPrefixes);
    if (obstacle) {
      return obstacle;
    }
    if (shown && !(await isUnchangedSinceShown(shown, keyValue))) {
      return isCopy ? 'unreviewed' : 'changed';
    }
    const value = isCopy ? await rewrite?.(keyValue) : undefined;
    return { key: newKey, value: value ?? keyValue.value, lease, ...(!isCopy && { movedFrom: keyValue }) };
  };
  const movedKeys = new LRUCache<string, MovedKey>({ max: maxMovedKeys });
  const known: KnownState[] = [];
  const didChange = ({ modRevision }: KeyValue, { key, value }: PlannedChange, revision: bigint) => {
    const digest = digestOfValue(value as Uint8Array);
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
    if (!revisions.has(states.revisionOf(before)) || (digest !== undefined && digest !== digestOfValue(value))) {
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
export function isMoveRepeatable({ from, to, isPrefix }: MoveRequest): boolean {
  return !isPrefix || !startsWithBytes(from, to);
}

async function movePages(
  store: EtcdStore,
  { from, isPrefix, isCopy }: Omit<MoveRequest, 'to'>,
  changes: Pick<PageChanges, 'plan' | 'didChange'>,
  options: PagesOptions,
): Promise<Omit<MoveReport, 'movedKeys' | 'known'>> {
  const pages = () => joinPages(keyPagesOf(store, keyOrPrefix(from, isPrefix), options));
  // What is copied stays, so its name does not become free.
  const isAmongSources = (key: Uint8Array) => !isCopy && startsWithBytes(key, from);
  const { changed, ...report } = await changePages(store, { ...changes, pages, isAmongSources, maxRounds }, options);
  return { ...report, moved: changed };
}

export type NameObstacle = 'encrypted' | 'kubernetes' | 'unnamed';

/** Returns why a key must not get a new name; undefined if it can. */
export function findRenameObstacle(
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
