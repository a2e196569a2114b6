/**
 * Who holds a lock: what each client wrote into its key, and the other keys that it keeps alive with the same lease.
 */

import * as l10n from '@vscode/l10n';
import { equalBytes, textFromBytes } from '#core/base/bytes';
import { Limiter } from '#core/base/concurrency';
import { throwUnless } from '#core/base/errors';
import { type CallOptions, formatLeaseId, type KeyValue } from '#core/base/keyValue';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { Lease } from '#core/etcd/leases';
import { keyText } from '#core/keyspace/keyText';
import { findLocks, isElectionLock, type Lock } from '#core/keyspace/locks';
import { isSecretByName } from '#core/kubernetes/secretKeys';
import { containsSecret } from '#core/secrets/secretText';
import { type KubernetesPresence, withKubernetesAdvice } from '#report/kubernetesAdvice';
import { numberText, shortened } from '#report/messageText';
import type { Source } from '../source';

export interface LockClient {
  readonly keyValue: KeyValue;
  /** True if the key no longer exists: the client has released the lock, or waits no more. */
  readonly isGone: boolean;
  /** What the client calls itself; absent if its key is empty, or does not contain text that can be shown. */
  readonly name?: string;
  /** Absent if it has expired, or if the user may not read it. */
  readonly lease?: Lease | undefined;
  /** The other keys of its lease, such as the address under which it can be reached. */
  readonly otherKeys: readonly Uint8Array[];
}

/** A lock, and who holds it. */
export interface HeldLock {
  readonly lock: Lock;
  readonly holder: LockClient;
  readonly isElection: boolean;
}

/** Without a store, as for a snapshot, leases are known only by their ids. */
type LockSource = Pick<Source, 'store' | 'reader'>;

/** Each takes two calls. */
const maxClients = 1000;
const maxReadsTogether = 16;
/** Names, addresses and small JSON objects. */
const maxNameLength = 300;

/**
 * Returns the locks and elections below a prefix, each with its holder.
 * @throws whatever the reader throws; `cancelled`.
 */
export async function readLocks(
  source: LockSource,
  options: NonNullable<Parameters<typeof findLocks>[1]>,
): Promise<{ readonly locks: readonly HeldLock[]; readonly isPartial: boolean }> {
  const { locks, isPartial } = await findLocks(source.reader, options);
  const keys = locks.flatMap(({ keys: [holder] }) => holder ?? []);
  const holders = await readClients(source, keys, { signal: options.signal });
  const held = locks.flatMap((lock, index) => {
    const holder = holders[index];
    return holder ? [{ lock, holder, isElection: isElectionLock(lock, holder.keyValue.value) }] : [];
  });
  return { locks: held, isPartial };
}

/** Says what the client at a place in the queue does. The first one has the lock. */
export function positionText(place: number, isElection: boolean): string {
  if (place > 0) {
    return l10n.t('position {0} in the queue', numberText(place));
  }
  return isElection ? l10n.t('is the leader') : l10n.t('holds the lock');
}

export function noLocksText(name: string, hasKubernetes: KubernetesPresence): string {
  return withKubernetesAdvice(
    hasKubernetes,
    l10n.t("'{0}' has no locks of etcd's client libraries or of Vitess.", name),
    l10n.t('Kubernetes uses Lease objects instead.'),
  );
}

/**
 * Returns the clients behind keys of locks, up to 1000, in the same order. Those after them are only known by their
 * leases.
 */
export async function readClients(
  { store, reader }: LockSource,
  keys: readonly KeyValue[],
  options: CallOptions,
): Promise<readonly LockClient[]> {
  const limiter = new Limiter(maxReadsTogether);
  const read = async (keyValue: KeyValue): Promise<LockClient> => {
    const [{ keyValues }, lease] = await Promise.all([
      reader.range({ key: keyValue.key }, options),
      store && readLease(store, keyValue.lease, options),
    ]);
    const current = keyValues[0] ?? keyValue;
    const name = nameIn(current.value);
    return {
      keyValue: current,
      isGone: keyValues.length === 0,
      ...(name !== undefined && !isSecretByName(current.key, reader.etcdPrefixes, current.value) && { name }),
      lease,
      otherKeys: lease?.keys.filter(key => !equalBytes(key, current.key)) ?? [],
    };
  };
  return Promise.all(
    keys.map((keyValue, index) =>
      index < maxClients
        ? limiter.run(() => read(keyValue), options.signal)
        : { keyValue, isGone: false, otherKeys: [] },
    ),
  );
}

/** etcd returns the keys of a lease only to users who can read all of them, and they can be too many. */
async function readLease(store: EtcdReader, id: bigint, options: CallOptions): Promise<Lease | undefined> {
  for (const withKeys of [true, false]) {
    try {
      return await store.leases.read(id, { ...options, withKeys });
    } catch (error) {
      throwUnless(error, 'auth.permissionDenied', 'message.tooLarge');
    }
  }
  return undefined;
}

function nameIn(value: Uint8Array): string | undefined {
  const text = value.length > maxNameLength ? undefined : textFromBytes(value)?.trim();
  return text && !containsSecret(text, 'file') && !containsSecret(text, 'field') && !/[^\P{Cc}\t\n\r]/u.test(text)
    ? text.replaceAll(/\s+/g, ' ')
    : undefined;
}

/** The best that is known of a client: its name, another key of its lease, or the id of the lease. */
export function clientText({ name, otherKeys: [first], keyValue }: LockClient): string {
  return shortened(name ?? (first ? keyText(first) : formatLeaseId(keyValue.lease)));
}
