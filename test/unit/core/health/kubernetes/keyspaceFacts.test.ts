import assert from 'node:assert/strict';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Deadline } from '#core/health/deadline';
import { sampleKeyspace } from '#core/health/internal/kubernetes/keyspaceFacts';
import { storedKeys } from '#test/support/kubernetesA';
import { MemoryReader } from '#test/support/memoryReader';

describe('the samples of a light health check', () => {
  it('take few calls, and few of them wait for each other', async () => {
    const reader = new MemoryReader();
    reader.put(...storedKeys().map(({ key, value }) => [key, value] as const));
    // All calls that are waiting get their answers together: that is one round.
    let rounds = 0;
    let round = undefined as Promise<void> | undefined;
    reader.beforeCall = () => {
      round ??= nextTurn().then(() => {
        round = undefined;
        rounds++;
      });
      return round;
    };
    const { search, valueSizes } = await sampleKeyspace(reader, new Deadline(3_600_000), undefined, {
      maxBytes: 256 * 1024,
    });
    assert.equal(valueSizes.value?.count, 707);
    const kubernetes = search.value?.kubernetes;
    assert.ok(kubernetes?.isComplete && kubernetes.resources.every(({ sampled }) => sampled > 0));
    assert.ok(rounds <= 15 && reader.work.calls <= 65, `${reader.work.calls} calls in ${rounds} rounds`);
  });
});
