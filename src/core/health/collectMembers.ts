/** Asks each member for its facts. */

import { getOrCreate } from '../base/collections';
import { firstMatchingAnswer } from '../base/concurrency';
import { throwIfAborted } from '../base/errors';
import { findRepeatedLoopback } from '../base/localAddresses';
import { parseRoute } from '../base/routeName';
import { sleep } from '../base/timers';
import type { UnusableAddress } from '../etcd/advertisedAddress';
import type { EtcdReader } from '../etcd/etcdReader';
import type { ClusterMember, MemberStatus } from '../etcd/memberStatus';
import { correctForBalancer } from './behindBalancer';
import { Deadline } from './deadline';
import type { Fact } from './fact';
import { notAskedFact } from './fact';
import type { MemberStanding } from './hashMembers';
import { findRevisionGap } from './hashMembers';
import type { ClusterFacts, EndpointFacts, FirstAnswers, MemberFacts, MemberRole } from './healthFacts';
import { measureMember, unmeasured } from './internal/members/measureMember';
import type { EndpointAnswer } from './internal/members/memberList';
import { EndpointAnswers, firstMemberList, headStart, unlisted, whyUnreached } from './internal/members/memberList';
import { withSilentHosts } from './internal/members/ownNodes';
import { MetricsMemory } from './memberMetrics';
import { leaderOf, quorumOf } from './quorum';
import { statusAlarms } from './statusAlarms';

export interface CollectMembersOptions {
  readonly signal?: AbortSignal;
  /** The deadline for all requests to all members together, 3000 by default. The time on the link is added. */
  readonly deadlineMilliseconds?: number;
  /**
   * Requests only what changes every second: the status and a linearizable read. The other measurements are then
   * `notWanted`, and the certificate is absent. For callers that poll frequently.
   */
  readonly isBrief?: boolean;
  /** Omits the serializable read, which is then `notWanted`. For callers that show only the linearizable one. */
  readonly isLinearizableEnough?: boolean;
  /**
   * Uses only the connection's own endpoints. Members at other addresses are then `notAsked`. For background checks,
   * which should not repeatedly try addresses that may be unreachable from here.
   */
  readonly areEndpointsEnough?: boolean;
  /**
   * Also looks for a `revisionGap`. That takes one more read at each member that reported a lower revision than the
   * others.
   */
  readonly isCompared?: boolean;
  /** Called for each member as soon as its own answers are complete, while other members are still pending. */
  readonly onMember?: (member: MemberFacts) => void;
  /** Called for each voting member as soon as it has answered at all, before it is measured. */
  readonly onAnswer?: (answers: FirstAnswers) => void;
}

const defaultDeadlineMilliseconds = 3000;
/** Finding a member, connecting to it, timing its reads and fetching its metrics. */
const roundTripsOfSurvey = 24;
/** In addition to the deadline, which a silent member uses up. */
const comparisonMilliseconds = 1000;

/** Milliseconds that a member has to answer at its own address, after it has answered through a load balancer. */
const ownAddressMilliseconds = 1000;

/**
 * Asks every member individually and in parallel: at the connection's endpoints and, for members to which none of these
 * leads, at their advertised addresses. A member that does not answer within the deadline is included with its problem.
 *
 * @throws {EtcdscopeError} `cancelled` when the signal fires; nothing else.
 */
export async function collectMembers(store: EtcdReader, options: CollectMembersOptions = {}): Promise<ClusterFacts> {
  store.requireEtcd();
  const facts = await surveyMembers(store, options);
  if (!options.isCompared) {
    return facts;
  }
  const revisionGap = await findRevisionGap(
    facts.members.filter(({ linearizableRead }) => linearizableRead.value !== undefined),
    {
      access: store.memberAccess,
      deadline: new Deadline(comparisonMilliseconds, { link: store.memberAccess.roundTrips, roundTrips: 1 }),
      signal: options.signal,
    },
  );
  return { ...facts, ...(revisionGap && { revisionGap }) };
}

/** A member that has answered; further answers are pending. */
export interface ReachedMember {
  readonly endpoint: string;
  readonly isEndpointShared?: true;
  readonly status: MemberFacts['status'];
}

/** Receives intermediate results, so that the caller can send further requests while the survey is running. */
interface SurveyOptions extends CollectMembersOptions {
  /** Called for each member that answers, when further requests no longer distort the timing of its reads. */
  readonly onReached?: (member: ReachedMember) => void;
  /**
   * Called once, after {@link onReached} was called for the last member that answers and no other member is pending.
   */
  readonly onAllReached?: (members: readonly MemberStanding[]) => void;
}

/** Does the same as {@link collectMembers}, and reports intermediate results. */
export async function surveyMembers(store: EtcdReader, options: SurveyOptions): Promise<ClusterFacts> {
  const { signal, deadlineMilliseconds = defaultDeadlineMilliseconds } = options;
  throwIfAborted(signal);
  await store.memberAccess.prepare(signal);
  const deadline = new Deadline(deadlineMilliseconds, {
    link: store.memberAccess.roundTrips,
    roundTrips: roundTripsOfSurvey,
  });
  return new Survey(store, deadline, options).run();
}

class Survey {
  private readonly takenAt = Date.now();
  private readonly started = performance.now();
  private readonly answers: EndpointAnswers;
  private readonly configured: readonly string[];
  private readonly standings: MemberStanding[] = [];
  private memberCount = 0;
  /** An endpoint that leads to a member whose own addresses do not answer from this machine. */
  private outsideEndpoint: string | undefined;
  /** The loopback URLs that several members advertise. */
  private repeatedUrls: ReadonlySet<string> = new Set();
  private first: FirstAnswers = { voters: 0, reachable: 0, size: 0 };

  constructor(
    private readonly store: EtcdReader,
    private readonly deadline: Deadline,
    private readonly options: SurveyOptions,
  ) {
    this.answers = new EndpointAnswers(store.memberAccess, deadline, options.signal);
    this.configured = store.memberAccess.endpoints;
  }

  async run(): Promise<ClusterFacts> {
    const asked = this.configured.map(url => this.answers.ask(url));
    const ownAnswers = Promise.all(asked);
    ownAnswers.catch(() => undefined);
    // For callers that poll every few seconds, a faster member list is not worth a second request.
    const askedFirst = Math.min(this.configured.length, this.options.isBrief ? 1 : 2);
    const memberList = await firstMemberList(this.answers, [...this.configured, ...this.knownAddresses()], askedFirst);
    if (memberList.value) {
      memberLists.set(this.store, memberList.value);
    }
    const members = await this.ask(memberList, ownAnswers);
    if (!this.options.isBrief) {
      // An endpoint that is only slower than a different address of its member must not be reported as silent.
      await ownAnswers;
    }
    const facts = this.summary(memberList, members);
    noticeReplacement(this.store, facts);
    return facts;
  }

  /**
   * Returns the addresses of the members that an earlier survey found. The endpoints of the connection can be down
   * while other members are healthy.
   */
  private knownAddresses(): readonly string[] {
    if (this.options.areEndpointsEnough) {
      return [];
    }
    const urls = (memberLists.get(this.store) ?? []).flatMap(({ clientUrls }) => this.resolved(clientUrls));
    return [...new Set(this.routesTo(urls))].filter(url => !this.configured.includes(url));
  }

  /** Returns the routes of the connection that have these addresses, and the other usable addresses as they are. */
  private routesTo(addresses: readonly ResolvedAddress[]): readonly string[] {
    return addresses.flatMap(address => {
      if (!('endpoint' in address)) {
        return [];
      }
      const routes = this.store.memberAccess.routesTo(address.endpoint);
      return routes.length > 0 ? routes : [address.endpoint];
    });
  }

  private resolved(clientUrls: readonly string[]): readonly ResolvedAddress[] {
    let used = 0;
    return clientUrls.slice(0, maxListedAddresses).map((url): ResolvedAddress => {
      const address = used < maxAddresses ? this.store.memberAccess.resolve(url) : tooManyAddresses;
      used += 'endpoint' in address ? 1 : 0;
      return address;
    });
  }

  private async ask(
    memberList: Fact<readonly ClusterMember[]>,
    ownAnswers: Promise<readonly EndpointAnswer[]>,
  ): Promise<readonly MemberFacts[]> {
    if (memberList.value) {
      this.memberCount = memberList.value.length;
      this.repeatedUrls = findRepeatedLoopback(memberList.value.flatMap(({ clientUrls }) => [...new Set(clientUrls)]));
      this.first = { ...this.first, voters: memberList.value.filter(({ isLearner }) => !isLearner).length };
      return Promise.all(memberList.value.map(member => this.listed(member, ownAnswers)));
    }
    const answers = unlisted(await ownAnswers);
    this.memberCount = answers.length;
    return Promise.all(answers.map(answer => this.answering(answer)));
  }

  private async listed(member: ClusterMember, ownAnswers: Promise<readonly EndpointAnswer[]>): Promise<MemberFacts> {
    const advertised = this.resolved(member.clientUrls);
    const urls = this.routesTo(advertised);
    // A member that was added but never started does not listen on any address.
    const answer = hasStarted(member) ? await this.find(member, urls, ownAnswers) : undefined;
    if (answer && !member.isLearner) {
      const { voters, reachable, size } = this.first;
      this.first = {
        voters,
        reachable: reachable + 1,
        size: Math.max(size, Number(answer.status.value?.databaseSize ?? 0)),
      };
      this.options.onAnswer?.(this.first);
    }
    const [facts] = await Promise.all([this.describe(member, advertised, answer), this.checkNetwork(urls, answer)]);
    return facts;
  }

  /**
   * Finds out whether this machine is outside the network of a member that has no leader. The silence of the other
   * members would otherwise count as a lost quorum.
   * @param advertised The addresses of that member.
   */
  private async checkNetwork(advertised: readonly string[], answer: EndpointAnswer | undefined): Promise<void> {
    const isLeaderless = answer?.status.value?.leader === 0n;
    if (!isLeaderless || this.options.areEndpointsEnough || advertised.length === 0) {
      return;
    }
    if (!(await this.firstAnswer(advertised, ({ memberId }) => memberId.value !== undefined))) {
      this.outsideEndpoint = answer.url;
    }
  }

  /** Returns the member's own answer: if possible from an address that leads only to it. */
  private find(
    member: ClusterMember,
    advertised: readonly string[],
    ownAnswers: Promise<readonly EndpointAnswer[]>,
  ): Promise<EndpointAnswer | undefined> {
    const direct = this.findDirectly(member, advertised, ownAnswers);
    const shared = this.firstAnswer(
      this.configured,
      ({ intermediary, memberId }) => intermediary !== undefined && memberId.value === member.id,
    ).then(
      async answer =>
        answer && ((await Promise.race([direct, sleep(this.deadline.atMost(ownAddressMilliseconds))])) ?? answer),
    );
    return firstMatchingAnswer([direct, shared], answer => answer !== undefined);
  }

  /** Returns the answer from whichever address of the member answers first. */
  private async findDirectly(
    member: ClusterMember,
    advertised: readonly string[],
    ownAnswers: Promise<readonly EndpointAnswer[]>,
  ): Promise<EndpointAnswer | undefined> {
    // An endpoint that refuses to identify its member is assigned to the member that advertises its address, unless
    // others do too.
    const isOnlyOwner = (url: string) => advertised.includes(url) && !this.repeatedUrls.has(parseRoute(url).url);
    const isIt = ({ memberId, isRefusal, url, intermediary }: EndpointAnswer) =>
      !intermediary && (memberId.value === member.id || (isRefusal && isOnlyOwner(url)));
    const own = this.firstAnswer(this.configured, isIt);
    await Promise.race([own, ownAnswers, sleep(this.deadline.atMost(headStart))]);
    const known = this.configured.map(url => this.answers.at(url)).find(answer => answer && isIt(answer));
    if (known) {
      return known;
    }
    const others = this.options.areEndpointsEnough ? [] : advertised;
    return this.firstAnswer([...new Set([...this.configured, ...others])], isIt);
  }

  private firstAnswer(urls: readonly string[], fits: (answer: EndpointAnswer) => boolean) {
    const answers = urls.map(url => this.answers.ask(url));
    return firstMatchingAnswer(answers, fits);
  }

  private async describe(
    member: ClusterMember,
    advertised: readonly ResolvedAddress[],
    answer: EndpointAnswer | undefined,
  ): Promise<MemberFacts> {
    const endpoints = this.endpointsOf(member, advertised, answer);
    const isStarted = hasStarted(member) || answer !== undefined;
    const status = answer?.status ?? { problem: whyUnreached(isStarted, endpoints) };
    const isSecure = (answer?.url ?? this.configured[0])?.startsWith('https:') ?? false;
    const place = answer && { endpoint: answer.url, ...(answer.intermediary && { isEndpointShared: true as const }) };
    const onRead = () => this.take({ id: member.id, ...place, status });
    if (!answer) {
      onRead();
    }
    const measures = answer ? await this.measure(member.id, answer, onRead) : unmeasured(isSecure);
    const { value: metrics } = measures.metrics;
    const memory = getOrCreate(memories, this.store, () => new MetricsMemory());
    const earlierMetrics = metrics && memory.next(member.id, metrics);
    const facts: MemberFacts = {
      ...member,
      isStarted,
      endpoints,
      ...place,
      status,
      ...(status.value && { role: roleOf(status.value) }),
      alarms: status.value ? statusAlarms(status.value) : [],
      ...measures,
      ...(earlierMetrics && { earlierMetrics }),
    };
    this.options.onMember?.(facts);
    return facts;
  }

  /** Describes a member about which only its own answer is known. */
  private answering(answer: EndpointAnswer): Promise<MemberFacts> {
    const id = answer.memberId.value ?? 0n;
    const isLearner = answer.status.value?.isLearner ?? false;
    return this.describe({ id, name: '', peerUrls: [], clientUrls: [], isLearner }, [], answer);
  }

  private measure(id: bigint, { url, status }: EndpointAnswer, onRead: () => void) {
    const { store, deadline, options } = this;
    return measureMember({ ...options, access: store.memberAccess, deadline, id, endpoint: url, status, onRead });
  }

  private take(member: MemberStanding): void {
    const { endpoint } = member;
    this.standings.push(member);
    if (endpoint !== undefined) {
      this.options.onReached?.({ ...member, endpoint });
    }
    if (this.standings.length === this.memberCount) {
      this.options.onAllReached?.(this.standings);
    }
  }

  /**
   * Adds the endpoints of the connection at which a member answered only after it was described by its first answer.
   */
  private withLateEndpoints(member: MemberFacts): MemberFacts {
    const late = this.configured
      .filter(url => this.memberAt(url)?.value === member.id && member.endpoints.every(each => each.url !== url))
      .map(url => ({ url, isConfigured: true, isAdvertised: false, answeredBy: { value: member.id } }));
    return late.length === 0 ? member : { ...member, endpoints: [...member.endpoints, ...late] };
  }

  /** Returns the only member that an address leads to, if it has answered. */
  private memberAt(url: string): Fact<bigint> | undefined {
    const answer = this.answers.at(url);
    return answer?.intermediary ? notAskedFact('sharedEndpoint') : answer?.memberId;
  }

  private endpointsOf(
    member: ClusterMember,
    advertised: readonly ResolvedAddress[],
    answer: EndpointAnswer | undefined,
  ): readonly EndpointFacts[] {
    const byUrl = new Map<string, EndpointFacts>();
    for (const url of this.configured) {
      const found = this.answers.at(url);
      if (found && (this.memberAt(url)?.value === member.id || url === answer?.url)) {
        byUrl.set(url, { url, isConfigured: true, isAdvertised: false, answeredBy: found.memberId });
      }
    }
    for (const [index, address] of advertised.entries()) {
      for (const endpoint of this.describeAdvertised(member, member.clientUrls[index] ?? '', address, answer)) {
        byUrl.set(endpoint.url, endpoint);
      }
    }
    const endpoints = [...byUrl.values()];
    // First the address at which the member answered, then the configured ones, then the others.
    const rank = ({ url, isConfigured }: EndpointFacts) => {
      if (url === answer?.url) {
        return 0;
      }
      return isConfigured ? 1 : 2;
    };
    return endpoints.sort((a, b) => rank(a) - rank(b));
  }

  /** Returns what is known about the routes to one of the client URLs of a member. */
  private describeAdvertised(
    member: ClusterMember,
    clientUrl: string,
    address: ResolvedAddress,
    answer: EndpointAnswer | undefined,
  ): readonly EndpointFacts[] {
    const describe = (url: string, isConfigured: boolean, answeredBy: Fact<bigint> | undefined): EndpointFacts => ({
      url,
      isConfigured,
      isAdvertised: true,
      ...(answeredBy && { answeredBy }),
    });
    if (!('endpoint' in address)) {
      const url = clientUrl.slice(0, maxUrlCharacters);
      return [describe(url, this.configured.includes(url), whyNotAsked(address.reason, answer))];
    }
    const routes = this.routesTo([address]);
    const own = routes.filter(url => this.memberAt(url)?.value === member.id);
    const isOnOwnNode = this.repeatedUrls.has(clientUrl) && !routes.some(url => this.answers.at(url)?.intermediary);
    if (own.length === 0 && isOnOwnNode) {
      // What answers there, or fails to, says nothing about this member.
      return [describe(address.endpoint, false, notAskedFact('ownNodeOnly'))];
    }
    return (own.length > 0 ? own : routes).map(url => describe(url, this.configured.includes(url), this.memberAt(url)));
  }

  /** Returns the endpoints of the connection that lead neither to one of these members, nor to an intermediary. */
  private findUnmatched(members: readonly MemberFacts[]): readonly EndpointFacts[] {
    const matched = new Set(
      members.flatMap(({ endpoints }) => endpoints.filter(({ isConfigured }) => isConfigured)).map(({ url }) => url),
    );
    return this.configured
      .filter(url => !matched.has(url) && !this.answers.at(url)?.intermediary)
      .map(url => ({
        url,
        isConfigured: true,
        isAdvertised: false,
        answeredBy: this.answers.at(url)?.memberId ?? { problem: { code: 'call.timeout', facts: { endpoint: url } } },
      }));
  }

  private summary(memberList: Fact<readonly ClusterMember[]>, described: readonly MemberFacts[]): ClusterFacts {
    const found = correctForBalancer(
      described.map(member => this.withLateEndpoints(member)),
      this.outsideEndpoint,
    );
    const members = withSilentHosts(found, this.findUnmatched(found));
    const intermediaries = this.configured.flatMap(url => this.answers.at(url)?.intermediary ?? []);
    const leader = leaderOf(members);
    const { clientCertificate } = this.store.memberAccess;
    const lastMemberList = memberList.value ? undefined : memberLists.get(this.store);
    const clusterId = members.find(({ status }) => status.value)?.status.value?.header.clusterId;
    return {
      takenAt: this.takenAt,
      durationMilliseconds: performance.now() - this.started,
      configuredEndpoints: this.configured,
      ...(clusterId !== undefined && { clusterId }),
      memberList,
      ...(lastMemberList && { lastMemberList }),
      members,
      unmatchedEndpoints: this.findUnmatched(members),
      ...(intermediaries.length > 0 && { intermediaries }),
      ...(memberList.value && { quorum: quorumOf(members) }),
      ...(leader !== undefined && { leader }),
      ...(clientCertificate && { clientCertificate }),
    };
  }
}

/**
 * Ends the history of a store if all members belong to a different cluster than before. Its readers then begin again,
 * instead of the next command failing. An endpoint that leads elsewhere than the others proves nothing.
 */
function noticeReplacement({ history }: EtcdReader, { members, unmatchedEndpoints }: ClusterFacts): void {
  const before = history.known?.clusterId;
  const headers = members.flatMap(({ status }) => status.value?.header ?? []);
  const isReplaced =
    before !== undefined &&
    headers.every(({ clusterId }) => clusterId !== 0n && clusterId !== before) &&
    unmatchedEndpoints.every(({ answeredBy }) => answeredBy?.value === undefined);
  if (isReplaced && headers[0]) {
    history.end(headers[0].revision);
  }
}

/** The earlier metrics of each store, kept as long as the store is in use. */
const memories = new WeakMap<EtcdReader, MetricsMemory>();

/** The last member list of each store. */
const memberLists = new WeakMap<EtcdReader, readonly ClusterMember[]>();

type ResolvedAddress = ReturnType<EtcdReader['memberAccess']['resolve']>;

/**
 * The maximum number of advertised addresses per member to dial: one inside the network of the cluster, and one
 * outside. A server can advertise any address that this machine reaches.
 */
const maxAddresses = 2;
const maxListedAddresses = 8;
const tooManyAddresses: ResolvedAddress = { reason: 'tooManyAddresses' };
const maxUrlCharacters = 300;

/**
 * Returns why an address was not dialed. An address that is avoided for security or to limit connections may well be
 * correct, so this is reported only if the member was not found at a different address.
 */
function whyNotAsked(reason: UnusableAddress, answer: EndpointAnswer | undefined): Fact<bigint> | undefined {
  const isAvoided = reason === 'unverifiedAddress' || reason === 'tooManyAddresses';
  return isAvoided && answer ? undefined : notAskedFact(reason);
}

/** A member publishes its name and client URLs when it starts for the first time. */
function hasStarted({ name, clientUrls }: ClusterMember): boolean {
  return name !== '' || clientUrls.length > 0;
}

function roleOf({ isLearner, leader, header }: MemberStatus): MemberRole {
  if (isLearner) {
    return 'learner';
  }
  return leader === header.memberId ? 'leader' : 'follower';
}
