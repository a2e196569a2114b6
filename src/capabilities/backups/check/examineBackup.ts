import * as l10n from '@vscode/l10n';
import { emptyBytes } from '#core/base/bytes';
import { throwIfUnexpected } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import { hasBootstrapData, readBootstrapConfiguration } from '#core/encryption/bootstrapData';
import { collectMembers } from '#core/health/collectMembers';
import { settleAsFact } from '#core/health/fact';
import type { BackupChain } from '#core/snapshot/backupParts';
import type { SnapshotDescription } from '#core/snapshot/snapshotDescription';
import { findDatabaseRelease, isOlderRelease } from '#core/snapshot/snapshotDescription';
import { frontEnd } from '#report/frontEnd';
import { keysText, numberText } from '#report/messageText';
import { readKeyFile } from '../../encryption/shared/readConfiguration';
import { namespaceKeys } from '../../knownRegistries';
import { timeOfRevision } from '../../revisionTimes';
import { findRelation } from '../../sameCluster';
import type { SnapshotSource } from '../../source';
import type { BackupCheck, BackupStorage, Examination, Expectations, Judgment } from './backupAccess';
import { type BackupContent, inspectBackup, readPublishedCa } from './inspectBackup';
import { isCurrent } from './isCurrent';
import { type JudgedBackup, judgeBackup } from './judgeBackup';
import { judgeFailure } from './judgeFailure';
import { judgeKeys, readGivenConfiguration } from './judgeKeys';
import { judgeSavedPki, type PkiFiles } from './savedPki';

/** A cluster rarely doubles between two backups. */
const minShareOfKeys = 0.5;

/** What a backup has beside its database. */
export interface BackupExtras {
  readonly chain: BackupChain | undefined;
  /** The CA and its keys, if its archive has them, as that of k0s does. */
  readonly ownPki: PkiFiles | undefined;
}

/**
 * Runs all checks that require the content of a backup, except the drill.
 * @throws EtcdscopeError if the file cannot be read.
 */
export async function examineBackup(
  backup: SnapshotSource,
  { chain, ownPki }: BackupExtras,
  expected: Expectations,
  storage: BackupStorage,
  signal: AbortSignal,
): Promise<Examination & Pick<JudgedBackup, 'description'>> {
  const { path, kine } = backup.file;
  const { description, checks: judged, fault } = await judgeBackup({ path, kine, chain }, { signal });
  if (fault?.id === 'integrity') {
    return { description, checks: judged, time: chain?.time };
  }
  const content = await inspectBackup(backup, signal);
  const judges: { readonly [Id in BackupCheck['id']]?: () => Promise<Judgment | undefined> } = {
    cluster: () => judgeCluster(backup, description, content, expected, signal),
    size: () => judgeKeyCount(description, expected, signal),
    release: async () => (backup.file.kine ? undefined : judgeRelease(description, expected)),
    encryption: () => judgeKeys(backup.reader, content, expected, signal),
    pki: () => judgePki(backup, content, { ...expected, ownPki }, storage, signal),
  };
  const checks = [...judged];
  for (const [id, judge] of Object.entries(judges)) {
    const judgment = await judge().catch(error => judgeFailure('unknown', error));
    if (judgment) {
      checks.push({ id: id as BackupCheck['id'], ...judgment });
    }
  }
  const time = chain?.time ?? (await timeOfRevision(backup.reader, backup.file.revision, { signal }))?.from;
  const { cluster, needsTime } = expected;
  if (time !== undefined || !needsTime || typeof cluster !== 'object') {
    return { description, checks, time };
  }
  // If the cluster does not answer, the age stays unknown.
  const isSame = await isCurrent(backup, cluster, signal).catch(error => void throwIfUnexpected(error, 'cancelled'));
  if (isSame) {
    checks.push({
      id: 'age',
      level: 'good',
      sentence: l10n.t('It has exactly the keys and values that the cluster has now.'),
    });
  }
  return { description, checks };
}

async function judgeCluster(
  backup: SnapshotSource,
  { members: saved }: SnapshotDescription,
  content: BackupContent,
  { cluster }: Expectations,
  signal: AbortSignal,
): Promise<Judgment> {
  if (typeof cluster !== 'object') {
    return {
      level: 'unknown',
      sentence: cluster ?? askForCluster(),
    };
  }
  const { value: relation, problem } = await settleAsFact(findRelation(backup, cluster));
  if (relation === 'same') {
    return { level: 'good', sentence: l10n.t('It is of this cluster: kube-system has the same uid.') };
  }
  if (relation === 'different') {
    return { level: 'bad', sentence: l10n.t('It is of a different cluster: kube-system has a different uid.') };
  }
  // Without a quorum, the members can still be compared.
  const namespaces = content.hasKubernetes
    ? []
    : await namespaceKeys(cluster.reader, 'kube-system', '').catch(() => []);
  if (namespaces.length > 0) {
    return {
      level: 'bad',
      sentence: l10n.t('The cluster stores Kubernetes, but the backup has no namespace kube-system.'),
    };
  }
  const { members } = await collectMembers(cluster.store, { isBrief: true, signal });
  if (members.length === 0 || saved.length === 0) {
    return { level: 'unknown', sentence: l10n.t('The members cannot be compared.') };
  }
  // A restore changes the IDs, and a move the addresses.
  const isShared = saved.some(({ id, peerUrls }) =>
    members.some(live => live.id === id || live.peerUrls.some(url => peerUrls.includes(url))),
  );
  if (!isShared) {
    return { level: 'bad', sentence: l10n.t('It is probably of a different cluster: they have no member in common.') };
  }
  // A Kubernetes that was set up anew on the same machines has the same members.
  return problem && content.hasKubernetes
    ? {
        level: 'unknown',
        sentence: l10n.t('It has a member in common with the cluster, but the uid of kube-system could not be read.'),
      }
    : { level: 'good', sentence: l10n.t('It is probably of this cluster: they have a member in common.') };
}

async function judgeKeyCount(
  { status: { keys } }: SnapshotDescription,
  { cluster }: Expectations,
  signal: AbortSignal,
): Promise<Judgment | undefined> {
  if (keys === 0 || typeof cluster !== 'object') {
    return undefined;
  }
  const { count } = await cluster.wholeReader.range({ ...prefixRange(emptyBytes), countOnly: true }, { signal });
  const counts = { keys: keysText(keys), current: numberText(count) };
  return keys < count * minShareOfKeys
    ? {
        level: 'warning',
        sentence: l10n.t('It is suspiciously small: it has {keys}, and the cluster has {current}.', counts),
      }
    : { level: 'good', sentence: l10n.t('It has {keys}, and the cluster has {current}.', counts) };
}

function judgeRelease(description: SnapshotDescription, { cluster }: Expectations): Judgment {
  const release = findDatabaseRelease(description);
  if (release === undefined) {
    return { level: 'unknown', sentence: l10n.t('The file does not record its release of etcd.') };
  }
  const running = typeof cluster === 'object' && findDatabaseRelease({ clusterVersion: cluster.version });
  return running && isOlderRelease(running, release)
    ? {
        level: 'warning',
        sentence: l10n.t('It is from etcd {0}, but the cluster runs {1}, which may not restore it.', release, running),
      }
    : { level: 'good', sentence: l10n.t('etcd {0} restores it. An older release may not.', release) };
}

async function judgePki(
  backup: SnapshotSource,
  content: BackupContent,
  { pki, keyFile, ownPki }: Expectations & Pick<BackupExtras, 'ownPki'>,
  storage: BackupStorage,
  signal: AbortSignal,
): Promise<Judgment | undefined> {
  if (!content.hasKubernetes) {
    return pki === undefined
      ? undefined
      : { level: 'unknown', sentence: l10n.t('The backup has no namespace kube-system, so no CA belongs to it.') };
  }
  const ofToken = await judgeToken(backup, { keyFile });
  if (ofToken) {
    return ofToken;
  }
  const saved = pki ?? ownPki;
  const publishedCa =
    content.publishedCa === undefined && saved !== undefined && keyFile !== undefined
      ? await readPublishedCa(backup.reader, await readGivenConfiguration(keyFile, backup.reader))
      : content.publishedCa;
  return judgeSavedPki({ ...content, publishedCa }, saved, storage, signal);
}

/** Returns undefined unless the backup is of k3s or RKE2. */
async function judgeToken({ reader }: SnapshotSource, { keyFile }: Expectations): Promise<Judgment | undefined> {
  if (!(await hasBootstrapData(reader))) {
    return undefined;
  }
  const given = keyFile === undefined ? undefined : await readKeyFile(keyFile);
  if (given?.kind !== 'token') {
    return {
      level: 'unknown',
      sentence: frontEnd.isTerminal
        ? l10n.t('k3s and RKE2 require the token of the servers. Give its file with --encryption-configuration.')
        : l10n.t('k3s and RKE2 require the token of the servers. Choose its file with Set EncryptionConfiguration.'),
    };
  }
  return readBootstrapConfiguration(reader, given.password).then(
    (): Judgment => ({ level: 'good', sentence: l10n.t('They are in the backup, and the given token opens them.') }),
    error => judgeFailure('bad', error),
  );
}

function askForCluster(): string {
  return frontEnd.isTerminal
    ? l10n.t('Name the cluster with --ssh, --endpoints or --connection.')
    : l10n.t('There is no cluster to compare with.');
}
