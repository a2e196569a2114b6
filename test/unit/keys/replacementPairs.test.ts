import assert from 'node:assert/strict';
import { parsePairs, suggestedPair } from '#vscode/keys/replacementPairs';

describe('the texts to replace in copied values', () => {
  const pairs = (input: string) => parsePairs(input)?.map(({ query, replacement }) => [query.text, replacement]);

  it('are read as pairs', () => {
    assert.deepEqual(pairs('staging → qa'), [['staging', 'qa']]);
    assert.deepEqual(pairs('staging->qa,  old.example => new.example ,'), [
      ['staging', 'qa'],
      ['old.example', 'new.example'],
    ]);
    assert.deepEqual(pairs('two words → other words, gone →'), [
      ['two words', 'other words'],
      ['gone', ''],
    ]);
    assert.deepEqual(pairs('"a, \\"b\\" → c" → " d "'), [['a, "b" → c', ' d ']]);
    assert.deepEqual(pairs('  '), []);
  });

  it('are refused if they are not complete', () => {
    for (const input of ['staging', '→ qa', 'a → b, c', '"a" b → c', 'a → "b" c']) {
      assert.equal(pairs(input), undefined, input);
    }
  });

  it('are suggested where two prefixes differ', () => {
    assert.equal(suggestedPair('/shop/staging/', '/shop/qa/'), 'staging → qa');
    assert.equal(suggestedPair('app:prod:db:', 'app:test:db:'), 'prod → test');
    assert.equal(suggestedPair('/shop/', '/shop/qa/'), '');
    assert.equal(suggestedPair('/a,b/', '/c/'), '');
  });
});
