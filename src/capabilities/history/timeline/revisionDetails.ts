/** Reads the values of writes, and finds out from them what each write has changed. */
import { throwIfAborted } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import type { CallOptions } from '#core/base/keyValue';
import { isExpiredJob } from '#core/inspection/expiredJob';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import { describeRegistryKey, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import { writeOrigin } from '#core/kubernetes/writeOrigin';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { decodeValue } from '#core/values/decodeValue';
import { describeChange, describeDecryptedChange } from '#core/values/describeChange';
import { readObjectLinks } from '#core/writes/objectLinks';
import { eventWords } from '#report/eventWords';
import type { RunContext } from '../../capability';
import {
  followsGap,
  type RevisionDetails,
  type RevisionRow,
  type SourcedRevision,
  type WriteLinks,
} from './revisionRow';

/**
 * Reads the values of the rows of one key, all at once. The value that a write has replaced is the value of the next
 * row, so each value is read only once.
 * @throws what the reader throws; `cancelled`.
 */
export async function readRowValues(
  findReader: (connectionId: string) => KeyspaceReader,
  rows: readonly RevisionRow[],
  { signal }: CallOptions = {},
): Promise<void> {
  const reads = new Map<SourcedRevision, Promise<Uint8Array | undefined>>();
  const read = async (key: Uint8Array, { connectionId, modRevision, readRevision: revision }: SourcedRevision) => {
    // Revisions can be compacted while they are being read, the oldest ones first.
    const found = await readKeyAtRevision(findReader(connectionId), key, { revision, signal });
    return typeof found === 'object' && found.modRevision === modRevision ? found.value : undefined;
  };
  const readOnce = (key: Uint8Array, state: SourcedRevision | undefined) => {
    if (state?.type === 'put' && !reads.has(state)) {
      reads.set(state, read(key, state));
    }
    return state && reads.get(state);
  };
  await Promise.all(
    rows.map(async row => {
      [row.after, row.before] = await Promise.all([readOnce(row.key, row.written), readOnce(row.key, row.previous)]);
    }),
  );
}

export interface DescribeRowOptions extends Pick<RunContext, 'signal' | 'decrypt'> {
  readonly etcdPrefixes: EtcdPrefixes;
  /** Replaces `describeChange`. */
  readonly describe?: typeof describeChange | undefined;
  /** The maximum number of changed fields to name. */
  readonly maxFields?: number;
}

/** The number of changed fields that a line names. */
const maxFieldsOfLine = 4;

/** The values of a row, decrypted if the connection has the key. */
interface Plaintexts {
  readonly before: Uint8Array | undefined;
  readonly after: Uint8Array | undefined;
}

/**
 * Sets the details and the links of the rows that have their values.
 * @throws EtcdscopeError `cancelled`.
 */
export async function describeRows(rows: readonly RevisionRow[], options: DescribeRowOptions): Promise<void> {
  for (const row of rows) {
    await yieldIfDue();
    throwIfAborted(options.signal);
    const { key, written, before, after } = row;
    if (written.type === 'put' ? after : before) {
      const plaintexts = await decryptRow(row, options);
      const place = describeRegistryKey(key, options.etcdPrefixes);
      row.details = describeValues(row, plaintexts, options);
      row.links = place && readLinks(row, plaintexts, options.etcdPrefixes);
      row.message = after && place?.what === 'event' ? eventWords(key, after) : undefined;
    }
  }
}

/**
 * Returns the details of a row without storing them, for example with more fields than a line has room for.
 * @throws EtcdscopeError `cancelled`.
 */
export async function describeRow(row: RevisionRow, options: DescribeRowOptions): Promise<RevisionDetails> {
  return describeValues(row, await decryptRow(row, options), options);
}

async function decryptRow({ key, before, after }: RevisionRow, { decrypt }: DescribeRowOptions): Promise<Plaintexts> {
  const open = async (value: Uint8Array | undefined) =>
    value && isEncryptedAtRest(value) ? ((await decrypt?.({ key, value })) ?? value) : value;
  return { before: await open(before), after: await open(after) };
}

function describeValues(row: RevisionRow, plaintexts: Plaintexts, options: DescribeRowOptions): RevisionDetails {
  const { key, written, before, after } = row;
  const { etcdPrefixes, describe = describeChange, maxFields: max = maxFieldsOfLine } = options;
  const size = after ? { size: after.length } : {};
  const isNew = written.version === 1n;
  if (!before && !isNew) {
    const origin = writeOrigin({ after: plaintexts.after && decodeValue(key, plaintexts.after), isNew });
    return { ...size, ...(origin && { origin }) };
  }
  const stored = describe({ key, before, after }, etcdPrefixes, { max, showsValue: true });
  const isDecrypted = plaintexts.before !== before || plaintexts.after !== after;
  const { origin, ...described } = isDecrypted
    ? describeDecryptedChange(stored, { key, ...plaintexts }, max, etcdPrefixes)
    : stored;
  return { ...size, ...described, ...(origin && !followsGap(row) && { origin }) };
}

function readLinks({ key }: RevisionRow, plaintexts: Plaintexts, etcdPrefixes: EtcdPrefixes): WriteLinks {
  const [before, after] = [plaintexts.before, plaintexts.after].map(value => value && readObjectLinks(value));
  const { uid, owners = [], isManaged = false } = after ?? before ?? {};
  const wasTerminating = before?.isTerminating === true;
  const isEnding = !after || after.isTerminating === true;
  const lastValue = plaintexts.after ?? plaintexts.before;
  const controller = owners.find(({ isController }) => isController);
  // A CronJob keeps only its last Jobs.
  const isOldJob = () =>
    controller?.kind === 'CronJob' || (lastValue !== undefined && isExpiredJob(key, lastValue, etcdPrefixes));
  return {
    uid,
    controllerUid: controller?.uid,
    wasTerminating,
    isDeletionRequest: before !== undefined && !wasTerminating && after?.isTerminating === true,
    isHousekeeping: isManaged || (isEnding && isOldJob()),
  };
}
