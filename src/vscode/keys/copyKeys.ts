import * as l10n from '@vscode/l10n';
import { errorAbout } from '#capabilities/errorAbout';
import { maxWrittenBytes, type WritingTexts } from '#capabilities/keys/index';
import { findLeaseTimes } from '#capabilities/knownLeases';
import { areDifferentClusters } from '#capabilities/sameCluster';
import { equalBytes } from '#core/base/bytes';
import { type BatchLimits, batchesOf } from '#core/base/collections';
import { prefixRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import { type KeyspaceReader, multiRangeLimits, readerAtRevision } from '#core/keyspace/keyspaceReader';
import { walkValues } from '#core/keyspace/walkValues';
import { registryOfKey } from '#core/kubernetes/registryPath';
import { renamedCopies } from '#core/writes/renamedCopies';
import { namesOf, quoted } from '#report/keyInput';
import { keysText, shortened } from '#report/messageText';
import { connectedSource, shownSource } from '../shared/connections/connectedSource';
import { requireWriteAccess } from '../shared/connections/writePermissions';
import { showInformationMessage, withCancellableProgress } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import type { CopyTarget } from '../shared/targets/copyTarget';
import { isKeyTarget, type KeyTarget } from '../shared/targets/keyTarget';
import { readerOfRows } from '../shared/targets/selectedRows';
import { offeringRetry } from './tryAgain';
import { writeKeys } from './writeKeys';

/** Copies keys to a connection, after one question that shows what changes there. */
export function copyKeys(services: Services, target: CopyTarget): Promise<void> {
  const nothing = (cluster: string) => l10n.t('Nothing was copied: {0} did not answer.', cluster);
  return offeringRetry(services, nothing, () => readAndCopy(services, target));
}

async function readAndCopy(services: Services, target: CopyTarget): Promise<void> {
  const { connections } = services;
  const { rows, revision, to, mapping, notes = [] } = target;
  const [first] = rows;
  const source = first && connections.find(first.connectionId);
  const { name = to } = connections.find(to)?.configuration ?? {};
  // Fails before anything is read.
  await requireWriteAccess(connections, to, [prefixRange(mapping.to)], 'any');
  if (!source) {
    return;
  }
  const reader =
    revision === undefined
      ? (await shownSource(connections, first.connectionId)).reader
      : readerAtRevision(await connections.reader(first.connectionId), revision);
  const all = await read(reader, target).catch(error => {
    throw errorAbout(error, first);
  });
  if (!all) {
    const limit = `${maxWrittenBytes / 1024 / 1024} MiB`;
    void showInformationMessage(
      l10n.t('Nothing was copied: these keys have more than {0}. Copy fewer directories at a time.', limit),
    );
    return;
  }
  if (all.length === 0) {
    void showInformationMessage(l10n.t('There is nothing to copy: no such keys exist anymore.'));
    return;
  }
  const found = all.filter(({ isValueMissing }) => !isValueMissing);
  const withoutValue = all.length - found.length;
  const { copies, encrypted, kubernetes, unnamed } = renamedCopies(found, mapping, reader.etcdPrefixes);
  const omitted = [
    withoutValue > 0 && l10n.t('Not copied, because no file has their values: {0}.', keysText(withoutValue)),
    encrypted.length > 0 &&
      l10n.t('Not copied, because they can only be decrypted under their own names: {0}.', namesOf(encrypted)),
    kubernetes.length > 0 &&
      l10n.t('Not copied, because the name, namespace and kind are also part of the object: {0}.', namesOf(kubernetes)),
    unnamed.length > 0 && l10n.t('Not copied, because nothing would be left of their names: {0}.', namesOf(unnamed)),
  ].filter(line => line !== false);
  if (copies.length === 0) {
    void showInformationMessage(omitted.join(' '));
    return;
  }
  const isSameName = equalBytes(mapping.from, mapping.to);
  const from = shortened(source.configuration.name);
  const texts: WritingTexts = {
    source: isSameName
      ? l10n.t('From: {0}', from)
      : l10n.t('From: {0}, with {1} in place of {2}', from, quoted(mapping.to), quoted(mapping.from)),
    question: keys => l10n.t('Copy {0} to {1}?', keys, shortened(name)),
    confirmLabel: l10n.t('Copy'),
    task: l10n.t('Copying keys'),
    done: (keys, total) => l10n.t('Copied {0} of {1} to {2}.', keys, total, shortened(name)),
    nothing: keys => l10n.t('There is nothing to copy: all {0} are already the same.', keys),
    notes: [...notes, ...omitted],
    isFromOtherCluster:
      copies.some(({ key }) => registryOfKey(key, reader.etcdPrefixes) !== undefined) &&
      (await areDifferentClusters(
        await connectedSource(connections, source.configuration.id),
        await connectedSource(connections, to),
      )),
  };
  const leases = [...new Set(copies.map(({ lease }) => lease))].filter(lease => lease !== 0n);
  const times = await findLeaseTimes(await connectedSource(connections, first.connectionId), leases);
  await writeKeys(services, to, copies, texts, {
    isWanted: false,
    findSeconds: id => {
      const time = times.get(id);
      return time && Math.max(1, time.remaining);
    },
    // Less time was left, or more, when an earlier copy was made.
    fitsEarlierGrant: (id, seconds) => seconds <= (times.get(id)?.granted ?? 0),
  });
}

/** Returns undefined if the values are too large to copy together. */
async function read(reader: KeyspaceReader, { rows }: CopyTarget): Promise<readonly KeyValue[] | undefined> {
  return withCancellableProgress(l10n.t('Reading keys'), async (report, signal) => {
    const found: KeyValue[] = [];
    let bytes = 0;
    const pages = rows.every(isKeyTarget) ? readSingle(reader, rows, signal) : readDirectories(reader, rows, signal);
    for await (const { keyValues, share } of pages) {
      found.push(...keyValues);
      bytes = keyValues.reduce((sum, { key, value }) => sum + key.length + value.length, bytes);
      if (bytes > maxWrittenBytes) {
        return undefined;
      }
      report({ share });
    }
    return found;
  });
}

interface ReadPage {
  readonly keyValues: readonly KeyValue[];
  /** From 0 to 1. */
  readonly share: number;
}

async function* readDirectories(
  shown: KeyspaceReader,
  rows: CopyTarget['rows'],
  signal: AbortSignal,
): AsyncGenerator<ReadPage, void, undefined> {
  const { reader, prefixes } = readerOfRows(shown, rows);
  for await (const { keyValues, walked, total } of walkValues(reader, prefixes, {
    signal,
    allowsMissingValues: true,
  })) {
    yield { keyValues, share: walked / Math.max(1, total) };
  }
}

/** The keys that are read together. Their values can have 24 MiB. */
const together: BatchLimits<KeyTarget> = { ...multiRangeLimits, maxItems: 16 };

async function* readSingle(
  reader: KeyspaceReader,
  rows: readonly KeyTarget[],
  signal: AbortSignal,
): AsyncGenerator<ReadPage, void, undefined> {
  let read = 0;
  for (const part of batchesOf(rows, together)) {
    const requests = part.map(({ key }) => ({ key, allowsMissingValues: true }));
    const results = await reader.ranges(requests, { signal });
    read += part.length;
    yield { keyValues: results.flatMap(({ keyValues }) => keyValues), share: read / rows.length };
  }
}
