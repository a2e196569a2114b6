/** What capabilities that read keys share: the revision that an input names, and the one place where a value becomes readable. */
import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '../core/base/errors';
import type { KeyValue } from '../core/base/keyValue';
import { throwIfAborted } from '../core/base/limiter';
import { currentRevision } from '../core/keyspace/countKeys';
import { type KeyspaceReader, readerAtRevision } from '../core/keyspace/keyspaceReader';
import type { DescribedChange, describeChange } from '../core/kubernetes';
import { isEncryptedAtRest } from '../core/kubernetes/atRest/atRestNames';
import { loadKubernetes } from '../core/lazy';
import type { RunContext } from './capability';
import { utcSpanText } from './history/historyStart';
import { timeOfRevision } from './history/revisionTimes';
import { timeBefore } from './history/timeBefore';
import { field } from './inputFields';

export const atField = () =>
  field.text(l10n.t('Reads as it was at a revision, or at a time: 1469, 30m, 02:40 or 2026-12-24T02:40:00Z.'));

/** Milliseconds after the last renewal of a Lease that a file can still cover. */
const maxAfterEnd = 60_000;

/**
 * Returns the revision that a text names, see {@link atField}. For a time, that is the last revision that is known to be before it.
 * @throws EtcdscopeError `input.badTime`, and what the reader throws.
 */
export async function revisionNamed(reader: KeyspaceReader, text: string, signal?: AbortSignal): Promise<bigint> {
  // Reports write revisions with separators.
  if (/^[1-9](\d{0,17}|\d{0,2}(,\d{3}){1,5})$/.test(text)) {
    return BigInt(text.replaceAll(',', ''));
  }
  const now = new Date();
  const ago = /^\d{4}-\d\d-\d\d/.test(text) ? now.getTime() - Date.parse(text) : timeBefore(text, now);
  if (ago === undefined || Number.isNaN(ago) || ago < 0) {
    throw new EtcdscopeError('input.badTime', { time: text, reason: 'malformed' });
  }
  const timeOf = (revision: bigint) => timeOfRevision(reader, revision, { signal, isExact: true });
  const time = now.getTime() - ago;
  const current = await currentRevision(reader, { signal });
  const end = reader.clock ? undefined : await timeOf(current);
  // Such as 02:40 for a file of last week: its last state would pass for that of today.
  if (end && time > end.to + maxAfterEnd) {
    throw new EtcdscopeError('input.badTime', { time: text, newest: utcSpanText(end) });
  }
  // Revisions without a time are the oldest ones: compacted, or from before the first Lease.
  let [last, firstLater] = [0n, current + 1n];
  while (firstLater - last > 1n) {
    throwIfAborted(signal);
    const middle = (last + firstLater) / 2n;
    [last, firstLater] = ((await timeOf(middle))?.to ?? 0) > time ? [last, middle] : [middle, firstLater];
  }
  if (last === 0n || !(await timeOf(last))) {
    const oldest = await timeOf(firstLater);
    throw new EtcdscopeError('input.badTime', {
      time: text,
      oldest: oldest && utcSpanText({ from: oldest.from, to: oldest.from }),
    });
  }
  return last;
}

/** Returns a reader for what an {@link atField} names. @throws as {@link revisionNamed}. */
export async function readerAt(
  reader: KeyspaceReader,
  at: string | undefined,
  { signal }: RunContext,
): Promise<KeyspaceReader> {
  return at === undefined ? reader : readerAtRevision(reader, await revisionNamed(reader, at, signal));
}

/** Returns a value as the reader of a result may see it: decrypted if possible, and without secrets if the front end hides them. */
export async function contentOf(keyValue: KeyValue, { decrypt, conceal }: RunContext): Promise<Uint8Array> {
  const { key, value } = keyValue;
  const plaintext = isEncryptedAtRest(value) ? await decrypt?.(keyValue) : undefined;
  return conceal?.(key, plaintext ?? value, plaintext !== undefined) ?? plaintext ?? value;
}

/** Returns `describeChange`, for values as {@link contentOf} returns them. Encrypted ones are described by their labels. */
export async function describing({ conceal }: RunContext): Promise<typeof describeChange> {
  const tools = await loadKubernetes();
  return ({ key, before, after }, options) => {
    const [old, current] = [before, after].map(value => value && (conceal?.(key, value, false) ?? value));
    return tools.describeChange({ key, ...(old && { before: old }), ...(current && { after: current }) }, options);
  };
}

/** The maximum number of changed fields in a result. */
const maxFields = 20;

/** Describes the difference between two stored values. Of values that are encrypted at rest, it names only the fields. */
export async function describeWrite(
  key: Uint8Array,
  before: Uint8Array | undefined,
  after: Uint8Array | undefined,
  context: RunContext,
): Promise<DescribedChange> {
  const stored = (await describing(context))(
    { key, ...(before && { before }), ...(after && { after }) },
    { most: maxFields },
  );
  const [old, current] = await Promise.all(
    [before, after].map(value => (value && isEncryptedAtRest(value) ? context.decrypt?.({ key, value }) : undefined)),
  );
  if (!old && !current) {
    return stored;
  }
  const decrypted = { key, ...(before && { before: old ?? before }), ...(after && { after: current ?? after }) };
  return (await loadKubernetes()).describeDecryptedChange(stored, decrypted, maxFields);
}
