import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { bytesFromText } from '#core/base/bytes';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { decodeContentInThread, renderInThread } from '#core/values/textThread';
import { decodeContent } from '#core/values/unpackValue';

const key = bytesFromText('/app/large');

describe('decodeContentInThread', function () {
  this.timeout(60_000);

  it('returns a small content with its object', async () => {
    const value = gzipSync('{"a":1}');
    assert.deepEqual(
      await decodeContentInThread(key, value, registryPrefixes),
      decodeContent(key, value, registryPrefixes),
    );
  });

  it('leaves the object of a large content in the thread, which can still render it', async () => {
    const list = Array.from({ length: 2000 }, () => ({ name: 'a'.repeat(1000) }));
    const text = JSON.stringify(list);
    const decoded = await decodeContentInThread(key, gzipSync(text), registryPrefixes);
    assert.deepEqual([decoded.format, decoded.layers, decoded.object], ['json', ['gzip'], {}]);
    assert.ok(decoded.text === text && Buffer.from(decoded.value).toString() === text);
    assert.deepEqual(JSON.parse(await renderInThread(decoded, 'json')), list);
  });

  it('reports a content that is too large for the thread, too', async () => {
    const { format, problem } = await decodeContentInThread(
      key,
      gzipSync(Buffer.alloc(17 * 1024 * 1024, 'a b')),
      registryPrefixes,
    );
    assert.deepEqual([format, problem?.code], ['binary', 'tooLarge']);
  });
});
