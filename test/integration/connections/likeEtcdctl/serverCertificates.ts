/**
 * Chains that a server can present, by the rules of Go's verification (golang/go, src/crypto/x509/verify.go and
 * parser.go).
 */

import { generateKeyPairSync } from 'node:crypto';
import { contextTag, der, derSequence } from '#test/support/etcd/derWriter';
import {
  authorityShape,
  type CertificateShape,
  extension,
  type Issued,
  issueCertificate,
  nameConstraints,
  serverShape,
  validDays,
} from '#test/support/etcd/issueCertificate';
import { connects, type Expectation, fails, refused } from './comparison';

export interface ServerChain {
  /** The server's certificate first. */
  readonly sent: readonly [Issued, ...Issued[]];
  /** The content of the CA file. */
  readonly trusted: readonly Issued[];
  /** The host of the endpoint. Defaults to 127.0.0.1. */
  readonly host?: string;
}

/** Returns the content of a PEM file. */
export function joinCertificates(chain: readonly Issued[]): string {
  return chain.map(({ certificate }) => certificate).join('');
}

type Changes = Partial<CertificateShape>;

const authority = (commonName: string, changes: Changes = {}, issuer?: Issued) =>
  issueCertificate({ ...authorityShape, commonName, ...changes }, issuer);
const server = (issuer: Issued | undefined, changes: Changes = {}) =>
  issueCertificate({ ...serverShape, ...changes }, issuer);

/** A server certificate that the root has signed. */
function direct(leaf: Changes, rootChanges: Changes = {}, host?: string): ServerChain {
  const root = authority('root', rootChanges);
  return { sent: [server(root, leaf)], trusted: [root], host };
}

function threeLevels(middleChanges: Changes = {}, rootChanges: Changes = {}, leafChanges: Changes = {}) {
  const root = authority('root', rootChanges);
  const middle = authority('middle', middleChanges, root);
  return { root, middle, leaf: server(middle, leafChanges) };
}

/** The server sends the intermediate CA, and the CA file has the root. */
function throughMiddle(middleChanges: Changes, rootChanges: Changes = {}, leafChanges: Changes = {}): ServerChain {
  const { root, middle, leaf } = threeLevels(middleChanges, rootChanges, leafChanges);
  return { sent: [leaf, middle], trusted: [root] };
}

/** The server sends certificates that the chain does not need, before the intermediate CA. */
function afterUnrelated(count: number): ServerChain {
  const { root, middle, leaf } = threeLevels();
  const unrelated = Array.from({ length: count }, (_, number) => authority(`unrelated ${number}`));
  return { sent: [leaf, ...unrelated, middle], trusted: [root] };
}

/** The CA file has the self-signed certificate of the server. */
function selfSigned(changes: Changes): ServerChain {
  const leaf = server(undefined, changes);
  return { sent: [leaf], trusted: [leaf] };
}

const expired = validDays(-20, -10);
const unknownCritical = { extensions: [extension('1.3.6.1.4.1.32473.1', derSequence(), true)] };
const explicitPolicy = (skipped: number) => ({
  extensions: [extension('2.5.29.36', derSequence(der(contextTag(0), Buffer.from([skipped]))), true)],
});

export const serverCases: readonly (readonly [title: string, chain: () => ServerChain, expected: Expectation])[] = [
  ['a P-256 key', () => direct({}), connects],
  ['a P-384 key', () => direct({ key: 'P-384' }, { key: 'P-384' }), connects],
  ['a P-521 key', () => direct({ key: 'P-521', signature: 'sha512' }, { key: 'P-521' }), connects],
  ['an Ed25519 key', () => direct({ key: 'Ed25519' }, { key: 'Ed25519' }), connects],
  ['an RSA key', () => direct({ key: 'RSA-2048' }, { key: 'RSA-2048' }), connects],
  ['an RSA key of 1024 bits', () => direct({ key: 'RSA-1024' }, { key: 'RSA-1024' }), connects],
  [
    'a CA whose key spells out its curve',
    () => direct({}, { key: generateKeyPairSync('ec', { namedCurve: 'P-256', paramEncoding: 'explicit' }) }),
    fails(/'root' is malformed/),
  ],
  [
    'a CA whose RSA exponent has 32 bits',
    () => direct({}, { key: generateKeyPairSync('rsa', { modulusLength: 1024, publicExponent: 2 ** 32 - 1 }) }),
    fails(/key of the certificate 'root'/),
  ],
  ['20 certificates, with the intermediate CA last', () => afterUnrelated(18), connects],
  ['21 certificates, with the intermediate CA last', () => afterUnrelated(19), refused(/more than 20 certificates/)],
  ['a signature with RSA-PSS', () => direct({ signature: 'pss' }, { key: 'RSA-2048' }), connects],
  ['a signature with SHA-1', () => direct({ signature: 'sha1' }), fails(/'server'.* signed with SHA-1/)],
  ['an intermediate CA signed with SHA-1', () => throughMiddle({ signature: 'sha1' }), fails(/'middle'.* SHA-1/)],
  ['a root that signs itself with SHA-1', () => direct({}, { signature: 'sha1' }), connects],

  ['an intermediate CA that the server sends', () => throughMiddle({}), connects],
  [
    'an intermediate CA alone in the CA file',
    () => {
      const { middle, leaf } = threeLevels();
      return { sent: [leaf], trusted: [middle] };
    },
    connects,
  ],
  [
    'an intermediate CA in the CA file, and the whole chain from the server',
    () => {
      const { root, middle, leaf } = threeLevels();
      return { sent: [leaf, middle, root], trusted: [middle] };
    },
    connects,
  ],
  [
    'an intermediate CA in the CA file beside its expired root',
    () => {
      const { root, middle, leaf } = threeLevels({}, expired);
      return { sent: [leaf], trusted: [root, middle] };
    },
    connects,
  ],
  [
    'an intermediate CA that nobody has',
    () => {
      const { root, leaf } = threeLevels();
      return { sent: [leaf], trusted: [root] };
    },
    fails(/signed by 'middle', which is not in \S*ca\.crt.*intermediate/),
  ],
  [
    'a sibling of the intermediate CA in the CA file',
    () => {
      const { root, middle, leaf } = threeLevels();
      return { sent: [leaf, middle, root], trusted: [authority('sibling', {}, root)] };
    },
    fails(/signed by 'root', which is not in \S*ca\.crt/),
  ],
  [
    'a chain in the wrong order, with a stranger in it',
    () => {
      const { root, middle } = threeLevels();
      const lower = authority('lower', {}, middle);
      return { sent: [server(lower), authority('stranger'), middle, lower], trusted: [root] };
    },
    connects,
  ],
  [
    'an intermediate CA that two roots have signed',
    () => {
      const { middle, leaf } = threeLevels();
      const newRoot = authority('new root');
      return { sent: [leaf, middle, authority('middle', { key: middle.keys }, newRoot)], trusted: [newRoot] };
    },
    connects,
  ],
  [
    'an expired CA and its renewal in the CA file',
    () => {
      const old = authority('root', expired);
      return { sent: [server(old)], trusted: [old, authority('root', { key: old.keys })] };
    },
    connects,
  ],
  [
    'a CA that was renewed with a different key identifier',
    () => {
      const old = authority('root');
      return { sent: [server(old)], trusted: [authority('root', { key: old.keys, keyIdentifier: Buffer.alloc(20) })] };
    },
    connects,
  ],
  [
    'the CA of a different cluster, with the same name',
    () => ({ ...direct({}), trusted: [authority('root')] }),
    fails(/same name.*different key/),
  ],
  [
    'a root with the same name and a new key, above an intermediate CA',
    () => ({ ...throughMiddle({}), trusted: [authority('root')] }),
    fails(/signed by 'root'.*same name.*different key/),
  ],
  [
    'an expired certificate of an unknown CA',
    () => ({ ...direct(expired), trusted: [authority('other')] }),
    fails(/signed by 'root', which is not in/),
  ],
  [
    'the certificate of the server in place of its CA',
    () => {
      const { sent } = direct({});
      return { sent, trusted: sent };
    },
    connects,
  ],

  ['a self-signed certificate without keyCertSign', () => selfSigned({}), connects],
  ['a self-signed CA as the certificate of the server', () => selfSigned(authorityShape), connects],
  ['an expired self-signed certificate', () => selfSigned(expired), fails(/server certificate .* has expired/)],
  [
    'a self-signed certificate for a different host',
    () => selfSigned({ hosts: ['a.test'] }),
    fails(/not valid for 127/),
  ],
  ['a self-signed certificate for clients', () => selfSigned({ purposes: ['clientAuth'] }), fails(/serverAuth/)],
  [
    'a different self-signed certificate with the same name',
    () => ({ ...selfSigned({}), trusted: [server(undefined)] }),
    fails(/self-signed/),
  ],

  ['an expired certificate', () => direct(expired), fails(/server certificate .* has expired/)],
  ['a certificate of the future', () => direct(validDays(10, 20)), fails(/server certificate .* not valid yet/)],
  ['an expired root', () => direct({}, expired), fails(/CA certificate 'root' .*has expired/)],
  ['an expired intermediate CA', () => throughMiddle(expired), fails(/CA certificate 'middle' .*has expired/)],
  ['a root of the future', () => direct({}, validDays(10, 20)), fails(/CA certificate 'root' .*not valid yet/)],

  ['a root of version 1', () => direct({}, { version: 1 }), connects],
  ['a root without a key usage', () => direct({}, { keyUsage: undefined }), connects],
  ['a root without basic constraints', () => direct({}, { basicConstraints: undefined }), fails(/'root'.* not a CA/)],
  ['a root that must not sign', () => direct({}, { keyUsage: ['cRLSign'] }), fails(/'root'.* keyCertSign/)],
  ['an intermediate CA of version 1', () => throughMiddle({ version: 1 }), fails(/'middle'.* not a CA/)],
  [
    'a server certificate in place of an intermediate CA',
    () => throughMiddle({ basicConstraints: { isAuthority: false }, keyUsage: undefined }),
    fails(/'middle'.* not a CA/),
  ],
  [
    'a root that permits one intermediate CA',
    () => throughMiddle({}, { basicConstraints: { isAuthority: true, pathLength: 1 } }),
    connects,
  ],
  [
    'a root that permits no intermediate CA',
    () => throughMiddle({}, { basicConstraints: { isAuthority: true, pathLength: 0 } }),
    fails(/'root'.* path length/),
  ],

  ['no usages', () => direct({ keyUsage: undefined, purposes: undefined }), connects],
  ['any extended key usage', () => direct({ purposes: ['any'] }), connects],
  [
    'the key usage of the openssl recipe of Kubernetes',
    () => direct({ key: 'RSA-2048', keyUsage: ['keyEncipherment', 'dataEncipherment'] }),
    connects,
  ],
  ['a key usage without any for TLS', () => direct({ keyUsage: ['dataEncipherment'] }), connects],
  ['a certificate for clients', () => direct({ purposes: ['clientAuth'] }), fails(/'server'.* serverAuth/)],
  ['an intermediate CA for clients', () => throughMiddle({ purposes: ['clientAuth'] }), fails(/'middle'.* serverAuth/)],
  ['a root for signing code', () => direct({}, { purposes: ['codeSigning'] }), fails(/'root'.* serverAuth/)],
  ['an intermediate CA for any purpose', () => throughMiddle({ purposes: ['any'] }), connects],

  ['an unknown critical extension', () => direct(unknownCritical), fails(/'server'.* critical extension/)],
  [
    'a root with an unknown critical extension',
    () => direct({}, unknownCritical),
    fails(/'root'.* critical extension/),
  ],
  ['a policy that is required and missing', () => throughMiddle(explicitPolicy(0)), fails(/policy constraints/)],
  ['a policy that is required further down', () => throughMiddle(explicitPolicy(5)), refused(/policy constraints/)],
  [
    'names that the CA permits',
    () => throughMiddle({ extensions: [nameConstraints('permitted', 'localhost')] }),
    connects,
  ],
  [
    'names that the intermediate CA in the CA file permits',
    () => {
      const { middle, leaf } = threeLevels({ extensions: [nameConstraints('permitted', 'localhost')] });
      return { sent: [leaf], trusted: [middle] };
    },
    connects,
  ],
  [
    'a name that the CA does not permit',
    () => throughMiddle({ extensions: [nameConstraints('permitted', 'corp.test')] }),
    fails(/name constraints of .*'middle'/),
  ],
  [
    'a name that the root excludes',
    () => direct({}, { extensions: [nameConstraints('excluded', 'localhost')] }),
    fails(/name constraints of .*'root'/),
  ],

  [
    'an excluded name with a final dot',
    () => throughMiddle({ extensions: [nameConstraints('excluded', 'localhost.')] }),
    fails(/'middle' is malformed/),
  ],
  [
    'a root with an excluded name that has an empty label',
    () => direct({}, { extensions: [nameConstraints('excluded', 'a..test')] }),
    fails(/'root' is malformed/),
  ],
  [
    'a name with an empty label below name constraints',
    () => direct({ hosts: ['127.0.0.1', 'a..corp.test'] }, { extensions: [nameConstraints('permitted', 'corp.test')] }),
    fails(/name constraints/),
  ],
  [
    'a CA flag that is not in DER',
    () => {
      const flag = extension('2.5.29.19', derSequence(Buffer.from([0x01, 0x01, 0x01])), true);
      return throughMiddle({ basicConstraints: undefined, extensions: [flag] });
    },
    fails(/'middle' is malformed/),
  ],

  ['a DNS name', () => direct({ hosts: ['localhost'] }, {}, 'localhost'), connects],
  ['a DNS name in capitals', () => direct({ hosts: ['LocalHost'] }, {}, 'localhost'), connects],
  ['an address for a DNS name', () => direct({ hosts: ['localhost'] }), fails(/not valid for 127\.0\.0\.1/)],
  [
    'a DNS name for an address',
    () => direct({ hosts: ['127.0.0.1'] }, {}, 'localhost'),
    fails(/not valid for localhost/),
  ],
  [
    'only a common name',
    () => direct({ commonName: 'localhost', hosts: undefined }, {}, 'localhost'),
    fails(/no subject alternative names/),
  ],
  [
    'a common name beside an address',
    () => direct({ commonName: 'localhost', hosts: ['127.0.0.1'] }, {}, 'localhost'),
    fails(/not valid for localhost/),
  ],
  ['a wildcard alone', () => direct({ hosts: ['*'] }, {}, 'localhost'), fails(/not valid for localhost/)],
  ['an IPv4 address written as IPv6', () => direct({ hosts: ['0000:0000:0000:0000:0000:ffff:7f00:0001'] }), connects],
];
