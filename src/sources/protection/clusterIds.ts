/**
 * Remembers which cluster ID a saved connection leads to. A gateway or a load balancer hides the addresses of its
 * members, but passes on their ID. Unmarked connections are remembered too, because they can be marked later.
 */

import { LRUCache } from 'lru-cache';
import { throwIfUnexpected } from '#core/base/errors';
import { readRecord, readStoredRecord, recordPath, type StateRecord, updateRecord } from '#core/base/stateRecords';
import {
  type ConnectionAddress,
  type ConnectionConfiguration,
  describeAddress,
} from '#core/connections/connectionConfiguration';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { readTlsFiles } from '../readTlsFiles';

/** Milliseconds. A marked connection can belong to a network that is not reachable now, and must not hold up others. */
const maxQuestionTime = 2000;

/** The questions that are open or have just failed, by their first record. One change is checked several times. */
const questions = new LRUCache<string, Promise<void>>({ max: 1000, ttl: 30_000 });

/**
 * Returns the files with the ID of a connection: one for each endpoint, so that a further endpoint keeps the ID and a
 * different one does not get it. The scheme is omitted, because that of an invalid entry is unknown.
 */
export function clusterIdPaths(address: ConnectionAddress): readonly string[] {
  const places = address.kubectl ? [''] : address.endpoints.map(url => url.replace(/^https?:\/\//, ''));
  return [...new Set(places)].map(place =>
    recordPath('cluster-ids', describeAddress({ ...address, endpoints: [place] })),
  );
}

/**
 * Remembers the ID of an open cluster. kine and some answers of a gRPC proxy have the ID 0, which replaces no other.
 * @returns false if it could not be written, so that other processes do not learn it.
 */
export async function rememberClusterId(address: ConnectionAddress, store: EtcdReader): Promise<boolean> {
  if (!store.history.known && !store.isKine) {
    // The calls that connect return no ID to a user with few permissions.
    await store.members({}).catch(throwIfUnexpected);
  }
  const clusterId = store.history.known?.clusterId ?? 0n;
  const results = clusterIdPaths(address).map(async path => {
    const stored = parseId(await readStoredRecord(path));
    const isKnown = stored === clusterId || (stored !== undefined && clusterId === 0n);
    return isKnown || updateRecord(path, { clusterId: clusterId.toString(16) });
  });
  return (await Promise.all(results)).every(Boolean);
}

/**
 * Returns the IDs that a connection has led to; none if they are unknown. A connection that was never opened is asked
 * for its ID, unless that requires a password or a program, which could ask questions of their own.
 */
export async function findClusterIds(entry: ConnectionConfiguration): Promise<readonly bigint[]> {
  const paths = clusterIdPaths(entry);
  const [first] = paths;
  const remembered = await readIds(paths);
  const needsMore = (entry.ssh ?? entry.kubectl ?? entry.username ?? entry.tls?.source) !== undefined;
  if (remembered.length > 0 || needsMore || first === undefined) {
    return remembered;
  }
  const question = questions.get(first) ?? askCluster(entry);
  if (!questions.has(first)) {
    questions.set(first, question);
  }
  await question;
  const learned = await readIds(paths);
  if (learned.length > 0) {
    questions.delete(first);
  }
  return learned;
}

async function askCluster(entry: ConnectionConfiguration): Promise<void> {
  const { openEtcd } = await import('#core/etcd/openEtcd');
  const timeouts = { connect: maxQuestionTime, call: maxQuestionTime, range: maxQuestionTime };
  try {
    const tls = await readTlsFiles(entry.tls);
    const signal = AbortSignal.timeout(maxQuestionTime);
    const store = await openEtcd({ endpoints: entry.endpoints, tls, timeouts, signal, readOnly: true });
    await rememberClusterId(entry, store).finally(() => store.close());
  } catch (error) {
    // The caller reports that the ID is unknown.
    throwIfUnexpected(error);
  }
}

async function readIds(paths: readonly string[]): Promise<readonly bigint[]> {
  const ids = paths.map(async path => {
    const stored = await readStoredRecord(path);
    // An ID can only add a confirmation, so that of a later release is used too.
    const ofLaterRelease = stored.state === 'newer' ? parseId(stored) : undefined;
    return ofLaterRelease ?? parseId(await readRecord(path));
  });
  return (await Promise.all(ids)).filter(id => id !== undefined);
}

function parseId({ fields: { clusterId } }: StateRecord): bigint | undefined {
  return typeof clusterId === 'string' && /^[\da-f]{1,16}$/.test(clusterId) ? BigInt(`0x${clusterId}`) : undefined;
}
