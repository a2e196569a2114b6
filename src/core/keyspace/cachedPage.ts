/**
 * One page of keys in the cache.
 *
 * Stores the keys of a span compactly: their common directory once, and the rest of all keys in one array.
 */
import { firstNotBefore } from '../base/collections';
import { spellingsOf } from './keyPattern';
import type { Span } from './spans';

/** Lines that each end with a line break, and the end offset of each line. */
interface Lines<Content> {
  readonly content: Content;
  readonly ends: Uint32Array;
}

/**
 * Patterns that a key must all match, ignoring case. Each is a group of alternative texts, which have slashes only at
 * their ends.
 */
export type CachedClues = readonly RegExp[];

const lineBreak = 0x0a;
const slash = 0x2f;
const backslash = 0x5c;
/** The estimated overhead of a page, in bytes. */
const ownBytes = 1000;

export class CachedPage {
  /** The common prefix of all keys, up to and including its last slash. */
  readonly directory: Uint8Array;
  /** The estimated size of the page in memory. */
  readonly bytes: number;
  /**
   * The rest of each key, beginning with the last slash of the directory. A clue is therefore entirely in the directory
   * or entirely here.
   */
  private readonly rests: Lines<Buffer>;
  /** The rests as they are displayed, in lowercase; undefined if no key needs escapes. */
  private readonly displayed: Lines<string> | undefined;

  /** @param keys All keys of the span, in key order. They are copied. */
  constructor(
    readonly span: Span,
    keys: readonly Uint8Array[],
  ) {
    this.directory = commonDirectory(keys[0], keys.at(-1));
    const { isPlain, ...rests } = restsOf(keys, this.omitted);
    this.rests = rests;
    this.displayed = isPlain ? undefined : displayedRests(keys, this.omitted);
    const arrays = [this.directory, span.key, span.rangeEnd, rests.content, rests.ends];
    const displayedBytes = 2 * (this.displayed?.content.length ?? 0);
    this.bytes = ownBytes + displayedBytes + arrays.reduce((sum, array) => sum + array.byteLength, 0);
  }

  get count(): number {
    return this.rests.ends.length;
  }

  /** The number of leading bytes that are not stored in `rests`. */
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

  /** Returns all keys. They share one buffer. */
  keys(): readonly Uint8Array[] {
    const { directory, omitted, count } = this;
    const { content, ends } = this.rests;
    const memory = new Uint8Array(content.length + omitted * count);
    const keys: Uint8Array[] = [];
    for (let index = 0, from = 0, to = 0; index < count; index++, from++) {
      const start = to;
      for (let at = 0; at < omitted; at++) {
        memory[to++] = directory[at] as number;
      }
      for (const end = (ends[index] as number) - 1; from < end; ) {
        memory[to++] = content[from++] as number;
      }
      keys.push(new Uint8Array(memory.buffer, start, to - start));
    }
    return keys;
  }

  /** Yields the keys whose displayed text matches all clues. The other keys are not unpacked. */
  *keysWith(clues: CachedClues): Generator<Uint8Array> {
    const directory = spellingsOf(this.directory).join(' ').toLowerCase();
    const missing = clues.filter(clue => directory.search(clue) < 0);
    const { content, ends } = this.displayed ?? this.rests;
    let text = '';
    if (typeof content === 'string') {
      text = content;
    } else if (missing.length > 0) {
      text = content.toString('latin1');
    }
    // Finds the next key that contains all clues: the clues take turns to skip to their next match, until all match the
    // same line.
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
}

/**
 * Returns one of the {@link CachedClues}, which matches any of these texts.
 * @param texts In lowercase.
 */
export function clueOf(texts: readonly string[]): RegExp {
  // The texts are escaped, so the pattern cannot backtrack. Without texts it matches NUL, which no displayed key
  // contains.
  return new RegExp(texts.map(text => text.replaceAll(/[^\w\u0080-\uffff]/g, '\\$&')).join('|') || '\\0', 'gi');
}

function commonDirectory(first: Uint8Array = new Uint8Array(0), last: Uint8Array = first): Uint8Array {
  let end = 0;
  for (let at = 0; at < first.length && first[at] === last[at]; at++) {
    end = first[at] === slash ? at + 1 : end;
  }
  return new Uint8Array(first.subarray(0, end));
}

function restsOf(keys: readonly Uint8Array[], omitted: number): Lines<Buffer> & { readonly isPlain: boolean } {
  const content = Buffer.alloc(keys.reduce((sum, key) => sum + key.length - omitted + 1, 0));
  const ends = new Uint32Array(keys.length);
  let isPlain = true;
  for (let index = 0, to = 0; index < keys.length; index++) {
    const key = keys[index] as Uint8Array;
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

function displayedRests(keys: readonly Uint8Array[], omitted: number): Lines<string> {
  const lines = keys.map(key => `${spellingsOf(key.subarray(omitted)).join(' ').toLowerCase()}\n`);
  let end = 0;
  const ends = Uint32Array.from(lines, line => {
    end += line.length;
    return end;
  });
  return { content: lines.join(''), ends };
}
