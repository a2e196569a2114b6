/**
 * The formats of the records in the buckets beside the keys. A server parses them at its start, and ends if one is
 * malformed (etcd-io/etcd, server/storage/schema; api/authpb/auth.proto; server/lease/leasepb/lease.proto).
 */

import { equalBytes, textFromBytes } from '../../../base/bytes';
import { isRecord } from '../../../base/collections';
import { tryParseJson } from '../../../formats/json';
import { isRevision } from '../keyIndex/storedRecord';
import type { BucketEntry } from '../pages/buckets';
import { protobufFields, SmallMessage } from '../smallMessages';
import type { factBuckets } from './fileFacts';

/** The type of each field of a message, by its number. */
interface Fields {
  readonly [field: number]: 'number' | 'bytes' | Fields;
}

const leaseFields: Fields = { 1: 'number', 2: 'number', 3: 'number' };
const alarmFields: Fields = { 1: 'number', 2: 'number' };
const userFields: Fields = { 1: 'bytes', 2: 'bytes', 3: 'bytes', 4: { 1: 'number' } };
const roleFields: Fields = { 1: 'bytes', 2: { 1: 'number', 2: 'bytes', 3: 'bytes' } };

/** A newer release can add fields. */
function isMessage(bytes: Uint8Array, expected: Fields): boolean {
  const fields = protobufFields(bytes);
  return (
    fields?.every(({ number, bytes: content }) => {
      const type = expected[number];
      if (type === undefined || type === 'number') {
        return type === undefined || content === undefined;
      }
      return content !== undefined && (type === 'bytes' || isMessage(content, type));
    }) === true
  );
}

type ValueCheck = (value: Uint8Array) => boolean;

const hasLength =
  (length: number): ValueCheck =>
  value =>
    value.length === length;
const isVersion: ValueCheck = value => /^\d+\.\d+\.\d+(?:[-+][\w.+-]+)?$/.test(textFromBytes(value) ?? '');
const isJsonObject: ValueCheck = value => isRecord(tryParseJson(textFromBytes(value) ?? ''));
const isRevisionValue: ValueCheck = value => isRevision(value, 0, value.length);
const isMemberId = (key: Uint8Array) => /^[0-9a-f]{1,16}$/.test(textFromBytes(key) ?? '');

/** Returns the check for a bucket of settings. A newer release can add one. */
function checkSettings(checks: Readonly<Record<string, ValueCheck>>): (entry: BucketEntry) => boolean {
  const byName = new Map(Object.entries(checks));
  return ({ key, value }) => {
    const name = textFromBytes(key) ?? '';
    return byName.get(name)?.(value) ?? /^[\w-]+$/.test(name);
  };
}

function isNamedMessage({ key, value }: BucketEntry, fields: Fields): boolean {
  return isMessage(value, fields) && equalBytes(new SmallMessage(value).bytes(1), key);
}

function isLease({ key, value }: BucketEntry): boolean {
  return (
    key.length === 8 &&
    isMessage(value, leaseFields) &&
    new SmallMessage(value).number(1) === Buffer.from(key).readBigUInt64BE()
  );
}

const recordChecks: Readonly<Record<(typeof factBuckets)[number], (entry: BucketEntry) => boolean>> = {
  meta: checkSettings({
    consistent_index: hasLength(8),
    term: hasLength(8),
    confState: isJsonObject,
    storageVersion: isVersion,
    scheduledCompactRev: isRevisionValue,
    finishedCompactRev: isRevisionValue,
  }),
  cluster: checkSettings({ clusterVersion: isVersion, downgrade: isJsonObject }),
  members: ({ key, value }) => isMemberId(key) && isJsonObject(value),
  members_removed: ({ key }) => isMemberId(key),
  lease: isLease,
  alarm: ({ key }) => isMessage(key, alarmFields),
  auth: checkSettings({ authEnabled: hasLength(1), authRevision: hasLength(8) }),
  authUsers: entry => isNamedMessage(entry, userFields),
  authRoles: entry => isNamedMessage(entry, roleFields),
};

const checksByBucket = new Map(Object.entries(recordChecks));

/** Returns the test for the records of a bucket; undefined for `key`, and for a bucket that etcd does not have. */
export function findRecordCheck(bucket: string): ((entry: BucketEntry) => boolean) | undefined {
  return checksByBucket.get(bucket);
}
