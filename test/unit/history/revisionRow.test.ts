import assert from 'node:assert/strict';
import {
  isStatusRow,
  type RevisionRow,
  revisionRows,
  rowWords,
  type SourcedRevision,
} from '#capabilities/history/timeline/revisionRow';
import { orderTimes } from '#capabilities/history/timeline/revisionRowTimes';
import { bytesFromText } from '#core/base/bytes';
import type { KeyRevision } from '#core/keyspace/liveHistory';

const target = { connectionId: 'a', key: bytesFromText('/key') };

function written(type: KeyRevision['type'], modRevision: bigint, readRevision = modRevision): SourcedRevision {
  return { connectionId: 'a', type, modRevision, readRevision, createRevision: 1n, version: 1n, lease: 0n };
}

describe('the rows of a history', () => {
  it('are newest first, each with the value that it replaced', () => {
    const revisions = [written('put', 2n, 5n), written('put', 6n), written('delete', 8n), written('put', 9n)];
    const rows = revisionRows(target, revisions);
    assert.deepEqual(
      rows.map(({ written: { modRevision }, previous, revision }) => [modRevision, previous?.modRevision, revision]),
      [
        [9n, undefined, 9n],
        [8n, 6n, 8n],
        [6n, 2n, 6n],
        [2n, undefined, 5n],
      ],
    );
  });

  it('say that writes are missing between a deletion and a later change', () => {
    const [row = assert.fail()] = revisionRows(target, [
      written('delete', 8n),
      { ...written('put', 20n), version: 3n },
    ]);
    assert.match(rowWords(row), /writes are missing/);
  });
});

describe('what a row of the history shows', () => {
  const changeOf = (...paths: readonly string[]) =>
    ({
      what: 'fields',
      omitted: 0,
      fields: paths.map(path => ({ path, what: 'changed', before: 'a', after: 'b' }) as const),
    }) as const;

  it('is dimmed only for the status of a Kubernetes object', () => {
    const isDimmed = (kind: string | undefined, ...paths: readonly string[]) =>
      isStatusRow({ details: { kind, change: changeOf(...paths) } } as unknown as RevisionRow);
    assert.deepEqual(
      [
        isDimmed('Pod', 'status.phase'),
        isDimmed('Pod', 'status.phase', 'metadata.labels.a'),
        isDimmed(undefined, 'status'),
      ],
      [true, false, false],
    );
  });

  it('is no time before that of an earlier write, unless that is implausible', () => {
    const after = (time: number) => {
      const rows = [
        { time: { from: 1000, to: 1000 } },
        { details: { origin: { kind: 'writer', time } } },
      ] as RevisionRow[];
      orderTimes(rows);
      return rows[0]?.time?.from;
    };
    assert.deepEqual([500, 4000, 4_000_000].map(after), [1000, 4000, 1000]);
  });
});
