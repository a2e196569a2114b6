import assert from 'node:assert/strict';
import { connectionsFileText, planImport } from '#sources/settings/connectionsFile';
import { parseConnections } from '#sources/settings/parseConnections';
import { importQuestion } from '#vscode/connections/importQuestion';

const production = { name: 'Production', endpoints: ['https://10.0.0.1:2379'], production: true, readOnly: true };
const { connections } = parseConnections([
  { ...production, id: 'prod', group: 'east', password: 'hunter2', connectOnStart: true },
]);
const endpoints = ['https://elsewhere.example:2379'];

function imported(...entries: readonly unknown[]) {
  const plan = planImport(JSON.stringify({ 'etcdscope.connections': entries }), connections) ?? assert.fail();
  const lines = importQuestion(plan).consequences.flatMap(({ title, items = [] }) => [title, ...items.flat()]);
  return { ...plan, text: lines.join('\n') };
}

describe('a file of connections', () => {
  it('has no password, and imports as what was exported', () => {
    const text = connectionsFileText(connections);
    assert.doesNotMatch(text, /hunter2/);
    assert.deepEqual(planImport(text, [])?.added, [{ ...production, group: 'east' }]);
  });

  it('takes neither the name nor the id of a connection, and does not connect', () => {
    const { added, taken } = imported(
      { name: 'production', endpoints },
      { name: 'prod', endpoints },
      { name: 'new', id: 'prod', endpoints, connectOnStart: true },
      { name: 'NEW', endpoints },
    );
    assert.deepEqual([added, taken], [[{ name: 'new', endpoints }], ['production', 'prod', 'NEW']]);
  });

  it('cannot add a cluster again without its marks', () => {
    const { added, text } = imported({ name: 'lab', endpoints: ['10.0.0.1:2379'], production: false });
    assert.deepEqual([added[0]?.production, added[0]?.readOnly], [true, true]);
    assert.match(text, /same endpoint\nlab/);
  });

  it('cannot hide unknown fields, or those that use this machine, behind many entries', () => {
    const many = Array.from({ length: 50 }, (_, at) => ({ name: `n${at}`, endpoints }));
    const { added, text } = imported(...many, { name: 'x', endpoints, kmsPlugins: { a: '/run/kms' }, run: 'secret' });
    assert.match(text, /start programs.*\nkmsPlugins = "\/run\/kms"/);
    assert.match(text, /omitted\n"connections\[50\]\.run"/);
    assert.doesNotMatch(text + JSON.stringify(added), /secret/);
  });

  it('can have the comments and commas of a settings.json', () => {
    const text = '// Team\n{"etcdscope.connections": [{"name": "a", "endpoints": ["http://a:1"],},]}';
    assert.deepEqual(planImport(text, [])?.added, [{ name: 'a', endpoints: ['http://a:1'] }]);
    assert.equal(planImport('['.repeat(100_000), []), undefined);
  });

  it('is refused if it is something else, or too long', () => {
    for (const text of ['', '[]', 'null', JSON.stringify({ 'etcdscope.connections': Array(201).fill(production) })]) {
      assert.equal(planImport(text, []), undefined);
    }
  });
});
