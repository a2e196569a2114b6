import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { savedWatch, watchOf } from '#vscode/watch/savedWatch';

// A restored cluster has more revisions than raft entries.
const history = { clusterId: 2n ** 64n - 1n, revision: 12n, raftTerm: 3n, otherEntries: -5n };
const last = { from: 'last', revision: 11n, history, omitsEvents: true } as const;

/** As VS Code stores it. */
const stored = (kept: unknown) => kept && JSON.parse(JSON.stringify(kept));

describe('what the tab of a watch keeps', () => {
  it('is its scope and where it continues, whatever bytes are in the key', () => {
    const key = Uint8Array.of(0x2f, 0, 0xff, 0x25, 0x2f, 0x2f);
    assert.deepEqual(watchOf(stored(savedWatch({ connectionId: 'a', key }, last))), {
      scope: { connectionId: 'a', key },
      start: last,
    });
    const everything = { connectionId: 'a', prefix: new Uint8Array(0) };
    for (const start of [
      { from: 'now' },
      { from: 'oldest' },
      { from: 'revision', revision: 2n ** 63n - 1n },
    ] as const) {
      assert.deepEqual(watchOf(stored(savedWatch(everything, start))), { scope: everything, start });
    }
  });

  it('is nothing if the key is too long to store', () => {
    const key = bytesFromText('k'.repeat(100_000));
    assert.equal(savedWatch({ connectionId: 'a', key }, last), undefined);
  });

  it('is refused if it is anything else', () => {
    const kept = stored(savedWatch({ connectionId: 'a', key: bytesFromText('/a') }, last));
    assert.ok(watchOf(kept));
    for (const hostile of [
      undefined,
      null,
      'text',
      [],
      { ...kept, connectionId: 1 },
      { ...kept, connectionId: 'a'.repeat(1000) },
      { ...kept, scope: 'all' },
      { ...kept, path: '/a/../b' },
      { ...kept, path: `/${'a'.repeat(1_000_000)}` },
      { ...kept, first: 'now' },
      { ...kept, last: { ...kept.last, revision: '-1' } },
      { ...kept, last: { ...kept.last, revision: 11 } },
      { ...kept, last: { ...kept.last, clusterId: '9'.repeat(1000) } },
    ]) {
      assert.equal(watchOf(hostile), undefined, JSON.stringify(hostile)?.slice(0, 200));
    }
  });
});
