/** Follows which keys the API servers write with, during a key rollout. */

import { onAbort } from '../base/abortSignals';
import { bytesFromText, latin1FromBytes } from '../base/bytes';
import { getOrCreate } from '../base/collections';
import { EtcdscopeError } from '../base/errors';
import { type KeyValue, laterRevision } from '../base/keyValue';
import { type Freshness, LiveFollower } from '../etcd/liveFollower';
import type { Watchable, WatchEvent } from '../etcd/watchKeys';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { disjointSpans } from '../keyspace/spans';
import { walkValues } from '../keyspace/walkValues';
import { isEncryptedAtRest, isReadableAtRest } from '../values/atRestLabel';
import type { AtRestProvider } from './auditReport';
import { otherEntriesName } from './auditReport';
import { provenPlaintext } from './decryptAtRest';
import type { EncryptionConfiguration, ResourceKey } from './encryptionConfiguration';
import { allKeyNames, describeAnyKey, groupResourceText } from './encryptionConfiguration';
import type { Candidate, ResourceKeys } from './keyCandidates';
import { candidatesFor, keysOfResource } from './keyCandidates';
import { readEnvelope } from './parseAtRest';

/** How many objects of a resource are stored with one provider and key. */
export interface KeyUse {
  /** As kubectl prints it: `secrets`, `widgets.lab.example.com`. */
  readonly resource: string;
  readonly provider: AtRestProvider;
  readonly version?: string;
  readonly keyName?: string;
  /** Only for KMS v2. */
  readonly keyId?: string;
  readonly count: number;
  /** True if the configuration has the new key for the resource. */
  readonly isRotated: boolean;
  /** True if the objects are encrypted with the new key. */
  readonly isNew: boolean;
  /** True if an API server with the configuration writes objects like this. */
  readonly isFirst: boolean;
  /** The revision of the object that was written last. */
  readonly newestRevision: bigint;
  /**
   * False if an API server with the configuration cannot read the objects: no key decrypts them, or there is no
   * `identity` for plaintext. Of values that a plugin has encrypted, only the name is compared.
   */
  readonly isReadable: boolean;
}

/** A Secret that was created through one API server, to see with which key that server encrypts. */
export interface ServerCheck {
  /** What its name has after {@link TallyOptions.checkSecretName}. */
  readonly server: string;
  /** True if it was written with the new key. */
  readonly isNew: boolean;
  readonly revision: bigint;
}

/** A write that did not use the new key. Which API server it came from is unknown. */
export interface EarlierWrite extends Pick<KeyUse, 'resource' | 'provider' | 'version' | 'keyName'> {
  readonly key: Uint8Array;
  readonly revision: bigint;
}

export interface TallyOptions {
  readonly configuration: EncryptionConfiguration;
  /** The names of the new key, see `namesOfRolloutKey`. */
  readonly newKeys: readonly string[];
  /** The prefixes below which API servers store their objects; by default the usual ones. */
  readonly registries?: readonly string[];
  /**
   * The IDs of the keys with which KMS v2 plugins currently encrypt, by plugin name. By default, the newest value shows
   * it.
   */
  readonly keyIds?: ReadonlyMap<string, string>;
  /** The beginning of the names of Secrets that check API servers, see {@link ServerCheck}. */
  readonly checkSecretName?: string;
}

const maxUses = 2000;
/** The maximum number of keys that are remembered because they still have to be written again. */
const maxLeft = 1000;
const maxServers = 100;

type Written = Pick<KeyValue, 'key' | 'modRevision'>;
type Names = Omit<KeyUse, 'count' | 'newestRevision'>;

interface Counted extends Names {
  count: number;
  newestRevision: bigint;
}

/** Counts objects by the key with which they are stored. Objects that the configuration does not cover are omitted. */
class KeyUseTally {
  private readonly uses = new Map<string, Counted>();
  /** The keys of objects that are not stored with the new key, by their bytes as text. */
  private readonly left = new Map<string, Uint8Array>();
  private readonly checks = new Map<string, ServerCheck>();
  private readonly keyNames: readonly Uint8Array[];
  /** The last write that was added by {@link write} and did not use the new key. */
  earlierWrite: EarlierWrite | undefined;
  /** The last revision at which a value was replaced or deleted that had a different key than its successor. */
  replacedAt = 0n;

  constructor(private readonly options: TallyOptions) {
    this.keyNames = allKeyNames(options.configuration).map(bytesFromText);
  }

  /** The first keys, in their order, of objects that have to be written again. */
  leftKeys(count: number): readonly Uint8Array[] {
    return [...this.left]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .slice(0, count)
      .map(([, key]) => key);
  }

  serverChecks(): readonly ServerCheck[] {
    return [...this.checks.values()];
  }

  /** Counts an object that exists. */
  add(keyValue: KeyValue): void {
    const described = describeAnyKey(keyValue.key, this.options.registries);
    const use = described && this.useOf(keyValue.key, keyValue.value, described);
    if (use) {
      this.count(use, keyValue);
    }
  }

  /** Replaces an object, or adds or removes one. The event must have the previous value, if there was one. */
  write({ key, value, modRevision, previous }: WatchEvent): void {
    const described = describeAnyKey(key, this.options.registries);
    if (!described) {
      return;
    }
    const before = previous && this.useOf(key, previous.value, described);
    const after = value && this.useOf(key, value, described);
    if (before) {
      before.count--;
      this.left.delete(latin1FromBytes(key));
      this.replacedAt = before === after ? this.replacedAt : modRevision;
    }
    if (after) {
      this.count(after, { key, modRevision });
      this.note(after, { key, modRevision }, described);
    }
  }

  report(): readonly KeyUse[] {
    const uses = [...this.uses.values()];
    return uses
      .filter(({ count }) => count > 0)
      .map(({ isNew, ...use }) => ({
        ...use,
        isNew: isNew && (use.keyId === undefined || use.keyId === this.currentKeyId(uses, use.keyName)),
      }));
  }

  private count(use: Counted, { key, modRevision }: Written): void {
    use.count++;
    use.newestRevision = modRevision > use.newestRevision ? modRevision : use.newestRevision;
    if (use.isRotated && !use.isNew && this.left.size < maxLeft) {
      // The page that it came from can be dropped.
      this.left.set(latin1FromBytes(key), new Uint8Array(key));
    }
  }

  private note(use: Counted, { key, modRevision }: Written, { name = '' }: ResourceKey): void {
    const { resource, provider, version, keyName, isNew, isRotated } = use;
    const { checkSecretName } = this.options;
    if (resource === 'secrets' && checkSecretName && name.startsWith(checkSecretName)) {
      const server = name.slice(checkSecretName.length);
      if (this.checks.size < maxServers || this.checks.has(server)) {
        this.checks.set(server, { server, isNew, revision: modRevision });
      }
    } else if (isRotated && !isNew) {
      this.earlierWrite = {
        resource,
        provider,
        ...(version && { version }),
        ...(keyName && { keyName }),
        key,
        revision: modRevision,
      };
    }
  }

  private useOf(key: Uint8Array, value: Uint8Array, described: ResourceKey): Counted | undefined {
    const keys = keysOfResource(this.options.configuration, described);
    if (!keys.isCovered) {
      return undefined;
    }
    const names = { resource: groupResourceText(described), ...this.namesOf(key, value, keys) };
    const { resource, provider, version, keyName, keyId, isReadable, isNew } = names;
    const id = [resource, provider, version, keyName, keyId, isReadable, isNew].join(' ');
    const known = this.uses.get(id);
    if (known) {
      return known;
    }
    if (this.uses.size >= maxUses) {
      // Anyone who writes values can choose the names in them.
      const { isRotated, isFirst } = names;
      const shared = { resource: otherEntriesName, provider: otherEntriesName, isReadable, isNew, isRotated, isFirst };
      return this.keep(Object.values(shared).join(' '), shared);
    }
    return this.keep(id, names);
  }

  private keep(id: string, names: Names): Counted {
    return getOrCreate(this.uses, id, () => ({ ...names, count: 0, newestRevision: 0n }));
  }

  private namesOf(
    key: Uint8Array,
    value: Uint8Array,
    { candidates, hasIdentity, writesPlain }: ResourceKeys,
  ): Omit<Names, 'resource'> {
    const { newKeys } = this.options;
    const isRotated = candidates.some(({ name }) => newKeys.includes(name));
    const envelope = isReadableAtRest(value) ? undefined : readEnvelope(value, this.keyNames);
    if (!envelope) {
      // A label in front of readable data makes the API server fail.
      const isReadable = hasIdentity && !isEncryptedAtRest(value);
      return { provider: 'plaintext', isReadable, isRotated, isNew: false, isFirst: writesPlain };
    }
    const { provider, version, keyName } = envelope.names;
    const keyId = envelope.body.encryptedObject?.keyId;
    // Names prove nothing: a different key can have the same one, and `team` is the beginning of `team:a`.
    const opener = candidatesFor(candidates, value).find(candidate => opens(candidate, key, value));
    return {
      provider,
      version,
      keyName,
      ...(keyId !== undefined && { keyId }),
      isReadable: opener !== undefined && envelope.body.problem === undefined,
      isRotated,
      isNew: opener !== undefined && newKeys.includes(opener.name),
      isFirst: opener?.isFirst === true,
    };
  }

  /** Returns the ID of the key with which a plugin encrypts now. */
  private currentKeyId(uses: readonly Counted[], plugin: string | undefined): string | undefined {
    const reported = plugin === undefined ? undefined : this.options.keyIds?.get(plugin);
    const own = uses.filter(({ keyName, keyId }) => keyName === plugin && keyId !== undefined);
    return reported ?? own.toSorted((a, b) => (a.newestRevision < b.newestRevision ? 1 : -1))[0]?.keyId;
  }
}

function opens(candidate: Candidate, key: Uint8Array, value: Uint8Array): boolean {
  return candidate.kind === 'kms' || provenPlaintext(candidate, key, value) !== undefined;
}

// Follows a rollout of an EncryptionConfiguration: counts all objects by the key with which they are stored, and keeps
// the counts current through a watch, which takes the previous value of each write into account. Memory does not depend
// on the number of objects.

export interface KeyUseReport {
  /** `unconfirmed`: the counts are those of the revision, and no quorum has confirmed that they are current. */
  readonly state: 'counting' | 'live' | 'unconfirmed';
  /** Why the last attempt to count has failed. */
  readonly error?: unknown;
  /** The revision of the last change that is included. */
  readonly revision: bigint;
  /** How many objects were read, and how many there are. */
  readonly progress: { readonly done: number; readonly total: number };
  readonly uses: readonly KeyUse[];
  /** The first objects that are not stored with the new key. */
  readonly left: readonly Uint8Array[];
  /**
   * The revision since which no object needs an earlier key, or plaintext. A compaction at this revision removes all
   * values that do. Absent while there are such objects.
   */
  readonly cleanSince?: bigint;
  /** The last write since the beginning that did not use the new key. */
  readonly earlierWrite?: EarlierWrite;
  readonly servers: readonly ServerCheck[];
}

export interface FollowOptions extends TallyOptions {
  readonly prefixes: readonly Uint8Array[];
  /** See {@link KeyUseReport.cleanSince}, from a run that has just ended. */
  readonly cleanSince?: bigint | undefined;
  readonly signal: AbortSignal;
  /** Called after each page, and after each group of writes. */
  readonly onChange: (report: () => KeyUseReport) => void;
}

const maxExamples = 20;

/**
 * Resolves when the signal fires.
 * @throws EtcdscopeError an error that is fatal to the connection. Any other one is retried.
 */
export async function followKeyUse(store: KeyspaceReader & Watchable, options: FollowOptions): Promise<void> {
  const { prefixes, signal, onChange } = options;
  if (signal.aborted) {
    return;
  }
  let counts: FollowedCounts | undefined;
  const publish = (freshness: Freshness) => {
    const current = counts;
    if (current) {
      onChange(() => current.report(freshness));
    }
  };
  const follower = new LiveFollower(publish);
  const following = follower.follow({
    store,
    spans: disjointSpans(prefixes),
    needsEveryEvent: true,
    read: counting => {
      // What was written between two counts is unknown.
      counts = new FollowedCounts(counts ? { ...options, cleanSince: undefined } : options);
      return counts.count(store, counting, () => publish({ kind: 'reading' }));
    },
    take: events => {
      const isComplete = counts?.apply(events) === true;
      publish(follower.freshness);
      return isComplete;
    },
  });
  const forget = onAbort(signal, () => follower.dispose());
  await following.finally(forget);
  if (!signal.aborted && follower.freshness.kind === 'stale') {
    throw follower.freshness.error;
  }
}

/**
 * Counts the objects that a configuration covers once, by the key with which they are stored.
 * @throws EtcdscopeError any error of the reader; `cancelled`.
 */
export async function countKeyUse(
  reader: KeyspaceReader,
  options: TallyOptions & Pick<FollowOptions, 'prefixes' | 'signal'>,
): Promise<readonly KeyUse[]> {
  const tally = new KeyUseTally(options);
  for await (const { keyValues } of walkValues(reader, options.prefixes, {
    signal: options.signal,
    sharesMemory: true,
  })) {
    for (const keyValue of keyValues) {
      tally.add(keyValue);
    }
  }
  return tally.report();
}

/** Returns how the object is stored that was written last: this is how API servers write now. */
export function newestKeyUse(uses: readonly KeyUse[]): KeyUse | undefined {
  return uses.toSorted((a, b) => (a.newestRevision < b.newestRevision ? 1 : -1))[0];
}

class FollowedCounts {
  private readonly tally: KeyUseTally;
  private revision = 0n;
  private countedAt = 0n;
  private progress = { done: 0, total: 0 };
  private isCounted = false;

  constructor(private readonly options: FollowOptions) {
    this.tally = new KeyUseTally(options);
  }

  /** Counts the objects at one revision, and returns that revision. */
  async count(reader: KeyspaceReader, signal: AbortSignal, onPage: () => void): Promise<bigint> {
    for await (const page of walkValues(reader, this.options.prefixes, { signal, sharesMemory: true })) {
      if (page.moves > 0) {
        throw new EtcdscopeError('revision.compacted');
      }
      for (const keyValue of page.keyValues) {
        this.tally.add(keyValue);
      }
      this.revision = page.revision;
      this.progress = { done: page.walked, total: page.total };
      onPage();
    }
    this.isCounted = true;
    const isClean = this.tally.report().every(({ isNew, isRotated }) => isNew || !isRotated);
    this.countedAt = isClean ? (this.options.cleanSince ?? this.revision) : this.revision;
    return this.revision;
  }

  /** Returns false if etcd no longer has the previous value of a write: then the counts are unknown. */
  apply(events: readonly WatchEvent[]): boolean {
    for (const event of events) {
      if (!event.previous && !isFirstWrite(event)) {
        return false;
      }
      this.tally.write(event);
      this.revision = laterRevision(this.revision, event.modRevision);
    }
    return true;
  }

  report(freshness: Freshness): KeyUseReport {
    const { tally, revision, progress, isCounted } = this;
    const uses = tally.report();
    const isClean = isCounted && uses.every(({ isNew, isRotated }) => isNew || !isRotated);
    const { replacedAt, earlierWrite } = tally;
    return {
      state: this.decideState(freshness),
      ...(!isCounted && freshness.kind === 'stale' && { error: freshness.error }),
      revision,
      progress,
      uses,
      left: tally.leftKeys(maxExamples),
      // Which revisions had earlier keys before the objects were counted is unknown.
      ...(isClean && { cleanSince: laterRevision(replacedAt, this.countedAt) }),
      ...(earlierWrite && { earlierWrite }),
      servers: tally.serverChecks(),
    };
  }

  private decideState({ kind }: Freshness): KeyUseReport['state'] {
    if (!this.isCounted || kind === 'reading') {
      return 'counting';
    }
    return kind === 'live' ? 'live' : 'unconfirmed';
  }
}

function isFirstWrite({ type, version }: WatchEvent): boolean {
  return type === 'put' && version === 1n;
}
