/** Reads the certificates of a member from PEM files. */
import { X509Certificate } from 'node:crypto';
import { hasValidSignature } from '../etcd/certificates';
import type { Evidence } from './evidence';

export interface FoundCertificate {
  readonly certificate: X509Certificate;
  /** What it is used for, judged by its content and by the name of its file. */
  readonly role: 'ca' | 'server' | 'peer' | 'client';
  /** The other certificates of its file, which can be intermediate ones. */
  readonly chain: readonly X509Certificate[];
  readonly evidence: Evidence;
}

/** A bundle of the public authorities has about 150. */
export const maxCertificates = 20;

/** Returns the certificates in a PEM file. Nothing else in it is read, such as a private key. */
export function readCertificates(file: string, lines: ReadonlyMap<number, string>): readonly FoundCertificate[] {
  const found: (readonly [line: number, certificate: X509Certificate])[] = [];
  let start = 0;
  let body = '';
  for (const [number, line] of lines) {
    if (line.includes('-----BEGIN CERTIFICATE-----')) {
      start = number;
      body = '';
    } else if (start > 0 && line.includes('-----END')) {
      try {
        found.push([start, new X509Certificate(Buffer.from(body, 'base64'))]);
      } catch {
        // The file is then listed as not understood.
      }
      start = 0;
    } else if (start > 0) {
      body += line.trim();
    }
    if (found.length === maxCertificates) {
      break;
    }
  }
  const name = file.slice(file.lastIndexOf('/') + 1);
  const chain = found.map(([, certificate]) => certificate);
  return found.map(([line, certificate]) => ({
    ...certificateOf(certificate, inferRole(certificate, name), file, line),
    chain,
  }));
}

function inferRole(certificate: X509Certificate, fileName: string): FoundCertificate['role'] {
  const isClient = /(?<!server-)client|admin/.test(fileName) || !certificate.subjectAltName;
  if (certificate.ca) {
    return 'ca';
  }
  if (/peer/.test(fileName)) {
    return 'peer';
  }
  return isClient ? 'client' : 'server';
}

export function certificateOf(
  certificate: X509Certificate,
  role: FoundCertificate['role'],
  file: string,
  line = 0,
): FoundCertificate {
  const { subject = '', validTo, subjectAltName = '' } = certificate;
  const text = [subject.replaceAll('\n', ', '), `notAfter=${validTo}`, subjectAltName].join(' ').trim().slice(0, 1000);
  return { certificate, role, chain: [], evidence: { file, line, text, time: 0 } };
}

/** Returns true if an authority has signed a certificate, or an intermediate one that comes with it. */
export function isSignedBy(chain: readonly X509Certificate[], authority: X509Certificate): boolean {
  return chain.some(
    each => each.raw.equals(authority.raw) || (each.issuer === authority.subject && hasValidSignature(each, authority)),
  );
}

const usageIds = { serverAuth: '1.3.6.1.5.5.7.3.1', clientAuth: '1.3.6.1.5.5.7.3.2', any: '2.5.29.37.0' };

/** Returns true if a certificate has the extended usage clientAuth, or no such limit (RFC 5280, 4.2.1.12). */
export function permitsCalls({ keyUsage }: X509Certificate): boolean {
  return !keyUsage || keyUsage.includes(usageIds.clientAuth) || keyUsage.includes(usageIds.any);
}

/** Returns true if the extended usage of a certificate shows that it is meant for a client, and not for a server. */
export function isOnlyForCalls({ keyUsage }: X509Certificate): boolean {
  return keyUsage?.includes(usageIds.clientAuth) === true && !keyUsage.includes(usageIds.serverAuth);
}
