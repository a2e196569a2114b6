import { randomFillSync } from 'node:crypto';
import { copiedInto } from '../../../base/collections';
import { EtcdscopeError } from '../../../base/errors';
import type { Page } from '../pages/boltPage';

/**
 * The maximum size of all keys together that can be addressed. A cluster of the largest size that etcd recommends has
 * well under a tenth of that.
 */
const maxKeyBytes = 2 ** 31;

/** The maximum share of occupied slots. More would make searches slow. */
const fullest = 0.5;

/**
 * The distinct keys of a file, numbered from 0 in order of insertion. All bytes are in one array with an open-addressed
 * hash table, so no object per key is created.
 */
export class KeyTable {
  count = 0;
  /** All keys, concatenated. */
  bytes: Uint8Array;
  private view: DataView;
  /** Key `n` is in `bytes` from `starts[n]` up to `starts[n + 1]`. */
  starts: Uint32Array;
  /** Two words per slot: a key's number plus 1, or 0 for a free slot; and the key's hash. */
  private slots: Int32Array;
  private readonly secret = randomFillSync(new Uint32Array(2));

  /** Reserves space for the given number of keys with the given total size. Both can be exceeded. */
  constructor(expectedKeys: number, expectedBytes: number) {
    this.bytes = new Uint8Array(expectedBytes);
    this.view = new DataView(this.bytes.buffer);
    this.starts = new Uint32Array(expectedKeys + 1);
    this.slots = new Int32Array(2 * slotsFor(expectedKeys));
  }

  get bytesUsed(): number {
    return this.starts[this.count] as number;
  }

  /** The number of keys for which there is space without enlarging the array. */
  get room(): number {
    return this.starts.length - 1;
  }

  /** Reserves space for the given number of keys with the given total size. */
  reserve(keys: number, bytes: number): void {
    if (keys > this.room) {
      this.starts = copiedInto(this.starts, new Uint32Array(keys + 1));
    }
    if (bytes > this.bytes.length) {
      this.bytes = copiedInto(this.bytes, new Uint8Array(Math.min(maxKeyBytes, bytes)));
      this.view = new DataView(this.bytes.buffer);
    }
    if (keys > (this.slots.length / 2) * fullest) {
      this.setSlots(keys);
    }
  }

  /**
   * Returns the number of the key between `start` and `end`. Adds the key if it is new.
   * @throws EtcdscopeError `snapshot.tooLarge`.
   */
  numberOf({ bytes, view }: Pick<Page, 'bytes' | 'view'>, start: number, end: number): number {
    if (this.count === this.room) {
      this.reserve(Math.ceil(this.count * 1.3) + 1024, 0);
    }
    const hash = this.hashOf(bytes, start, end);
    const slot = this.slotOf(hash, view, start, end);
    const { slots } = this;
    if (slots[slot] !== 0) {
      return (slots[slot] as number) - 1;
    }
    this.append(bytes, start, end);
    slots[slot] = this.count;
    slots[slot + 1] = hash;
    if (this.count > (slots.length / 2) * fullest) {
      this.setSlots(this.count * 2);
    }
    return this.count - 1;
  }

  /** Returns the number of the key between `start` and `end`, or -1 if it is not here. */
  find({ bytes, view }: Pick<Page, 'bytes' | 'view'>, start: number, end: number): number {
    return (this.slots[this.slotOf(this.hashOf(bytes, start, end), view, start, end)] as number) - 1;
  }

  private hashOf(bytes: Uint8Array, start: number, end: number): number {
    return keyHash(bytes, start, end, this.secret[0] as number, this.secret[1] as number);
  }

  /** Returns the slot of a key, or the free one where it belongs. */
  private slotOf(hash: number, view: DataView, start: number, end: number): number {
    const { slots } = this;
    const mask = slots.length - 1;
    let slot = (hash << 1) & mask;
    for (let entry = slots[slot] as number; entry !== 0; entry = slots[slot] as number) {
      if (slots[slot + 1] === hash && this.isKey(entry - 1, view, start, end)) {
        break;
      }
      slot = (slot + 2) & mask;
    }
    return slot;
  }

  /** Returns true if key `number` equals the one in `source` from `start` to `end`. */
  isKey(number: number, source: DataView, start: number, end: number): boolean {
    const own = this.starts[number] as number;
    return (this.starts[number + 1] as number) - own === end - start && isEqual(this.view, own, source, start, end);
  }

  private append(source: Uint8Array, start: number, end: number): void {
    const at = this.starts[this.count] as number;
    const after = at + end - start;
    if (after > this.bytes.length) {
      this.enlargeBytes(after);
    }
    const { bytes } = this;
    for (let from = start, to = at; from < end; from++, to++) {
      bytes[to] = source[from] as number;
    }
    this.count++;
    this.starts[this.count] = after;
  }

  private enlargeBytes(needed: number): void {
    if (needed > maxKeyBytes) {
      throw new EtcdscopeError('snapshot.tooLarge', { keys: this.count, limit: maxKeyBytes });
    }
    this.reserve(0, Math.ceil(needed * 1.3) + 65_536);
  }

  private setSlots(keys: number): void {
    const before = this.slots;
    const slots = new Int32Array(2 * slotsFor(keys));
    const mask = slots.length - 1;
    for (let at = 0; at < before.length; at += 2) {
      if (before[at] === 0) {
        continue;
      }
      let slot = ((before[at + 1] as number) << 1) & mask;
      while (slots[slot] !== 0) {
        slot = (slot + 2) & mask;
      }
      slots[slot] = before[at] as number;
      slots[slot + 1] = before[at + 1] as number;
    }
    this.slots = slots;
  }
}

function slotsFor(keys: number): number {
  return 2 ** Math.ceil(Math.log2(Math.max(16, keys / fullest)));
}

/**
 * Compares four bytes at a time; the last step can overlap the one before. Begins with the end, because keys of the
 * same length usually differ there.
 */
function isEqual(a: DataView, aStart: number, b: DataView, start: number, end: number): boolean {
  const last = end - start - 4;
  if (last < 0) {
    for (let at = 0; at < end - start; at++) {
      if (a.getUint8(aStart + at) !== b.getUint8(start + at)) {
        return false;
      }
    }
    return true;
  }
  if (a.getInt32(aStart + last) !== b.getInt32(start + last)) {
    return false;
  }
  for (let at = 0; at < last; at += 4) {
    if (a.getInt32(aStart + at) !== b.getInt32(start + at)) {
      return false;
    }
  }
  return true;
}

/**
 * Computes HalfSipHash-1-3 (Aumasson and Bernstein) with a signed 32-bit result. Random keys prevent a crafted file
 * from putting all its keys into the same slot.
 */
export function keyHash(bytes: Uint8Array, start: number, end: number, key0: number, key1: number): number {
  let a = key0 | 0;
  let b = key1 | 0;
  let c = key0 ^ 0x6c796765;
  let d = key1 ^ 0x74656462;
  const wholeEnd = start + ((end - start) & ~3);
  let word = 0;
  // After the whole words, one round processes the remaining bytes and the length, and three more finalize the hash.
  for (let at = start, turnsLeft = 4; turnsLeft > 0; at += 4) {
    if (at < wholeEnd) {
      word =
        (bytes[at] as number) |
        ((bytes[at + 1] as number) << 8) |
        ((bytes[at + 2] as number) << 16) |
        ((bytes[at + 3] as number) << 24);
    } else {
      turnsLeft--;
      word = turnsLeft === 3 ? lastWord(bytes, wholeEnd, end, end - start) : 0;
      if (turnsLeft === 2) {
        c ^= 0xff;
      }
    }
    d ^= word;
    a = (a + b) | 0;
    b = ((b << 5) | (b >>> 27)) ^ a;
    a = (a << 16) | (a >>> 16);
    c = (c + d) | 0;
    d = ((d << 8) | (d >>> 24)) ^ c;
    a = (a + d) | 0;
    d = ((d << 7) | (d >>> 25)) ^ a;
    c = (c + b) | 0;
    b = ((b << 13) | (b >>> 19)) ^ c;
    c = (c << 16) | (c >>> 16);
    a ^= word;
  }
  return b ^ d;
}

function lastWord(bytes: Uint8Array, start: number, end: number, length: number): number {
  let word = length << 24;
  for (let at = start; at < end; at++) {
    word |= (bytes[at] as number) << (8 * (at - start));
  }
  return word;
}
