/** The keys of a span in little memory: what they begin with is stored once, and the rest in one array instead of an object for each. */
import { firstNotBefore } from '../../base/collections';
import { keyText } from '../keyText';
import type { Span } from '../partition';

/** What an inspection has learned from a value. It is kept in place of the value, so it must contain nothing secret. */
export interface Summary {
  /** The same number of them for each key. */
  readonly numbers: readonly number[];
  /** Stored once for all keys of a page that have it. Must not be a part of a longer string, which it would keep in memory. */
  readonly text: string;
}

export interface KeptKey {
  readonly key: Uint8Array;
  /** Absent if only keys are kept. */
  readonly summary?: Summary | undefined;
}

/** Lines, each with its line break, and the offset after each. */
interface Lines<Content> {
  readonly content: Content;
  readonly ends: Uint32Array;
}

/** Groups of texts. A key can only match if it contains a text of each group, ignoring case. A text has a slash only at its ends. */
export type Clues = readonly RegExp[];

const [lineBreak, slash, backslash] = [0x0a, 0x2f, 0x5c];
/** An estimate of what the objects of a page take. */
const ownBytes = 1000;

export class KeptPage {
  /** What all keys begin with, up to a slash and including it. */
  readonly directory: Uint8Array;
  /** What the page takes in memory. */
  readonly bytes: number;
  /** Each key from the last slash of the directory on, so that a clue is either in the directory or here. */
  private readonly rests: Lines<Buffer>;
  /** The rests as they are displayed, in lowercase; undefined if they are displayed as they are. */
  private readonly displayed: Lines<string> | undefined;
  private readonly texts: readonly string[];
  /** The index of the text of each summary, and then each of its numbers. */
  private readonly columns: readonly (Uint16Array | Float64Array)[];

  /** @param keys All keys of the span, in key order. They are copied. */
  constructor(
    readonly span: Span,
    keys: readonly KeptKey[],
  ) {
    this.directory = commonDirectory(keys[0]?.key, keys.at(-1)?.key);
    const { isPlain, ...rests } = restsOf(keys, this.omitted);
    this.rests = rests;
    this.displayed = isPlain ? undefined : displayedRests(keys, this.omitted);
    const texts = new Map<string, number>();
    const indexOf = (text: string) => texts.get(text) ?? texts.set(text, texts.size).size - 1;
    const summaries = keys[0]?.summary ? keys.map(({ summary }) => summary as Summary) : [];
    const numbers = (summaries[0]?.numbers ?? []).map((_, at) => summaries.map(each => each.numbers[at] as number));
    this.columns = summaries.length > 0 ? [summaries.map(({ text }) => indexOf(text)), ...numbers].map(columnOf) : [];
    this.texts = [...texts.keys()];
    const arrays = [this.directory, span.key, span.rangeEnd, rests.content, rests.ends, ...this.columns];
    this.bytes =
      ownBytes +
      arrays.reduce((sum, array) => sum + array.byteLength, 0) +
      [...this.texts, this.displayed?.content ?? ''].reduce((sum, text) => sum + 2 * text.length + 32, 0);
  }

  get count(): number {
    return this.rests.ends.length;
  }

  /** The number of bytes that the rests leave out. */
  private get omitted(): number {
    return Math.max(0, this.directory.length - 1);
  }

  keyAt(index: number): Uint8Array {
    const { content, ends } = this.rests;
    const key = new Uint8Array(this.omitted + (ends[index] as number) - (ends[index - 1] ?? 0) - 1);
    key.set(this.directory);
    key.set(content.subarray(ends[index - 1] ?? 0, (ends[index] as number) - 1), this.omitted);
    return key;
  }

  /** Returns all keys, which share their memory. */
  keys(): readonly KeptKey[] {
    const { directory, omitted, count } = this;
    const { content, ends } = this.rests;
    const memory = new Uint8Array(content.length + omitted * count);
    const keys: KeptKey[] = [];
    for (let index = 0, from = 0, to = 0; index < count; index++, from++) {
      const start = to;
      for (let at = 0; at < omitted; at++) {
        memory[to++] = directory[at] as number;
      }
      for (const end = (ends[index] as number) - 1; from < end; ) {
        memory[to++] = content[from++] as number;
      }
      keys.push({ key: new Uint8Array(memory.buffer, start, to - start), summary: this.summaryAt(index) });
    }
    return keys;
  }

  /** Yields the keys whose displayed text has all clues. The others are not even unpacked. */
  *keysWith(clues: Clues): Generator<Uint8Array> {
    const directory = keyText(this.directory).toLowerCase();
    const missing = clues.filter(clue => directory.search(clue) < 0);
    const { content, ends } = this.displayed ?? this.rests;
    const text = typeof content === 'string' ? content : missing.length > 0 ? content.toString('latin1') : '';
    // Each clue skips to the next line that has it, until all agree on one.
    for (let line = 0, turn = 0, agreeing = 0; line < this.count; turn++) {
      const clue = missing[turn % missing.length];
      if (clue) {
        clue.lastIndex = ends[line - 1] ?? 0;
        if (!clue.test(text)) {
          return;
        }
        const found = firstNotBefore(index => (ends[index] as number) < clue.lastIndex, this.count, line);
        agreeing = found === line ? agreeing + 1 : 1;
        line = found;
      }
      if (agreeing === missing.length) {
        yield this.keyAt(line++);
        agreeing = 0;
      }
    }
  }

  private summaryAt(index: number): Summary | undefined {
    const { columns } = this;
    const numbers: number[] = [];
    for (let at = 1; at < columns.length; at++) {
      numbers.push(columns[at]?.[index] as number);
    }
    return columns[0] && { numbers, text: this.texts[columns[0][index] as number] as string };
  }
}

/** Returns a group of {@link Clues}. @param texts In lowercase. */
export function clueOf(texts: readonly string[]): RegExp {
  // Only literal texts, so that the time is at most proportional to their length times that of the keys. No displayed key has a NUL.
  return new RegExp(texts.map(text => text.replaceAll(/[^\w\u0080-\uffff]/g, '\\$&')).join('|') || '\\0', 'gi');
}

function commonDirectory(first: Uint8Array = new Uint8Array(0), last: Uint8Array = first): Uint8Array {
  let end = 0;
  for (let at = 0; at < first.length && first[at] === last[at]; at++) {
    end = first[at] === slash ? at + 1 : end;
  }
  return new Uint8Array(first.subarray(0, end));
}

function restsOf(keys: readonly KeptKey[], omitted: number): Lines<Buffer> & { readonly isPlain: boolean } {
  const content = Buffer.alloc(keys.reduce((sum, { key }) => sum + key.length - omitted + 1, 0));
  const ends = new Uint32Array(keys.length);
  let isPlain = true;
  for (let index = 0, to = 0; index < keys.length; index++) {
    const { key } = keys[index] as KeptKey;
    for (let at = omitted; at < key.length; at++) {
      const byte = key[at] as number;
      isPlain &&= byte >= 0x20 && byte < 0x7f && byte !== backslash;
      content[to++] = byte;
    }
    content[to++] = lineBreak;
    ends[index] = to;
  }
  return { content, ends, isPlain };
}

function displayedRests(keys: readonly KeptKey[], omitted: number): Lines<string> {
  const lines = keys.map(({ key }) => `${keyText(key.subarray(omitted)).toLowerCase()}\n`);
  let end = 0;
  const ends = Uint32Array.from(lines, line => {
    end += line.length;
    return end;
  });
  return { content: lines.join(''), ends };
}

function columnOf(numbers: readonly number[]): Uint16Array | Float64Array {
  return numbers.every(number => number === (number & 0xffff)) ? new Uint16Array(numbers) : new Float64Array(numbers);
}
