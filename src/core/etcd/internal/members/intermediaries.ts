/** Finds out whether an endpoint is the address of one member, or of a program that forwards to several. Only reads. */

import { isEtcdscopeError, throwUnless } from '../../../base/errors';
import { parseRoute } from '../../../base/routeName';
import type { MemberCallOptions } from '../../../base/timers';
import { type Intermediary, isListOfProxies } from '../../intermediary';
import type { Members } from '../../memberStatus';

/**
 * The calls that {@link Intermediaries} experiments with. The header of a member list names the member that has
 * answered.
 */
export interface EndpointCalls {
  members(url: string, options: MemberCallOptions): Promise<Members>;
  /**
   * Absent behind a tunnel, because a connection that is closed can end a port forward (kubernetes/kubernetes#111825).
   */
  membersOverNewConnection?(url: string, options: MemberCallOptions): Promise<Members>;
  /** Counts the empty key in a transaction. */
  countEmptyKey(url: string, options: MemberCallOptions): Promise<unknown>;
}

interface Finding {
  readonly intermediary?: Intermediary;
  /** The member that answered. */
  readonly memberId: bigint;
}

/**
 * The number of further calls, and of further connections, that must lead to the same member. A balancer that chooses
 * among three members at random passes with a probability of 1 %. One that always chooses the same member is as good as
 * the address of that member.
 */
const repetitions = 4;

/** Remembers what is in between for each endpoint of a connection. */
export class Intermediaries {
  private readonly findings = new Map<string, Finding>();

  constructor(private readonly calls: EndpointCalls) {}

  /**
   * Returns what is between this machine and the members at an endpoint; undefined if nothing is, or if that cannot be
   * determined now.
   * @param memberId The member that has just answered there. If it is a different one than before, the endpoint is
   * examined again.
   * @throws {EtcdscopeError} `cancelled`; nothing else.
   */
  async at(url: string, options: MemberCallOptions, memberId?: bigint): Promise<Intermediary | undefined> {
    const earlier = this.findings.get(url);
    if (earlier && (earlier.intermediary || memberId === undefined || memberId === earlier.memberId)) {
      return earlier.intermediary;
    }
    const finding = await this.examine(url, options).catch(error => {
      if (!isEtcdscopeError(error) || error.code === 'cancelled') {
        throw error;
      }
    });
    if (finding) {
      this.findings.set(url, finding);
    }
    return finding?.intermediary;
  }

  private async examine(url: string, { timeoutMilliseconds, signal }: MemberCallOptions): Promise<Finding> {
    const end = performance.now() + timeoutMilliseconds;
    const options = () => ({ timeoutMilliseconds: Math.max(1, Math.round(end - performance.now())), signal });
    const list = await this.calls.members(url, options());
    const { memberId } = list.header;
    if (isListOfProxies(list)) {
      const hasNamespace = await this.hasNamespace(url, options());
      return { memberId, intermediary: { url, kind: 'grpcProxy', ...(hasNamespace && { hasNamespace }) } };
    }
    const owners = list.members.filter(({ clientUrls }) => clientUrls.includes(parseRoute(url).url));
    if (list.members.length < 2 || (owners.length === 1 && owners[0]?.id === memberId)) {
      return { memberId };
    }
    const experiments = [
      ['callBalancer', this.calls.members],
      ['connectionBalancer', this.calls.membersOverNewConnection],
    ] as const;
    for (const [kind, ask] of experiments) {
      const answers = await Promise.allSettled(
        Array.from({ length: ask ? repetitions : 0 }, () => ask?.(url, options())),
      );
      if (answers.some(answer => answer.status === 'fulfilled' && answer.value?.header.memberId !== memberId)) {
        return { memberId, intermediary: { url, kind } };
      }
      const failed = answers.find(answer => answer.status === 'rejected');
      if (failed) {
        throw failed.reason;
      }
    }
    return { memberId };
  }

  /**
   * etcd refuses the empty key before it checks any permission. With a namespace before it, that key is no longer
   * empty.
   */
  private async hasNamespace(url: string, options: MemberCallOptions): Promise<boolean> {
    try {
      await this.calls.countEmptyKey(url, options);
      return true;
    } catch (error) {
      throwUnless(error, 'key.invalid', 'auth.permissionDenied', 'auth.required');
      return error.code !== 'key.invalid';
    }
  }
}
