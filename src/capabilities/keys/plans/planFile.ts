/**
 * The file of a saved plan, in JSON Lines: a header, a line for each row, and an end with the digest of all other lines.
 * It is hostile input, and is never in memory as a whole.
 */

import { createHash } from 'node:crypto';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { bytesFromText } from '#core/base/bytes';
import { isRecord } from '#core/base/collections';
import { EtcdscopeError, throwIfAborted } from '#core/base/errors';
import type { CallOptions } from '#core/base/keyValue';
import { openRegularFile } from '#core/base/regularFile';
import { count, flag, list, oneOf, optional, record, type Shape, type ShapeType, text } from '#core/base/shape';
import { storedFormats } from '#core/base/storedFormats';
import { streamAsUtf8 } from '#core/base/textFile';
import { tryParseJson } from '#core/formats/json';
import { bytesFromKeyText } from '#core/keyspace/keyText';
import type { ValuePart } from '#core/writes/valueParts';
import { isPlanFile } from '../../fileKinds';

const planVersion = storedFormats.plan.version;

/** Characters. A value of 64 MiB, the largest that etcdscope writes, is longer in base64. */
const maxLine = 96 * 1024 * 1024;

/** Revisions and IDs have 64 bits, which the numbers of JSON lack. */
const integer: Shape<string> = (value): value is string => typeof value === 'string' && /^-?\d{1,20}$/.test(value);
const key: Shape<string> = (value): value is string =>
  typeof value === 'string' && Boolean(bytesFromKeyText(value)?.length);
const part: Shape<ValuePart> = (value): value is ValuePart =>
  typeof value === 'string' || (list(count, 2)(value) && value.length === 2);

/** The state in which a key must be. */
const expectation = record({
  revision: integer,
  lease: optional(integer),
  /** See `digestOfState`. */
  digest: text(),
  /** True if the digest leaves out secrets, so that nobody can test a guess against it. */
  isMasked: optional(flag),
});

const header = record({
  etcdscopePlan: count,
  /** What the command has asked, for a person. */
  title: text(10_000),
  savedAt: text(),
  connection: text(10_000),
  cluster: record({ id: integer, revision: integer, raftTerm: integer, otherEntries: optional(integer) }),
  /** Any key of the cluster, because clusters that were set up alike have the same ID. */
  witness: optional(record({ key, expected: expectation })),
  isAtomic: optional(flag),
  origin: oneOf('edited', 'copied'),
  newLeases: optional(list(record({ id: integer, seconds: count }), 1_000_000)),
});

const row = record({
  action: oneOf('create', 'overwrite', 'delete', 'move'),
  key,
  from: optional(key),
  /** Of `from`, if the key is moved. */
  expected: optional(expectation),
  value: optional(text(maxLine)),
  valueBase64: optional(text(maxLine)),
  /** The value, if it keeps secrets of the stored one. */
  parts: optional(list(part, maxLine)),
  /** The masked digest of what the parts result in. */
  digest: optional(text()),
  lease: optional(integer),
  /** Neighbors of one group are written together. */
  group: optional(count),
});

export type SavedState = ShapeType<typeof expectation>;
export type PlanHeader = ShapeType<typeof header>;
export type SavedRow = ShapeType<typeof row>;

/** Yields the bytes of a file. */
export async function* writePlanFile(
  fields: Omit<PlanHeader, 'etcdscopePlan'>,
  pages: AsyncIterable<readonly SavedRow[]>,
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  const write = (lines: readonly object[]) => {
    const bytes = bytesFromText(lines.map(line => `${JSON.stringify(line)}\n`).join(''));
    hash.update(bytes);
    return bytes;
  };
  yield write([{ etcdscopePlan: planVersion, ...fields }]);
  for await (const page of pages) {
    yield write(page);
  }
  yield bytesFromText(`${JSON.stringify({ end: hash.digest('hex') })}\n`);
}

interface Page {
  readonly header: PlanHeader;
  readonly rows: readonly SavedRow[];
  /** Of all lines up to the end of this page. */
  readonly digest: string;
}

export class PlanFile {
  private constructor(
    private readonly path: string,
    readonly header: PlanHeader,
    private readonly digests: readonly string[],
  ) {}

  /** Reads a whole file, and checks it. @throws EtcdscopeError `plan.invalid`, `file.unreadable`. */
  static async open(path: string, options: CallOptions = {}): Promise<PlanFile> {
    const digests: string[] = [];
    let found: PlanHeader | undefined;
    for await (const page of readPages(path, options)) {
      found = page.header;
      digests.push(page.digest);
    }
    return new PlanFile(path, found as PlanHeader, digests);
  }

  /** Reads the rows again. @throws EtcdscopeError `plan.invalid` before the first row that has changed since. */
  async *pages(options: CallOptions = {}): AsyncGenerator<readonly SavedRow[]> {
    let index = 0;
    for await (const { rows, digest } of readPages(this.path, options)) {
      if (digest !== this.digests[index++]) {
        throw new EtcdscopeError('plan.invalid', { path: this.path, reason: 'changed' });
      }
      yield rows;
    }
  }
}

const rowsOfPage = 10_000;
const charactersOfPage = 8 * 1024 * 1024;

/** Yields at least one page. */
async function* readPages(path: string, { signal }: CallOptions): AsyncGenerator<Page> {
  const invalid = (reason: string, line?: number) => new EtcdscopeError('plan.invalid', { path, reason, line });
  const hash = createHash('sha256');
  let first: PlanHeader | undefined;
  let rows: SavedRow[] = [];
  let characters = 0;
  let number = 0;
  let isEnded = false;
  let damagedLine: number | undefined;
  for await (const line of readLines(path)) {
    throwIfAborted(signal);
    number++;
    if (line.trim() === '') {
      continue;
    }
    if (isEnded || damagedLine !== undefined) {
      throw invalid('damaged', damagedLine ?? number);
    }
    const value = tryParseJson(line);
    if (!first && isRecord(value) && typeof value.etcdscopePlan === 'number' && value.etcdscopePlan > planVersion) {
      throw invalid('newer');
    }
    if (!first && header(value) && value.etcdscopePlan === planVersion) {
      first = value;
    } else if (first && isRecord(value) && 'end' in value) {
      if (value.end !== hash.copy().digest('hex')) {
        throw invalid('edited');
      }
      isEnded = true;
    } else if (first && row(value) && isConsistent(value)) {
      const isSameGroup = value.group !== undefined && value.group === rows.at(-1)?.group;
      if ((rows.length >= rowsOfPage || characters > charactersOfPage) && !isSameGroup) {
        yield { header: first, rows, digest: hash.copy().digest('hex') };
        rows = [];
        characters = 0;
      }
      rows.push(value);
      characters += line.length;
    } else {
      // If no line follows, the file was cut off in this one.
      damagedLine = number;
    }
    hash.update(`${line}\n`);
  }
  if (!first || !isEnded) {
    throw invalid('cutOff');
  }
  yield { header: first, rows, digest: hash.digest('hex') };
}

function isConsistent({ action, from, expected, value, valueBase64, parts, digest }: SavedRow): boolean {
  const values = [value, valueBase64, parts].filter(each => each !== undefined).length;
  const isWritten = action === 'create' || action === 'overwrite';
  return (
    values === (isWritten ? 1 : 0) &&
    (from !== undefined) === (action === 'move') &&
    (expected === undefined) === (action === 'create') &&
    (parts === undefined || (action === 'overwrite' && digest !== undefined))
  );
}

/** Yields the lines without their endings, which git can have changed, and without a byte order mark. */
async function* readLines(path: string): AsyncGenerator<string> {
  const { handle } = await openRegularFile(path);
  let input: Readable | undefined;
  try {
    const { buffer: start } = await handle.read(Buffer.alloc(64), 0, 64, 0);
    // Any other file is refused before a line of it is read.
    if (!isPlanFile(start)) {
      throw new EtcdscopeError('plan.invalid', { path, reason: 'notPlan' });
    }
    const content = streamAsUtf8(start, handle.createReadStream({ start: 0, autoClose: false }));
    input = Readable.from(content, { objectMode: false });
    yield* createInterface({ input, crlfDelay: Infinity });
  } finally {
    // Otherwise, closing the file is an error of the stream, to which nobody listens any more.
    input?.destroy();
    await handle.close();
  }
}
