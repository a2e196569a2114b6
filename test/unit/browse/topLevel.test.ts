import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { type KeyRange, prefixRange } from '#core/base/keyRange';
import { keyText } from '#core/keyspace/keyText';
import { limitedReader } from '#core/keyspace/limitedReader';
import { unitedSpans } from '#core/keyspace/spans';
import { MemoryReader } from '#test/support/memoryReader';
import { listTopLevel } from '#vscode/browse/topLevel';

const under = (prefix: string): KeyRange => prefixRange(bytesFromText(prefix));
const only = (key: string): KeyRange => ({ key: bytesFromText(key) });

async function topLevel(keys: readonly string[], permitted: readonly KeyRange[], delimiter = '/'): Promise<string[]> {
  const parts = unitedSpans(permitted);
  const { children } = await listTopLevel(limitedReader(new MemoryReader(keys), parts), {
    delimiter,
    limit: 100,
    parts,
  });
  return children.map(({ name, key, count }) => `${name} ${keyText(key)} ${count}`);
}

describe('the first rows of a user with limited permissions', () => {
  const keys = ['/a/b/1', '/a/b/2', '/a/c/1', '/a/x', '/d/1', 'top'];

  it('are the permitted prefixes, even without keys, and the permitted keys that exist', async () => {
    assert.deepEqual(await topLevel(keys, [under('/a/b/'), under('/new/'), only('/a/x'), only('/a/y')]), [
      '/a/b /a/b/ 2',
      '/a/x /a/x 1',
      '/new /new/ 0',
    ]);
  });

  it('are the directories of prefixes and ranges that are none themselves', async () => {
    assert.deepEqual(await topLevel(keys, [under('/a/b'), { ...under('/a/c/1'), rangeEnd: bytesFromText('/a/d') }]), [
      '/a /a/ 3',
    ]);
    assert.deepEqual(await topLevel(keys, [under('/a/b/'), under('/a/x')]), ['/a /a/ 3']);
  });

  it('are those of the whole keyspace if a permission has no directory, or there are too many', async () => {
    assert.deepEqual(await topLevel(keys, [under('/d/'), under('t')]), ['/d /d/ 1', 'top top 1']);
    const many = Array.from({ length: 101 }, (_, index) => under(`/a/${index}/`));
    assert.deepEqual(await topLevel(keys, [...many, under('/a/b/')]), ['/a/b /a/b/ 2']);
  });

  it('are found among the permissions of a hostile server', async () => {
    const many = Array.from({ length: 10_000 }, (_, index) => under(`/a/${index}/`));
    assert.deepEqual(await topLevel(keys, [...many, under('/a/')]), ['/a /a/ 4']);
    assert.deepEqual(await topLevel(keys, [...many, under('/d/')]), ['/d /d/ 1']);
  });

  it('are keys where the list is flat', async () => {
    assert.deepEqual(await topLevel(keys, [under('/a/b/')], ''), ['/a/b/1 /a/b/1 1', '/a/b/2 /a/b/2 1']);
  });
});
