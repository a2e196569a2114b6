import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { detailsOfPlainKey } from '#capabilities/keys/shared/objectDetails';
import { type JsonValue, textAt } from '#core/formats/json';
import {
  type Cell,
  cellSortValue,
  cellText,
  compareSortValues,
  formatKubectlDuration,
} from '#core/kubernetes/tableCells';
import { runCommandLine } from '#test/support/commandLine';
import { readCells, recordedSnapshot, recordedTables } from '#test/support/kubectlTables';

describe('the tables of get', function () {
  this.timeout(30_000);
  const get = (...args: readonly string[]) => runCommandLine(['get', ...args, '--snapshot', recordedSnapshot]);

  for (const [request, lines] of Object.entries<string[]>(JSON.parse(readFileSync(recordedTables, 'utf8')))) {
    it(`equal what kubectl 1.34 printed for ${request}`, async () => {
      assert.deepEqual(readCells((await get(...request.split(' '))).stdout), readCells(lines.join('\n')));
    });
  }

  it('count ages from the time of the file', async () => {
    const { stdout, stderr } = await get('namespaces');
    assert.match(stdout, /^default +Active +\d+s$/m);
    assert.match(stderr, /Ages count from/);
  });

  it('round durations as kubectl does', () => {
    const seconds = [119, 120, 599, 10_799, 10_860, 172_799, 176_400, 691_200, 63_158_400];
    assert.equal(
      seconds.map(each => formatKubectlDuration(each * 1000)).join(' '),
      '119s 2m 9m59s 179m 3h1m 47h 2d1h 8d 2y1d',
    );
  });

  it('keep ages as times, which are sorted the same at any moment', () => {
    const sortTexts = (cells: readonly Cell[], now: number) =>
      [...cells]
        .sort((one, other) => compareSortValues(cellSortValue(one), cellSortValue(other)))
        .map(cell => cellText(cell, now));
    const restarts = ['12', { before: '3 (', time: 0, after: ' ago)' }, '0'];
    assert.deepEqual(sortTexts(restarts, 5000), ['0', '3 (5s ago)', '12']);
    const durations = [{ time: 0 }, '2m', { time: 4000 }, '', '90s'];
    assert.deepEqual(sortTexts(durations, 5000), ['', '90s', '2m', '1s', '5s']);
    assert.deepEqual(sortTexts(durations, 600_000), ['', '90s', '2m', '9m56s', '10m']);
  });

  it('select the same objects in a List, and refuse a selector that is not valid', async () => {
    const { stdout } = await get('pods', '-A', '-l', 'phase in (Failed, Other)', '-o', 'json');
    assert.deepEqual(
      JSON.parse(stdout).items.map((pod: JsonValue) => textAt(pod, 'metadata', 'name')),
      ['exited', 'half-failed'],
    );
    assert.equal((await get('pods', '-A', '-l', 'phase in (')).code, 2);
  });

  it('explain the bitmap of the node ports', async () => {
    assert.match((await get('/registry/ranges/servicenodeports')).stdout, /Allocated: 5\.\n# +30007, /);
  });
});

describe('the preview of a plain value', () => {
  const preview = (key: string, value: string) =>
    detailsOfPlainKey(
      { key: Buffer.from(key), value: Buffer.from(value), lease: 0n, version: 1n, createRevision: 1n, modRevision: 1n },
      new Set(),
    )?.preview;

  it('has a short text, unless the key or the text suggests a secret', () => {
    assert.equal(preview('/app/port', '8080\n'), '8080');
    assert.equal(preview('/app/password', 'abc'), undefined);
    for (const value of ['postgres://app:abc@db', '{"token":"abc"}', 'a\u001b[2J', 'a '.repeat(40)]) {
      assert.equal(preview('/app/setting', value), undefined, value);
    }
  });
});
