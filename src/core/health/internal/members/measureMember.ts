import { performance } from 'node:perf_hooks';
import { bytesFromText } from '../../../base/bytes';
import { hasCode } from '../../../base/errors';
import { sleep } from '../../../base/timers';
import type { CertificateDetails } from '../../../etcd/certificates';
import type { HttpAnswer, MemberStatus } from '../../../etcd/memberStatus';
import { waitedSince } from '../../../etcd/roundTrips';
import type { DeadlineOptions } from '../../deadline';
import { type Fact, knownFact, notAskedFact, type Problem, settleAsFact } from '../../fact';
import { fetchMetrics } from '../../fetchMetrics';
import type { ClockOffset, MemberFacts } from '../../healthFacts';
import { readMemberMetrics } from '../../readMemberMetrics';

export interface MeasureOptions extends DeadlineOptions {
  readonly id: bigint;
  readonly endpoint: string;
  readonly status: Fact<MemberStatus>;
  /** Whether to measure only a linearizable read. */
  readonly isBrief?: boolean;
  /** Whether to omit the serializable read. */
  readonly isLinearizableEnough?: boolean;
  /** Called once, when the reads are complete and further requests may be sent. */
  readonly onRead: () => void;
}

type Measures = Pick<
  MemberFacts,
  | 'linkRoundTrip'
  | 'isLinkLowerBound'
  | 'linearizableRead'
  | 'serializableRead'
  | 'metrics'
  | 'metricsUrl'
  | 'certificate'
  | 'clock'
>;

/** How long no other requests are sent, so that they do not distort the timing of the reads. */
const maxQuietMilliseconds = 250;

/** A read that takes longer than this, without the link, is repeated before it counts. */
const slowMilliseconds = 50;

/** The key that `etcdctl endpoint health` reads (etcdctl/ctlv3/command/ep_command.go). */
const healthKey = bytesFromText('health');

/**
 * Measures a member that has already returned its status.
 * @throws {EtcdscopeError} `cancelled`.
 */
export async function measureMember(options: MeasureOptions): Promise<Measures> {
  if (options.isBrief) {
    const problem = notAskedFact('notWanted');
    const reads = await timeReads(options);
    options.onRead();
    return { ...reads, metrics: problem, clock: problem };
  }
  const reads = timeReads(options);
  reads.catch(() => undefined);
  // Parallel requests would distort the timing. But a read that hangs must not block the other requests.
  await Promise.race([reads, sleep(options.deadline.atMost(maxQuietMilliseconds))]);
  options.onRead();
  const http = await readMetrics(options);
  return { ...(await reads), ...http };
}

type Reads = Pick<MemberFacts, 'linkRoundTrip' | 'isLinkLowerBound' | 'linearizableRead' | 'serializableRead'>;

/** Times the reads, and subtracts the round trip of the link. */
async function timeReads(options: MeasureOptions): Promise<Reads> {
  const { access, endpoint, isBrief, isLinearizableEnough } = options;
  const isPolled = isBrief || isLinearizableEnough;
  const serializable = isPolled ? notAskedFact('notWanted') : await withProbe(options, timeRead(options, true));
  const first = isPolled ? await linearizable(options) : await withProbe(options, linearizable(options));
  const isSlow = first.value !== undefined && first.value - access.roundTrips.to(endpoint) > slowMilliseconds;
  const typical = isSlow && !isBrief ? knownFact(await repeatRead(options, first.value)) : first;
  const linkRoundTrip = access.roundTrips.to(endpoint);
  const isLinkLowerBound = access.roundTrips.isLowerBound(endpoint);
  const withoutLink = (read: Fact<number>) =>
    read.problem ? read : knownFact(Math.max(0, read.value - linkRoundTrip));
  return {
    linkRoundTrip,
    isLinkLowerBound,
    serializableRead: withoutLink(serializable),
    linearizableRead: withoutLink(typical),
  };
}

/** Measures the link during a read. Earlier measurements can include a handshake, or be of a different network. */
async function withProbe(
  { access, endpoint, deadline, signal }: MeasureOptions,
  reading: Promise<Fact<number>>,
): Promise<Fact<number>> {
  const probe = settleAsFact(access.members(endpoint, { timeoutMilliseconds: deadline.left, signal }));
  const [read] = await Promise.all([reading, probe]);
  return read;
}

/** Returns the median of three reads. One slow read can be a lost packet, or have waited behind our own. */
async function repeatRead(options: MeasureOptions, first: number): Promise<number> {
  const repeat = async () => (await withProbe(options, linearizable(options))).value ?? first;
  const [, median = first] = [first, await repeat(), await repeat()].sort((a, b) => a - b);
  return median;
}

/** Returns the placeholders for an unreachable member, to which no requests were sent. */
export function unmeasured(isSecure: boolean): Measures {
  const problem = notAskedFact('memberUnreachable');
  return {
    linearizableRead: problem,
    serializableRead: problem,
    metrics: problem,
    clock: problem,
    ...(isSecure && { certificate: problem }),
  };
}

async function linearizable(options: MeasureOptions): Promise<Fact<number>> {
  // The member would wait for a leader until its own timeout, and delay the whole survey.
  if (options.status.value?.leader === 0n) {
    return { problem: { code: 'cluster.noLeader', facts: { endpoint: options.endpoint } } };
  }
  return timeRead(options, false);
}

async function timeRead(
  { access, endpoint, deadline, signal }: MeasureOptions,
  isSerializable: boolean,
): Promise<Fact<number>> {
  const started = performance.eventLoopUtilization();
  try {
    await access.look(endpoint, { key: healthKey, isSerializable }, { timeoutMilliseconds: deadline.left, signal });
  } catch (error) {
    // etcd checks the user and its permissions only after it has confirmed that it is up to date
    // (server/etcdserver/v3_server.go, Range).
    if (!hasCode(error, 'auth.permissionDenied', 'auth.required')) {
      return settleAsFact(Promise.reject(error));
    }
  }
  return knownFact(waitedSince(started));
}

type FromHttp = Pick<MemberFacts, 'metrics' | 'metricsUrl' | 'certificate' | 'clock'>;

async function readMetrics(options: MeasureOptions): Promise<FromHttp> {
  const { endpoint } = options;
  const { answer, url, ofClientPort } = await fetchMetrics(options);
  const dated = answer.value ?? ofClientPort;
  const certificate =
    endpoint.startsWith('https:') &&
    (ofClientPort ? shown(ofClientPort.certificate, endpoint) : await byHandshake(options));
  return {
    metrics: answer.value ? knownFact(readMemberMetrics(answer.value.body, answer.value.answeredAt)) : answer,
    ...(url !== undefined && { metricsUrl: url }),
    clock: dated ? clockOf(dated, endpoint) : { problem: answer.problem as Problem },
    ...(certificate && { certificate }),
  };
}

function clockOf(answer: HttpAnswer, endpoint: string): Fact<ClockOffset> {
  const offset = clockOffset([answer]);
  return offset ? knownFact(offset) : { problem: { code: 'call.unsupported', facts: { endpoint, reason: 'noDate' } } };
}

async function byHandshake({ access, endpoint, deadline, signal }: MeasureOptions): Promise<Fact<CertificateDetails>> {
  const asked = await settleAsFact(access.certificate(endpoint, { timeoutMilliseconds: deadline.left, signal }));
  return asked.problem ? { problem: asked.problem } : shown(asked.value, endpoint);
}

function shown(certificate: CertificateDetails | undefined, endpoint: string): Fact<CertificateDetails> {
  return certificate
    ? knownFact(certificate)
    : { problem: { code: 'call.unsupported', facts: { endpoint, reason: 'noCertificate' } } };
}

/**
 * Returns the bounds within which a clock is ahead of ours, in milliseconds. When a server reports second D, its time
 * is between D and D + 1 s, and ours is between request and response. Each further reading can only narrow the bounds.
 * If readings contradict each other because a clock was set in between, the last one counts.
 */
export function clockOffset(
  readings: readonly Pick<HttpAnswer, 'date' | 'sentAt' | 'answeredAt'>[],
): ClockOffset | undefined {
  let offset: ClockOffset | undefined;
  for (const { date, sentAt, answeredAt } of readings) {
    if (date !== undefined) {
      offset = narrowedOffset(offset, { lowest: date - answeredAt, highest: date + 1000 - sentAt });
    }
  }
  return offset;
}

/** Returns the bounds that both agree on, or else the later ones. */
export function narrowedOffset(earlier: ClockOffset | undefined, later: ClockOffset): ClockOffset {
  const both = earlier && {
    lowest: Math.max(earlier.lowest, later.lowest),
    highest: Math.min(earlier.highest, later.highest),
  };
  return both && both.lowest <= both.highest ? both : later;
}
