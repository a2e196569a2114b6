/**
 * What a live cluster shows about the keys of its API servers. etcd does not have their configuration, but they must be
 * able to read what it stores.
 */

import * as l10n from '@vscode/l10n';
import { batchesOf, groupBy } from '#core/base/collections';
import { prefixRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import { groupResourceText, isNeverEncrypted } from '#core/encryption/encryptionConfiguration';
import { type KeyspaceReader, keysPerTransaction } from '#core/keyspace/keyspaceReader';
import { walkValues } from '#core/keyspace/walkValues';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { frontEnd } from '#report/frontEnd';
import { firstNames, shortened } from '#report/messageText';
import { LabelTally, type LabelUse } from './labelTally';
import { isSecrets, nameNeed, type SnapshotNeeds, type StoredResource } from './snapshotNeeds';

const maxNamed = 5;

export interface ClusterKeys {
  /** What the snapshot needs and the cluster is not shown to accept, such as `key1 (secrets)`. */
  readonly unproven: readonly string[];
  /** The resources of which the cluster has no object left. Events and Jobs disappear in any healthy cluster. */
  readonly vanished: readonly string[];
}

/**
 * Compares the labels of the values in a snapshot with those in a cluster, for each resource.
 * @param cluster Must fail for keys that the user cannot read, or their resources would seem to have vanished.
 * @throws any error of the reader.
 */
export async function compareKeysWithCluster(
  { resources }: SnapshotNeeds,
  cluster: KeyspaceReader,
  signal: AbortSignal | undefined,
): Promise<ClusterKeys> {
  const compared = resources.filter(({ resource }) => !resource || !isNeverEncrypted(resource.resource));
  const firstValues = await readFirstValues(compared, cluster, signal);
  const accepted = new Map<StoredResource, readonly string[]>();
  const vanished: StoredResource[] = [];
  for (const [index, stored] of compared.entries()) {
    const first = firstValues[index];
    if (first) {
      accepted.set(stored, await findAcceptedLabels(stored, first, cluster, signal));
    } else if (stored.resource && !isSecrets(stored)) {
      vanished.push(stored);
    }
  }
  const acceptedElsewhere = ['', ...[...accepted.values()].flat()];
  const lacking = compared.flatMap(stored => {
    const labels = vanished.includes(stored) ? acceptedElsewhere : (accepted.get(stored) ?? []);
    return stored.uses.filter(({ label }) => !labels.includes(label)).map(({ names }) => ({ names, stored }));
  });
  const byName = groupBy(lacking, ({ names }) => (names ? shortened(nameNeed(names)) : l10n.t('plaintext')));
  return {
    unproven: [...byName].map(([name, own]) => {
      const where = nameResources(own.map(({ stored }) => stored));
      return where.length > 0 ? `${name} (${firstNames(where, maxNamed)})` : name;
    }),
    vanished: nameResources(vanished),
  };
}

/** Says what is unproven, and which step settles it. */
export function describeUnproven({ unproven }: ClusterKeys): string {
  const step = frontEnd.isTerminal
    ? l10n.t('To settle that, give the EncryptionConfiguration of its API servers with --encryption-configuration.')
    : l10n.t('To settle that, choose the file of its API servers with Set EncryptionConfiguration.');
  return `${l10n.t(
    'The values in the cluster do not show that its API servers accept what the backup needs: {0}.',
    firstNames(unproven, maxNamed),
  )} ${step}`;
}

function nameResources(all: readonly StoredResource[]): readonly string[] {
  return [...new Set(all.flatMap(({ resource }) => (resource ? shortened(groupResourceText(resource)) : [])))];
}

/** For most resources, the first value shows all that is needed. */
async function readFirstValues(
  resources: readonly StoredResource[],
  cluster: KeyspaceReader,
  signal: AbortSignal | undefined,
): Promise<readonly (KeyValue | undefined)[]> {
  const requests = resources.map(({ directory }) => ({ ...prefixRange(directory), limit: 1 }));
  const values: (KeyValue | undefined)[] = [];
  for (const batch of batchesOf(requests, keysPerTransaction)) {
    const results = await cluster.ranges(batch, { signal });
    values.push(...results.map(({ keyValues }) => keyValues[0]));
  }
  return values;
}

async function findAcceptedLabels(
  stored: StoredResource,
  first: KeyValue,
  cluster: KeyspaceReader,
  signal: AbortSignal | undefined,
): Promise<readonly string[]> {
  const needed = stored.uses.map(({ label }) => label);
  const uses = await tallyLabels(stored, first, cluster, signal);
  if (uses.every(({ label }) => needed.includes(label))) {
    return uses.map(({ label }) => label);
  }
  // The configuration has changed since the snapshot, so an older value can be one that the API servers no longer read.
  const newest = uses.reduce((one, other) => (other.newestRevision > one.newestRevision ? other : one));
  return [newest.label];
}

/** Reads until each needed label was found. Reads all Secrets, which show whether the configuration has changed. */
async function tallyLabels(
  stored: StoredResource,
  first: KeyValue,
  cluster: KeyspaceReader,
  signal: AbortSignal | undefined,
): Promise<readonly LabelUse[]> {
  const isDone = (tally: LabelTally) => !isSecrets(stored) && stored.uses.every(({ label }) => tally.has(label));
  const ofFirst = new LabelTally();
  ofFirst.add(first);
  if (isDone(ofFirst)) {
    return ofFirst.report();
  }
  const tally = new LabelTally();
  for await (const { keyValues } of walkValues(cluster, [stored.directory], { signal, sharesMemory: true })) {
    for (const keyValue of keyValues) {
      // Without a resource, the directory has other values too.
      if (stored.resource || isEncryptedAtRest(keyValue.value)) {
        tally.add(keyValue);
      }
    }
    if (isDone(tally)) {
      break;
    }
  }
  return tally.report();
}
