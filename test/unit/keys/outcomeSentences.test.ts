import assert from 'node:assert/strict';
import { outcomeSentences } from '#capabilities/keys/outcomeSentences';
import { bytesFromText } from '#core/base/bytes';
import type { AppliedChange } from '#core/writes/applyChanges';

const applied = (outcome: AppliedChange['outcome'], value?: Uint8Array): AppliedChange => ({
  change: { key: bytesFromText('/a'), lease: 0n, ...(value && { value }) },
  outcome,
});
const value = bytesFromText('1');

describe('the sentences about written keys', () => {
  it('begin with what is unknown, and do not count 0 written keys then', () => {
    const lost = [applied('unknown', value), applied('unknown', value)];
    const unknown = "It is unknown whether 2 keys were written, such as '/a'.";
    assert.deepEqual(outcomeSentences(lost, 2, 'Copied 0 of 2 keys.'), [unknown]);
    assert.deepEqual(outcomeSentences(lost, 9, 'Copied 0 of 9 keys.'), [unknown, 'The other keys are as they were.']);
    const some = [applied('done', value), ...lost];
    assert.deepEqual(outcomeSentences(some, 3, 'Copied 1 of 3 keys.'), [unknown, 'Copied 1 of 3 keys.']);
    assert.deepEqual(outcomeSentences([applied('unknown')], 1, ''), ["It is unknown whether '/a' was deleted."]);
  });

  it('count 0 keys if it is certain that none was written', () => {
    const [done, why] = outcomeSentences([applied('conflict', value)], 1, 'Copied 0 of 1 key.');
    assert.equal(done, 'Copied 0 of 1 key.');
    assert.match(why ?? '', /another client .*'\/a'/);
  });
});
