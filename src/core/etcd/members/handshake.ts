import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { EtcdscopeError, isEtcdscopeError, throwIfAborted } from '../../base/errors';
import { onAbort } from '../../base/onAbort';
import type { TlsMaterial } from '../tlsMaterial';
import { addressOf, identityCheckOf, nameToAskFor, type Target } from '../transport';

/** The details of a certificate. Those of a server are untrusted text unless the connection was authorized. */
export interface CertificateDetails {
  /** The common name, or the whole subject if there is none. */
  readonly subject: string;
  readonly issuer: string;
  /** In milliseconds since 1970. */
  readonly validFrom: number;
  readonly validTo: number;
  /** For example `DNS:localhost` and `IP Address:127.0.0.1`. */
  readonly names: readonly string[];
}

const maxNames = 100;
const maxCharacters = 200;

/**
 * Returns the certificate that a member presents in a TLS handshake for HTTP/2, which gRPC uses. A port that serves only
 * gRPC (`--listen-client-http-urls` is set) refuses a handshake for HTTP/1. An expired certificate is returned too: its date is
 * the reason why the other requests fail.
 *
 * @throws {EtcdscopeError} `connection.…`, `tls.other` with fact `reason`, `cancelled` after the signal fires.
 */
export async function readCertificate(
  endpoint: Target,
  tls: TlsMaterial,
  signal: AbortSignal,
): Promise<CertificateDetails | undefined> {
  const { certificate, distrust } = await shakeHands(endpoint, tls, signal);
  if (distrust !== undefined && distrust !== 'CERT_HAS_EXPIRED') {
    throw new EtcdscopeError('tls.other', { endpoint: endpoint.url, reason: distrust });
  }
  return certificate && detailsOf(certificate);
}

/** The certificate at a peer URL. It is not verified, because peers often have a separate authority. */
export interface PeerCertificate extends CertificateDetails {
  /** False if it lacks the host of that URL. */
  readonly hasHost: boolean;
}

/** @throws {EtcdscopeError} as {@link readCertificate} does. */
export async function readPeerCertificate(endpoint: Target, signal: AbortSignal): Promise<PeerCertificate | undefined> {
  // Without the client certificate, which is not meant for this port. TLS 1.3 shows that of the server before it asks for one.
  const { certificate } = await shakeHands(endpoint, {}, signal);
  if (!certificate) {
    return undefined;
  }
  const { host } = endpoint;
  const name = isIP(host) ? certificate.checkIP(host) : certificate.checkHost(host, { subject: 'never' });
  // With --peer-auto-tls, each member signs its own certificate, and peers verify nothing.
  return certificate.subject === certificate.issuer
    ? undefined
    : { ...detailsOf(certificate), hasHost: name !== undefined };
}

async function shakeHands(
  endpoint: Target,
  { ca, certificate: cert, key, serverName }: Partial<TlsMaterial>,
  signal: AbortSignal,
): Promise<{ readonly certificate: X509Certificate | undefined; readonly distrust: string | undefined }> {
  throwIfAborted(signal);
  return new Promise((resolve, reject) => {
    const { url } = endpoint;
    const socket = connect({
      ...addressOf(endpoint),
      ...identityCheckOf(endpoint, serverName),
      ca,
      cert,
      key,
      ALPNProtocols: ['h2'],
      ...nameToAskFor(endpoint, serverName),
      // The caller checks it, and gets the certificate in any case. Nothing is sent over this connection.
      rejectUnauthorized: false,
    });
    const forget = onAbort(signal, () => socket.destroy(new EtcdscopeError('cancelled', { endpoint: url })));
    socket.once('secureConnect', () => {
      // Declared as an Error, but Node sets it to the error code if there is one.
      const distrust = socket.authorized ? undefined : String(socket.authorizationError);
      resolve({ certificate: socket.getPeerX509Certificate(), distrust });
      socket.destroy();
    });
    socket.once('error', (error: NodeJS.ErrnoException) => {
      reject(isEtcdscopeError(error) ? error : httpProblem(endpoint, error));
    });
    socket.once('close', () => {
      forget();
      reject(new EtcdscopeError('connection.lost', { endpoint: url }));
    });
  });
}

/** Returns undefined if the server presented no certificate. */
export function serverCertificate(socket: TLSSocket): CertificateDetails | undefined {
  const certificate = socket.getPeerX509Certificate();
  return certificate && detailsOf(certificate);
}

/** Returns the client certificate of a PEM file: the first one, before the intermediate ones. The file must have been checked. */
export function clientCertificate(pem: Buffer): CertificateDetails {
  return detailsOf(new X509Certificate(pem));
}

function detailsOf(certificate: X509Certificate): CertificateDetails {
  return {
    subject: commonName(certificate.subject),
    issuer: commonName(certificate.issuer),
    validFrom: Date.parse(certificate.validFrom),
    validTo: Date.parse(certificate.validTo),
    names: (certificate.subjectAltName ?? '')
      .split(', ')
      .filter(Boolean)
      .slice(0, maxNames)
      .map(name => name.slice(0, maxCharacters)),
  };
}

/** Node formats a name as lines such as `CN=…`. */
function commonName(name: string | undefined): string {
  const text = name ?? '';
  return (/^CN=(.*)$/m.exec(text)?.[1] ?? text.replaceAll('\n', ', ')).slice(0, maxCharacters);
}

/** Translates Node's code of a failed connection to `connection.…`, or `tls.other` with fact `reason`. */
export function httpProblem(endpoint: Target, cause: NodeJS.ErrnoException): EtcdscopeError {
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
  return /^(ERR_(TLS|SSL|OSSL)|CERT_|UNABLE_TO_|DEPTH_ZERO|SELF_SIGNED)/.test(cause.code ?? '')
    ? new EtcdscopeError('tls.other', facts, { cause })
    : new EtcdscopeError('connection.unreachable', facts, { cause });
}
