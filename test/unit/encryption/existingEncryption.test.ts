import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { bytesFromText, concatBytes } from '#core/base/bytes';
import { MemoryReader } from '#test/support/memoryReader';
import { containsEncrypted } from '#vscode/encryption/keyRollout/existingEncryption';

const plain = bytesFromText('{"kind":"Secret","apiVersion":"v1"}');
const encrypted = concatBytes(bytesFromText('k8s:enc:secretbox:v1:key1:'), new Uint8Array(randomBytes(200)));

describe('the search for encrypted objects', () => {
  const search = (reader: MemoryReader) => containsEncrypted(reader, new AbortController().signal);

  it('finds a single encrypted Secret among thousands, and any other resource', async () => {
    const reader = new MemoryReader();
    reader.put(
      ...Array.from({ length: 3000 }, (_, index) => [`/registry/secrets/shop/secret-${1000 + index}`, plain] as const),
    );
    assert.equal(await search(reader), false);
    reader.put(['/registry/secrets/shop/secret-2345', encrypted]);
    assert.equal(await search(reader), true);
    const other = new MemoryReader();
    other.put(['/kubernetes.io/configmaps/shop/web', encrypted]);
    assert.equal(await search(other), true);
  });

  it('finds none without Kubernetes', async () => {
    assert.equal(await search(new MemoryReader(['/app/config'])), false);
  });
});
