import { type ServiceError, status } from '@grpc/grpc-js';
import { type ErrorCode, type ErrorFacts, EtcdscopeError, hasCode, isEtcdscopeError } from '../../base/errors';

/** The answer of a learner to everything but serializable reads, status requests and snapshots. */
const learnerRefusal = 'etcdserver: rpc not supported for learner';

/** The maximum number of characters of a server's message that are processed. */
const maxServerCharacters = 1000;

/**
 * The messages of etcd (etcd-io/etcd, api/v3rpc/rpctypes/error.go), identical in 3.4 and 3.5. For a snapshot, 3.4
 * returns those of its auth package instead (auth/store.go).
 */
const codeByMessage: readonly (readonly [RegExp, ErrorCode])[] = [
  [/^etcdserver: mvcc: required revision has been compacted/, 'revision.compacted'],
  [/^etcdserver: mvcc: required revision is a future revision/, 'revision.future'],
  [/^etcdserver: mvcc: database space exceeded/, 'cluster.noSpace'],
  [/^etcdserver: corrupt cluster/, 'cluster.corrupt'],
  [/^etcdserver: too many requests/, 'cluster.tooManyRequests'],
  [/^etcdserver: (no leader|leader changed|not leader)/, 'cluster.noLeader'],
  [/^(etcdserver: request timed out|context deadline exceeded)/, 'call.timeout'],
  [/^etcdserver: server stopped/, 'connection.lost'],
  [/^etcdserver: (request is too large|too many operations in txn request)/, 'request.tooLarge'],
  [/^etcdserver: key is not provided/, 'key.invalid'],
  [/^etcdserver: key not found/, 'key.notFound'],
  [/^etcdserver: requested lease not found/, 'lease.notFound'],
  [/^(etcdserver|auth): permission denied/, 'auth.permissionDenied'],
  [/^etcdserver: authentication failed/, 'auth.failed'],
  [/^etcdserver: authentication is not enabled/, 'auth.notEnabled'],
  [/^(etcdserver|auth): user name is empty/, 'auth.required'],
  [/^etcdserver: user name not found/, 'auth.unknownUser'],
  [/^(etcdserver|auth): (invalid auth token|revision (of auth store|in header) is old)/, 'auth.tokenExpired'],
  [/^etcdserver: .*not supported for learner/, 'call.unsupported'],
  // etcd changes its members only if they have been connected for five seconds, and a learner has caught up.
  [
    /^etcdserver: (unhealthy cluster|can only promote a learner member which is in sync|re-configuration failed)/,
    'cluster.membersNotReady',
  ],
  // Messages of gRPC: of grpc-go on the server and of grpc-js on the client.
  [/^(grpc: received|trying to send) message .*larger than max/, 'request.tooLarge'],
  [/^Received message (larger than max|that decompresses to a size larger than)/, 'message.tooLarge'],
  [/^Received RST_STREAM/, 'connection.lost'],
  [/^Received HTTP status code 413/, 'request.tooLarge'],
  [/^Received HTTP status code/, 'connection.notEtcd'],
  [/^unknown (service|method)/, 'connection.notEtcd'],
];

/**
 * Messages that have no code of their own and say more than the code. An error keeps only these, and only if they match
 * exactly: a server or a proxy can repeat the request in any other message, with the password or the value in it.
 * Sources: etcd-io/etcd, api/v3rpc/rpctypes/error.go; grpc/grpc-node, packages/grpc-js/src/subchannel-call.ts.
 */
const keptMessages: ReadonlySet<string> = new Set([
  'etcdserver: value is provided',
  'etcdserver: lease is provided',
  'etcdserver: duplicate key given in txn request',
  'etcdserver: role name not found',
  'etcdserver: invalid auth management',
  'etcdserver: not capable',
  'etcdserver: member not found',
  'etcdserver: Peer URLs already exists',
  'etcdserver: too many learner members in cluster',
  'etcdserver: server stopped',
  learnerRefusal,
  'Connection dropped',
  'Stream refused by server',
]);

/** Used if the message is unknown. */
const codeByStatus: Readonly<Partial<Record<status, ErrorCode>>> = {
  // Calls that we cancel are never translated: here, the server ended the call, for example because it is stopping.
  [status.CANCELLED]: 'connection.lost',
  [status.DEADLINE_EXCEEDED]: 'call.timeout',
  [status.PERMISSION_DENIED]: 'auth.permissionDenied',
  [status.UNAUTHENTICATED]: 'auth.tokenExpired',
  [status.UNAVAILABLE]: 'connection.lost',
  [status.UNIMPLEMENTED]: 'call.unsupported',
};

/**
 * Translates an error of gRPC to one of our codes. If the code alone does not say enough, fact `status` is the status
 * of gRPC, and fact `server` the message if it is one of {@link keptMessages}.
 */
export function translateError(error: ServiceError, facts: ErrorFacts): EtcdscopeError {
  const message = typeof error.details === 'string' ? error.details.slice(0, maxServerCharacters) : '';
  const known = codeByMessage.find(([words]) => words.test(message))?.[1];
  const code = known ?? codeByStatus[error.code] ?? 'call.failed';
  return new EtcdscopeError(
    code,
    {
      ...facts,
      ...limitIn(message),
      ...(needsWords(code) && { server: keptMessage(message), status: status[error.code] }),
    },
    { cause: error },
  );
}

/**
 * etcd lets gRPC accept this many bytes more than --max-request-bytes (etcd-io/etcd, server/config/config.go,
 * grpcOverheadBytes).
 */
const grpcOverheadBytes = 512 * 1024;

/** Returns the facts about the limit that a message refers to. */
function limitIn(message: string): ErrorFacts {
  const [, size, max] = /larger than max \((\d+) vs\.? (\d+)\)/.exec(message) ?? [];
  if (size !== undefined) {
    const isOfEtcd = message.startsWith('grpc: received') && Number(max) > grpcOverheadBytes;
    return { size: Number(size), limit: Number(max) - (isOfEtcd ? grpcOverheadBytes : 0) };
  }
  if (message.startsWith('Received HTTP status code 413')) {
    return { reason: 'proxy' };
  }
  return message.includes('too many operations') ? { reason: 'operations' } : {};
}

/** Translates an error of a decoder to one of our codes. */
export function translateUnreadable(error: unknown, facts: ErrorFacts): EtcdscopeError {
  return isEtcdscopeError(error)
    ? new EtcdscopeError(error.code, { ...facts, ...error.facts })
    : new EtcdscopeError('call.failed', { ...facts, reason: 'malformedAnswer' }, { cause: error });
}

/**
 * Like {@link translateError}, for a message without a status, such as the reason why a watch was canceled: "rpc error:
 * code = … desc = etcdserver: …", or only the end of that.
 */
export function translateWords(words: string, facts: ErrorFacts): EtcdscopeError {
  const message = words.replace(/^rpc error: code = \w+ desc = /, '');
  const code = codeByMessage.find(([known]) => known.test(message))?.[1] ?? 'call.failed';
  return new EtcdscopeError(code, { ...facts, ...(needsWords(code) && { server: keptMessage(message) }) });
}

/**
 * Returns true if a member refused a call only because it is a learner. Nothing was changed, and a voting member can
 * handle the call.
 */
export function isLearnerRefusal(error: unknown): boolean {
  return hasCode(error, 'call.unsupported') && error.facts.server === learnerRefusal;
}

export function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && typeof (error as Partial<ServiceError>).code === 'number' && 'details' in error;
}

function needsWords(code: ErrorCode): boolean {
  return (
    code === 'call.failed' || code === 'call.unsupported' || code === 'connection.notEtcd' || code === 'connection.lost'
  );
}

function keptMessage(message: string): string | undefined {
  return keptMessages.has(message) ? message : undefined;
}
