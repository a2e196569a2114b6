import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { keyText } from '#core/keyspace/keyText';
import { listLevel } from '#core/keyspace/listLevel';
import { listPageBefore } from '#core/keyspace/pageBefore';
import { MemoryReader } from '#test/support/memoryReader';
import { seededRandom } from '#test/support/seededRandom';

const delimiter = '/';

function numbered(count: number, name: (index: number) => string): readonly string[] {
  return Array.from({ length: count }, (_, index) => name(index));
}

describe('listPageBefore', () => {
  const random = seededRandom(19);
  const letters = 'abcdef0123456789-';
  const word = (length: number) => Array.from({ length }, () => random.pick([...letters])).join('');
  const levels: Readonly<Record<string, readonly string[]>> = {
    numbers: numbered(700, index => `p/key-${String(index).padStart(6, '0')}`),
    'random names': numbered(500, () => `p/${word(1 + random.below(12))}`),
    directories: numbered(700, index => `p/d${index % 90}/${index}`),
    'directories among keys': numbered(700, index => (index % 3 ? `p/k${index}` : `p/k${index % 100}/${word(3)}`)),
    'a large directory': [...numbered(500, index => `p/m/${index}`), 'p/a', 'p/b', 'p/y', 'p/z', 'p/'],
    'long names with one beginning': numbered(300, index => `p/${'common-beginning-'.repeat(9)}${word(8)}${index}`),
  };

  for (const [name, keys] of Object.entries(levels)) {
    it(`goes back through ${name} to the first child, leaving out none`, async () => {
      const reader = new MemoryReader(['o', ...keys, 'q/1']);
      const prefix = bytesFromText('p/');
      const { children: expected } = await listLevel(reader, prefix, { limit: 10_000 });
      for (const limit of [1, 7, 100]) {
        const found: string[] = [];
        let end: Uint8Array | undefined = bytesFromText('p/~');
        while (end) {
          const calls = reader.work.calls;
          const { children, start }: Awaited<ReturnType<typeof listPageBefore>> = await listPageBefore(
            reader,
            prefix,
            end,
            { delimiter, limit },
          );
          assert.ok(children.length > 0 && children.length <= limit, `${children.length} before ${keyText(end)}`);
          assert.ok(reader.work.calls - calls < 60, `${reader.work.calls - calls} calls`);
          found.unshift(...children.map(child => `${keyText(child.key)} ${child.count}`));
          end = start;
        }
        assert.deepEqual(
          found,
          expected.map(child => `${keyText(child.key)} ${child.count}`),
        );
      }
    });
  }

  it('has nothing before the first child', async () => {
    const reader = new MemoryReader(['p/1', 'p/2']);
    const { children, start } = await listPageBefore(reader, bytesFromText('p/'), bytesFromText('p/1'), {
      delimiter,
      limit: 5,
    });
    assert.deepEqual([children, start], [[], undefined]);
  });
});
