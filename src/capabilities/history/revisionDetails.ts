import { throwIfAborted } from '#core/base/errors';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import { decodeValue } from '#core/kubernetes/decodeValue';
import { describeChange, describeDecryptedChange } from '#core/kubernetes/describeChange';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { writeOrigin } from '#core/kubernetes/writeOrigin';
import type { ConnectionKey } from '#report/connectionConfiguration';
import type { AtRestValues } from '../encryption/shared/atRestValues';
import { followsGap, type RevisionDetails, type RevisionRow, type SourcedRevision } from './revisionRow';

/** Maximum number of rows with details. These are the newest rows, which users view most. */
const maxRows = 2000;

/** The number of values that are requested at once, so that a distant cluster does not cost a round trip for each. */
const batchSize = 16;

/** Maximum size of all values that are read for one history, in bytes. */
const maxBytes = 16 * 1024 * 1024;

/** Maximum number of changed fields to name in a row. */
const maxFields = 4;

/** Maximum number of calls to KMS plugins for one history. */
const maxPluginCalls = 16;

interface ReadValue {
  readonly stored: Uint8Array;
  /** The decrypted value, or the same as `stored`. */
  readonly plaintext: Uint8Array;
}

/**
 * Reads the values of rows, newest first, decrypts them if the connection has the keys, and sets the details of the
 * rows. The value that a write replaced is the value of the next row, so each value is read only once.
 * @param describe replaces `describeChange`.
 * @throws what the reader throws; `cancelled`.
 */
export async function readRevisionDetails(
  readerOf: (connectionId: string) => Promise<KeyspaceReader>,
  rows: readonly RevisionRow[],
  atRest: Pick<AtRestValues, 'open'>,
  signal: AbortSignal,
  etcdPrefixes: EtcdPrefixes,
  describe = describeChange,
): Promise<void> {
  const budget = { pluginCalls: maxPluginCalls };
  let bytes = 0;
  const read = async ({ key }: ConnectionKey, { connectionId, modRevision, readRevision }: SourcedRevision) => {
    throwIfAborted(signal);
    const target = { connectionId, key };
    const reader = await readerOf(connectionId);
    // Revisions can be compacted while they are being read, the oldest ones first.
    const keyValue = await readKeyAtRevision(reader, target.key, { revision: readRevision, signal });
    if (keyValue === undefined || keyValue === 'compacted' || keyValue.modRevision !== modRevision) {
      return undefined;
    }
    const { value } = keyValue;
    bytes += value.length;
    const { plaintext } = await atRest.open(target, value, { signal, budget });
    return { stored: value, plaintext };
  };
  const puts = rows.filter(({ written }) => written.type === 'put').slice(0, maxRows);
  let values = new Map<SourcedRevision | undefined, ReadValue | undefined>();
  for (let start = 0; start < puts.length && bytes <= maxBytes; start += batchSize) {
    const batch = puts.slice(start, start + batchSize);
    const wanted = new Map<SourcedRevision, RevisionRow>();
    for (const row of batch) {
      wanted.set(row.written, row).set(row.previous ?? row.written, row);
    }
    const known = values;
    const reads = [...wanted].map(
      async ([revision, row]) => [revision, known.get(revision) ?? (await read(row, revision))] as const,
    );
    values = new Map(await Promise.all(reads));
    for (const row of batch) {
      const after = values.get(row.written);
      if (after) {
        const { origin, ...details } = detailsOf(row, values.get(row.previous), after, describe, etcdPrefixes);
        row.details = { ...details, ...(origin && !followsGap(row) && { origin }) };
      }
    }
  }
}

function detailsOf(
  { key, written }: RevisionRow,
  before: ReadValue | undefined,
  after: ReadValue,
  describe: typeof describeChange,
  etcdPrefixes: EtcdPrefixes,
): RevisionDetails {
  const size = after.stored.length;
  const isNew = written.version === 1n;
  if (before === undefined && !isNew) {
    const origin = writeOrigin({ before: undefined, after: decodeValue(key, after.plaintext), isNew });
    return { size, ...(origin && { origin }) };
  }
  const stored = { key, after: after.stored, ...(before && { before: before.stored }) };
  const change = describe(stored, etcdPrefixes, { max: maxFields, showsValue: true });
  const isDecrypted = [before, after].some(value => value && value.plaintext !== value.stored);
  const decrypted = { key, after: after.plaintext, ...(before && { before: before.plaintext }) };
  return { size, ...(isDecrypted ? describeDecryptedChange(change, decrypted, maxFields, etcdPrefixes) : change) };
}
