import assert from 'node:assert/strict';
import { selectRows } from '#core/why/internal/causes/causeTable';
import type { Dependent } from '#core/why/internal/dependencies';

describe('the causes of a symptom', () => {
  it('are the same for the old and the new wording of a volume that is attached to a different node', () => {
    const rowsFor = (words: string) => {
      const text = `FailedAttachVolume\n${words} for volume "pvc-1" Volume is already used by pod(s) web-1`;
      return selectRows({ symptom: 'configuration', text } as Dependent);
    };
    assert.deepEqual(rowsFor('Waiting for detach'), rowsFor('Multi-Attach error'));
    assert.ok(rowsFor('Waiting for detach').some(({ route }) => route[0] === 'conflictsWith'));
  });
});
