import { getOrCreate } from '../../../base/collections';
import { firstMatchingAnswer } from '../../../base/concurrency';
import type { MemberCallOptions } from '../../../base/timers';
import { sleep } from '../../../base/timers';
import { type Intermediary, isListOfProxies } from '../../../etcd/intermediary';
import { isDefragmenting } from '../../../etcd/isDefragmenting';
import type { MemberReader } from '../../../etcd/memberAccess';
import type { ClusterMember, MemberStatus, Members } from '../../../etcd/memberStatus';
import type { Deadline } from '../../deadline';
import { type Fact, notAskedFact, type Problem, settleAsFact } from '../../fact';
import { metricsOwnerAt } from '../../fetchMetrics';
import type { EndpointFacts } from '../../healthFacts';

/**
 * Milliseconds. During this time, only the first of the connection's endpoints are asked for the member list, and
 * members are searched for only at these endpoints. After that, all endpoints are asked, and the advertised addresses
 * of missing members are dialed.
 */
export const headStart = 150;

/**
 * Returns the member list from the endpoint that answers first.
 * @param askedFirst The number of endpoints that are asked first. Any member can return the list, and a second one may
 * answer sooner.
 */
export async function firstMemberList(
  answers: EndpointAnswers,
  urls: readonly string[],
  askedFirst: number,
): Promise<Fact<readonly ClusterMember[]>> {
  const first = (some: readonly string[]) =>
    firstMatchingAnswer(
      some.map(url => answers.members(url)),
      ({ value }) => (value?.members.length ?? 0) > 0,
    );
  const found = (await Promise.race([first(urls.slice(0, askedFirst)), sleep(headStart)])) ?? (await first(urls));
  if (found?.value) {
    return { value: found.value.members };
  }
  const facts = await Promise.all(urls.map(url => answers.members(url)));
  return { problem: mostSpecificProblem(facts.map(({ problem }) => problem)) };
}

/**
 * For endpoints that answer but refuse to return the member list: returns one answer per member, as far as the answers
 * identify their members.
 */
export function unlisted(answers: readonly EndpointAnswer[]): readonly EndpointAnswer[] {
  // The answer at a member's own address comes last, and replaces one through a proxy.
  const byId = new Map(
    answers
      .toSorted((a, b) => Number(!a.intermediary) - Number(!b.intermediary))
      .flatMap(answer => (answer.memberId.value === undefined ? [] : [[answer.memberId.value, answer] as const])),
  );
  return [...byId.values(), ...answers.filter(({ isRefusal }) => isRefusal)];
}

/** Returns the reason why a member did not answer at any of its addresses. */
export function whyUnreached(isStarted: boolean, endpoints: readonly EndpointFacts[]): Problem {
  if (!isStarted) {
    return notAskedFact('notStarted').problem;
  }
  const problems = endpoints.map(({ answeredBy }) => answeredBy?.problem);
  if (problems.some(Boolean)) {
    return mostSpecificProblem(problems);
  }
  // An address that has answered leads to a different member.
  return notAskedFact(endpoints.some(({ answeredBy }) => answeredBy) ? 'sharedEndpoint' : 'noAddress').problem;
}

/** Returns the first problem that is more specific than a missing response, or else the first one. */
function mostSpecificProblem(problems: readonly (Problem | undefined)[]): Problem {
  const known = problems.filter(problem => problem !== undefined);
  const silent = ['connection.refused', 'connection.timeout', 'connection.unreachable', 'call.timeout', 'notAsked'];
  return (
    known.find(({ facts }) => facts.isDefragmenting) ??
    known.find(({ code }) => !silent.includes(code)) ??
    known.find(({ code }) => code !== 'notAsked') ??
    known[0] ??
    notAskedFact('noAddress').problem
  );
}

/** The answer from an address. */
export interface EndpointAnswer {
  readonly url: string;
  readonly status: Fact<MemberStatus>;
  /** The id of the member that answered; the problem is that of the status. */
  readonly memberId: Fact<bigint>;
  /**
   * Whether a member answered but refused to return its status and the member list: 3.6.0 to 3.6.11 require root for
   * the status, 3.6.9 for both.
   */
  readonly isRefusal: boolean;
  /** Set if the address leads to several members, of which the answer is from one. */
  readonly intermediary?: Intermediary;
}

/**
 * The number of further statuses that are requested from an address at which each call can reach a different member.
 */
const maxStatuses = 6;

/** Asks each address once which member answers there, and caches the answers. */
export class EndpointAnswers {
  private readonly asked = new Map<string, Promise<EndpointAnswer>>();
  private readonly answered = new Map<string, EndpointAnswer>();
  private readonly lists = new Map<string, Promise<Fact<Members>>>();

  constructor(
    private readonly access: MemberReader,
    private readonly deadline: Deadline,
    private readonly signal: AbortSignal | undefined,
  ) {}

  /** Rejects with `cancelled` only. */
  ask(url: string): Promise<EndpointAnswer> {
    return getOrCreate(this.asked, url, () => {
      const answer = this.question(url);
      // The caller may have stopped waiting before the request fails.
      answer.catch(() => undefined);
      return answer;
    });
  }

  /** Returns the answer if it has already arrived. */
  at(url: string): EndpointAnswer | undefined {
    return this.answered.get(url);
  }

  /** Returns the member list of the member at this address. Rejects with `cancelled` only. */
  members(url: string): Promise<Fact<Members>> {
    return getOrCreate(this.lists, url, () => {
      const members = settleAsFact(this.access.members(url, this.options)).then(list =>
        list.value && isListOfProxies(list.value) ? notAskedFact('grpcProxy') : list,
      );
      members.catch(() => undefined);
      return members;
    });
  }

  private async question(url: string): Promise<EndpointAnswer> {
    const first = await this.askStatus(url);
    const intermediary =
      first.value || /^auth\./.test(first.problem.code)
        ? await this.access.intermediaryAt(url, this.options, first.value?.header.memberId)
        : undefined;
    const status =
      intermediary && intermediary.kind !== 'connectionBalancer' ? await this.steadyStatus(intermediary, first) : first;
    const isRefused = /^auth\./.test(status.problem?.code ?? '');
    // The response to a different request, which may be permitted, also identifies the member.
    const header = status.value?.header ?? (isRefused ? (await this.members(url)).value?.header : undefined);
    const answer = {
      url,
      status,
      memberId: header ? { value: header.memberId } : { problem: status.problem as Problem },
      isRefusal: isRefused && header === undefined,
      ...(intermediary && { intermediary }),
    };
    this.answered.set(url, answer);
    return answer;
  }

  /** A status that does not come uses up the deadline, so the reason is asked for while it is pending. */
  private async askStatus(url: string): Promise<Fact<MemberStatus>> {
    const asking = settleAsFact(this.access.status(url, this.options));
    const early = await Promise.race([asking, sleep(this.deadline.left / 2)]);
    if (early) {
      return early;
    }
    const checking = isDefragmenting(this.access, url, this.options);
    // Not awaited if the status still arrives.
    checking.catch(() => undefined);
    const status = await asking;
    if (status.problem?.code !== 'call.timeout' || !(await checking)) {
      return status;
    }
    return { problem: { ...status.problem, facts: { ...status.problem.facts, isDefragmenting: true } } };
  }

  /**
   * Returns the status of the same member each time, if that answers soon: of the one whose metrics are available, or
   * else of the leader. Otherwise, a page would show a different member with each update.
   */
  private async steadyStatus({ url, kind }: Intermediary, first: Fact<MemberStatus>): Promise<Fact<MemberStatus>> {
    // Leaves time for the reads if the proxy waits for a member that hangs.
    const briefly = { ...this.options, timeoutMilliseconds: Math.ceil(this.deadline.left / 3) };
    const owner = kind === 'grpcProxy' ? await metricsOwnerAt(this.access, url, briefly) : undefined;
    let status = first;
    for (let count = 0; count < maxStatuses && status.value; count++) {
      if (status.value.header.memberId === (owner ?? status.value.leader)) {
        return status;
      }
      status = await settleAsFact(this.access.status(url, this.options));
    }
    return first;
  }

  private get options(): MemberCallOptions {
    return { timeoutMilliseconds: this.deadline.left, signal: this.signal };
  }
}
