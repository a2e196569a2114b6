/**
 * The data that a server stores in the small buckets next to the keys (etcd-io/etcd, server/storage/schema). Parsed
 * leniently, because one unreadable fact must not hide the others. Contains only the names of users and roles, and no
 * keys of leases.
 */

import { hexFromBytes, textFromBytes } from '../../../base/bytes';
import { tryParseJson } from '../../../formats/json';
import type { SnapshotAlarm, SnapshotFacts, SnapshotLease, SnapshotMember } from '../../snapshotDescription';
import { revisionIn } from '../keyIndex/buildKeyIndex';
import type { BucketEntry } from '../pages/buckets';
import { protobufFields } from '../smallMessages';

/**
 * The maximum number of entries to read from each small bucket. Only leases can exceed it, and their number is
 * available from the size of the bucket.
 */
export const maxFacts = 10_000;

/** The buckets that {@link factsFrom} reads. */
export const factBuckets = [
  'meta',
  'cluster',
  'members',
  'members_removed',
  'lease',
  'alarm',
  'auth',
  'authUsers',
  'authRoles',
] as const;

type Buckets = ReadonlyMap<string, readonly BucketEntry[]>;

const alarmNames: Readonly<Record<string, string>> = { 0: 'NONE', 1: 'NOSPACE', 2: 'CORRUPT' };

/**
 * Returns the name of an alarm (api/etcdserverpb/rpc.proto, AlarmType), or its number if it is from a newer release.
 */
export function alarmName(alarm: bigint): string {
  return alarmNames[String(alarm)] ?? String(alarm);
}

/** @param buckets The entries of {@link factBuckets}, as far as the file contains them. */
export function factsFrom(buckets: Buckets): SnapshotFacts {
  const entries = (name: (typeof factBuckets)[number]): readonly BucketEntry[] => buckets.get(name) ?? [];
  const valueIn = (bucket: (typeof factBuckets)[number], key: string): Uint8Array | undefined =>
    entries(bucket).find(entry => textFromBytes(entry.key) === key)?.value;
  const textIn = (bucket: (typeof factBuckets)[number], key: string): string | undefined => {
    const value = valueIn(bucket, key);
    return value && textFromBytes(value);
  };
  return withoutUndefined({
    clusterVersion: textIn('cluster', 'clusterVersion'),
    downgradeTarget: downgradeTarget(textIn('cluster', 'downgrade')),
    storageVersion: textIn('meta', 'storageVersion'),
    consistentIndex: unsigned64(valueIn('meta', 'consistent_index')),
    term: unsigned64(valueIn('meta', 'term')),
    confState: textIn('meta', 'confState'),
    scheduledCompactRevision: revisionIn(entries('meta'), 'scheduledCompactRev'),
    finishedCompactRevision: revisionIn(entries('meta'), 'finishedCompactRev'),
    members: entries('members').flatMap(entry => memberFrom(entry) ?? []),
    removedMembers: entries('members_removed').flatMap(({ key }) => memberId(key) ?? []),
    leases: entries('lease').flatMap(({ value }) => leaseFrom(value) ?? []),
    alarms: entries('alarm').flatMap(({ key }) => alarmFrom(key) ?? []),
    isAuthEnabled: valueIn('auth', 'authEnabled')?.[0] === 1,
    authRevision: unsigned64(valueIn('auth', 'authRevision')),
    users: namesOf(entries('authUsers')),
    roles: namesOf(entries('authRoles')),
  });
}

function unsigned64(value: Uint8Array | undefined): bigint | undefined {
  return value?.length === 8 ? BigInt(`0x${hexFromBytes(value)}`) : undefined;
}

function namesOf(entries: readonly BucketEntry[]): string[] {
  return entries.flatMap(({ key }) => textFromBytes(key) ?? []);
}

/** Parses the key of a member: its ID in hexadecimal digits. */
function memberId(key: Uint8Array): bigint | undefined {
  const text = textFromBytes(key);
  return text !== undefined && /^[0-9a-f]{1,16}$/.test(text) ? BigInt(`0x${text}`) : undefined;
}

function memberFrom({ key, value }: BucketEntry): SnapshotMember | undefined {
  const id = memberId(key);
  const json = jsonObject(textFromBytes(value));
  if (id === undefined || !json) {
    return undefined;
  }
  const { name } = json;
  return {
    id,
    ...(typeof name === 'string' && name !== '' && { name }),
    peerUrls: texts(json.peerURLs),
    clientUrls: texts(json.clientURLs),
    isLearner: json.isLearner === true,
  };
}

function downgradeTarget(text: string | undefined): string | undefined {
  const json = jsonObject(text);
  const target = json?.['target-version'];
  return json?.enabled === true && typeof target === 'string' ? target : undefined;
}

function leaseFrom(value: Uint8Array): SnapshotLease | undefined {
  const fields = protobufFields(value);
  if (!fields) {
    return undefined;
  }
  const number = (wanted: number): bigint =>
    BigInt.asIntN(64, fields.findLast(field => field.number === wanted)?.value ?? 0n);
  return { id: number(1), timeToLive: number(2), remaining: number(3) };
}

function alarmFrom(key: Uint8Array): SnapshotAlarm | undefined {
  const fields = protobufFields(key);
  if (!fields) {
    return undefined;
  }
  return {
    memberId: fields.findLast(field => field.number === 1)?.value ?? 0n,
    alarm: alarmName(fields.findLast(field => field.number === 2)?.value ?? 0n),
  };
}

function jsonObject(text: string | undefined): Record<string, unknown> | undefined {
  const json = tryParseJson(text ?? 'null');
  return typeof json === 'object' && json !== null ? (json as Record<string, unknown>) : undefined;
}

function texts(value: unknown): string[] {
  return Array.isArray(value) ? value.filter(item => typeof item === 'string') : [];
}

function withoutUndefined<T extends object>(facts: { [K in keyof T]: T[K] | undefined }): T {
  return Object.fromEntries(Object.entries(facts).filter(([, value]) => value !== undefined)) as T;
}
