import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { findIncrements } from '../../../../src/core/snapshot';

describe('findIncrements', () => {
  it('goes back to the last full backup before an incremental one, and to no later one', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'etcdscope-increments-'));
    const ranges = [
      'Full 0 10',
      'Incr 11 20',
      'Full 0 20',
      'Incr 21 30',
      'Incr 31 40',
      'Full 0 40',
      'Incr 42 50',
      'Full 0 60',
    ];
    const nameOf = (range = '') => {
      const [kind, first, last] = range.split(' ');
      return `${kind}-${first?.padStart(8, '0')}-${last?.padStart(8, '0')}-1766380000`;
    };
    try {
      await Promise.all(ranges.map(range => writeFile(join(folder, nameOf(range)), '')));
      const found = async (range: string) => {
        const { full, increments = [] } = (await findIncrements(join(folder, nameOf(range)))) ?? {};
        return [full && basename(full), ...increments.map(path => basename(path))];
      };
      assert.deepEqual(await found('Incr 31 40'), ['Full 0 20', 'Incr 21 30', 'Incr 31 40'].map(nameOf));
      assert.deepEqual(await found('Incr 11 20'), ['Full 0 10', 'Incr 11 20'].map(nameOf));
      assert.deepEqual(await found('Incr 42 50'), [undefined, nameOf('Incr 42 50')]);
    } finally {
      await rm(folder, { recursive: true });
    }
  });
});
