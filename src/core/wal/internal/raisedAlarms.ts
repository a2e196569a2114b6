import { EtcdscopeError } from '../../base/errors';
import type { SnapshotAlarm } from '../../snapshot/snapshotDescription';
import type { LoggedRequest } from './loggedRequest';

/** An alarm that refuses requests (api/etcdserverpb/rpc.proto, AlarmType). */
export type RefusingAlarm = 'NOSPACE' | 'CORRUPT';

/** More members than a cluster has in all its life. */
const maxMembers = 2 ** 16;

/** The alarms of a cluster. Each member has its own, and requests are refused until the last one is disarmed. */
export class RaisedAlarms {
  private readonly members = { CORRUPT: new Set<bigint>(), NOSPACE: new Set<bigint>() };

  /** @throws EtcdscopeError `snapshot.tooLarge`. */
  set({ alarm, memberId }: SnapshotAlarm, isRaised: boolean): void {
    if (alarm !== 'NOSPACE' && alarm !== 'CORRUPT') {
      return;
    }
    const members = this.members[alarm];
    members[isRaised ? 'add' : 'delete'](memberId);
    if (members.size > maxMembers) {
      throw new EtcdscopeError('snapshot.tooLarge', { alarms: members.size, limit: maxMembers });
    }
  }

  /** The one that refuses most. */
  get strictest(): RefusingAlarm | undefined {
    if (this.members.CORRUPT.size > 0) {
      return 'CORRUPT';
    }
    return this.members.NOSPACE.size > 0 ? 'NOSPACE' : undefined;
  }

  get hasBothKinds(): boolean {
    return this.members.CORRUPT.size > 0 && this.members.NOSPACE.size > 0;
  }
}

/**
 * Returns true if every release refuses a request during an alarm (server/etcdserver/apply, capped.go and corrupt.go).
 */
export function isRefusedBy(alarm: RefusingAlarm | undefined, request: LoggedRequest): boolean {
  if (alarm !== 'NOSPACE') {
    return alarm === 'CORRUPT' && request.kind !== 'alarm';
  }
  const parts = request.kind === 'transaction' ? [...request.success, ...request.failure] : [request];
  return parts.some(({ kind }) => kind === 'put' || kind === 'grant');
}
