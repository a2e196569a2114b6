import assert from 'node:assert/strict';
import { readValueRow } from '#capabilities/browse/shared/valueRows';
import { bytesFromText } from '#core/base/bytes';
import { searchValues } from '#core/inspection/searchValues';
import { keyText } from '#core/keyspace/keyText';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { parseFieldQuery } from '#core/values/valueQuery';
import { MemoryReader } from '#test/support/memoryReader';
import type { RowCells } from '#vscode/browse/table/rowCells';
import { parseRowFilter } from '#vscode/browse/table/rowFilter';

const values = {
  one: '{"priority":1,"status":0,"owner":"Ann Lee","db":{"host":"a"}}',
  two: '{"priority":2,"health_status":0,"db":{}}',
  ten: 'priority: 10\nowner: ann\ndb:\n  port: 1\n',
  'old/none': 'owner: bob\nteam: b\n',
  'backup/old/text': 'see priority=1',
};

function rowOf(name: string, text: string): RowCells {
  const stored = { key: bytesFromText(name), value: bytesFromText(text) };
  const keyValue = { ...stored, createRevision: 1n, modRevision: 1n, version: 1n, lease: 0n };
  return { name, cells: [name], tokens: '', value: readValueRow(keyValue, registryPrefixes) };
}

function filterNames(text: string, stored: Readonly<Record<string, string>> = values): string {
  const filter = parseRowFilter(text, false);
  assert.ok(typeof filter !== 'string', text);
  const rows = Object.entries(stored).map(([name, value]) => rowOf(name, value));
  return rows
    .filter(filter)
    .map(({ name }) => name)
    .sort()
    .join(' ');
}

async function searchNames(text: string): Promise<string> {
  const reader = new MemoryReader();
  reader.put(...Object.entries(values).map(([key, value]) => [key, bytesFromText(value)] as const));
  const names: string[] = [];
  for await (const { key } of searchValues(reader, parseFieldQuery(text) ?? assert.fail(text), {})) {
    names.push(keyText(key));
  }
  return names.join(' ');
}

describe('the filter of a table', () => {
  const conditions = {
    'priority=1': 'one',
    'priority = 2': 'two',
    'priority!=1': 'old/none ten two',
    'priority>2': 'ten',
    'priority <= 2': 'one two',
    'status=0': 'one',
    'owner=ann': 'ten',
    'owner = "Ann Lee"': 'one',
    'owner~ann': 'one ten',
    'host=a': '',
    'db.host != a': 'ten two',
    'db.host != null': 'one',
  };
  for (const [condition, names] of Object.entries(conditions)) {
    it(`selects the same keys as the search for ${condition}`, async () => {
      assert.deepEqual([filterNames(condition), await searchNames(condition)], [names, names]);
    });
  }

  it('combines conditions with texts and patterns', () => {
    assert.equal(filterNames('priority > 1 ann'), 'ten');
    assert.equal(filterNames('!priority=1 db'), 'ten two');
    assert.equal(filterNames('"see priority=1"'), 'backup/old/text');
    assert.equal(filterNames('old/*'), 'old/none');
    assert.equal(filterNames('heal*us'), 'two');
  });

  it('selects no row by a field that is hidden', () => {
    const stored = { db: '{"password":"hunter2-hunter2","port":1}' };
    const found = ['port=1', 'password!=hunter2-hunter2', '!password=x'].map(text => filterNames(text, stored));
    assert.deepEqual(found, ['db', '', '']);
  });

  it('says what is wrong with a condition or a selector', () => {
    assert.match(String(parseRowFilter('owner=a*', false)), /no wildcards/);
    assert.match(String(parseRowFilter('-l app=(', true)), /label selector is not valid/);
    assert.match(String(parseRowFilter('spec.replicas!=1', true)), /use Search Values/);
  });

  it('tests the labels of objects', () => {
    const row = { name: 'a', cells: ['Pending', '<none>'], tokens: '', labels: { app: 'web' } };
    const results = ['app = web', 'app=we', 'pending <none>'].map(text => {
      const filter = parseRowFilter(text, true);
      return typeof filter === 'string' ? filter : filter(row);
    });
    assert.deepEqual(results, [true, false, true]);
  });
});
