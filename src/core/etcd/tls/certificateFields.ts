/** The fields of a certificate that decide whether it is valid, and that `X509Certificate` does not show (RFC 5280, 4.1 and 4.2). */

import { type DerElement, derTags, readElements, readIdentifier, readSequence, requireContent } from './der';

/** The subject alternative names of a certificate, or the subtrees of its name constraints. */
export interface GeneralNames {
  readonly domains: readonly string[];
  /** 4 or 16 bytes. In a constraint, a mask of the same length follows. */
  readonly addresses: readonly Buffer[];
  readonly hasEmail: boolean;
  readonly hasUri: boolean;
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

const purposeIds = { server: '2b06010505070301', client: '2b06010505070302', any: '551d2500' } as const;
const anyPolicy = Buffer.from('0604551d2000', 'hex');

/** RSA and ECDSA, each with SHA-256, SHA-384 and SHA-512, and Ed25519. */
const strongSignature = /^(2a864886f70d01010[bcd]|2a8648ce3d04030[234]|2b6570)$/;
const rsaPss = '2a864886f70d01010a';
/** SHA-256, SHA-384 and SHA-512. */
const strongHash = /^60864801650304020[123]$/;

const tags = {
  version: 0xa0,
  extensions: 0xa3,
  pssHash: 0xa0,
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
  const [toBeSigned] = readSequence(readElements(der)[0]);
  const all = readSequence(toBeSigned);
  const version = all[0]?.tag === tags.version ? all[0] : undefined;
  const [serial, algorithm, issuer, , subject, , ...optional] = version ? all.slice(1) : all;
  const isVersion3 = version?.content.at(-1) === 2;
  const extensions = readExtensions(isVersion3 ? optional.find(({ tag }) => tag === tags.extensions) : undefined);
  const readValue = (name: keyof typeof extensionIds) => {
    const extension = extensions.get(extensionIds[name]);
    return extension ? readSequence(readElements(extension.value)[0]) : [];
  };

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
    names: readGeneralNames(readValue('subjectAltName')),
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

function isTrue(element: DerElement | undefined): boolean {
  return element?.tag === derTags.boolean && element.content.some(byte => byte !== 0);
}

function isStrongSignature(algorithm: DerElement | undefined): boolean {
  const [identifier, parameters] = readSequence(algorithm);
  const id = readIdentifier(identifier);
  if (id !== rsaPss) {
    return strongSignature.test(id);
  }
  // Without this field, the hash is SHA-1 (RFC 4055, 3.1).
  const hash = readSequence(parameters).find(({ tag }) => tag === tags.pssHash);
  return hash !== undefined && strongHash.test(readIdentifier(readSequence(readElements(hash.content)[0])[0]));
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
  return readGeneralNames(subtrees.flatMap(subtree => readSequence(subtree).slice(0, 1)));
}

function readGeneralNames(names: readonly DerElement[]): GeneralNames {
  const withTag = (wanted: number) => names.filter(({ tag }) => tag === wanted).map(({ content }) => content);
  return {
    domains: withTag(tags.domain).map(name => name.toString('latin1')),
    addresses: withTag(tags.address),
    hasEmail: withTag(tags.email).length > 0,
    hasUri: withTag(tags.uri).length > 0,
    hasOtherKind: names.some(({ tag }) => !knownNameTags.includes(tag)),
  };
}
