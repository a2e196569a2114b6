import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import tls from 'node:tls';
import { readTextFile } from '../../base/textFile';
import { certificateBlocks, maxPemBytes } from './tlsMaterial';

/**
 * Where distributions keep their authorities, as Go and thus etcdctl search them (golang/go,
 * src/crypto/x509/root_linux.go).
 */
const bundles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];
const folders = ['/etc/ssl/certs', '/etc/pki/tls/certs'];

/** Debian has about 450 files and links in its folder. */
const maxFiles = 2000;

/**
 * Returns what a connection without a CA file trusts, in PEM format: the authorities of the system, and those of
 * `NODE_EXTRA_CA_CERTS`. A file that cannot be read adds nothing.
 */
export async function readSystemAuthorities(): Promise<Buffer> {
  const hasStore = process.platform === 'win32' || process.platform === 'darwin';
  const texts = hasStore ? await readStore() : await readLikeGo();
  const all = [...texts, await readText(process.env.NODE_EXTRA_CA_CERTS)].flatMap(certificateBlocks);
  // Most are in several sources.
  const distinct = new Map(all.map(block => [block.replace(/\s/g, ''), block]));
  return Buffer.from([...distinct.values()].join('\n'));
}

/**
 * Node reads the stores of macOS and Windows since 22.15, but those lack the public authorities that the system fetches
 * on demand.
 */
async function readStore(): Promise<readonly string[]> {
  const { getCACertificates } = tls as { readonly getCACertificates?: (type: 'system') => readonly string[] };
  return [...tls.rootCertificates, ...(getCACertificates?.('system') ?? []), await readText(process.env.SSL_CERT_FILE)];
}

/**
 * The authorities that come with Node are omitted, because an administrator can have removed some of them from the
 * system.
 */
async function readLikeGo(): Promise<readonly string[]> {
  const { SSL_CERT_FILE: file, SSL_CERT_DIR: folderList } = process.env;
  const bundleTexts = await Promise.all((file ? [file] : bundles).map(readText));
  const listed = await Promise.all((folderList ? folderList.split(':') : folders).map(listFiles));
  const texts = [bundleTexts.find(text => text !== '') ?? ''];
  for (const path of listed.flat().slice(0, maxFiles)) {
    texts.push(await readText(path));
  }
  return texts;
}

async function listFiles(folder: string): Promise<readonly string[]> {
  const names = await readdir(folder).catch(() => []);
  return names.map(name => join(folder, name));
}

async function readText(path: string | undefined): Promise<string> {
  return path ? await readTextFile(path, maxPemBytes, { isLossy: true }).catch(() => '') : '';
}
