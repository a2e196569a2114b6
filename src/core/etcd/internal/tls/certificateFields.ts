/**
 * The fields of a certificate that decide whether it is valid, and that `X509Certificate` does not show (RFC 5280, 4.1
 * and 4.2).
 */

import { type DerElement, derTags, readElements, readIdentifier, readSequence, requireContent } from './der';
import {
  isValidDomain,
  isValidRange,
  isValidUri,
  requireDistinguished,
  requireThat,
  requireValidKey,
  requireValidName,
} from './requireWellFormed';

/** The subject alternative names of a certificate, or the subtrees of its name constraints. */
export interface GeneralNames {
  readonly domains: readonly string[];
  /** 4 or 16 bytes. In a constraint, a mask of the same length follows. */
  readonly addresses: readonly Buffer[];
  readonly emails: readonly string[];
  readonly uris: readonly string[];
  /** True if there is a kind of name that Go does not know. */
  readonly hasOtherKind: boolean;
}

export interface CertificateFields {
  /** In DER, because Go compares names byte for byte. */
  readonly subject: Buffer;
  readonly issuer: Buffer;
  readonly isVersion3: boolean;
  readonly hasNegativeSerial: boolean;
  /** False for signatures with SHA-1, MD5 or an algorithm that Go does not know. */
  readonly hasStrongSignature: boolean;
  readonly isAuthority: boolean;
  /** The number of intermediate CAs that can follow. */
  readonly maxPathLength: number;
  /** False if it has a key usage that lacks `keyCertSign`. */
  readonly canSignCertificates: boolean;
  /** False if it has an extended key usage that lacks `serverAuth`. */
  readonly isForServers: boolean;
  readonly isForClients: boolean;
  readonly names: GeneralNames;
  readonly permittedNames: GeneralNames;
  readonly excludedNames: GeneralNames;
  /** True if the validity of a chain can depend on its certificate policies. */
  readonly constrainsPolicies: boolean;
  readonly hasUnknownCriticalExtension: boolean;
}

interface Extension {
  readonly isCritical: boolean;
  readonly value: Buffer;
}

/** The extensions that Go accepts as critical (golang/go, src/crypto/x509/parser.go, processExtensions). */
const extensionIds = {
  keyUsage: '551d0f',
  subjectAltName: '551d11',
  basicConstraints: '551d13',
  nameConstraints: '551d1e',
  crlDistributionPoints: '551d1f',
  certificatePolicies: '551d20',
  policyMappings: '551d21',
  policyConstraints: '551d24',
  extendedKeyUsage: '551d25',
  inhibitAnyPolicy: '551d36',
} as const;
const knownExtensions: ReadonlySet<string> = new Set(Object.values(extensionIds));

const subjectKeyIdentifier = '551d0e';
const authorityKeyIdentifier = '551d23';
const authorityInfoAccess = '2b06010505070101';

const purposeIds = { server: '2b06010505070301', client: '2b06010505070302', any: '551d2500' } as const;
const anyPolicy = Buffer.from('0604551d2000', 'hex');

/** RSA and ECDSA, each with SHA-256, SHA-384 and SHA-512, and Ed25519. */
const strongSignature = /^(2a864886f70d01010[bcd]|2a8648ce3d04030[234]|2b6570)$/;
const rsaPss = '2a864886f70d01010a';
/** SHA-256, SHA-384 and SHA-512, with the bytes of each. */
const strongHashes = new Map([
  ['608648016503040201', 32],
  ['608648016503040202', 48],
  ['608648016503040203', 64],
]);

const tags = {
  version: 0xa0,
  extensions: 0xa3,
  pssHash: 0xa0,
  pssMask: 0xa1,
  pssSalt: 0xa2,
  permitted: 0xa0,
  excluded: 0xa1,
  requireExplicitPolicy: 0x80,
  email: 0x81,
  domain: 0x82,
  uri: 0x86,
  address: 0x87,
} as const;
const knownNameTags: readonly number[] = [tags.email, tags.domain, tags.uri, tags.address];
const keyCertSignBit = 0x04;

/**
 * Reads a certificate in DER.
 * @throws {RangeError} if it is malformed.
 */
export function readCertificateFields(der: Buffer): CertificateFields {
  requireDistinguished(der);
  const [toBeSigned] = readSequence(readElements(der)[0]);
  const all = readSequence(toBeSigned);
  const version = all[0]?.tag === tags.version ? all[0] : undefined;
  const [serial, algorithm, issuer, , subject, keyInfo, ...optional] = version ? all.slice(1) : all;
  requireValidName(issuer);
  requireValidName(subject);
  requireValidKey(keyInfo);
  const isVersion3 = version?.content.at(-1) === 2;
  const extensions = readExtensions(isVersion3 ? optional.find(({ tag }) => tag === tags.extensions) : undefined);
  requireValidExtensions(extensions);
  const readValue = (name: keyof typeof extensionIds) => readMembers(extensions, extensionIds[name]);

  const purposes = readValue('extendedKeyUsage').map(readIdentifier);
  const isFor = (purpose: string) =>
    purposes.length === 0 || purposes.includes(purpose) || purposes.includes(purposeIds.any);
  const permittedNames = readSubtrees(readValue('nameConstraints'), tags.permitted);
  const excludedNames = readSubtrees(readValue('nameConstraints'), tags.excluded);
  const isUnknown = (id: string) =>
    id === extensionIds.nameConstraints
      ? permittedNames.hasOtherKind || excludedNames.hasOtherKind
      : !knownExtensions.has(id);
  return {
    subject: requireContent(subject, derTags.sequence),
    issuer: requireContent(issuer, derTags.sequence),
    isVersion3,
    hasNegativeSerial: requireContent(serial, derTags.integer).readInt8(0) < 0,
    hasStrongSignature: isStrongSignature(algorithm),
    ...readBasicConstraints(readValue('basicConstraints')),
    canSignCertificates: canSignCertificates(extensions.get(extensionIds.keyUsage)),
    isForServers: isFor(purposeIds.server),
    isForClients: isFor(purposeIds.client),
    names: readAlternativeNames(readValue('subjectAltName')),
    permittedNames,
    excludedNames,
    constrainsPolicies:
      readValue('policyConstraints').some(({ tag }) => tag === tags.requireExplicitPolicy) ||
      readValue('policyMappings').some(({ content }) => content.includes(anyPolicy)),
    hasUnknownCriticalExtension: [...extensions].some(([id, { isCritical }]) => isCritical && isUnknown(id)),
  };
}

function readExtensions(wrapper: DerElement | undefined): ReadonlyMap<string, Extension> {
  const extensions = new Map<string, Extension>();
  for (const element of wrapper ? readSequence(readElements(wrapper.content)[0]) : []) {
    const [identifier, ...rest] = readSequence(element);
    const id = readIdentifier(identifier);
    if (extensions.has(id)) {
      throw new RangeError('An extension appears twice.');
    }
    extensions.set(id, { isCritical: isTrue(rest[0]), value: requireContent(rest.at(-1), derTags.octetString) });
  }
  return extensions;
}

/** Returns the members of an extension that is a sequence; none if it is absent. */
function readMembers(extensions: ReadonlyMap<string, Extension>, id: string): readonly DerElement[] {
  const extension = extensions.get(id);
  return extension ? readSequence(readElements(extension.value)[0]) : [];
}

/** Checks the extensions that Go parses, also those that do not decide anything here. */
function requireValidExtensions(extensions: ReadonlyMap<string, Extension>): void {
  for (const [id, { value }] of extensions) {
    if (knownExtensions.has(id)) {
      requireDistinguished(value);
    }
    if (id === subjectKeyIdentifier) {
      requireContent(readElements(value)[0], derTags.octetString);
    }
  }
  readMembers(extensions, authorityKeyIdentifier);
  for (const id of [extensionIds.crlDistributionPoints, authorityInfoAccess]) {
    readMembers(extensions, id).forEach(readSequence);
  }
  const policies = readMembers(extensions, extensionIds.certificatePolicies).map(policy =>
    readIdentifier(readSequence(policy)[0]),
  );
  requireThat(new Set(policies).size === policies.length);
  const subtrees = readMembers(extensions, extensionIds.nameConstraints);
  requireThat(!extensions.has(extensionIds.nameConstraints) || subtrees.some(({ content }) => content.length > 0));
}

function isTrue(element: DerElement | undefined): boolean {
  return element?.tag === derTags.boolean && element.content.some(byte => byte !== 0);
}

function isStrongSignature(algorithm: DerElement | undefined): boolean {
  const [identifier, parameters] = readSequence(algorithm);
  const id = readIdentifier(identifier);
  if (id !== rsaPss) {
    return strongSignature.test(id);
  }
  // Go accepts only a mask with the same hash, and a salt as long as that hash. An omitted field means SHA-1 (RFC 4055,
  // 3.1).
  const [hash, mask, salt] = [tags.pssHash, tags.pssMask, tags.pssSalt].map(wanted => {
    const field = readSequence(parameters).find(({ tag }) => tag === wanted);
    return field && readElements(field.content)[0];
  });
  if (!hash || !mask || !salt) {
    return false;
  }
  const hashId = readIdentifier(readSequence(hash)[0]);
  const maskHashId = readIdentifier(readSequence(readSequence(mask)[1])[0]);
  return maskHashId === hashId && salt.content.length === 1 && salt.content[0] === strongHashes.get(hashId);
}

function readBasicConstraints(fields: readonly DerElement[]): Pick<CertificateFields, 'isAuthority' | 'maxPathLength'> {
  const length = fields.find(({ tag }) => tag === derTags.integer)?.content;
  return {
    isAuthority: isTrue(fields[0]),
    maxPathLength: length ? length.readIntBE(0, length.length) : Number.POSITIVE_INFINITY,
  };
}

function canSignCertificates(keyUsage: Extension | undefined): boolean {
  if (!keyUsage) {
    return true;
  }
  // The first byte counts the unused bits.
  const [, bits = 0] = requireContent(readElements(keyUsage.value)[0], derTags.bitString);
  return (bits & keyCertSignBit) !== 0;
}

function readSubtrees(constraints: readonly DerElement[], tag: number): GeneralNames {
  const subtrees = constraints.filter(each => each.tag === tag).flatMap(({ content }) => readElements(content));
  const names = readGeneralNames(subtrees.flatMap(subtree => readSequence(subtree).slice(0, 1)));
  const domains = [...names.domains, ...names.uris, ...names.emails.map(email => email.replace(/^.*@/s, ''))];
  requireThat(domains.every(domain => isValidDomain(domain.replace(/^\.(?=.)/, ''))));
  requireThat(names.addresses.every(isValidRange));
  return names;
}

function readAlternativeNames(elements: readonly DerElement[]): GeneralNames {
  const names = readGeneralNames(elements);
  requireThat([...names.domains, ...names.emails].every(name => !/\P{ASCII}/u.test(name)));
  requireThat(names.addresses.every(({ length }) => length === 4 || length === 16));
  requireThat(names.uris.every(isValidUri));
  return names;
}

function readGeneralNames(names: readonly DerElement[]): GeneralNames {
  const withTag = (wanted: number) => names.filter(({ tag }) => tag === wanted).map(({ content }) => content);
  const textsWithTag = (wanted: number) => withTag(wanted).map(name => name.toString('latin1'));
  return {
    domains: textsWithTag(tags.domain),
    addresses: withTag(tags.address),
    emails: textsWithTag(tags.email),
    uris: textsWithTag(tags.uri),
    hasOtherKind: names.some(({ tag }) => !knownNameTags.includes(tag)),
  };
}
