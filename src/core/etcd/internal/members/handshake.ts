import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { onAbort } from '../../../base/abortSignals';
import { EtcdscopeError, isEtcdscopeError, throwIfAborted } from '../../../base/errors';
import type { CertificateDetails, PeerCertificate } from '../../certificates';
import { checkServer, connectUnverified, explainKeyUsage, readSentCertificates } from '../../connectTls';
import type { Target } from '../../transport';
import { describeCertificate } from '../tls/certificateDetails';
import type { TlsMaterial } from '../tlsMaterial';

/**
 * Returns the certificate that a member presents in a TLS handshake for HTTP/2, which gRPC uses. A port that serves
 * only gRPC (`--listen-client-http-urls` is set) refuses a handshake for HTTP/1. An expired certificate is returned
 * too: its date is the reason why the other requests fail.
 *
 * @throws {EtcdscopeError} `connection.…`, `tls.…`, `cancelled` after the signal fires.
 */
export async function readCertificate(
  endpoint: Target,
  tls: TlsMaterial,
  signal: AbortSignal,
): Promise<CertificateDetails | undefined> {
  const { certificate, distrust } = await shakeHands(endpoint, tls, signal);
  if (distrust !== undefined && distrust.code !== 'tls.expired') {
    throw distrust;
  }
  return certificate && describeCertificate(certificate);
}

/** @throws {EtcdscopeError} as {@link readCertificate} does. */
export async function readPeerCertificate(endpoint: Target, signal: AbortSignal): Promise<PeerCertificate | undefined> {
  // Without the client certificate, which is not meant for this port. TLS 1.3 shows that of the server before it asks
  // for one.
  const { certificate } = await shakeHands(endpoint, {}, signal);
  if (!certificate) {
    return undefined;
  }
  const { host } = endpoint;
  const name = isIP(host) ? certificate.checkIP(host) : certificate.checkHost(host, { subject: 'never' });
  // With --peer-auto-tls, each member signs its own certificate, and peers verify nothing.
  return certificate.subject === certificate.issuer
    ? undefined
    : { ...describeCertificate(certificate), hasHost: name !== undefined };
}

async function shakeHands(
  endpoint: Target,
  tls: TlsMaterial,
  signal: AbortSignal,
): Promise<{ readonly certificate: X509Certificate | undefined; readonly distrust: EtcdscopeError | undefined }> {
  throwIfAborted(signal);
  return new Promise((resolve, reject) => {
    const { url } = endpoint;
    const connection = { target: endpoint, tls, protocol: 'h2' } as const;
    // The caller gets the certificate in any case. Nothing is sent over this connection.
    const socket = connectUnverified(connection);
    const forget = onAbort(signal, () => socket.destroy(new EtcdscopeError('cancelled', { endpoint: url })));
    socket.once('secureConnect', () => {
      resolve({ certificate: readSentCertificates(socket)[0], distrust: checkServer(socket, connection) });
      socket.destroy();
    });
    socket.once('error', (error: NodeJS.ErrnoException) => {
      reject(httpProblem(endpoint, error));
    });
    socket.once('close', () => {
      forget();
      reject(new EtcdscopeError('connection.lost', { endpoint: url }));
    });
  });
}

/** Returns undefined if the server presented no certificate. */
export function serverCertificate(socket: TLSSocket): CertificateDetails | undefined {
  const [certificate] = readSentCertificates(socket);
  return certificate && describeCertificate(certificate);
}

/**
 * Returns the client certificate of a PEM file: the first one, before the intermediate ones. The file must have been
 * checked.
 */
export function clientCertificate(pem: Buffer): CertificateDetails {
  return describeCertificate(new X509Certificate(pem));
}

/**
 * Translates Node's code of a failed connection to `connection.…`, or `tls.other` with fact `reason`. Our own errors
 * pass.
 */
export function httpProblem(endpoint: Target, cause: NodeJS.ErrnoException): EtcdscopeError {
  if (isEtcdscopeError(cause)) {
    return cause;
  }
  const facts = { endpoint: endpoint.url, reason: cause.code?.slice(0, 100) };
  switch (cause.code) {
    case 'ECONNREFUSED':
      return new EtcdscopeError('connection.refused', facts, { cause });
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return new EtcdscopeError('connection.hostNotFound', { ...facts, host: endpoint.host }, { cause });
    case 'ECONNRESET':
    case 'EPIPE':
      return new EtcdscopeError('connection.lost', facts, { cause });
    default:
  }
  if (/^HPE_/.test(cause.code ?? '')) {
    return new EtcdscopeError('connection.notEtcd', { ...facts, answer: 'unknown' }, { cause });
  }
  // Node reports a failed handshake as EPROTO if a request is waiting to be written.
  return /^(?:ERR_(?:TLS|SSL|OSSL)|EPROTO$)/.test(cause.code ?? '')
    ? (explainKeyUsage(endpoint, cause) ?? new EtcdscopeError('tls.other', facts, { cause }))
    : new EtcdscopeError('connection.unreachable', facts, { cause });
}
