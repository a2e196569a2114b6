/** Finds the keys of a configuration that were copied from the documentation of Kubernetes. */

import { createHash } from 'node:crypto';
import { type EncryptionConfiguration, type EncryptionKey, isLocalProvider } from './encryptionConfiguration';
import type { ResourceTally } from './internal/audit/resourceTally';
import { candidateId } from './keyCandidates';

/**
 * The SHA-256 digests of the decoded example keys on kubernetes.io, in all languages and earlier versions: the pages on
 * encrypting and decrypting data at rest, on storage version migration, and the reference of the configuration.
 */
const publishedDigests: ReadonlySet<string> = new Set([
  '112d307fe3d62bb20a8ad0d8614f29b56067da2e0529a8c5b50c41da298bbf01',
  '15a1b278f7e9cd1525e75fd9182d7bc0c6c00e4fa9e678c2184655491f98f1a2',
  '166f41cd7664c9c7afecf20e633907a6e615a3633b3a705b3a0b309e0b570c7f',
  '58535344b6812f10423a2fc7ba41d3972bd0f275b5e3a94757c5b07b5b631ae0',
  '66337256703eecc9d5e12f8b85a02fc86d98c832137fc075a9566dcc9dc8eb36',
  '87f98348fd41b4f2229f023379f249d6e3b77d1dddb06e33d8e31eca6331c954',
  'f6d527e6d01865481134f29788be2afe7fc3c702e1a55d7ceafac5f35199e8dc',
]);

export interface PublishedKey {
  readonly provider: string;
  readonly version: 'v1';
  readonly keyName: string;
  /** The audited objects that it has encrypted. */
  readonly count: number;
  /** True if there are any, or if it encrypts new writes. */
  readonly isInUse: boolean;
}

/** Returns each published key once, also if several entries have it. */
export function findPublishedKeys(
  configuration: EncryptionConfiguration | undefined,
  tallies: readonly ResourceTally[],
): readonly PublishedKey[] {
  const classes = tallies.flatMap(tally => tally.tallies());
  const found = new Map<string, PublishedKey>();
  for (const { providers } of configuration?.entries ?? []) {
    for (const provider of providers.filter(isLocalProvider)) {
      for (const key of provider.keys.filter(isPublished)) {
        const id = `${provider.kind} ${key.name}`;
        const before = found.get(id);
        const own = classes.filter(({ candidates }) => candidates.some(each => candidateId(each) === key));
        const count = own.reduce((sum, each) => sum + each.count, before?.count ?? 0);
        const isFirst = provider === providers[0] && key === provider.keys[0];
        const isInUse = count > 0 || isFirst || before?.isInUse === true;
        found.set(id, { provider: provider.kind, version: 'v1', keyName: key.name, count, isInUse });
      }
    }
  }
  return [...found.values()];
}

/** Returns the names of the published keys of a configuration, without asking which objects use them. */
export function listPublishedKeyNames(configuration: EncryptionConfiguration): readonly string[] {
  return findPublishedKeys(configuration, []).map(({ keyName }) => keyName);
}

function isPublished(key: EncryptionKey): boolean {
  return publishedDigests.has(createHash('sha256').update(key.secret()).digest('hex'));
}
