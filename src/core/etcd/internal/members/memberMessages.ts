/** Messages that one member answers about itself. Field numbers: etcd-io/etcd, api/etcdserverpb/rpc.proto. */

import { emptyBytes } from '../../../base/bytes';
import type { KeyspaceHash } from '../../memberStatus';
import { headerField } from '../header';
import { decoderOf, encoded, field, listField, type Method, readInt64, readUint64, writeInt64 } from '../wire';

/** An active alarm of a member (`AlarmMember` in rpc.proto). */
export interface MemberAlarm {
  readonly memberId: bigint;
  /** AlarmType: 1 NOSPACE, 2 CORRUPT; newer versions can add others. */
  readonly type: number;
}

/** `AuthStatusResponse` in rpc.proto. `revision` is that of the users and roles, not of the keyspace. */
export interface AuthenticationStatus {
  readonly isEnabled: boolean;
  readonly revision: bigint;
}

/** etcd can have at most one alarm of each type for each member. */
const maxAlarms = 1000;

const decodeAlarm = decoderOf<MemberAlarm>({
  memberId: field(1, readUint64, 0n),
  type: field(2, reader => reader.int32(), 0),
});
const decodeAlarms = decoderOf({ alarms: listField(2, reader => decodeAlarm(reader.bytes())) }, maxAlarms);

/**
 * AlarmRequest without an action is GET, for all members and all types. It goes through consensus, even though it only
 * reads.
 */
export const alarmListMethod: Method<void, readonly MemberAlarm[]> = {
  path: '/etcdserverpb.Maintenance/Alarm',
  isWrite: false,
  encode: () => emptyBytes,
  decode: bytes => decodeAlarms(bytes).alarms,
};

/** Returns the hash of all keys and their history up to a revision, 0n for the current one. */
export const hashKvMethod: Method<bigint, KeyspaceHash> = {
  path: '/etcdserverpb.Maintenance/HashKV',
  isWrite: false,
  encode: revision => encoded(writer => writeInt64(writer, 1, revision)),
  decode: decoderOf({
    header: headerField,
    hash: field(2, reader => reader.uint32(), 0),
    compactRevision: field(3, readInt64, 0n),
  }),
};

/** Since etcd 3.5. */
export const authStatusMethod: Method<void, AuthenticationStatus> = {
  path: '/etcdserverpb.Auth/AuthStatus',
  isWrite: false,
  encode: () => emptyBytes,
  decode: decoderOf({ isEnabled: field(2, reader => reader.bool(), false), revision: field(3, readUint64, 0n) }),
};
