import assert from 'node:assert/strict';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { delimitersFrom, parentByDelimiter, withoutDelimiter } from '#core/keyspace/delimiters';
import { listLevel } from '#core/keyspace/listLevel';
import { MemoryReader } from '#test/support/memoryReader';

const text = (bytes: Uint8Array) => Buffer.from(bytes).toString();

describe('delimiters', () => {
  it('are one, or several between spaces', () => {
    const read = (delimiter: string) => delimitersFrom(delimiter).map(text);
    assert.deepEqual(['/', '::', '/ :', ' ', ''].map(read), [['/'], ['::'], ['/', ':'], [' '], []]);
  });

  it('find the prefix up to the last delimiter that something follows', () => {
    const parent = (key: string, delimiter = '/') =>
      text(parentByDelimiter(bytesFromText(key), delimitersFrom(delimiter)));
    assert.deepEqual(
      ['/a/b', '/a', 'a', '/a/', '/a//', '/', '', 'a/b/c'].map(key => parent(key)),
      ['/a/', '/', '', '/', '/a/', '', '', 'a/b/'],
    );
    assert.equal(parent('a::b::c', '::'), 'a::b::');
    assert.equal(parent('/a/b:c', '/ :'), '/a/b:');
    assert.equal(parent('/a/b', ''), '');
  });

  it('are all removed from the end', () => {
    const without = (prefix: string) => text(withoutDelimiter(bytesFromText(prefix), delimitersFrom('/ ::')));
    assert.deepEqual(['a/', 'a::', 'a:', 'a'].map(without), ['a', 'a', 'a:', 'a']);
  });

  it('make different directories of the same level', async () => {
    const reader = new MemoryReader(['app', 'app/web', 'app:db/1', 'app:db/2', 'app:x', 'b:1']);
    const level = async (prefix: Uint8Array) =>
      (await listLevel(reader, prefix, { delimiter: '/ :' })).children.map(({ key, count }) => `${text(key)} ${count}`);
    assert.deepEqual(await level(emptyBytes), ['app 1', 'app/ 1', 'app: 3', 'b: 1']);
    assert.deepEqual(await level(bytesFromText('app:')), ['app:db/ 2', 'app:x 1']);
  });
});
