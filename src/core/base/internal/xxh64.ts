/**
 * XXH64 with the seed 0, the checksum of Zstandard (Cyan4973/xxHash, doc/xxhash_spec.md). No package fits: those in
 * WebAssembly load asynchronously, and xxhashjs does 6 MB in a second.
 */

import { emptyBytes, joinBytes } from '../bytes';

const prime1 = 0x9e3779b185ebca87n;
const prime2 = 0xc2b2ae3d27d4eb4fn;
const prime3 = 0x165667b19e3779f9n;
const prime4 = 0x85ebca77c2b2ae63n;
const prime5 = 0x27d4eb2f165667c5n;
const stripeBytes = 32;

export class Xxh64 {
  private readonly lanes = BigUint64Array.of(prime1 + prime2, prime2, 0n, -prime1);
  /** Less than a stripe. */
  private rest: Uint8Array = emptyBytes;
  private length = 0;

  update(bytes: Uint8Array): void {
    const all = joinBytes([this.rest, bytes]);
    const whole = all.length - (all.length % stripeBytes);
    // A DataView takes four times as long. Like the key index of a snapshot, this requires a little-endian processor.
    addStripes(this.lanes, new BigUint64Array(all.buffer, 0, whole / 8));
    this.rest = all.subarray(whole);
    this.length += bytes.length;
  }

  digest(): bigint {
    let hash = prime5;
    if (this.length >= stripeBytes) {
      const [a = 0n, b = 0n, c = 0n, d = 0n] = this.lanes;
      hash = rotate(a, 1n) + rotate(b, 7n) + rotate(c, 12n) + rotate(d, 18n);
      for (const lane of this.lanes) {
        hash = (hash ^ mix(lane)) * prime1 + prime4;
      }
    }
    hash += BigInt(this.length);
    let rest = Buffer.from(this.rest);
    for (; rest.length >= 8; rest = rest.subarray(8)) {
      hash = rotate(hash ^ mix(rest.readBigUInt64LE()), 27n) * prime1 + prime4;
    }
    if (rest.length >= 4) {
      hash = rotate(hash ^ (BigInt(rest.readUInt32LE()) * prime1), 23n) * prime2 + prime3;
      rest = rest.subarray(4);
    }
    for (const byte of rest) {
      hash = rotate(hash ^ (BigInt(byte) * prime5), 11n) * prime1;
    }
    hash = BigInt.asUintN(64, hash);
    hash = BigInt.asUintN(64, (hash ^ (hash >> 33n)) * prime2);
    hash = BigInt.asUintN(64, (hash ^ (hash >> 29n)) * prime3);
    return hash ^ (hash >> 32n);
  }
}

/** V8 uses machine words here only because each result is cut to 64 bits, and each shift is a constant. */
function addStripes(lanes: BigUint64Array, words: BigUint64Array): void {
  for (let at = 0; at < words.length; at++) {
    const sum = BigInt.asUintN(64, (lanes[at & 3] as bigint) + (words[at] as bigint) * prime2);
    lanes[at & 3] = BigInt.asUintN(64, BigInt.asUintN(64, (sum << 31n) | (sum >> 33n)) * prime1);
  }
}

function mix(word: bigint): bigint {
  return rotate(word * prime2, 31n) * prime1;
}

function rotate(value: bigint, bits: bigint): bigint {
  const word = BigInt.asUintN(64, value);
  return BigInt.asUintN(64, (word << bits) | (word >> (64n - bits)));
}
