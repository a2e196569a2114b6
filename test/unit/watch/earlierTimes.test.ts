import assert from 'node:assert/strict';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import { EarlierTimes } from '#vscode/watch/earlierTimes';

const revisions = Array.from({ length: 64 }, (_, index) => BigInt(index + 1));

/** Draws the same rows again whenever a time becomes known, as the panel does. */
function settled(timeOf: (revision: bigint) => RevisionTimeSpan) {
  return new Promise<{ readonly texts: readonly unknown[]; readonly reads: number }>(resolve => {
    let reads = 0;
    const draw = () => {
      const texts = [...times.textsOf(revisions).values()];
      if (!texts.includes(undefined)) {
        resolve({ texts, reads });
      }
    };
    const times = new EarlierTimes(async revision => {
      reads++;
      return timeOf(revision);
    }, draw);
    draw();
  });
}

describe('the times of events from history', () => {
  it('are found for each row, with few reads', async () => {
    const timeOf = (revision: bigint) => {
      const time = new Date(2020, 0, 1, revision > 20n ? 11 : 10).getTime();
      return { from: time, to: time };
    };
    const { texts, reads } = await settled(timeOf);
    assert.deepEqual(
      texts,
      revisions.map(revision => (revision > 20n ? 'Jan 1, 11:00' : 'Jan 1, 10:00')),
    );
    assert.ok(reads <= 9, String(reads));
  });

  it('are not requested again after a failure', async () => {
    const { texts, reads } = await settled(() => assert.fail());
    assert.deepEqual([new Set(texts), reads], [new Set(['']), 2]);
  });
});
