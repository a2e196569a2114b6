/** A fact is an answer, or the reason why there is none. */
import type { ErrorCode, ErrorFacts } from '../base/errors';
import { EtcdscopeError, throwIfUnexpected } from '../base/errors';

/** The reason why a request was not sent; the fact `reason` of a {@link Problem} with code `notAsked`. */
export type NotAskedReason =
  /** The member is unreachable, so no further requests were sent to it. */
  | 'memberUnreachable'
  /** The member list contains no address for the member. */
  | 'noAddress'
  /** The member has not started yet. */
  | 'notStarted'
  /** The address means "all interfaces" and cannot be dialed. */
  | 'unspecifiedAddress'
  /** A loopback address, while the connection's own endpoints are on other hosts: it would lead to this machine. */
  | 'loopbackAddress'
  /** An address without TLS, while the connection uses TLS: a token must not be sent unencrypted. */
  | 'plaintextAddress'
  | 'malformedAddress'
  /**
   * Neither an endpoint of the connection nor verified by TLS: the user's token would go to whichever process listens
   * there.
   */
  | 'unverifiedAddress'
  /** The members advertise more addresses than a connection is allowed to dial. */
  | 'tooManyAddresses'
  /** The address does not lead to this member, or not always, as behind a load balancer. */
  | 'sharedEndpoint'
  /** Other members advertise the same loopback address, and no host of the connection is the node of this one. */
  | 'ownNodeOnly'
  /** The connection leads through a load balancer or a tunnel, and the addresses of the member do not answer from here. */
  | 'behindBalancer'
  /** A gRPC proxy hides the member list. */
  | 'grpcProxy'
  /** Hashing reads the whole database, which is larger than the limit; facts `size`, `limit`. */
  | 'databaseTooLarge'
  /** Reading all objects would load the cluster for too long. */
  | 'tooManyObjects'
  /** Fewer than two members can be compared. */
  | 'nothingToCompare'
  /** Too few observations for a percentile; facts `metric`, `observations`, `needed`. */
  | 'fewObservations'
  /** The caller did not request it. */
  | 'notWanted';

/** The reason why a value is unknown: the code of an {@link EtcdscopeError} with its facts, or `notAsked`. */
export interface Problem {
  readonly code: ErrorCode | 'notAsked';
  readonly facts: ErrorFacts;
}

/** A value as it was reported, or the reason why there is none. Never a guess. */
export type Fact<Value> =
  | { readonly value: Value; readonly problem?: undefined }
  | { readonly value?: undefined; readonly problem: Problem };

export function knownFact<Value>(value: Value): Fact<Value> {
  return { value };
}

export function notAskedFact(reason: NotAskedReason, facts: ErrorFacts = {}): { readonly problem: Problem } {
  return { problem: { code: 'notAsked', facts: { reason, ...facts } } };
}

export function problemOf(error: EtcdscopeError): Problem {
  return { code: error.code, facts: error.facts };
}

/**
 * Returns the result of the promise, or its typed error as a problem.
 * @throws {EtcdscopeError} `cancelled`, because the caller requested that; also any error of a different type.
 */
export async function settleAsFact<Value>(work: Promise<Value>): Promise<Fact<Value>> {
  try {
    return { value: await work };
  } catch (error) {
    throwIfUnexpected(error, 'cancelled');
    return { problem: problemOf(error) };
  }
}

/** Derives a fact from another one; a problem is passed on unchanged. */
export function mapFact<From, To>(fact: Fact<From>, map: (value: From) => Fact<To>): Fact<To> {
  return fact.problem ? { problem: fact.problem } : map(fact.value as From);
}

/** Returns the error behind the problem of a fact. */
export function errorOfFact(problem: Problem | undefined): EtcdscopeError | undefined {
  return problem && problem.code !== 'notAsked' ? new EtcdscopeError(problem.code, problem.facts) : undefined;
}
