import assert from 'node:assert/strict';
import {
  type BackupMoment,
  chooseParts,
  endStoreAt,
  listBackupParts,
  listLastBackupParts,
} from '#core/snapshot/backupParts';

describe('the parts of a store', () => {
  const ranges = [
    'Incr 3 5',
    'Incr 7 8',
    'Incr 9 10',
    'Full 0 10',
    'Incr 11 20',
    'Full 0 20',
    'Incr 21 30',
    'Incr 32 40',
    'Full 0 60',
  ];
  const nameOf = (range: string) => {
    const [kind, first = '', last = ''] = range.split(' ');
    return `${kind}-${first.padStart(8, '0')}-${last.padStart(8, '0')}-${ranges.indexOf(range)}`;
  };
  const parts = listBackupParts(ranges.map(nameOf).reverse());
  const partOf = (range: string) => parts.find(({ path }) => path === nameOf(range)) ?? assert.fail(range);
  const choose = (range: string) => chooseParts({ parts, end: partOf(range) });

  it('go back to the last full backup, also across a gap, and without one to the last gap', () => {
    assert.deepEqual(choose('Incr 32 40'), ['Full 0 20', 'Incr 21 30', 'Incr 32 40'].map(partOf));
    assert.deepEqual(choose('Incr 11 20'), ['Full 0 10', 'Incr 11 20'].map(partOf));
    assert.deepEqual(choose('Full 0 60'), [partOf('Full 0 60')]);
    assert.deepEqual(choose('Incr 9 10'), ['Incr 7 8', 'Incr 9 10'].map(partOf));
    assert.deepEqual(listLastBackupParts(parts), ['Incr 9 10', 'Incr 11 20', 'Incr 32 40', 'Full 0 60'].map(partOf));
  });

  it('end with the first one that reaches a moment, and that has a full backup before it', () => {
    const endAt = (moment: BackupMoment) => endStoreAt({ parts, end: partOf('Full 0 60') }, moment).end;
    assert.equal(endAt({ revision: 8n }), partOf('Full 0 10'));
    assert.equal(endAt({ revision: 25n }), partOf('Incr 21 30'));
    assert.equal(endAt({ revision: 99n }), partOf('Full 0 60'));
    assert.equal(endAt({ time: 5500 }), partOf('Incr 21 30'));
    assert.equal(endAt({ time: 7500 }), partOf('Incr 32 40'));
  });
});
