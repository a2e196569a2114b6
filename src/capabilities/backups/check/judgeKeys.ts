/** Whether API servers could read the values of a backup. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { hasCode } from '#core/base/errors';
import type { EncryptionConfiguration } from '#core/encryption/encryptionConfiguration';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { frontEnd } from '#report/frontEnd';
import { firstNames, shortened } from '#report/messageText';
import { readConfiguration } from '../../encryption/shared/readConfiguration';
import { compareKeysWithCluster, describeUnproven } from '../restoreGuide/clusterKeys';
import {
  describePlaintextNeed,
  findMissingKeys,
  hasEncryptedValues,
  isSecrets,
  type SnapshotNeeds,
} from '../restoreGuide/snapshotNeeds';
import type { Expectations, Judgment } from './backupAccess';
import type { BackupContent } from './inspectBackup';

const maxNamed = 9;

/**
 * A configuration decides if there is one, because it has the secrets of the keys. A cluster shows only their names.
 * Returns undefined if the question does not arise.
 * @throws EtcdscopeError if the configuration or the cluster cannot be read.
 */
export async function judgeKeys(
  backup: KeyspaceReader,
  { needs, hasKubernetes }: BackupContent,
  { keyFile, cluster }: Expectations,
  signal: AbortSignal,
): Promise<Judgment | undefined> {
  if (keyFile !== undefined) {
    return judgeByConfiguration(needs, await readGivenConfiguration(keyFile, backup));
  }
  if (!hasKubernetes && !hasEncryptedValues(needs) && !needs.resources.some(isSecrets)) {
    return undefined;
  }
  return typeof cluster === 'object' ? judgeByCluster(needs, cluster.wholeReader, signal) : askForKeys(needs);
}

/** @throws as `readConfiguration`. */
export async function readGivenConfiguration(path: string, backup: KeyspaceReader): Promise<EncryptionConfiguration> {
  try {
    return await readConfiguration(path, backup);
  } catch (error) {
    // The token of k3s has opened the backup, and shown that its API servers have no configuration.
    if (hasCode(error, 'encryption.noConfiguration') && error.facts.reason === 'notEnabled') {
      return { entries: [] };
    }
    throw error;
  }
}

async function judgeByConfiguration(needs: SnapshotNeeds, configuration: EncryptionConfiguration): Promise<Judgment> {
  const missing = await findMissingKeys(needs, configuration);
  if (missing.length > 0) {
    const problem = l10n.t(
      'With the given configuration, the API server cannot read it. Missing, or with a different secret: {0}.',
      firstNames(missing, maxNamed, shortened),
    );
    const step = l10n.t('Add these to the providers of the resources, as they were when the backup was saved.');
    return { level: 'bad', sentence: `${problem} ${step}` };
  }
  const names = listKeyNames(needs);
  if (needs.resources.some(({ uses }) => uses.some(use => use.names?.provider === 'kms'))) {
    return judgePartly(
      l10n.t('The configuration has {0}, but the KMS plugin was not asked whether it still has its keys.', names),
      describeOpenShift(needs),
    );
  }
  const sentence = names
    ? l10n.t('The given keys decrypt every value that is encrypted with them: {0}.', names)
    : l10n.t('It requires no keys, and the given configuration accepts its plaintext.');
  return needs.hasOpenShiftValues ? judgePartly(sentence, describeOpenShift(needs)) : { level: 'good', sentence };
}

async function judgeByCluster(needs: SnapshotNeeds, cluster: KeyspaceReader, signal: AbortSignal): Promise<Judgment> {
  const compared = await compareKeysWithCluster(needs, cluster, signal);
  if (compared.unproven.length > 0) {
    return { level: 'unknown', sentence: describeUnproven(compared) };
  }
  const names = listKeyNames(needs);
  const sentence = names
    ? l10n.t('The cluster uses keys with the same names: {0}.', names)
    : l10n.t('It requires no keys, and the cluster stores the same resources in plaintext.');
  const limits = presentItems([
    names !== '' && `${l10n.t('No value was decrypted.')} ${askForConfiguration()}`,
    compared.vanished.length > 0 &&
      l10n.t('The cluster has no objects to compare with for: {0}.', firstNames(compared.vanished, maxNamed)),
    describeOpenShift(needs),
  ]);
  return limits.length > 0 ? judgePartly(sentence, ...limits) : { level: 'good', sentence };
}

function askForKeys(needs: SnapshotNeeds): Judgment {
  const names = listKeyNames(needs);
  const askForEither = frontEnd.isTerminal
    ? l10n.t('Name the cluster, or give its EncryptionConfiguration with --encryption-configuration.')
    : l10n.t('Connect to the cluster, or choose its file with Set EncryptionConfiguration.');
  const sentences = names
    ? [l10n.t('It requires these keys: {0}.', names), describePlaintextNeed(needs), askForConfiguration()]
    : [l10n.t('It names no key, but API servers can refuse plaintext.'), describePlaintextNeed(needs), askForEither];
  return { level: 'unknown', sentence: presentItems(sentences).join(' ') };
}

function askForConfiguration(): string {
  return frontEnd.isTerminal
    ? l10n.t('Give your saved copy with --encryption-configuration.')
    : l10n.t('Choose your saved copy with Set EncryptionConfiguration.');
}

function describeOpenShift({ hasOpenShiftValues }: SnapshotNeeds): string | undefined {
  return hasOpenShiftValues
    ? l10n.t('The values below /openshift.io/ were not decrypted. Their keys are in Secrets of the backup.')
    : undefined;
}

function judgePartly(...sentences: readonly (string | undefined)[]): Judgment {
  return { level: 'unknown', isPartial: true, sentence: presentItems(sentences).join(' ') };
}

function listKeyNames({ keyNames }: SnapshotNeeds): string {
  return firstNames(keyNames, maxNamed, shortened);
}
