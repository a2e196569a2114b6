import assert from 'node:assert/strict';
import { type ListedComparison, listComparison } from '#capabilities/recovery/compare/compareSources';
import type { ComparisonRequest } from '#capabilities/recovery/compare/comparisonRequest';
import { differenceLines, maxListed } from '#capabilities/recovery/compare/differenceList';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import type { EtcdscopeError } from '#core/base/errors';
import { plainCodec } from '#core/writes/valueCodec';
import { MemoryReader } from '#test/support/memoryReader';
import { readerSource } from '#test/support/sources';

function comparing(left: MemoryReader, right: MemoryReader, request: Partial<ComparisonRequest> = {}) {
  const whole = { left: { connectionId: 'left' }, right: { connectionId: 'right' }, prefix: emptyBytes, ...request };
  const side = (reader: MemoryReader, id: string) => ({
    source: readerSource(reader, { id, name: id, endpoints: [] }),
    codec: plainCodec,
  });
  return listComparison({ left: side(left, 'left'), right: side(right, 'right') }, whole, {});
}

function letters({ listed }: ListedComparison): readonly string[] {
  return listed.map(({ kind, key }) => `${kind} ${Buffer.from(key)}`);
}

const value = bytesFromText;

describe('a comparison', () => {
  it('runs, and says at which revisions', async () => {
    const left = new MemoryReader(['a', 'b']);
    const right = new MemoryReader(['b', 'c']);
    const comparison = await comparing(left, right);
    assert.deepEqual(letters(comparison), ['deleted a', 'created c']);
    assert.deepEqual([comparison.progress?.leftRevision, comparison.progress?.rightRevision], [2n, 2n]);
    assert.deepEqual(
      comparison.listed.map(({ leftRevision, rightRevision }) => [leftRevision, rightRevision]),
      [
        [2n, 2n],
        [2n, 2n],
      ],
    );
  });

  it('does not list restored objects that are the same except for new uids', async () => {
    const left = new MemoryReader();
    const right = new MemoryReader();
    const object = (digit: string, data: string) =>
      value(
        JSON.stringify({
          kind: 'ConfigMap',
          apiVersion: 'v1',
          metadata: { uid: `${digit.repeat(8)}-1111-4111-8111-${digit.repeat(12)}` },
          data,
        }),
      );
    const key = (name: string) => `/registry/configmaps/shop/${name}`;
    left.put([key('restored'), object('a', '1')], [key('changed'), object('a', '1')]);
    right.put(['earlier']);
    right.put([key('restored'), object('b', '1')], [key('changed'), object('b', '2')]);
    const comparison = await comparing(left, right, { prefix: value('/registry/') });
    assert.deepEqual(letters(comparison), [`changed ${key('changed')}`]);
    assert.equal(comparison.restored, 1);
  });

  it('names the connection that a failure is about', async () => {
    const left = new MemoryReader(['a']);
    const right = new MemoryReader(['a']);
    await assert.rejects(
      comparing(left, right, { left: { connectionId: 'left', revision: 99n } }),
      (error: EtcdscopeError) => error.code === 'revision.future' && error.facts.connectionId === 'left',
    );
  });

  it('keeps so many differences and counts the others', async () => {
    const left = new MemoryReader(Array.from({ length: maxListed + 5 }, (_, index) => `/k/${index}`));
    const { listed, unlisted } = await comparing(left, new MemoryReader());
    assert.deepEqual([listed.length, unlisted], [maxListed, 5]);
  });

  it('is exported as lines of keys, kinds and revisions, without any value', async () => {
    const left = new MemoryReader();
    const right = new MemoryReader();
    left.put(['text', value('secret-left')], [Uint8Array.of(0xff), value('secret-binary')]);
    right.put(['text', value('secret-right')]);
    const comparison = await comparing(left, right);
    const text = differenceLines(comparison.listed);
    assert.doesNotMatch(text, /secret/);
    const revisions = { createRevision: '2', modRevision: '2', version: '1' };
    assert.deepEqual(
      text
        .trim()
        .split('\n')
        .map(line => JSON.parse(line)),
      [
        { kind: 'changed', key: 'text', left: revisions, right: revisions },
        { kind: 'deleted', key: '\\xff', keyBase64: '/w==', left: revisions },
      ],
    );
  });

  it('pairs the keys of two prefixes', async () => {
    const store = new MemoryReader();
    store.put(['/shop/staging/a', value('1')], ['/shop/staging/b', value('1')], ['/shop/a', value('2')]);
    const place = { connectionId: 'left' };
    const prefixes = { prefix: value('/shop/'), leftPrefix: value('/shop/staging/') };
    const comparison = await comparing(store, store, { left: place, right: place, ...prefixes });
    // The keys of staging are also below `/shop/`, and are no differences there.
    assert.deepEqual(letters(comparison), ['changed /shop/a', 'deleted /shop/b']);
    const leftKeys = () => comparison.listed.map(({ leftKey }) => String(leftKey && Buffer.from(leftKey)));
    assert.deepEqual(leftKeys(), ['/shop/staging/a', '/shop/staging/b']);
  });
});
