import assert from 'node:assert/strict';
import { bytesFromText, concatBytes } from '#core/base/bytes';
import { isReadableAtRest } from '#core/values/atRestLabel';
import { seededRandom } from '#test/support/seededRandom';

const random = seededRandom(7);
const ciphertext = (length: number) => random.bytes(length);
const labelled = (label: string, ...parts: readonly Uint8Array[]) => concatBytes(bytesFromText(label), ...parts);
const json = bytesFromText('{"kind":"Secret","apiVersion":"v1","data":{"password":"aHVudGVyMg=="}}');
const twoBytes = (length: number) => Uint8Array.of(length >> 8, length & 0xff);

describe('whether a value that is labeled as encrypted can be read by anyone', () => {
  it('finds text at any place behind the label', () => {
    for (const [before, after] of [
      [0, 0],
      [16, 0],
      [0, 300],
      [500, 70],
      [5000, 5000],
    ] as const) {
      for (const label of ['k8s:enc:aesgcm:v1:key:', 'k8s:enc:aescbc:v1:key:', 'k8s:enc:secretbox:v1:key:']) {
        const value = labelled(label, ciphertext(before), json, ciphertext(after));
        assert.ok(isReadableAtRest(value), `${label} ${before} ${after}`);
      }
    }
    const short = labelled('k8s:enc:aescbc:v1:key:', ciphertext(16), json.subarray(0, 32));
    assert.ok(isReadableAtRest(short), 'text of 32 bytes behind an initialization vector');
  });

  it('takes no ciphertext for text', () => {
    for (let length = 64; length < 20_000; length += 61) {
      assert.ok(!isReadableAtRest(labelled('k8s:enc:aesgcm:v1:key:', ciphertext(length))), String(length));
    }
  });

  it('permits a KMS plugin to use text for its encrypted key and its key id', () => {
    const vault = bytesFromText(`vault:v1:${'QUJD'.repeat(20)}`);
    assert.ok(!isReadableAtRest(labelled('k8s:enc:kms:v1:vault:', twoBytes(vault.length), vault, ciphertext(96))));
    assert.ok(isReadableAtRest(labelled('k8s:enc:kms:v1:vault:', twoBytes(vault.length), vault, json)));
    const field = (number: number, bytes: Uint8Array) =>
      concatBytes(Uint8Array.of((number << 3) | 2, (bytes.length & 0x7f) | 0x80, bytes.length >> 7), bytes);
    const keyId = bytesFromText(`projects/a/locations/b/keyRings/c/cryptoKeys/${'d'.repeat(60)}`);
    assert.ok(!isReadableAtRest(labelled('k8s:enc:kms:v2:cloud:', field(1, ciphertext(300)), field(2, keyId))));
    assert.ok(isReadableAtRest(labelled('k8s:enc:kms:v2:cloud:', field(1, json), field(2, keyId))));
  });
});
