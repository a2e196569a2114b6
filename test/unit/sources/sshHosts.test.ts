import assert from 'node:assert/strict';
import { sourceWords } from '#capabilities/commandText';
import { parseEntry } from '#sources/settings/connectionEntry';
import { connectionsFileText, planImport } from '#sources/settings/connectionsFile';

const connection = { name: 'k0s', endpoints: ['https://127.0.0.1:2379'], ssh: ['cp1', 'cp2'] };
const parse = (ssh: unknown) => parseEntry({ ...connection, ssh }, 'entry');

describe('the hosts of a connection', () => {
  it('are a string or a list, without repetitions', () => {
    assert.equal(parse('cp1').fields?.ssh, 'cp1');
    assert.equal(parse(['cp1', 'cp1']).fields?.ssh, 'cp1');
    assert.deepEqual(parse(['cp2', 'cp1', 'cp2']).fields?.ssh, ['cp2', 'cp1']);
  });

  it('make the entry unusable if they are wrong, so that its endpoints are not dialed from here', () => {
    for (const ssh of [[], null, 1, [['cp1']], ['cp1', 2]]) {
      assert.equal(parse(ssh).fields, undefined, JSON.stringify(ssh));
    }
    assert.equal(parse(['cp1', 2]).remains?.ssh, 'cp1');
  });

  it('are exported, imported and copied as options', () => {
    assert.deepEqual(planImport(connectionsFileText([connection]), [])?.added, [connection]);
    const found = { ...connection, id: 'k0s', tls: { source: 'ssh' } } as const;
    assert.deepEqual(sourceWords(found, false), ['--ssh=cp1', '--ssh=cp2']);
  });
});
