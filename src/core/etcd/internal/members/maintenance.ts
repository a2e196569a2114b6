import { EtcdscopeError } from '../../../base/errors';
import type { CallSettings } from '../cluster';
import type { TypedClients } from '../typedClients';
import type { Method } from '../wire';

/** Sends a call to one member, once. */
export type SendToMember = <Request, Response>(
  endpoint: string,
  method: Method<Request, Response>,
  request: Request,
  settings: CallSettings,
) => Promise<Response>;

export interface MaintenanceOptions {
  /** The timeout for the response, in milliseconds. The member may continue after it. */
  readonly timeoutMilliseconds: number;
}

/** The types of alarms by the names that etcd3 uses. */
const alarmNames = { NOSPACE: 'Nospace', CORRUPT: 'Corrupt' } as const;

/** Lists of members have about 200 bytes for each of them. The other responses are smaller. */
const maxResponseBytes = 64 * 1024;

/** In seconds. Expires soon if it cannot be revoked. */
const testLeaseSeconds = 10;

/**
 * Calls that change the cluster or one of its members. Each is sent to one member, once: never again after an error,
 * and never to a different member. They cannot be cancelled, because the member would continue.
 *
 * Each throws the same errors as calls of the store, with fact `outcome: 'unknown'` if the member may have done it, or
 * may still be doing it; `store.readOnly` before anything is sent.
 */
export class Maintenance {
  constructor(
    private readonly send: SendToMember,
    private readonly isReadOnly: boolean,
  ) {}

  /**
   * Removes the revisions before this one from all members, except the last one of each key. Waits until this member
   * has removed them from its database. The other members do so at the same time, each at its own pace.
   * @throws {EtcdscopeError} `revision.compacted` if the cluster is already compacted to this revision, after the same
   * wait; `revision.future`.
   */
  async compact(endpoint: string, revision: bigint, options: MaintenanceOptions): Promise<void> {
    const { keyValue } = await this.clients('compact', endpoint, options);
    await keyValue.compact({ revision: String(revision), physical: true });
  }

  /** Rewrites the database of a member without its free pages. Until then, the member answers no other requests. */
  async defragment(endpoint: string, options: MaintenanceOptions): Promise<void> {
    const { maintenance } = await this.clients('defragment', endpoint, options);
    await maintenance.defragment();
  }

  /** Disarms one alarm. `memberId` is the member that raised it. */
  async disarmAlarm(
    endpoint: string,
    { memberId, type }: { readonly memberId: bigint; readonly type: keyof typeof alarmNames },
    options: MaintenanceOptions,
  ): Promise<void> {
    const { maintenance } = await this.clients('disarmAlarm', endpoint, options);
    await maintenance.alarm({ action: 'Deactivate', memberID: String(memberId), alarm: alarmNames[type] });
  }

  /** Moves leadership to a different member. `endpoint` is that of the leader. */
  async moveLeader(endpoint: string, to: bigint, options: MaintenanceOptions): Promise<void> {
    const { maintenance } = await this.clients('moveLeader', endpoint, options);
    await maintenance.moveLeader({ targetID: String(to) });
  }

  /**
   * Proves that the cluster accepts writes, without touching a key: grants a lease and revokes it.
   * @throws {EtcdscopeError} `cluster.noSpace` under the alarm NOSPACE.
   */
  async proveWrites(endpoint: string, options: MaintenanceOptions): Promise<void> {
    const { lease } = await this.clients('proveWrites', endpoint, options);
    const { ID } = await lease.leaseGrant({ TTL: testLeaseSeconds });
    await lease.leaseRevoke({ ID });
  }

  /**
   * Adds a member to the cluster, which has to be started then. Returns its id.
   * @throws {EtcdscopeError} `cluster.membersNotReady` for a few seconds after a member has started or left.
   */
  async addMember(
    endpoint: string,
    { peerUrls, isLearner }: { readonly peerUrls: readonly string[]; readonly isLearner: boolean },
    options: MaintenanceOptions,
  ): Promise<bigint> {
    const { members } = await this.clients('addMember', endpoint, options);
    const { member } = await members.memberAdd({ peerURLs: [...peerUrls], isLearner });
    // The types of etcd3 do not say that a field of a message can be absent.
    if (!(member as typeof member | null)?.ID) {
      throw new EtcdscopeError('call.failed', { endpoint, reason: 'malformedAnswer', outcome: 'unknown' });
    }
    return BigInt(member.ID);
  }

  /**
   * Gives a learner a vote. `endpoint` is that of the leader: with authentication, some versions refuse it elsewhere
   * (fixed in 3.5.28 and 3.6.6).
   * @throws {EtcdscopeError} `cluster.membersNotReady` if it has not caught up.
   */
  async promoteMember(endpoint: string, memberId: bigint, options: MaintenanceOptions): Promise<void> {
    const { members } = await this.clients('promoteMember', endpoint, options);
    await members.memberPromote({ ID: String(memberId) });
  }

  /**
   * Removes a member, which stops then. `endpoint` is that of a different one.
   * @throws {EtcdscopeError} as `addMember`.
   */
  async removeMember(endpoint: string, memberId: bigint, options: MaintenanceOptions): Promise<void> {
    const { members } = await this.clients('removeMember', endpoint, options);
    await members.memberRemove({ ID: String(memberId) });
  }

  async updateMember(
    endpoint: string,
    { memberId, peerUrls }: { readonly memberId: bigint; readonly peerUrls: readonly string[] },
    options: MaintenanceOptions,
  ): Promise<void> {
    const { members } = await this.clients('updateMember', endpoint, options);
    await members.memberUpdate({ ID: String(memberId), peerURLs: [...peerUrls] });
  }

  private async clients(operation: string, endpoint: string, settings: MaintenanceOptions): Promise<TypedClients> {
    if (this.isReadOnly) {
      throw new EtcdscopeError('store.readOnly', { operation, endpoint });
    }
    const { typedClients } = await import('../typedClients');
    return typedClients((method, request) => this.send(endpoint, method, request, settings), {
      isWrite: true,
      maxResponseBytes,
    });
  }
}
