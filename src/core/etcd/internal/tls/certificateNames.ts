/**
 * Compares names as Go does (golang/go, src/crypto/x509/verify.go and constraints.go). Node's own comparison accepts
 * the common name and partial wildcards, and rejects a wildcard before a single label.
 */

import { BlockList, isIP } from 'node:net';
import type { CertificateFields, GeneralNames } from './certificateFields';
import { findUriHost, isValidDomain } from './requireWellFormed';

/** Of names with constraints, for one certificate. Go had the same limit until 1.25. */
const maxComparisons = 250_000;

/** Returns true if a certificate with these subject alternative names is valid for a host name or an IP address. */
export function isValidForHost({ domains, addresses }: GeneralNames, host: string): boolean {
  if (isIP(host) === 0) {
    return domains.some(pattern => matchesDomain(lowerAscii(pattern), lowerAscii(host)));
  }
  // This list compares addresses in any notation, also IPv4 addresses that are written as IPv6.
  const list = new BlockList();
  for (const address of addresses) {
    if (address.length === 4) {
      list.addAddress(address.join('.'), 'ipv4');
    } else {
      list.addAddress(address.toString('hex').replace(/.{4}(?=.)/g, '$&:'), 'ipv6');
    }
  }
  return list.check(host, isIP(host) === 4 ? 'ipv4' : 'ipv6');
}

function matchesDomain(pattern: string, host: string): boolean {
  const name = host.replace(/\.$/, '');
  if (!name.split('.').every(label => /^[a-z0-9_][a-z0-9_-]*$/.test(label))) {
    return pattern === host && host !== '' && host !== '.';
  }
  return pattern === name || (name.includes('.') && pattern === `*${withoutFirstLabel(name)}`);
}

/**
 * Returns true if the name constraints of an authority permit all names of a certificate below it. Constraints on email
 * addresses and URIs are not evaluated, so they permit no name of their kind.
 */
export function arePermitted(names: GeneralNames, authority: CertificateFields): boolean {
  const { permittedNames: permitted, excludedNames: excluded } = authority;
  const constraints = countNames(permitted) + countNames(excluded);
  if (constraints === 0) {
    return true;
  }
  if (constraints * countNames(names) > maxComparisons || !areComparable(names)) {
    return false;
  }
  for (const kind of ['emails', 'uris'] as const) {
    if (names[kind].length > 0 && permitted[kind].length + excluded[kind].length > 0) {
      return false;
    }
  }
  const permittedDomains = permitted.domains.map(lowerAscii);
  const excludedDomains = excluded.domains.map(lowerAscii);
  const isPermittedDomain = (name: string) =>
    (permittedDomains.length === 0 || permittedDomains.some(domain => isInDomain(name, domain))) &&
    !excludedDomains.some(domain => canBeInDomain(name, domain));
  const isPermittedAddress = (address: Buffer) =>
    (permitted.addresses.length === 0 || permitted.addresses.some(range => isInRange(address, range))) &&
    !excluded.addresses.some(range => isInRange(address, range));
  return names.domains.map(lowerAscii).every(isPermittedDomain) && names.addresses.every(isPermittedAddress);
}

function countNames({ domains, addresses, emails, uris }: GeneralNames): number {
  return domains.length + addresses.length + emails.length + uris.length;
}

/** A malformed name, such as one with a final dot, would pass for a name of a different domain. */
function areComparable({ domains, emails, uris }: GeneralNames): boolean {
  const hosts = uris.map(uri => findUriHost(uri).replace(/:\d*$/, ''));
  return (
    domains.every(isValidDomain) &&
    emails.every(email => isValidDomain(/^[!-?A-~]+@([^@]+)$/.exec(email)?.[1] ?? '.')) &&
    hosts.every(host => host !== '' && isIP(host) === 0 && !host.startsWith('[') && isValidDomain(host))
  );
}

/** A domain that begins with a dot stands only for its subdomains, and an empty one for all names. */
function isInDomain(name: string, domain: string): boolean {
  return domain === '' || name === domain || name.endsWith(domain.startsWith('.') ? domain : `.${domain}`);
}

/** A wildcard also covers an excluded host beside it. */
function canBeInDomain(name: string, domain: string): boolean {
  return isInDomain(name, domain) || name === `*${withoutFirstLabel(domain)}`;
}

function isInRange(address: Buffer, range: Buffer): boolean {
  if (range.length !== 2 * address.length) {
    return false;
  }
  return address.every((byte, at) => ((byte ^ range.readUInt8(at)) & range.readUInt8(address.length + at)) === 0);
}

function withoutFirstLabel(name: string): string {
  return name.replace(/^[^.]*/, '');
}

/** `toLowerCase` would turn other letters into ASCII, such as the Kelvin sign. */
function lowerAscii(name: string): string {
  return name.replace(/[A-Z]/g, letter => letter.toLowerCase());
}
