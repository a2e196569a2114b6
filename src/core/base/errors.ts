/**
 * Outside the UI layer, an error is data: a code and the facts for a message. It never contains a message for users or
 * a value, nor the message of a different error that caused it.
 */

import type { ContextFact, FactsByCode, FactTypes } from './internal/errorFacts';

/** What has failed, as `area.reason` or `cancelled`. `errorFacts.ts` lists the facts of the codes. */
export type ErrorCode =
  // Connections to members
  | 'connection.refused'
  | 'connection.hostNotFound'
  | 'connection.unreachable'
  | 'connection.timeout'
  | 'connection.lost'
  | 'connection.closed'
  | 'connection.edited'
  | 'connection.notEtcd'
  | 'connection.noGrpc'
  | 'connection.apiServer'
  | 'connection.plaintextToTls'
  | 'connection.tlsToPlaintext'
  | 'connection.tunnelDown'
  | 'connection.tunnelRefused'
  // TLS
  | 'tls.unknownAuthority'
  | 'tls.expired'
  | 'tls.notYetValid'
  | 'tls.wrongHost'
  | 'tls.invalidCertificate'
  | 'tls.clientCertificateRequired'
  | 'tls.clientCertificateRejected'
  | 'tls.badCertificateFile'
  | 'tls.keyMismatch'
  | 'tls.badPassphrase'
  | 'tls.other'
  // Authentication and permissions
  | 'auth.failed'
  | 'auth.tokenExpired'
  | 'auth.required'
  | 'auth.unknownUser'
  | 'auth.notEnabled'
  | 'auth.permissionDenied'
  | 'store.readOnly'
  | 'store.protectionUnknown'
  | 'store.notLive'
  // Responses of the store
  | 'key.notFound'
  | 'key.conflict'
  | 'key.newHazard'
  | 'key.invalid'
  | 'key.tooLong'
  | 'key.tooMany'
  | 'lease.notFound'
  | 'revision.compacted'
  | 'revision.future'
  | 'revision.tooFarBack'
  | 'cluster.noSpace'
  | 'cluster.corrupt'
  | 'cluster.noLeader'
  | 'cluster.tooManyRequests'
  | 'cluster.replaced'
  | 'cluster.membersNotReady'
  | 'cluster.memberDisconnected'
  | 'watch.behind'
  | 'watch.slept'
  | 'message.tooLarge'
  | 'message.notAskedFor'
  | 'request.tooLarge'
  | 'call.timeout'
  | 'call.unsupported'
  | 'call.failed'
  // Snapshot files
  | 'snapshot.unreadable'
  | 'snapshot.notDatabase'
  | 'snapshot.noKeyBucket'
  | 'snapshot.damaged'
  | 'snapshot.changed'
  | 'snapshot.tooLarge'
  | 'snapshot.closed'
  | 'snapshot.notUnpacked'
  | 'snapshot.notSaved'
  | 'snapshot.notRebuilt'
  // Write-ahead logs
  | 'log.valueMissing'
  // Guided operations
  | 'operation.stopped'
  | 'operation.running'
  | 'operation.badInput'
  // Encryption at rest
  | 'encryption.badConfiguration'
  | 'encryption.noConfiguration'
  | 'encryption.badKeyName'
  | 'encryption.malformed'
  | 'encryption.unknownProvider'
  | 'encryption.keyMissing'
  | 'encryption.decryptionFailed'
  | 'encryption.kmsRequired'
  | 'encryption.kmsFailed'
  | 'encryption.locked'
  // User input
  | 'configuration.invalid'
  | 'file.unreadable'
  | 'file.unwritable'
  | 'file.noTemporaryFolder'
  | 'plan.invalid'
  | 'plan.hasSecrets'
  | 'plan.tooLarge'
  | 'folder.invalid'
  | 'folder.uncommitted'
  | 'project.invalid'
  | 'dump.ambiguous'
  | 'dump.invalid'
  | 'dump.partial'
  | 'dump.unsupported'
  | 'edit.invalid'
  | 'search.badPattern'
  | 'input.badTime'
  | 'input.badCondition'
  | 'input.badLease'
  | 'input.badOption'
  | 'input.cannotWatch'
  | 'input.noEarlierState'
  | 'input.noDiagnostics'
  | 'input.notOneObject'
  | 'input.severalRegistries'
  | 'input.wrongSource'
  | 'cancelled';

export type ErrorFactName<Code extends ErrorCode = ErrorCode> = ContextFact | FactsByCode[Code & keyof FactsByCode];

/** The facts of one code, or by default those of any. */
export type ErrorFacts<Code extends ErrorCode = ErrorCode> = {
  readonly [Name in ErrorFactName<Code>]?: FactTypes[Name] | undefined;
};

/**
 * The only error class of `core`. Bundles that are loaded on first use contain their own copy of this module, so
 * `instanceof` can fail between them: use {@link isEtcdscopeError}.
 */
export class EtcdscopeError<Code extends ErrorCode = ErrorCode> extends Error {
  readonly isEtcdscopeError = true;
  readonly code: ErrorCode;
  readonly facts: ErrorFacts;

  constructor(code: Code, facts: NoInfer<ErrorFacts<Code>> = {}, { cause }: { readonly cause?: unknown } = {}) {
    super(
      describe(code, facts),
      cause === undefined ? {} : { cause: isEtcdscopeError(cause) ? cause : errorWithoutMessage(cause) },
    );
    this.code = code;
    this.facts = facts;
    this.name = 'EtcdscopeError';
  }
}

/** Returns true for an {@link EtcdscopeError}, even if it comes from a different bundle. */
export function isEtcdscopeError(error: unknown): error is EtcdscopeError {
  return error instanceof Error && (error as Partial<EtcdscopeError>).isEtcdscopeError === true;
}

/**
 * A line of a stack trace, with the file and the position in it. The message before the lines can look like any number
 * of them.
 */
const frame = /^ {4}at .*?([\w.-]{1,80}\.[cm]?[jt]s:\d+:\d+)\)?$/gm;

/**
 * Returns what may be kept of an error of Node.js or a library: its class, its code, the file that could not be
 * accessed, and where it was thrown. The message is dropped, because it can quote what was read: that of `JSON.parse`
 * repeats its input.
 */
export function errorWithoutMessage(error: unknown): Error {
  const { name, code, syscall, path, stack }: Partial<NodeJS.ErrnoException> =
    error instanceof Error ? error : { name: typeof error };
  const message = [code, syscall && path].filter(Boolean).join(' ');
  const frames = Array.from(stack?.matchAll(frame) ?? [], ([, place]) => `\n    at ${place}`);
  return Object.assign(new Error(message), {
    name,
    code,
    syscall,
    path,
    stack: `${name} ${message}${frames.join('')}`,
  });
}

/**
 * Returns the text of an error for the log: of ours its code and facts, of others what {@link errorWithoutMessage}
 * keeps.
 */
export function describeError(error: unknown): string {
  if (!isEtcdscopeError(error)) {
    return errorWithoutMessage(error).stack ?? '';
  }
  return error.cause === undefined ? error.message : `${error.message}, caused by ${describeError(error.cause)}`;
}

/** Returns true for an {@link EtcdscopeError} with one of these codes. */
export function hasCode(error: unknown, ...codes: readonly ErrorCode[]): error is EtcdscopeError {
  return isEtcdscopeError(error) && codes.includes(error.code);
}

/** Throws the error again, unless it has one of these codes. */
export function throwUnless(error: unknown, ...codes: readonly ErrorCode[]): asserts error is EtcdscopeError {
  if (!hasCode(error, ...codes)) {
    throw error;
  }
}

/** Throws the error again if it is no EtcdscopeError, or if it has one of these codes. */
export function throwIfUnexpected(error: unknown, ...codes: readonly ErrorCode[]): asserts error is EtcdscopeError {
  if (!isEtcdscopeError(error) || codes.includes(error.code)) {
    throw error;
  }
}

const outageCodes: readonly ErrorCode[] = [
  'connection.refused',
  'connection.hostNotFound',
  'connection.unreachable',
  'connection.timeout',
  'connection.lost',
  'connection.tunnelDown',
  'cluster.noLeader',
  'watch.behind',
  'watch.slept',
  'call.timeout',
];

/** Returns true if the cluster or the network is down. The same call can succeed later, with the same connection. */
export function isOutage(error: unknown): error is EtcdscopeError {
  // A proxy that cannot reach its member accepts a connection, and closes it.
  return hasCode(error, ...outageCodes) || (hasCode(error, 'connection.notEtcd') && error.facts.answer === 'closed');
}

/**
 * Returns true if a server has not answered a question, so that nothing may be concluded from the error. In contrast,
 * "permission denied" and "compacted" are answers.
 */
export function isUnanswered(error: unknown): error is EtcdscopeError {
  return isOutage(error) || hasCode(error, 'cluster.tooManyRequests', 'call.failed', 'connection.closed');
}

/** For a `catch` that continues without the result: throws the error again unless it is an answer of the server. */
export function throwIfUnanswered(error: unknown): undefined {
  if (isUnanswered(error)) {
    throw error;
  }
  return undefined;
}

/** Returns the code and its facts, for logs and test output. Facts never contain a value. */
function describe(code: ErrorCode, facts: ErrorFacts): string {
  const parts = Object.entries(facts)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${value}`);
  return parts.length === 0 ? code : `${code} (${parts.join(', ')})`;
}

/** Throws an {@link EtcdscopeError} with code `cancelled` if the signal has fired. */
export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted) {
    throw new EtcdscopeError('cancelled');
  }
}
