/** Fetches the /metrics of one member from wherever it serves them, and makes sure that they are its own. */
import { getOrCreate } from '../base/collections';
import { firstMatchingAnswer } from '../base/concurrency';
import type { MemberCallOptions } from '../base/timers';
import type { MemberReader } from '../etcd/memberAccess';
import type { HttpAnswer } from '../etcd/memberStatus';
import type { DeadlineOptions } from './deadline';
import type { Fact } from './fact';
import { notAskedFact, settleAsFact } from './fact';

export interface MetricsRequest extends DeadlineOptions {
  /** 0n if it is unknown. */
  readonly id: bigint;
  /** The address at which the member has answered. */
  readonly endpoint: string;
}

export interface FetchedMetrics {
  /** Has the status 200. */
  readonly answer: Fact<HttpAnswer>;
  /** Set if they came from a different address than the client port. */
  readonly url?: string;
  /** The response of the client port with any status, if it was asked. */
  readonly ofClientPort?: HttpAnswer | undefined;
}

/** A proxy that chooses among five members at random misses one with a probability of 7 %. */
const maxAttempts = 12;

/**
 * Asks the client port, then the other addresses of {@link MemberReader.metricsAddresses}. If all fail, the problem is
 * that of the client port.
 * @throws {EtcdscopeError} `cancelled`.
 */
export async function fetchMetrics(request: MetricsRequest): Promise<FetchedMetrics> {
  const { access, id, endpoint, deadline, signal } = request;
  const get = (url: string, isFresh = false) =>
    settleAsFact(access.httpGet(url, '/metrics', { timeoutMilliseconds: deadline.left, signal, isFresh }));
  const isForeign = ({ value }: Fact<HttpAnswer>) => value !== undefined && id !== 0n && (ownerOf(value) ?? id) !== id;
  let first = await get(endpoint);
  for (let attempt = 1; attempt < maxAttempts && isForeign(first); attempt++) {
    first = await get(endpoint, true);
  }
  const { value: ofClientPort } = first;
  if (ofClientPort?.status === 200 && !isForeign(first)) {
    return { answer: first, ofClientPort };
  }
  const isOwn = ({ value }: Fact<HttpAnswer>) => value !== undefined && ownerOf(value) === id;
  const others = deadline.hasPassed ? [] : access.metricsAddresses(endpoint);
  const found = await firstMatchingAnswer(
    others.map(async url => ({ url, answer: await get(url) })),
    ({ answer }) => isOwn(answer),
  );
  if (found) {
    return { ...found, ofClientPort };
  }
  if (!ofClientPort || isForeign(first)) {
    return { answer: ofClientPort ? notAskedFact('sharedEndpoint') : first };
  }
  const facts = { endpoint, path: '/metrics', status: ofClientPort.status };
  return { answer: { problem: { code: 'call.unsupported', facts } }, ofClientPort };
}

/** The members whose metrics each endpoint of a connection has served. */
const owners = new WeakMap<MemberReader, Map<string, bigint | undefined>>();

/**
 * Returns the member whose metrics an endpoint serves; undefined if it serves none. A gRPC proxy sends each call to the
 * next member, but fetches the metrics always from the same one.
 * @throws {EtcdscopeError} `cancelled`.
 */
export async function metricsOwnerAt(
  access: MemberReader,
  url: string,
  options: MemberCallOptions,
): Promise<bigint | undefined> {
  const known = getOrCreate(owners, access, () => new Map());
  if (!known.has(url)) {
    const { value } = await settleAsFact(access.httpGet(url, '/metrics', options));
    known.set(url, value && ownerOf(value));
  }
  return known.get(url);
}

const idSample = Buffer.from('\netcd_server_id{server_id="');

/**
 * Returns the member that metrics are about (etcd-io/etcd, server/etcdserver/metrics.go); undefined if they name none.
 */
function ownerOf({ status, body }: HttpAnswer): bigint | undefined {
  const start = status === 200 ? body.indexOf(idSample) : -1;
  const text = start < 0 ? '' : body.toString('latin1', start + idSample.length, start + idSample.length + 17);
  const digits = /^([0-9a-f]{1,16})"/.exec(text)?.[1];
  return digits === undefined ? undefined : BigInt(`0x${digits}`);
}
