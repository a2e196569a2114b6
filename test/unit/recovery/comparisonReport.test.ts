import assert from 'node:assert/strict';
import { maxListed } from '#capabilities/recovery/compare/differenceList';
import { type DiffInput, diffCapability } from '#capabilities/recovery/index';
import { bytesFromText } from '#core/base/bytes';
import { textOfReport } from '#report/writers/reportText';
import { MemoryReader } from '#test/support/memoryReader';
import { runToAnswer } from '#test/support/runInTest';
import { readerSource } from '#test/support/sources';

const compare = (reader: MemoryReader, input: DiffInput) => runToAnswer(diffCapability, readerSource(reader), input);

function putAll(reader: MemoryReader, keys: readonly string[], value: string): string {
  return String(reader.put(...keys.map(key => [key, bytesFromText(value)] as const)));
}

function numbered(prefix: string, length: number): readonly string[] {
  return Array.from({ length }, (_, index) => `${prefix}${String(index).padStart(5, '0')}`);
}

describe('the report of a comparison', () => {
  it('reads the changed fields only of its rows', async () => {
    const reader = new MemoryReader();
    const keys = [...numbered('/a/', 30), ...numbered('/b/', 20)];
    const since = putAll(reader, keys, 'old');
    putAll(reader, keys, 'new');
    const first = await compare(reader, { since, limit: 5 });
    assert.equal(first.result.writes.size, 5);
    assert.match(textOfReport(first.report), /\/a\/ +30 changed.*\/a\/00000 +changed: .*old.* → .*new/s);
  });

  it('omits Events until they are asked for', async () => {
    const reader = new MemoryReader(['/a']);
    putAll(reader, ['/registry/events/shop/web.1'], 'event');
    const answer = await compare(reader, { since: '2' });
    assert.equal(answer.report.verdict.sentence, 'No differences');
    assert.equal((await compare(reader, { since: '2', all: true })).report.verdict.sentence, '1 created');
  });

  it('counts and pages beyond the differences that it keeps @slow', async () => {
    const reader = new MemoryReader(['/a']);
    putAll(reader, numbered('/many/', maxListed + 2), '');
    const { counts, keys, page } = JSON.parse(
      (await compare(reader, { since: '2', skip: maxListed + 1 })).write('json'),
    );
    assert.equal(counts.created, maxListed + 2);
    assert.deepEqual(keys, [{ action: 'created', key: '/many/50001' }]);
    assert.deepEqual(page, { skip: maxListed + 1, total: maxListed + 2 });
  });

  it('is not good if neither of two prefixes has keys', async () => {
    const side = { connectionId: readerSource(new MemoryReader()).configuration.id };
    const request = { left: side, right: side, prefix: bytesFromText('/x/'), leftPrefix: bytesFromText('/y/') };
    const { level, sentence } = (await compare(new MemoryReader(['/a']), { request })).report.verdict;
    assert.deepEqual([level, sentence], ['information', 'Neither side has any keys to compare.']);
  });
});
