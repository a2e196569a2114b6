/** Copies keys from any source to a cluster, where they can overwrite others. */

import * as l10n from '@vscode/l10n';
import { equalBytes, latin1FromBytes } from '#core/base/bytes';
import { type BatchLimits, batchesOf, presentItems } from '#core/base/collections';
import type { KeyValue } from '#core/base/keyValue';
import type { KeyRules } from '#core/folders/keyRules';
import { type KeyspaceReader, multiRangeLimits } from '#core/keyspace/keyspaceReader';
import type { PrefixMapping } from '#core/keyspace/prefixMapping';
import { walkValues } from '#core/keyspace/walkValues';
import { registryOfKey } from '#core/kubernetes/registryPath';
import type { PlannedChange } from '#core/writes/changePlan';
import { renamedCopies } from '#core/writes/renamedCopies';
import { namesOf, quoted } from '#report/keyInput';
import { bytesText, keysText, shortened } from '#report/messageText';
import type { RunContext } from '../capability';
import { type ClusterChange, refusedChange } from '../clusterChange';
import { errorAbout } from '../errorAbout';
import { findLeaseTimes } from '../knownLeases';
import type { Source } from '../source';
import { keyWrites, maxWrittenBytes, type WritingOptions, type WritingTexts } from './keyWrites';
import type { NewLeaseOptions } from './newLeases';
import type { ChangedCluster } from './shared/changedCluster';
import { unevenPrefixLine } from './shared/changeLines';
import { corruptionLines, isFromOtherCluster } from './shared/changeSource';
import { applyRules, describeIgnored, unkeptFieldText } from './shared/ignoredParts';

export interface CopiedKeys {
  readonly source: Source;
  /** Reads the source at the revision that is copied. */
  readonly reader: KeyspaceReader;
  readonly selection: { readonly keys: readonly Uint8Array[] } | { readonly prefixes: readonly Uint8Array[] };
  readonly mapping: PrefixMapping;
}

export interface CopyOptions
  extends Omit<WritingOptions, 'newLeases' | 'secrets' | 'origin'>,
    Pick<NewLeaseOptions, 'askSeconds'> {
  readonly overwriteSecrets?: boolean | undefined;
  /** What differs on purpose. */
  readonly rules?: KeyRules | undefined;
  /** True to grant a lease for each lease of the source that the cluster does not have. */
  readonly newLeases?: boolean | undefined;
}

/** @throws EtcdscopeError whatever reading throws. */
export async function keyCopies(
  cluster: ChangedCluster,
  copied: CopiedKeys,
  options: CopyOptions,
): Promise<ClusterChange> {
  const { source, mapping } = copied;
  const all = await readCopied(copied, options).catch(error => {
    throw errorAbout(error, { connectionId: source.configuration.id, prefix: mapping.from });
  });
  if (!all) {
    const limit = bytesText(maxWrittenBytes);
    return refusedChange(
      l10n.t('Nothing was copied: these keys have more than {0}. Copy fewer directories at a time.', limit),
    );
  }
  if (all.length === 0) {
    return refusedChange(l10n.t('There is nothing to copy: no such keys exist.'));
  }
  return copiedStates(cluster, { ...copied, states: all }, options);
}

/** Keys that were read for a copy. */
export interface CopiedStates extends Omit<CopiedKeys, 'selection'> {
  readonly states: readonly KeyValue[];
  /** The rows that a person has chosen, with the states that were shown. They can include deletions. */
  readonly chosen?: readonly PlannedChange[];
}

/** @throws EtcdscopeError whatever reading throws. */
export async function copiedStates(
  cluster: ChangedCluster,
  { source, reader, mapping, states: all, chosen }: CopiedStates,
  { overwriteSecrets, newLeases, askSeconds, rules, ...writing }: CopyOptions,
): Promise<ClusterChange> {
  const found = all.filter(({ isValueMissing }) => !isValueMissing);
  const withoutValue = all.length - found.length;
  const { copies, encrypted, kubernetes, unnamed } = renamedCopies(found, mapping, reader.etcdPrefixes);
  const omitted = presentItems([
    withoutValue > 0 && l10n.t('Not copied, because no file has their values: {0}.', keysText(withoutValue)),
    encrypted.length > 0 &&
      l10n.t('Not copied, because they can only be decrypted under their own names: {0}.', namesOf(encrypted)),
    kubernetes.length > 0 &&
      l10n.t('Not copied, because the name, namespace and kind are also part of the object: {0}.', namesOf(kubernetes)),
    unnamed.length > 0 && l10n.t('Not copied, because nothing would be left of their names: {0}.', namesOf(unnamed)),
  ]);
  if (copies.length === 0) {
    return refusedChange(...omitted);
  }
  const ruled = rules && (await applyRules(cluster, rules, copies, writing));
  const refused = ruled?.refused ?? [];
  const isOfPrefix = all.some(({ key }) => key.length > mapping.from.length);
  const notes = presentItems([
    isOfPrefix && unevenPrefixLine(mapping, cluster.configuration),
    ruled && describeIgnored(rules, ruled.ignored),
  ]);
  const from = shortened(source.configuration.name);
  const to = shortened(cluster.configuration.name);
  const hasObjects = copies.some(({ key }) => registryOfKey(key, reader.etcdPrefixes) !== undefined);
  const texts: WritingTexts = {
    source: equalBytes(mapping.from, mapping.to)
      ? l10n.t('From: {0}', from)
      : l10n.t('From: {0}, with {1} in place of {2}', from, quoted(mapping.to), quoted(mapping.from)),
    question: keys => l10n.t('Copy {0} to {1}?', keys, to),
    confirmLabel: l10n.t('Copy'),
    task: l10n.t('Copying keys'),
    done: (keys, total) =>
      chosen?.some(({ value }) => !value)
        ? l10n.t('Changed {0} of {1}.', keys, total)
        : l10n.t('Copied {0} of {1} to {2}.', keys, total, to),
    nothing: keys => [l10n.t('There is nothing to copy: all {0} are already the same.', keys), ...notes].join(' '),
    notes,
    omitted: {
      count: refused.length,
      lines: refused.length > 0 ? [`${l10n.t('⚠ NOT WRITTEN: {0}.', namesOf(refused))} ${unkeptFieldText()}`] : [],
    },
    warnings: [...omitted, ...(await corruptionLines(source)).map(line => line.replace(/^⚠ /, ''))],
    isFromOtherCluster: hasObjects && (await isFromOtherCluster(cluster, source)),
  };
  const leases = [...new Set(copies.map(({ lease }) => lease))].filter(lease => lease !== 0n);
  const times = await findLeaseTimes(source, leases);
  const names = new Set(copies.map(({ key }) => latin1FromBytes(key)));
  const desired = chosen
    ?.filter(({ key, value }) => !value || names.has(latin1FromBytes(key)))
    .map(({ key, value, lease, before }) => ({ key, value, lease, basedOn: { state: before } }));
  return keyWrites(cluster, desired ?? ruled?.desired ?? copies, texts, {
    ...writing,
    secrets: overwriteSecrets ? 'named' : 'skipped',
    newLeases: {
      isWanted: newLeases === true,
      findSeconds: id => {
        const time = times.get(id);
        return time && Math.max(1, time.remaining);
      },
      // Less time was left, or more, when an earlier copy was made.
      fitsEarlierGrant: (id, seconds) => seconds <= (times.get(id)?.granted ?? 0),
      askSeconds,
    },
  });
}

/** Returns undefined if the values are too large to copy together. */
async function readCopied(
  { reader, selection }: CopiedKeys,
  { signal, progress }: RunContext,
): Promise<readonly KeyValue[] | undefined> {
  const pages =
    'keys' in selection
      ? readSingle(reader, selection.keys, signal)
      : walkValues(reader, selection.prefixes, { signal, allowsMissingValues: true });
  const found: KeyValue[] = [];
  let bytes = 0;
  for await (const { keyValues, walked, total } of pages) {
    for (const keyValue of keyValues) {
      found.push(keyValue);
      bytes += keyValue.key.length + keyValue.value.length;
    }
    if (bytes > maxWrittenBytes) {
      return undefined;
    }
    progress?.(walked / Math.max(1, total));
  }
  return found;
}

/** The keys that are read together. Their values can have 24 MiB. */
const together: BatchLimits<Pick<KeyValue, 'key'>> = { ...multiRangeLimits, maxItems: 16 };

async function* readSingle(reader: KeyspaceReader, keys: readonly Uint8Array[], signal: AbortSignal | undefined) {
  let walked = 0;
  for (const requests of batchesOf(
    keys.map(key => ({ key, allowsMissingValues: true })),
    together,
  )) {
    const results = await reader.ranges(requests, { signal });
    walked += requests.length;
    yield { keyValues: results.flatMap(({ keyValues }) => keyValues), walked, total: keys.length };
  }
}
