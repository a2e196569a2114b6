/** Verdicts about keys: of a cluster, of a file, and of what was deleted or restored. */

import { statusReport } from '#capabilities/backups/status/statusReport';
import { viewOfReport } from '#capabilities/encryption/audit/viewOfReport';
import { upgradeView } from '#capabilities/maintenance/kubernetesUpgrade/upgradeView';
import { leftoverView } from '#capabilities/maintenance/leftovers/leftoverView';
import { spaceView } from '#capabilities/maintenance/space/spaceView';
import type { SearchedSource } from '#capabilities/recovery/deleted/locateDeleted';
import type { SelectedDeletions } from '#capabilities/recovery/deleted/selectDeleted';
import { verdictText as restoreVerdict } from '#capabilities/recovery/restore/restoreCheckTexts';
import { bytesFromText } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { auditEncryption } from '#core/encryption/auditEncryption';
import type { AuditReport } from '#core/encryption/auditReport';
import { createEncryptionConfiguration } from '#core/encryption/createEncryptionConfiguration';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { findLeftovers } from '#core/inspection/findLeftovers';
import { measureSpace } from '#core/inspection/measureSpace';
import { storedVersions } from '#core/inspection/storedVersions';
import type { RestorationCheck } from '#core/restoration/checkRestored';
import type { SnapshotDescription } from '#core/snapshot/snapshotDescription';
import { deletedKey, searchedSource, viewOfDeleted } from '#test/support/deletedKeys';
import { MemoryReader } from '#test/support/memoryReader';
import { changed, type Subject } from './subject';

type Stored = Readonly<Record<string, Uint8Array>>;

const objectOf = (kind: string, apiVersion = 'v1', metadata: object = {}) =>
  bytesFromText(JSON.stringify({ kind, apiVersion, metadata: { uid: 'a1', ...metadata } }));
const configuration = parseEncryptionConfiguration(createEncryptionConfiguration().text);
const encrypted = (name: string) => {
  const key = `/registry/secrets/shop/${name}`;
  return { [key]: encryptAtRest(bytesFromText(key), objectOf('Secret'), configuration).value };
};
const unreadable = { '/registry/configmaps/shop/torn': objectOf('ConfigMap').subarray(0, 20) };

/** A reader with these values, or one that lacks a part of them, as a corrupted file does. */
function readerOf(stored: Stored, missing: ReadonlySet<string>): MemoryReader {
  const reader = new MemoryReader();
  reader.put(...Object.entries(stored));
  return missing.has('a part of the file') ? Object.assign(reader, { isIncomplete: true }) : reader;
}

/** What an inspection knows about its keyspace. */
const keyspaceGaps = [
  'a part of the file',
  'keys that the user may not read',
  'the objects of other API servers',
  'the cluster as it is now',
];
const checkOf = (missing: ReadonlySet<string>) => ({
  name: 'lab',
  time: 0,
  checkedOn: '2026-07-21',
  isPartial: missing.has('keys that the user may not read'),
  hasOtherRegistries: missing.has('the objects of other API servers'),
  isCurrent: !missing.has('the cluster as it is now'),
});

const ordinary: Stored = {
  '/registry/namespaces/shop': objectOf('Namespace'),
  '/registry/configmaps/shop/a': objectOf('ConfigMap'),
};
/** Kinds of the core group have had one version only, so that encryption hides nothing there. */
const locked: Stored = { '/registry/deployments/shop/c': bytesFromText('k8s:enc:aescbc:v1:key1:0123456789abcdef') };

const upgradeSituations: Readonly<Record<string, Stored>> = {
  'all is well': ordinary,
  'an object in a removed version': {
    ...ordinary,
    '/registry/horizontalpodautoscalers/shop/a': objectOf('HorizontalPodAutoscaler', 'autoscaling/v2beta2'),
  },
  'an object in an old version': { ...ordinary, '/registry/ingress/shop/a': objectOf('Ingress', 'extensions/v1beta1') },
  'no objects': { 'app/settings': objectOf('ConfigMap') },
};

export const kubernetesUpgrade: Subject = {
  title: 'Kubernetes upgrade',
  situations: Object.keys(upgradeSituations),
  gaps: [...keyspaceGaps, 'what is in an encrypted object'],
  verdictOf: async (situation, missing) => {
    const stored = { ...upgradeSituations[situation], ...(missing.has('what is in an encrypted object') && locked) };
    const found = await storedVersions(readerOf(stored, missing), { release: '1.37' });
    return upgradeView({ ...checkOf(missing), stored: found }).verdict;
  },
};

const leftoverSituations: Readonly<Record<string, Stored>> = {
  'all is well': ordinary,
  'an object of a namespace that is gone': { ...ordinary, '/registry/configmaps/gone/a': objectOf('ConfigMap') },
  'an object that cannot be decoded': { ...ordinary, ...unreadable },
  'no objects': {},
};

export const leftovers: Subject = {
  title: 'Leftovers',
  situations: Object.keys(leftoverSituations),
  gaps: [...keyspaceGaps, 'what is in an encrypted object'],
  verdictOf: async (situation, missing) => {
    const stored = { ...leftoverSituations[situation], ...(missing.has('what is in an encrypted object') && locked) };
    const report = await findLeftovers(readerOf(stored, missing), { time: Date.parse('2026-12-02T12:00:00Z') });
    return leftoverView({ ...checkOf(missing), report }).verdict;
  },
};

export const space: Subject = {
  title: 'Space',
  situations: ['all is well', 'nearly full', 'no keys'],
  gaps: ['a part of the file', 'keys that the user may not read', 'the size of the database'],
  verdictOf: async (situation, missing) => {
    const report = await measureSpace(readerOf(situation === 'no keys' ? {} : ordinary, missing));
    const quota = 100 * 1024 ** 2;
    const database = { size: situation === 'nearly full' ? 0.97 * quota : 0.05 * quota, quota, isCertain: true };
    const known = missing.has('the size of the database') ? {} : { database };
    return spaceView({ ...checkOf(missing), takenAt: 0, report, ...known, time: 'now' }).verdict;
  },
};

const auditSituations: Readonly<Record<string, Stored>> = {
  'all is well': { ...encrypted('a'), ...encrypted('b') },
  'a Secret in plaintext': { ...encrypted('a'), '/registry/secrets/shop/plain': objectOf('Secret') },
  'nothing encrypted': { '/registry/secrets/shop/plain': objectOf('Secret') },
  'no objects': {},
};
const auditGaps: Readonly<Record<string, (report: AuditReport) => AuditReport>> = {
  'more than a sample': report => ({
    ...report,
    resources: report.resources.map(resource => ({
      ...resource,
      byProvider: resource.byProvider.map(each => ({ ...each, ...(each.verified && { verified: each.verified - 1 }) })),
    })),
  }),
  'older revisions': report => ({ ...report, earlier: { problem: 'call.timeout', resources: [] } }),
  'whether all older revisions were read': report => ({ ...report, earlier: { isConfirmed: false, resources: [] } }),
  'a part of the write-ahead log': report => ({ ...report, logged: { files: 1, isComplete: false, resources: [] } }),
};

export const audit: Subject = {
  title: 'Encryption audit',
  situations: Object.keys(auditSituations),
  gaps: ['the configuration', 'the objects of other API servers', 'a part of the file', ...Object.keys(auditGaps)],
  verdictOf: async (situation, missing) => {
    const hasConfiguration = !missing.has('the configuration');
    const isComplete = !missing.has('the objects of other API servers');
    const report = await auditEncryption(readerOf(auditSituations[situation] ?? {}, missing), {
      ...(hasConfiguration && { configuration }),
      registries: { found: ['/registry'], isComplete },
      includesOlderRevisions: false,
    });
    const context = { isExpected: (resource: string) => resource === 'secrets', hasConfiguration };
    const { verdict } = viewOfReport(changed(report, auditGaps, missing), context);
    return verdict ?? { level: 'information', sentence: '' };
  },
};

const source = searchedSource('cluster');
type DeletedSituation = Partial<SelectedDeletions> & { readonly sources?: readonly SearchedSource[] };
const recoverySituations: Readonly<Record<string, DeletedSituation>> = {
  'deleted keys in the history': { sources: [searchedSource('cluster', deletedKey('/web', 5))] },
  'nothing deleted': { selection: { prefix: bytesFromText('') } },
  'nothing matches': {},
  'the key exists': { existing: { count: 1, isMore: false, first: bytesFromText('/registry/pods/shop/web') } },
  'many such keys exist': { existing: { count: 100, isMore: true, first: bytesFromText('/registry/pods/shop/web') } },
  'only the names are known': { sources: [searchedSource('cluster', deletedKey('/web', 5, { isValueMissing: true }))] },
};
const recoveryGaps: Readonly<Record<string, (source: SearchedSource) => SearchedSource>> = {
  'some deletions': each => ({ ...each, gaps: ['Some are missing.'] }),
  'whether the file is from this cluster': each => ({ ...each, kind: 'snapshot', relation: 'unknown' }),
};

export const recovery: Subject = {
  title: 'Deleted',
  situations: Object.keys(recoverySituations),
  gaps: Object.keys(recoveryGaps),
  verdictOf: async (situation, missing) => {
    const content = {
      selection: { prefix: bytesFromText('web') },
      sources: [source],
      ...recoverySituations[situation],
    };
    const sources = content.sources.map(each => changed(each, recoveryGaps, missing));
    return viewOfDeleted(sources, content).verdict;
  },
};

const key = bytesFromText('/registry/pods/shop/web');

export const restoration: Subject = {
  title: 'Restored keys',
  situations: ['all is well', 'a key was deleted again'],
  gaps: ['some of the keys'],
  verdictOf: async (situation, missing) => {
    const isDeleted = situation === 'a key was deleted again';
    const check: RestorationCheck = {
      kept: [key, key],
      findings: isDeleted ? [{ key, problem: 'deleted', cause: 'client' }] : [],
      ...(missing.has('some of the keys') && { reason: new EtcdscopeError('call.timeout') }),
    };
    // A message has no level: it is good if it speaks of all keys.
    const sentence = restoreVerdict(check, '60 seconds');
    if (/^All /.test(sentence)) {
      return { level: 'good', sentence };
    }
    return { level: isDeleted ? 'warning' : 'information', sentence };
  },
};

const description = {
  status: { hash: 1, revision: 1460n, totalKey: 707, keys: 707, totalSize: 4096, version: '3.6.0' },
  ...{ digest: 'right', extraBytes: 0, fileSize: 40_992, pageSize: 4096, pages: 10, freePages: 1, validMetaPages: 2 },
  ...{ buckets: [], members: [], removedMembers: [], alarms: [], users: [], roles: [], leases: [] },
  ...{ isAuthEnabled: false, invalidBuckets: [], damage: { unreadablePages: 0, firstPages: [] } },
} as unknown as SnapshotDescription;
const fileGaps: Readonly<Record<string, (facts: SnapshotDescription) => SnapshotDescription>> = {
  'a digest': facts => ({ ...facts, digest: 'absent' }),
  'the end of the file': facts => ({ ...facts, fileSize: 20_000, digest: 'absent' }),
  'a page': facts => ({ ...facts, damage: { unreadablePages: 1, firstPages: [{ page: 7, reason: 'badCount' }] } }),
};

export const snapshotStatus: Subject = {
  title: 'Snapshot status',
  situations: ['all is well', 'changed since it was saved', 'longer than its database'],
  gaps: Object.keys(fileGaps),
  verdictOf: async (situation, missing) => {
    const facts = {
      ...description,
      ...(situation === 'changed since it was saved' && { digest: 'wrong' as const }),
      ...(situation === 'longer than its database' && { extraBytes: 512 }),
    };
    const subject = { name: 'a.db', path: '/a.db', isChanged: false };
    return statusReport(subject, changed(facts, fileGaps, missing)).verdict;
  },
};
