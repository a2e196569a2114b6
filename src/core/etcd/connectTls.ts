/** Opens every TLS connection to a member: for gRPC, for HTTP and for probes. */

import { constants, type X509Certificate } from 'node:crypto';
import { isIP, type Socket } from 'node:net';
import { connect, createSecureContext, type SecureContext, type SecureContextOptions, type TLSSocket } from 'node:tls';
import { EtcdscopeError } from '../base/errors';
import { maxSentCertificates, verifyServerCertificate } from './internal/tls/verifyServer';
import type { TlsMaterial } from './internal/tlsMaterial';
import { addressOf, type Target } from './transport';

export interface TlsConnection {
  readonly target: Target;
  readonly tls: TlsMaterial;
  /** gRPC requires `h2`. Without a protocol, a server assumes HTTP/1. */
  readonly protocol?: 'h2';
  /** A connection to the target that is already open. */
  readonly socket?: Socket;
}

/**
 * Go's signature algorithms. BoringSSL does not offer P-521 and Ed25519 by default (ssl/extensions.cc), and
 * `etcd --auto-tls` creates a P-521 key.
 */
const signatureAlgorithms = [
  'ecdsa_secp256r1_sha256',
  'ecdsa_secp384r1_sha384',
  'ecdsa_secp521r1_sha512',
  'ed25519',
  'rsa_pss_rsae_sha256',
  'rsa_pss_rsae_sha384',
  'rsa_pss_rsae_sha512',
  'rsa_pkcs1_sha256',
  'rsa_pkcs1_sha384',
  'rsa_pkcs1_sha512',
];

/** Returns the options of a handshake. Electron, and thus the desktop editor, has BoringSSL in place of OpenSSL. */
export function createHandshakeOptions(library: 'OpenSSL' | 'BoringSSL'): SecureContextOptions {
  const common = { minVersion: 'TLSv1.2', sigalgs: signatureAlgorithms.join(':') } as const;
  if (library === 'BoringSSL') {
    // With TLS 1.2, which etcd 3.4 uses, the curve of the server's key must be among these.
    return { ...common, ecdhCurve: 'X25519:P-256:P-384:P-521' };
  }
  // A second handshake could present a certificate that nobody verifies. BoringSSL refuses it by default.
  return { ...common, secureOptions: constants.SSL_OP_NO_RENEGOTIATION };
}

const secureContexts = new WeakMap<TlsMaterial, SecureContext>();

function loadSecureContext(tls: TlsMaterial): SecureContext {
  const context =
    secureContexts.get(tls) ??
    createSecureContext({
      ...createHandshakeOptions(process.versions.electron ? 'BoringSSL' : 'OpenSSL'),
      cert: tls.certificate,
      key: tls.key,
      // OpenSSL would complete the chain of the client certificate from these, which neither Go nor BoringSSL does.
      ca: [],
    });
  secureContexts.set(tls, context);
  return context;
}

/** Starts a handshake with a server that can be anybody. Send nothing secret, and trust nothing that it returns. */
export function connectUnverified({ target, tls, protocol, socket }: TlsConnection): TLSSocket {
  const name = tls.serverName ?? target.host;
  return connect({
    ...(socket ? { socket } : addressOf(target)),
    // An address must not be sent as a name (RFC 6066, 3).
    servername: isIP(name) === 0 ? name : undefined,
    ALPNProtocols: protocol && [protocol],
    secureContext: loadSecureContext(tls),
    // Node ignores this beside a context. It makes VS Code add no authorities (microsoft/vscode-proxy-agent,
    // patchTlsConnect).
    ca: [],
    // `verifyServerCertificate` replaces the verdict of the library.
    rejectUnauthorized: false,
  });
}

/**
 * Starts a handshake, and verifies the server at its end. If the server cannot be trusted, the socket is destroyed with
 * an error of {@link verifyServerCertificate} before any data is sent.
 *
 * @param onVerified Use this instead of `secureConnect`, which also fires for a server that is not trusted.
 */
export function connectVerified(connection: TlsConnection, onVerified?: () => void): TLSSocket {
  const socket = connectUnverified(connection);
  socket.once('secureConnect', () => {
    const distrust = checkServer(socket, connection);
    if (distrust) {
      socket.destroy(distrust);
      return;
    }
    onVerified?.();
  });
  return socket;
}

/** Verifies the server after a handshake. The certificate must name the endpoint, and not the address of a tunnel. */
export function checkServer(socket: TLSSocket, { target, tls }: TlsConnection): EtcdscopeError | undefined {
  const expected = {
    endpoint: target.url,
    host: tls.serverName ?? target.host,
    ca: tls.ca,
    isSystemCa: tls.isSystemCa,
  };
  return verifyServerCertificate(readSentCertificates(socket), expected);
}

/**
 * Returns the error for a handshake that the TLS library has ended, because the key usage of the server's certificate
 * lacks digitalSignature. Go ignores that usage, and neither library has a switch for it. Undefined for other errors.
 */
export function explainKeyUsage(target: Target, cause: NodeJS.ErrnoException | undefined): EtcdscopeError | undefined {
  // If a request is waiting to be written, the code is EPROTO, and only the message has the reason.
  const words = `${cause?.code} ${cause?.message}`;
  const problem = (reason: string) =>
    new EtcdscopeError('tls.invalidCertificate', { endpoint: target.url, reason }, { cause });
  // BoringSSL requires the usage with TLS 1.3 (ssl/tls13_both.cc).
  if (words.includes('KEY_USAGE_BIT_INCORRECT')) {
    return problem('noDigitalSignature');
  }
  // OpenSSL requires it with TLS 1.2, unless the key is RSA (ssl/ssl_lib.c, ssl_check_srvr_ecc_cert_and_alg).
  return /ecc.cert.not.for.signing/i.test(words) ? problem('noDigitalSignatureWithTls12') : undefined;
}

const sentCertificates = new WeakMap<TLSSocket, readonly X509Certificate[]>();

/**
 * Returns the certificates of the handshake, with that of the server first. If there are too many, it returns one more
 * than the limit.
 */
export function readSentCertificates(socket: TLSSocket): readonly X509Certificate[] {
  // Node returns them only once.
  const known = sentCertificates.get(socket);
  if (known) {
    return known;
  }
  const sent: X509Certificate[] = [];
  // In spite of its name, `issuerCertificate` is the next one that the server has sent.
  let next = socket.getPeerX509Certificate();
  while (next && sent.length <= maxSentCertificates) {
    sent.push(next);
    next = next.issuerCertificate;
  }
  sentCertificates.set(socket, sent);
  return sent;
}
