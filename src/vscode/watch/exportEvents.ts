import { textFromBytes } from '#core/base/bytes';
import { batchesOf } from '#core/base/collections';
import { inertJson } from '#core/base/inertJson';
import { keyText } from '#core/keyspace/keyText';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { WriteOrigin } from '#core/kubernetes/writeOrigin';
import type { DescribedChange } from '#core/values/describeChange';
import { jsonLine } from '#report/writers/dataFormats';
import { nameOfKey } from '../shared/writeLists/rowNames';
import { describeOpened, originOf, withBefore } from './describeEntry';
import { markText, type RowTools } from './entryRows';
import { entryWords } from './entryWords';
import type { EventEntry, ListEntry, MarkEntry } from './listEntry';

/** The maximum number of fields that a line names. */
const maxFields = 20;
/**
 * The maximum number of events whose previous values are read at the same time. Beyond the round-trip time to the
 * cluster, a higher number has no benefit.
 */
const maxReads = 64;
/** The maximum number of calls of KMS plugins for one export. */
const maxPluginCalls = 256;

/**
 * Returns events as JSON lines, one object each. Keys that are not valid text are also included in base64. Changes are
 * described as in the watch: with short values, but not those of Secrets, of encrypted objects and of names that say
 * that they are secret. A mark is a line like that of a gap in `watch -o jsonl`.
 */
export async function* exportLines(
  entries: Iterable<ListEntry>,
  tools: RowTools,
  etcdPrefixes: EtcdPrefixes,
): AsyncIterableIterator<string> {
  const budget = { pluginCalls: maxPluginCalls };
  for await (const entry of completed(entries, tools)) {
    if (entry.kind === 'mark') {
      yield jsonLine(exportedGap(entry));
      continue;
    }
    const described = await describeOpened(entry, tools, maxFields, etcdPrefixes, { budget });
    yield `${inertJson(JSON.stringify(exported(entry, described, tools, etcdPrefixes)))}\n`;
  }
}

/** Returns the events with their previous values. After the first one that cannot be read, no further ones are read. */
async function* completed(entries: Iterable<ListEntry>, tools: RowTools): AsyncIterableIterator<ListEntry> {
  let { valueBefore } = tools;
  for (const part of batchesOf([...entries], { maxItems: maxReads, maxSize: 0, sizeOf: () => 0 })) {
    const whole = await Promise.all(
      part.map(entry => (entry.kind === 'mark' ? entry : withBefore(entry, { valueBefore }))),
    );
    if (whole.includes(undefined)) {
      valueBefore = undefined;
    }
    yield* part.map((entry, index) => whole[index] ?? entry);
  }
}

function exportedGap({ mark }: MarkEntry): object {
  const revisions = mark.what === 'gap' && { fromRevision: mark.from, toRevision: mark.to };
  return { type: 'gap', ...revisions, incomplete: [markText(mark)] };
}

function exported(
  entry: EventEntry,
  described: DescribedChange | undefined,
  tools: RowTools,
  etcdPrefixes: EtcdPrefixes,
): Readonly<Record<string, unknown>> {
  const { key, time, change, modRevision, createRevision, version, lease, size, isEarlier } = entry;
  const { resource, namespace } = nameOfKey(key, etcdPrefixes);
  const text = textFromBytes(key);
  return {
    // The time of events from before the watch is unknown.
    ...(!isEarlier && { received: new Date(time).toISOString() }),
    // As a string, because numbers in JSON are only exact up to 2^53.
    revision: String(modRevision),
    change,
    key: text ?? keyText(key),
    ...(text === undefined && { keyBase64: Buffer.from(key).toString('base64') }),
    ...(resource !== '' && { resource }),
    ...(namespace !== '' && { namespace }),
    ...(described?.kind !== undefined && { kind: described.kind }),
    ...(change !== 'deleted' && { createRevision: String(createRevision), version: String(version), size }),
    ...(lease !== 0n && { lease: lease.toString(16) }),
    ...exportedOrigin(originOf(entry, described, tools)),
    ...(described && { changed: entryWords(entry, described, etcdPrefixes) }),
  };
}

/** Returns the writer of a change. `lastManager` did not necessarily make the change. */
function exportedOrigin(origin: WriteOrigin | undefined): Readonly<Record<string, unknown>> {
  switch (origin?.kind) {
    case 'thisWindow':
      return { writtenBy: 'etcdscope' };
    case 'writer':
      return { manager: origin.manager.name };
    case 'lastManager':
      return { lastManager: origin.manager.name, ...(origin.field !== undefined && { lastManagerOf: origin.field }) };
    default:
      return {};
  }
}
