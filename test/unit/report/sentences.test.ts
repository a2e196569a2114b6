import assert from 'node:assert/strict';
import { sentencesOf, withoutPeriod } from '#report/sentences';

describe('the sentences of a text', () => {
  it('end with the period of their language', () => {
    const parts = (text: string) => sentencesOf(text).map(withoutPeriod);
    assert.deepEqual(parts('etcd 3.5 is down. Start it.'), ['etcd 3.5 is down', 'Start it']);
    assert.deepEqual(parts('一。二。 三。'), ['一', '二', '三']);
  });
});
