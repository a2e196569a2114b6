import { type Client, type Metadata, status } from '@grpc/grpc-js';
import { onAbort } from '../../base/abortSignals';
import { EtcdscopeError, throwIfAborted } from '../../base/errors';
import { statusMethod } from './clusterMessages';
import type { MemberChannel } from './memberChannel';
import { isServiceError } from './translateError';
import { encodeRequest } from './wire';

/** The time, in milliseconds, before the first status request. Most reads have finished by then. */
const firstCheckMilliseconds = 500;

/** The time between further status requests, in milliseconds. */
const checkInterval = 2000;

export interface ReadChecks {
  readonly signal?: AbortSignal | undefined;
  /** True if the read requires a leader: without one, the member responds only after its own timeout. */
  readonly needsLeader: boolean;
  /** True if a different member can handle the read, so that it ends as soon as this one stops responding. */
  readonly canMove: boolean;
  /** Requests the member's status. Resolves with undefined if it does not respond in time. */
  ask(): Promise<MemberAnswer | undefined>;
}

/**
 * Ends a read as soon as waiting for it is pointless. A member that lost its leader takes 7 seconds by default to
 * respond (etcd-io/etcd, server/config/config.go, ReqTimeout), and one that hangs never responds.
 * @throws {EtcdscopeError} `cluster.noLeader`, `connection.timeout` with fact `stage: 'call'` for a member that does
 * not respond, and whatever the read throws.
 */
export async function readWhileAlive<Response>(
  { signal, needsLeader, canMove, ask }: ReadChecks,
  read: (signal: AbortSignal) => Promise<Response>,
): Promise<Response> {
  throwIfAborted(signal);
  const controller = new AbortController();
  const forget = onAbort(signal, () => controller.abort());
  let problem: EtcdscopeError | undefined;
  let isOver = false;
  const check = async () => {
    const answer = await ask();
    if (isOver) {
      return;
    }
    if (needsLeader && answer?.hasNoLeader) {
      problem = new EtcdscopeError('cluster.noLeader');
    } else if (canMove && !answer) {
      problem = new EtcdscopeError('connection.timeout', { stage: 'call' });
    }
    if (problem) {
      controller.abort();
    } else {
      timer = setTimeout(check, checkInterval);
    }
  };
  let timer = setTimeout(check, firstCheckMilliseconds);
  try {
    return await read(controller.signal);
  } catch (error) {
    throw signal?.aborted ? error : (problem ?? error);
  } finally {
    isOver = true;
    clearTimeout(timer);
    forget();
  }
}

export interface MemberAnswer {
  /** For example 3.5.30; empty if the member does not report it to this user. */
  readonly version: string;
  /** True if the member reports that there is no leader, so that there can be no agreement. */
  readonly hasNoLeader: boolean;
}

/**
 * Requests the status of a member on a connection that is in use. The member returns it without consulting the other
 * members. Returns undefined if there is no response in time.
 */
export async function askMember(
  channel: MemberChannel,
  client: Client,
  metadata: Metadata,
  timeoutMilliseconds: number,
): Promise<MemberAnswer | undefined> {
  const call = { ...encodeRequest(statusMethod, undefined), metadata, timeoutMilliseconds };
  try {
    const { header, version, leader } = statusMethod.decode(await channel.unary(client, call));
    // kine has neither a leader nor a cluster id.
    return { version, hasNoLeader: leader === 0n && header.clusterId !== 0n };
  } catch (error) {
    // A refusal is a response; gRPC's own error for a broken connection is not.
    const isRefusal = isServiceError(error) && error.code !== status.UNAVAILABLE && error.code !== status.CANCELLED;
    return isRefusal ? { version: '', hasNoLeader: false } : undefined;
  }
}
