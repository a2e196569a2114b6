/**
 * Checks that an endpoint supports etcd's transport while gRPC connects to it. gRPC reports all failures alike and
 * cannot be forced to end a TCP handshake that hangs. Here, each failure has its own code, and there is a deadline.
 *
 * The check sends the HTTP/2 connection preface (RFC 9113, 3.4). A gRPC server responds with a SETTINGS frame.
 */

import { connect as connectTcp, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { onAbort } from '../../base/abortSignals';
import { type ErrorFacts, EtcdscopeError, isEtcdscopeError, throwIfAborted } from '../../base/errors';
import { checkServer, connectUnverified, explainKeyUsage } from '../connectTls';
import { addressOf, type Target } from '../transport';
import { isApiServer, type ReachOptions } from './apiServer';
import { findClientFlaws } from './tls/clientFlaws';
import type { TlsMaterial } from './tlsMaterial';

/** The last stage that a connection reached. */
type Stage = 'tcp' | 'tls' | 'http2';

/** The result of a connection attempt. */
interface Answer {
  readonly stage: Stage;
  /** The first bytes received; empty if the server closed the connection without sending any. */
  readonly bytes?: Buffer;
  readonly error?: NodeJS.ErrnoException;
  readonly isTimeout?: boolean;
  /** The reason why the server's certificate is not trusted. */
  readonly distrust?: EtcdscopeError;
}

/** The connection preface, followed by an empty SETTINGS frame: length 0, type 4, no flags, stream 0. */
const greeting = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0', 'latin1');

/** The time limit, in milliseconds, for the second check of a port that gave an unexpected response to the first. */
const maxSecondCheckMilliseconds = 1500;

/** The maximum number of bytes of a refusal that are searched for its reason: a header and a short page. */
const maxRefusalBytes = 2000;

/**
 * Resolves if the endpoint responds and its certificate, if any, is trusted for it.
 *
 * @throws {EtcdscopeError} a `connection.…` or `tls.…` code; facts `endpoint` and, if applicable, `stage` (`tcp`,
 * `tls`, `http2`), `isAccepted` (set if the server is silent after it has accepted the connection), `reason` (the code
 * of the system or of OpenSSL), those of `verifyServerCertificate` and `findClientFlaws`, `alert`, `answer` (`http1`,
 * `noHttp2`, `closed`, `closedAfterHandshake`, `mayRequireCertificate`, `unknown`); `cancelled` if the signal fires.
 */
export async function reach(endpoint: Target, tls: TlsMaterial, options: ReachOptions): Promise<void> {
  throwIfAborted(options.signal);
  const answer = await ask(endpoint, endpoint.isSecure ? tls : undefined, options);
  throwIfAborted(options.signal);
  if (!isHttp2(answer)) {
    throw await diagnose(endpoint, tls, answer, options);
  }
}

function isHttp2(answer: Answer): boolean {
  // Byte 3 is the type of the frame. The first frame of a server must be SETTINGS.
  return answer.distrust === undefined && answer.bytes?.[3] === 4;
}

async function diagnose(
  endpoint: Target,
  tls: TlsMaterial,
  answer: Answer,
  { signal, timeoutMilliseconds }: ReachOptions,
): Promise<EtcdscopeError> {
  const problem = (code: EtcdscopeError['code'], facts?: ErrorFacts) => createProblem(endpoint, answer, code, facts);
  const briefly = { signal, timeoutMilliseconds: Math.min(timeoutMilliseconds, maxSecondCheckMilliseconds) };

  if (answer.stage === 'tcp') {
    return answer.isTimeout ? problem('connection.timeout', { stage: 'tcp' }) : tcpProblem(endpoint, answer.error);
  }
  if (answer.distrust !== undefined) {
    // The certificate of etcd would not help here.
    return answer.distrust.code === 'tls.unknownAuthority' && (await isApiServer(endpoint, briefly))
      ? problem('connection.apiServer')
      : answer.distrust;
  }
  if (answer.isTimeout) {
    return problem('connection.timeout', { stage: answer.stage, isAccepted: true });
  }
  const alert = endpoint.isSecure ? alertOf(answer.error) : undefined;
  if (alert !== undefined) {
    return alertProblem(endpoint, tls, alert, answer.error);
  }
  const keyUsageProblem = explainKeyUsage(endpoint, answer.error);
  if (keyUsageProblem) {
    return keyUsageProblem;
  }
  if (tls.certificate && answer.stage === 'http2' && endpoint.isSecure && !answer.bytes?.length) {
    // etcd does this for a revoked certificate, and for all if it cannot read its revocation list
    // (client/pkg/transport/listener_tls.go).
    return problem('tls.other', { answer: 'closedAfterHandshake' });
  }
  if (endpoint.isSecure && answer.stage === 'tls') {
    const plain = await ask(endpoint, undefined, briefly);
    throwIfAborted(signal);
    return explainFailedHandshake(endpoint, answer, plain);
  }
  if (!endpoint.isSecure && !answer.bytes?.length) {
    const secure = await ask(endpoint, { serverName: tls.serverName }, briefly);
    throwIfAborted(signal);
    return explainEmptyAnswer(endpoint, answer, secure);
  }
  return explainOtherProtocol(endpoint, answer);
}

/** @param plain The result of a second attempt, without TLS. */
function explainFailedHandshake(endpoint: Target, answer: Answer, plain: Answer): EtcdscopeError {
  if (plain.stage === 'tcp' && plain.error) {
    return tcpProblem(endpoint, plain.error);
  }
  const reason = answer.error?.code;
  if (asksForTls(plain)) {
    return createProblem(endpoint, answer, 'tls.other', { reason });
  }
  return isHttp2(plain) || isHttp1(plain)
    ? createProblem(endpoint, answer, 'connection.tlsToPlaintext')
    : createProblem(endpoint, answer, 'tls.other', { reason, answer: 'closed' });
}

/** @param secure The result of a second attempt, with TLS. */
function explainEmptyAnswer(endpoint: Target, answer: Answer, secure: Answer): EtcdscopeError {
  // The server was shutting down during the first check and is down now.
  if (secure.stage === 'tcp' && secure.error) {
    return tcpProblem(endpoint, secure.error);
  }
  if (secure.stage === 'http2' || alertOf(secure.error) !== undefined) {
    return createProblem(endpoint, answer, 'connection.plaintextToTls');
  }
  return explainOtherProtocol(endpoint, answer);
}

function explainOtherProtocol(endpoint: Target, answer: Answer): EtcdscopeError {
  if (isTlsAlert(answer) || asksForTls(answer)) {
    return createProblem(endpoint, answer, 'connection.plaintextToTls');
  }
  if (isHttp1(answer)) {
    return createProblem(endpoint, answer, 'connection.notEtcd', { answer: 'http1' });
  }
  return createProblem(endpoint, answer, 'connection.notEtcd', { answer: answer.bytes?.length ? 'unknown' : 'closed' });
}

function createProblem(
  endpoint: Target,
  answer: Answer,
  code: EtcdscopeError['code'],
  facts: ErrorFacts = {},
): EtcdscopeError {
  return new EtcdscopeError(code, { endpoint: endpoint.url, ...facts }, { cause: answer.error });
}

function isHttp1(answer: Answer): boolean {
  return answer.bytes?.subarray(0, 5).toString('latin1') === 'HTTP/';
}

/**
 * Returns true for the response of a TLS server to a request without TLS: Go's "Client sent an HTTP request to an HTTPS
 * server" (golang/go, src/net/http/server.go), nginx's "The plain HTTP request was sent to HTTPS port", Apache's
 * "speaking plain HTTP to an SSL-enabled server port".
 */
function asksForTls(answer: Answer): boolean {
  const text = answer.bytes?.subarray(0, maxRefusalBytes).toString('latin1') ?? '';
  return /^HTTP\/1\.\d 400 /.test(text) && /\b(HTTPS (server|port)|SSL-enabled server)\b/.test(text);
}

/** Detects a record of type 21 (alert), version 3.x (RFC 8446, 5.1). */
function isTlsAlert(answer: Answer): boolean {
  return answer.bytes?.[0] === 21 && answer.bytes[1] === 3;
}

function tcpProblem(endpoint: Target, error: NodeJS.ErrnoException | undefined): EtcdscopeError {
  const facts = { endpoint: endpoint.url, reason: error?.code };
  switch (error?.code) {
    case 'ECONNREFUSED':
      return new EtcdscopeError('connection.refused', facts, { cause: error });
    // The address has answered: usually for a process that has ended since, or for a proxy whose server has.
    case 'ECONNRESET':
      return new EtcdscopeError('connection.lost', { ...facts, stage: 'dial' }, { cause: error });
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
    case 'EAI_FAIL':
    case 'ENODATA':
      return new EtcdscopeError('connection.hostNotFound', { ...facts, host: endpoint.host }, { cause: error });
    case 'ETIMEDOUT':
      return new EtcdscopeError('connection.timeout', { ...facts, stage: 'tcp' }, { cause: error });
    default:
      return new EtcdscopeError('connection.unreachable', facts, { cause: error });
  }
}

/** Returns the reason why one side has refused the other; undefined if the error of a TLS socket does not show one. */
export function explainRefusal(
  endpoint: Target,
  tls: TlsMaterial,
  error: Error | undefined,
): EtcdscopeError | undefined {
  if (isEtcdscopeError(error)) {
    return error;
  }
  const alert = alertOf(error);
  return alert === undefined ? explainKeyUsage(endpoint, error) : alertProblem(endpoint, tls, alert, error);
}

/** Returns the TLS alert that the server sent, as named in the error codes of OpenSSL and BoringSSL. */
function alertOf(error: NodeJS.ErrnoException | undefined): string | undefined {
  return /^ERR_SSL_\w*?ALERT_(\w+)$/.exec(error?.code ?? '')?.[1];
}

function alertProblem(
  endpoint: Target,
  tls: TlsMaterial,
  alert: string,
  cause: NodeJS.ErrnoException | undefined,
): EtcdscopeError {
  const facts = { endpoint: endpoint.url, alert };
  // For example a web server without HTTP/2.
  if (alert === 'NO_APPLICATION_PROTOCOL') {
    return new EtcdscopeError('connection.notEtcd', { ...facts, answer: 'noHttp2' }, { cause });
  }
  if (/CERTIFICATE|UNKNOWN_CA|ACCESS_DENIED/.test(alert)) {
    // Before 1.21, Go sends `bad certificate` whatever the reason is.
    return tls.certificate
      ? new EtcdscopeError(
          'tls.clientCertificateRejected',
          { ...facts, ...findClientFlaws(tls.certificate) },
          { cause },
        )
      : new EtcdscopeError('tls.clientCertificateRequired', facts, { cause });
  }
  // With TLS 1.2, Go sends this alert if a client certificate is missing, but also if there is no common cipher suite.
  const answer = alert === 'HANDSHAKE_FAILURE' && !tls.certificate ? 'mayRequireCertificate' : undefined;
  return new EtcdscopeError('tls.other', { ...facts, answer, reason: cause?.code }, { cause });
}

/**
 * Connects, sends the preface, and waits for the first bytes. A failed connection is an answer too. The socket is
 * closed when this resolves.
 */
function ask(endpoint: Target, tls: TlsMaterial | undefined, options: ReachOptions): Promise<Answer> {
  return new Promise(resolve => {
    let stage: Stage = 'tcp';
    let secure: TLSSocket | undefined;
    const tcp: Socket = connectTcp(addressOf(endpoint));
    const finish = (result: Omit<Answer, 'stage'>) => {
      clearTimeout(timer);
      forget();
      // Keep the listeners, so that a late error of a destroyed socket is handled.
      secure?.destroy();
      tcp.destroy();
      resolve({ stage, ...result });
    };
    const timer = setTimeout(() => finish({ isTimeout: true }), options.timeoutMilliseconds);
    const forget = onAbort(options.signal, () => finish({}));

    const listen = (socket: Socket) => {
      socket.once('data', (bytes: Buffer) => finish({ bytes }));
      socket.once('close', () => finish({ bytes: Buffer.alloc(0) }));
      socket.on('error', (error: NodeJS.ErrnoException) => finish({ error }));
    };
    tcp.on('error', (error: NodeJS.ErrnoException) => finish({ error }));
    tcp.once('connect', () => {
      options.onAccepted?.();
      if (!tls) {
        stage = 'http2';
        listen(tcp);
        tcp.write(greeting);
        return;
      }
      stage = 'tls';
      const connection = { target: endpoint, tls, protocol: 'h2', socket: tcp } as const;
      const socket = connectUnverified(connection);
      secure = socket;
      listen(socket);
      socket.once('secureConnect', () => {
        stage = 'http2';
        const distrust = checkServer(socket, connection);
        if (distrust) {
          finish({ distrust });
          return;
        }
        socket.write(greeting);
      });
    });
  });
}
