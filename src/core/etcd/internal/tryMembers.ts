import { EtcdscopeError, hasCode, isEtcdscopeError, throwIfAborted, throwIfUnexpected } from '../../base/errors';
import { pause } from '../../base/timers';
import type { MemberChannel } from './memberChannel';
import { isLearnerRefusal } from './translateError';

/**
 * The maximum duration of an election, in milliseconds, before quorum is considered lost. A member starts one after a
 * second without its leader (etcd's --election-timeout) and needs a few round trips for it.
 */
const maxElectionMilliseconds = 3000;
const electionPauseMilliseconds = 200;

/** The time to wait for a connection, in milliseconds, if there are other members to try. */
const dialMilliseconds = 1000;

/**
 * The time, in milliseconds, for which a response that a quorum agreed on proves that the next write will not hang. It
 * is long enough for consecutive writes, and short enough that a member rarely hangs in between.
 */
const proofMilliseconds = 500;

/**
 * The order in which calls try the members: first the one that responded last, and at the end learners and those that
 * did not respond.
 */
export class MemberOrder {
  private order: readonly MemberChannel[];
  private proof: { readonly member: MemberChannel; readonly time: number } | undefined;

  constructor(members: readonly MemberChannel[]) {
    this.order = members;
  }

  get members(): readonly MemberChannel[] {
    return this.order;
  }

  get first(): MemberChannel {
    return this.order[0] as MemberChannel;
  }

  /** Returns true if a quorum recently agreed on a response of the first member. */
  get isFirstProven(): boolean {
    return this.proof?.member === this.first && performance.now() - this.proof.time < proofMilliseconds;
  }

  /** @param isAgreed True if a quorum agreed on the response. */
  answered(member: MemberChannel, isAgreed: boolean): void {
    if (member !== this.first) {
      this.order = [member, ...this.without(member)];
    }
    if (isAgreed) {
      this.proof = { member, time: performance.now() };
    }
  }

  failed(member: MemberChannel): void {
    this.order = [...this.without(member), member];
  }

  private without(member: MemberChannel): readonly MemberChannel[] {
    return this.order.filter(other => other !== member);
  }
}

export interface MemberTrial {
  readonly isWrite: boolean;
  /** The timeout of the call, which also limits the time to wait for a leader. */
  readonly timeoutMilliseconds: number;
  readonly signal?: AbortSignal | undefined;
  /** Asks a member without a leader for the number of voting members. Returns undefined if a proxy hides it. */
  readonly countVoters?: (member: MemberChannel) => Promise<number | undefined>;
}

/**
 * Sends a call to the first member, and to the next ones if the call cannot take effect twice. If there is no leader,
 * the call is repeated until an election must be over. If a member is slow or hangs, the next one is tried, and it gets
 * its full time only if no other member responds.
 * @param send `canMove` is true if the call can be abandoned as soon as its member stops responding.
 * @throws {EtcdscopeError} the most specific failure; `cluster.noLeader` has fact `unreachable`, the endpoints of the
 * members that could not be reached, and `isQuorumLost` if too few other members are left for a quorum.
 */
export async function tryMembers<Response>(
  members: readonly MemberChannel[],
  { isWrite, timeoutMilliseconds, signal, countVoters }: MemberTrial,
  send: (member: MemberChannel, canMove: boolean) => Promise<Response>,
): Promise<Response> {
  const order = [...members];
  const withoutLeader = new Set<MemberChannel>();
  const failures: EtcdscopeError[] = [];
  const electionEnd = performance.now() + Math.min(timeoutMilliseconds, maxElectionMilliseconds);
  const untried = new Set(members);
  for (const member of order) {
    const canMove = members.length > 1 && (untried.delete(member) || withoutLeader.size > 0);
    try {
      if (withoutLeader.has(member)) {
        await pause(electionPauseMilliseconds, signal);
        throwIfAborted(signal);
      } else if (canMove) {
        await connectSoon(member, signal);
      }
      return await send(member, canMove && !isWrite);
    } catch (error) {
      if (!isEtcdscopeError(error) || !canTryNext(error, isWrite)) {
        throw error;
      }
      failures.push(error);
      // The connection may have been broken unnoticed for a long time: try a new one at the end.
      if (failures.length === 1 && !isWrite && hasCode(error, 'connection.lost')) {
        order.push(member);
      }
      if (error.code === 'cluster.noLeader') {
        withoutLeader.add(member);
      }
      const isSlow = canMove && hasCode(error, 'connection.timeout');
      const isLast = withoutLeader.size > 0 && performance.now() >= electionEnd;
      if ((isSlow || error.code === 'cluster.noLeader') && !isLast) {
        order.push(member);
      }
    }
  }
  const failure = mostSpecific(failures);
  const [leaderless] = withoutLeader;
  const voters =
    leaderless && (await countVoters?.(leaderless).catch(error => void throwIfUnexpected(error, 'cancelled')));
  if (failure.code === 'cluster.noLeader' && voters && voters - countFailedMembers(failures) <= voters / 2) {
    throw new EtcdscopeError(failure.code, { ...failure.facts, isQuorumLost: true }, { cause: failure.cause });
  }
  throw failure;
}

/** Returns the number of endpoints that have no leader or cannot be reached. A load balancer counts as one member. */
function countFailedMembers(failures: readonly EtcdscopeError[]): number {
  const failed = failures.filter(failure => failure.code === 'cluster.noLeader' || isSilence(failure));
  return new Set(failed.flatMap(({ facts }) => facts.endpoint ?? [])).size;
}

async function connectSoon(member: MemberChannel, signal: AbortSignal | undefined): Promise<void> {
  const limit = AbortSignal.timeout(dialMilliseconds);
  try {
    await member.ready(signal ? AbortSignal.any([signal, limit]) : limit);
  } catch (error) {
    throwIfAborted(signal);
    throw limit.aborted ? new EtcdscopeError('connection.timeout', { endpoint: member.endpoint.url }) : error;
  }
}

function canTryNext(error: EtcdscopeError, isWrite: boolean): boolean {
  if (isWrite && error.facts.outcome === 'unknown') {
    return false;
  }
  return error.code === 'cluster.noLeader' || isLearnerRefusal(error) || /^(connection|tls)\./.test(error.code);
}

/**
 * Returns `cluster.noLeader` if a member reported it, otherwise the first failure other than an unreachable member,
 * otherwise the last failure. That a learner refused the call matters only if there was no other member to try.
 */
function mostSpecific(all: readonly EtcdscopeError[]): EtcdscopeError {
  const ofVoters = all.filter(failure => !isLearnerRefusal(failure));
  const failures = ofVoters.length > 0 ? ofVoters : all;
  const noLeader = failures.find(({ code }) => code === 'cluster.noLeader');
  if (noLeader) {
    const unreachable = new Set(failures.filter(isSilence).map(({ facts }) => facts.endpoint));
    const facts = { ...noLeader.facts, ...(unreachable.size > 0 && { unreachable: [...unreachable].join(', ') }) };
    return new EtcdscopeError(noLeader.code, facts, { cause: noLeader.cause });
  }
  return failures.find(failure => !isSilence(failure)) ?? failures.at(-1) ?? new EtcdscopeError('connection.closed');
}

function isSilence(error: EtcdscopeError): boolean {
  return hasCode(error, 'connection.refused', 'connection.timeout', 'connection.unreachable', 'connection.lost');
}
