import type { HttpAnswer } from '../../../etcd/memberStatus';
import type { DeadlineOptions } from '../../deadline';
import { type Fact, knownFact, notAskedFact, settleAsFact } from '../../fact';
import type { MemberFacts, ProbeFacts } from '../../healthFacts';
import { clockOffset, narrowedOffset } from './measureMember';

/** The maximum size of a probe's response, which has one line of about 50 bytes per part. */
const maxBytes = 64 * 1024;

interface ProbingOptions extends DeadlineOptions {
  readonly skipsHandshakes?: boolean | undefined;
}

/** The facts that {@link MemberProbing} adds to those of a member. */
export interface Probes extends Pick<MemberFacts, 'health' | 'livez' | 'readyz' | 'acceptsNoCertificate'> {
  /** Responses that contain the time of the member's clock. */
  readonly clocks: readonly HttpAnswer[];
}

/**
 * Requests the facts that a health check needs in addition to those of the dashboard.
 * @throws {EtcdscopeError} `cancelled`.
 */
async function probeMember(
  {
    endpoint,
    isEndpointShared,
    metricsUrl,
  }: Pick<MemberFacts, 'isEndpointShared' | 'metricsUrl'> & { readonly endpoint: string },
  options: ProbingOptions,
): Promise<Probes> {
  const { access, deadline, signal } = options;
  // The response to a probe does not name the member that has sent it.
  const get = async (path: string) =>
    isEndpointShared && metricsUrl === undefined
      ? notAskedFact('sharedEndpoint')
      : settleAsFact(
          access.httpGet(metricsUrl ?? endpoint, path, { timeoutMilliseconds: deadline.left, signal, maxBytes }),
        );
  const [{ livez, readyz, health }, acceptsNoCertificate] = await Promise.all([
    askProbes(get),
    options.skipsHandshakes ? undefined : withoutCertificate(endpoint, options),
  ]);
  return {
    livez: probeOf(livez, endpoint, readVerbose),
    readyz: probeOf(readyz, endpoint, readVerbose),
    ...(health && { health: probeOf(health, endpoint, readHealth) }),
    ...(acceptsNoCertificate && { acceptsNoCertificate }),
    clocks: [...new Set([livez, readyz, health])].flatMap(answer => answer?.value ?? []),
  };
}

interface ProbeAnswers {
  readonly livez: Fact<HttpAnswer>;
  readonly readyz: Fact<HttpAnswer>;
  readonly health?: Fact<HttpAnswer>;
}

/**
 * Sends the requests sequentially over one connection, because a handshake takes longer than they do. /readyz includes
 * the checks of /livez, and both were introduced in the same versions: if /livez does not answer or does not exist, the
 * same is true for /readyz (server/etcdserver/api/etcdhttp/health.go).
 */
async function askProbes(get: (path: string) => Promise<Fact<HttpAnswer>>): Promise<ProbeAnswers> {
  const livez = await get('/livez?verbose');
  if (livez.value?.status === 404) {
    return { livez, readyz: livez, health: await get('/health') };
  }
  return { livez, readyz: livez.value ? await get('/readyz?verbose') : livez };
}

async function withoutCertificate(
  endpoint: string,
  { access, deadline, signal }: DeadlineOptions,
): Promise<Fact<boolean> | undefined> {
  if (!endpoint.startsWith('https:')) {
    return undefined;
  }
  // If the connection has no client certificate, the fact that it works is the proof.
  return access.hasClientCertificate
    ? settleAsFact(access.acceptsNoCertificate(endpoint, { timeoutMilliseconds: deadline.left, signal }))
    : knownFact(true);
}

function probeOf(
  { value, problem }: Fact<HttpAnswer>,
  endpoint: string,
  read: (answer: HttpAnswer) => ProbeFacts,
): Fact<ProbeFacts> {
  if (!value) {
    return { problem };
  }
  // 503 means that a check failed. Releases before 3.4.29 and 3.5.11 do not have /livez and /readyz.
  if (value.status !== 200 && value.status !== 503) {
    return { problem: { code: 'call.unsupported', facts: { endpoint, status: value.status } } };
  }
  return knownFact(read(value));
}

const maxParts = 50;

/**
 * Parses lines such as `[+]serializable_read ok` and `[-]data_corruption failed: …`
 * (server/etcdserver/api/etcdhttp/health.go).
 */
function readVerbose({ status, body }: HttpAnswer): ProbeFacts {
  const parts = body
    .toString()
    .split('\n')
    .flatMap(line => {
      const match = /^\[([+-])\]([\w.-]{1,100})/.exec(line);
      return match ? [{ name: match[2] as string, isOk: match[1] === '+' }] : [];
    })
    .slice(0, maxParts);
  return { isOk: status === 200, parts };
}

/** Parses `{"health":"true"}`; etcd 3.3 returned a boolean. */
function readHealth({ status, body }: HttpAnswer): ProbeFacts {
  return { isOk: status === 200 && /"health"\s*:\s*"?true/.test(body.toString()), parts: [] };
}

/** Probes each member as soon as it is reached, and adds the results to its facts. */
export class MemberProbing {
  /** By the address at which each member answered. */
  private readonly probes = new Map<string, Promise<Probes>>();
  private readonly completed = new Map<MemberFacts, Promise<MemberFacts>>();

  constructor(private readonly options: ProbingOptions) {}

  begin(member: Parameters<typeof probeMember>[0]): void {
    const work = probeMember(member, this.options);
    // Awaited later, unless the signal has cancelled everything before.
    work.catch(() => undefined);
    this.probes.set(member.endpoint, work);
  }

  complete(member: MemberFacts): void {
    const work = this.add(member);
    work.catch(() => undefined);
    this.completed.set(member, work);
  }

  /** Returns the facts of a member that was passed to {@link complete}, including its probes. */
  async whole(member: MemberFacts): Promise<MemberFacts> {
    return this.completed.get(member) ?? member;
  }

  private async add(member: MemberFacts): Promise<MemberFacts> {
    const { endpoint = '', metricsUrl } = member;
    const probes = metricsUrl
      ? await probeMember({ endpoint, metricsUrl }, this.options)
      : await this.probes.get(endpoint);
    if (!probes) {
      return member;
    }
    const { clocks, ...facts } = probes;
    // Each response contains a time in seconds. Together they narrow the bounds of the offset.
    const offset = clockOffset(clocks);
    return {
      ...member,
      ...facts,
      clock: offset ? knownFact(narrowedOffset(member.clock.value, offset)) : member.clock,
    };
  }
}
