/** Audits how the values of a keyspace are encrypted. */

import { bytesFromText, emptyBytes, startsWithBytes } from '../base/bytes';
import { BoundedMap } from '../base/collections';
import { isIncompleteAt, type KeyspaceReader } from '../keyspace/keyspaceReader';
import { keyText } from '../keyspace/keyText';
import { walkValues } from '../keyspace/walkValues';
import { type Registries, registryPrefixes } from '../kubernetes/registryPath';
import { secretsPrefixes } from './auditableResources';
import {
  type AuditedObject,
  type AuditFinding,
  type AuditReport,
  type AuditVerdict,
  otherEntriesName,
  registryOf,
} from './auditReport';
import { currentKeyIds } from './currentKeyIds';
import {
  allKeyNames,
  describeAnyKey,
  type EncryptionConfiguration,
  groupResourceText,
  listEncryptedNames,
} from './encryptionConfiguration';
import type { EncryptionPolicy } from './encryptionPolicy';
import { type Audited, findingsOf } from './internal/audit/auditFindings';
import type { Verification } from './internal/audit/classTally';
import { countEarlierPlaintext } from './internal/audit/earlierPlaintext';
import { countLoggedPlaintext } from './internal/audit/loggedPlaintext';
import { PluginSample } from './internal/audit/pluginSample';
import { policyResult } from './internal/audit/policy';
import { ResourceTally, type TallySettings } from './internal/audit/resourceTally';
import { findAbsentNames, findUnmatchedNames } from './internal/audit/unmatchedNames';
import type { KmsDecrypt, KmsKeyId } from './kmsDecrypt';
import { findPublishedKeys } from './publishedKeys';

export interface AuditProgress {
  /** Objects audited so far. */
  readonly audited: number;
  /** The expected number of objects at this revision. */
  readonly total: number;
  readonly revision: bigint;
}

export interface AuditOptions {
  /** The prefixes of the keys to audit. By default Secrets, in all places where Kubernetes and OpenShift store them. */
  readonly prefixes?: readonly (Uint8Array | string)[];
  /**
   * Without it, no value is reported as stale, and only problems that are detectable without a key are reported as
   * unreadable.
   */
  readonly configuration?: EncryptionConfiguration;
  readonly policy?: EncryptionPolicy;
  /** True to leave out the Secrets, even if a prefix or a wildcard covers them. */
  readonly omitsSecrets?: boolean;
  /** How many values to decrypt, to prove that the keys of the configuration are correct: `sample` by default. */
  readonly verify?: Verification;
  /**
   * Asks a KMS plugin of the configuration to decrypt. Without it, values that are encrypted with a plugin's key are
   * not verified.
   */
  readonly kmsDecrypt?: KmsDecrypt;
  /**
   * Asks a KMS plugin of the configuration for its current key ID. Without it, values under earlier keys are not
   * detected.
   */
  readonly kmsKeyId?: KmsKeyId;
  /** The revision to audit; the current one by default. */
  readonly revision?: bigint;
  readonly signal?: AbortSignal;
  /** Called after each page. */
  readonly onProgress?: (progress: AuditProgress) => void;
  /**
   * Called with the objects of each page, in key order. The audit continues when the returned promise has settled. The
   * audit itself keeps only the examples in the report.
   */
  readonly onObjects?: (objects: readonly AuditedObject[]) => void | Promise<void>;
  /** Where the API servers of the store keep their objects; by default below the usual prefixes. */
  readonly registries?: Registries | Registries['found'];
  /**
   * Set if the reader is a snapshot that was saved for this audit: what it says about older revisions is then also true
   * for the cluster.
   */
  readonly isFreshCopy?: boolean;
  /** A copy of the folder `member/wal` of a member, to search for plaintext. */
  readonly logFolder?: string;
  /**
   * Whether to search older revisions for plaintext too, which reads all writes since the last compaction; true by
   * default.
   */
  readonly includesOlderRevisions?: boolean;
}

const maxResources = 2000;

/**
 * Audits how the values below some prefixes are encrypted: counts them by resource, provider and key, and derives
 * findings.
 *
 * Reads pages of about 2 MiB at one revision (see {@link walkValues}). Memory is bounded,
 * regardless of the keys' contents. The report contains keys, names and counts, never a value.
 * @throws EtcdscopeError `cancelled` when the signal fires, and any error of the reader.
 */
export async function auditEncryption(reader: KeyspaceReader, options: AuditOptions = {}): Promise<AuditReport> {
  const { configuration, revision, signal, onObjects, onProgress, kmsDecrypt, kmsKeyId } = options;
  const prefixes = (options.prefixes ?? defaultPrefixes).map(prefix =>
    typeof prefix === 'string' ? bytesFromText(prefix) : prefix,
  );
  const { found, isComplete: isSearchComplete = true } =
    options.registries && 'found' in options.registries ? options.registries : { found: options.registries };
  const describeKey = (key: Uint8Array) => describeAnyKey(key, found ?? reader.etcdPrefixes);
  const keyIds = configuration && kmsKeyId && (await currentKeyIds(configuration, kmsKeyId, signal));
  const settings: TallySettings = {
    verify: options.verify ?? 'sample',
    keyNames: configuration ? allKeyNames(configuration).map(bytesFromText) : [],
    configuration,
    keyIds,
  };
  const { verify } = settings;
  const plugins =
    configuration && kmsDecrypt && verify !== 'none'
      ? new PluginSample({ configuration, kmsDecrypt, verify, describeKey })
      : undefined;
  const tallies = new BoundedMap<TallyEntry>(
    maxResources,
    name => ({ isOthers: name === otherEntriesName }),
    otherEntriesName,
  );
  let state = { revision: revision ?? 0n, moves: 0 };
  let lacksValues = false;
  const { omitsSecrets } = options;
  const except = omitsSecrets ? secretsPrefixes(found) : [];
  const walk = { revision, signal, except, sharesMemory: true, allowsMissingValues: true };
  for await (const page of walkValues(reader, prefixes, walk)) {
    state = page;
    const keyValues = page.keyValues.filter(({ isValueMissing }) => !isValueMissing);
    lacksValues ||= keyValues.length < page.keyValues.length;
    const objects: AuditedObject[] = [];
    const opened = await plugins?.open(keyValues, signal);
    for (const keyValue of keyValues) {
      const { key } = keyValue;
      const described = describeKey(key);
      const name = described ? groupResourceText(described) : nameOfRange(key, prefixes);
      const entry = tallies.get(name);
      entry.tally ??= entry.isOthers
        ? new ResourceTally(otherEntriesName, undefined, settings)
        : new ResourceTally(name, described, settings);
      const isWanted = onObjects !== undefined;
      const object = entry.tally.add(keyValue, described, { isWanted, opened: opened?.get(keyValue) });
      if (object) {
        objects.push(object);
      }
    }
    await onObjects?.(objects);
    onProgress?.({ audited: page.walked, total: page.total, revision: page.revision });
  }
  const all = tallies.values().flatMap(({ tally }) => tally ?? []);
  const resourceOf = (prefix: Uint8Array) => {
    const described = describeKey(prefix);
    return described ? groupResourceText(described) : nameOfRange(prefix, prefixes);
  };
  const { logFolder: folder, isFreshCopy } = options;
  const logged =
    folder === undefined ? undefined : await countLoggedPlaintext({ folder, prefixes, resourceOf, signal });
  const earlier =
    options.includesOlderRevisions === false
      ? undefined
      : await countEarlierPlaintext(reader, all, { prefixes, except, revision: state.revision, resourceOf, signal });
  const registries = new Set(
    all.flatMap(({ directories }) => directories.flatMap(key => registryOf(key, found) ?? [])),
  );
  const isIncomplete = lacksValues || isIncompleteAt(reader, state.revision);
  const hasOtherRegistries = !isSearchComplete;
  const isCountedWhole = !all.some(({ name }) => name === otherEntriesName);
  const scope = { prefixes, registries, isComplete: !isIncomplete && !hasOtherRegistries && isCountedWhole };
  const resources = all.map(tally => tally.report());
  const checkPolicy = async (policy: EncryptionPolicy) => {
    const encryptedNames = listEncryptedNames(configuration);
    const existing = { stored: resources.map(({ resource }) => resource), registries: found ?? registryPrefixes };
    const names = [...Object.keys(policy), ...encryptedNames];
    const unmatchedNames = await findUnmatchedNames(reader, names, existing, { signal });
    const unmatchedEncrypted = encryptedNames.filter(name => unmatchedNames.has(name));
    const absentNames = await findAbsentNames(reader, unmatchedEncrypted, { signal });
    const usesPublishedKey = findPublishedKeys(configuration, all).some(({ isInUse }) => isInUse);
    return policyResult(policy, { resources, scope, encryptedNames, unmatchedNames, absentNames, usesPublishedKey });
  };
  return reportOf(state, resources, {
    tallies: all,
    configuration,
    scope,
    policy: options.policy && (await checkPolicy(options.policy)),
    earlier: earlier && isFreshCopy ? { ...earlier, isFreshCopy } : earlier,
    logged,
    isIncomplete,
    hasOtherRegistries,
    omitsSecrets,
  });
}

interface TallyEntry {
  /** Whether it collects all resources beyond the limit. */
  readonly isOthers: boolean;
  tally?: ResourceTally;
}

const defaultPrefixes: readonly string[] = registryPrefixes
  .filter(prefix => prefix !== '/openshift.io')
  .map(prefix => `${prefix}/secrets/`);

/** Returns the name for a key that belongs to no API server: its longest audited prefix. */
function nameOfRange(key: Uint8Array, prefixes: readonly Uint8Array[]): string {
  const own = prefixes.filter(prefix => startsWithBytes(key, prefix)).sort((a, b) => b.length - a.length);
  return keyText(own[0] ?? emptyBytes);
}

function reportOf(
  { revision, moves }: Pick<AuditReport, 'revision' | 'moves'>,
  resources: AuditReport['resources'],
  audited: Audited,
): AuditReport {
  const { tallies, configuration, policy, earlier, logged, isIncomplete } = audited;
  const findings = findingsOf(audited);
  const sum = (count: (tally: ResourceTally) => number) => tallies.reduce((total, tally) => total + count(tally), 0);
  const total = sum(tally => tally.total);
  const plaintext = sum(tally => tally.plaintext);
  const ofClasses = (name: 'stale' | 'unreadable') =>
    sum(tally => tally.tallies().reduce((count, each) => count + each[name], 0));
  const unreadable = ofClasses('unreadable');
  return {
    revision,
    moves,
    ...(isIncomplete && { isIncomplete }),
    total,
    plaintext,
    ...(configuration && { stale: ofClasses('stale') }),
    ...((configuration || unreadable > 0) && { unreadable }),
    ...(earlier && { earlier }),
    ...(logged && { logged }),
    ...(policy && { policy }),
    resources,
    findings,
    verdict: decideVerdict(total, plaintext, findings),
  };
}

function decideVerdict(total: number, plaintext: number, findings: readonly AuditFinding[]): AuditVerdict {
  const status = judgeStatus(total, plaintext);
  const gravest = findings[0]?.severity;
  return { status, severity: gravest === undefined || gravest === 'notice' ? 'ok' : gravest };
}

function judgeStatus(total: number, plaintext: number): AuditVerdict['status'] {
  if (total === 0) {
    return 'empty';
  }
  if (plaintext === 0) {
    return 'encrypted';
  }
  return plaintext === total ? 'plaintext' : 'mixed';
}
