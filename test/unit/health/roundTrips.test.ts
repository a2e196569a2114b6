import assert from 'node:assert/strict';
import { RoundTrips } from '#core/etcd/roundTrips';

describe('the round trip of a link', () => {
  it('does not include the time in which this process is busy', async () => {
    const roundTrips = new RoundTrips();
    await roundTrips.time('a', async () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30));
    assert.deepEqual([roundTrips.to('a'), roundTrips.to('b')], [5, 0]);
    assert.ok(roundTrips.isLowerBound('a'));
  });
});
