/** The requests that the entries of a log contain, as far as they change keys. */

import { equalBytes } from '../../base/bytes';

/** A part of the file that contains the request. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** Returns true if a span of `bytes` has the expected content. */
export function spanEquals(bytes: Uint8Array, { start, end }: Span, expected: Uint8Array): boolean {
  return end - start === expected.length && equalBytes(bytes.subarray(start, end), expected);
}

export interface LoggedPut {
  readonly kind: 'put';
  readonly key: Span;
  readonly value: Span;
  /** 0n for none. */
  readonly lease: bigint;
  /** True to keep the current value or lease of the key, which must exist. */
  readonly keepsValue: boolean;
  readonly keepsLease: boolean;
  /** `prev_kv`, which requires the permission to read. */
  readonly returnsPrevious?: boolean;
}

export interface LoggedKeys {
  readonly key: Span;
  /** As in `KeyRange`; empty for a single key. */
  readonly rangeEnd: Span;
}

export interface LoggedDeletion extends LoggedKeys {
  readonly kind: 'delete';
  readonly returnsPrevious?: boolean;
}

/** A read in a transaction, which fails if its revision cannot be read. */
export interface LoggedRead extends LoggedKeys {
  readonly kind: 'read';
  readonly revision: bigint;
}

export type CompareTarget = 'version' | 'create' | 'mod' | 'value' | 'lease';
export type CompareResult = 'equal' | 'greater' | 'less' | 'notEqual';

export interface LoggedCompare extends LoggedKeys {
  readonly target: CompareTarget;
  readonly result: CompareResult;
  readonly number: bigint;
  readonly value: Span;
}

export interface LoggedTransaction {
  readonly kind: 'transaction';
  readonly compares: readonly LoggedCompare[];
  readonly success: readonly LoggedOperation[];
  readonly failure: readonly LoggedOperation[];
}

export type LoggedOperation = LoggedPut | LoggedDeletion | LoggedRead | LoggedTransaction;

export type LoggedRequest =
  | LoggedPut
  | LoggedDeletion
  | LoggedTransaction
  | { readonly kind: 'compact'; readonly revision: bigint }
  | LeaseRequest
  | AlarmRequest;

/** The TTL is in seconds. */
export type LeaseRequest =
  | { readonly kind: 'grant'; readonly lease: bigint; readonly timeToLive: bigint }
  | { readonly kind: 'revoke'; readonly lease: bigint };

export interface AlarmRequest {
  readonly kind: 'alarm';
  readonly isRaised: boolean;
  readonly alarm: string;
  readonly memberId: bigint;
}

/** Yields all puts and deletions of a request, also those in the branch of a transaction that was not taken. */
export function* changesIn(request: LoggedRequest | LoggedOperation): Generator<LoggedPut | LoggedDeletion, void> {
  if (request.kind === 'put' || request.kind === 'delete') {
    yield request;
  } else if (request.kind === 'transaction') {
    for (const operation of [...request.success, ...request.failure]) {
      yield* changesIn(operation);
    }
  }
}

/** Yields the puts among them. */
export function* putsIn(request: LoggedRequest | LoggedOperation): Generator<LoggedPut, void> {
  for (const change of changesIn(request)) {
    if (change.kind === 'put') {
      yield change;
    }
  }
}

/** Returns true if a compare permits a difference: negative if the key has less than what it is compared with. */
export function isResult({ result }: LoggedCompare, difference: number): boolean {
  switch (result) {
    case 'equal':
      return difference === 0;
    case 'notEqual':
      return difference !== 0;
    case 'greater':
      return difference > 0;
    case 'less':
      return difference < 0;
  }
}
