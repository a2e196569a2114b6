import assert from 'node:assert/strict';
import { goodIfSeen, unconfirmed, type Verdict } from '#report/verdict';

describe('the verdict of a result that could not be renewed', () => {
  it('is never good, and stays as bad as it was', () => {
    const wording = { sentence: 'Sentence', detail: 'Detail' };
    const bad: Verdict = { ...wording, level: 'bad' };
    const verdicts = [true, false].map(isSeen => unconfirmed(goodIfSeen(isSeen, wording, bad)));
    assert.deepEqual(verdicts, [{ ...wording, level: 'information' }, bad]);
  });
});
