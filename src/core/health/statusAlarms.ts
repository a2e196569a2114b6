/** Reads the alarms in the status of a member. */
import type { MemberStatus } from '../etcd/memberStatus';
import type { AlarmFacts, AlarmType } from './healthFacts';

const maxAlarms = 100;

/**
 * Returns the alarms among the errors in a member's status. etcd reports each in protobuf's text format, such as
 * `memberID:8630161756594109333 alarm:NOSPACE ` (server/etcdserver/api/v3rpc/maintenance.go, Status), which omits
 * zeros: an alarm of member 0, which etcd raises when it cannot determine which member is corrupted (3.5.7, 3.4.23), is
 * `alarm:CORRUPT `. The Alarm call is not used because it goes through consensus, which writes to the log of every
 * member each time.
 */
export function statusAlarms(status: MemberStatus): readonly AlarmFacts[] {
  return status.errors.slice(0, maxAlarms).flatMap(text => alarmOfError(text) ?? []);
}

/** Returns the alarm that an error in a member's status describes; undefined for any other error. */
export function alarmOfError(text: string): AlarmFacts | undefined {
  const [, memberId = '0', type] = /^(?:memberID:\s?(\d{1,20}) +)?alarm:\s?(\w{1,40})/.exec(text) ?? [];
  return type === undefined ? undefined : { memberId: BigInt(memberId), type: alarmType(type) };
}

/** @param type The name of an AlarmType, or its number (etcd-io/etcd, api/etcdserverpb/rpc.proto). */
export function alarmType(type: string | number): AlarmType {
  if (type === 'NOSPACE' || type === 1) {
    return 'NOSPACE';
  }
  return type === 'CORRUPT' || type === 2 ? 'CORRUPT' : 'unknown';
}
