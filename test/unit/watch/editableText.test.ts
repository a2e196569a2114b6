import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { detailsOfPlainKey } from '#capabilities/keys/shared/objectDetails';
import { bytesFromText } from '#core/base/bytes';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { seededRandom } from '#test/support/seededRandom';
import { editableText } from '#vscode/watch/editableText';

function stored(key: string, value: string | Uint8Array) {
  const bytes = typeof value === 'string' ? bytesFromText(value) : value;
  return { key: bytesFromText(key), value: bytes, createRevision: 1n, modRevision: 1n, version: 1n, lease: 0n };
}

describe('the value that fills the put bar', () => {
  it('is the whole text', () => {
    for (const text of ['', 'green', ' a\n\tb \n', '{"a": 1}', 'größe 日本 👩‍💻', 'a line\n'.repeat(5000)]) {
      assert.deepEqual(editableText(stored('/app/a', text), registryPrefixes), { text });
    }
  });

  it('is omitted with the reason', () => {
    const lines = 'a line\n'.repeat(100);
    for (const [key, value, obstacle] of [
      ['/registry/secrets/shop/db', 'text', 'object'],
      ['/app/a', '{"apiVersion":"v1","kind":"Pod"}', 'object'],
      ['/app/a', lines.repeat(100), 'tooLarge'],
      ['/app/a', 'a\r\nb', 'notPlainText'],
      ['/app/a', '\ufeff{"a":1}', 'notPlainText'],
      ['/app/a', 'a\0', 'notPlainText'],
      ['/app/a', 'a\u202eb', 'notPlainText'],
      ['/app/a', Uint8Array.of(0x61, 0xff), 'notPlainText'],
      ['/app/a', gzipSync(lines).toString('base64'), 'notPlainText'],
      ['/app/a', 'k8s:enc:aescbc:v1:key1:abcdefghijklmnop', 'notPlainText'],
      ['/app/db/password', 'hunter2', 'secret'],
      ['/app/a', `${lines}url: postgres://app:hunter2@db/app`, 'secret'],
      ['/app/a', '{"db":{"pass":"hunter2"}}', 'secret'],
      ['/app/a', `${lines}Zk3pQ9xLm2Vb7RtY8wNc4HsA`, 'secret'],
    ] as const) {
      assert.deepEqual(editableText(stored(key, value), registryPrefixes), { obstacle }, String(value).slice(-60));
    }
  });

  it('keeps its bytes in a text area, and is secret exactly if the tree hides it', () => {
    const random = seededRandom(120);
    const parts = [
      'on',
      ' ',
      'é',
      '=',
      '\n',
      '\r',
      '\0',
      '\ufeff',
      'token',
      'a://b:c1d2@e',
      'Zk3pQ9xLm2',
      'Vb7RtY8wNc',
    ];
    for (let round = 0; round < 5000; round++) {
      const text = Array.from({ length: 1 + random.below(4) }, () => random.pick(parts)).join('');
      const keyValue = stored(random.pick(['/app/mode', '/app/db_pass']), text);
      const content = editableText(keyValue, registryPrefixes);
      const isInTree = detailsOfPlainKey(keyValue, registryPrefixes)?.preview !== undefined;
      if ('text' in content) {
        assert.deepEqual(bytesFromText(content.text.replaceAll(/\r\n?/g, '\n')), keyValue.value);
        assert.ok(isInTree || !/^.+$/.test(text.trimEnd()), JSON.stringify(text));
      } else if (content.obstacle === 'secret') {
        assert.ok(!isInTree, JSON.stringify(text));
      }
    }
  });
});
