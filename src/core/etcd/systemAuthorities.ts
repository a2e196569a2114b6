import tls from 'node:tls';
import { readRegularFile } from '../base/regularFile';
import { certificateBlocks, maxPemBytes } from './tlsMaterial';

/** Where distributions keep their bundles, as Go and thus etcdctl search them (golang/go, src/crypto/x509/root_linux.go). */
const bundles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

/**
 * Returns what a connection without a CA file trusts, in PEM format: the authorities of Node, of `SSL_CERT_FILE`, and of the system. Node
 * reads the stores of macOS and Windows since 22.15. A file that cannot be read adds nothing.
 */
export async function readSystemAuthorities(): Promise<Buffer> {
  const paths = [
    process.env.SSL_CERT_FILE,
    process.env.NODE_EXTRA_CA_CERTS,
    ...(process.platform === 'win32' ? [] : bundles),
  ];
  const files = await Promise.all(paths.map(path => (path ? readRegularFile(path, maxPemBytes).catch(() => '') : '')));
  const { getCACertificates } = tls as { readonly getCACertificates?: (type: 'system') => readonly string[] };
  const all = [...tls.rootCertificates, ...files, ...(getCACertificates?.('system') ?? [])].join('\n');
  // Most are in several sources, and each connection parses all that it is given.
  const distinct = new Map(certificateBlocks(all).map(block => [block.replace(/\s/g, ''), block]));
  return Buffer.from([...distinct.values()].join('\n'));
}
