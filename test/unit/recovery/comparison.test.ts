import assert from 'node:assert/strict';
import type { ComparisonRequest } from '../../../src/capabilities/recovery/compare/comparisonRequest';
import { differenceLines } from '../../../src/capabilities/recovery/compare/differenceList';
import { bytesFromText, emptyBytes } from '../../../src/core/base/bytes';
import { prefixRange } from '../../../src/core/base/keyValue';
import { plainCodec } from '../../../src/core/writes/restoration/valueCodec';
import { Comparison } from '../../../src/vscode/recovery/compare/comparison';
import { MemoryReader } from '../../support/memoryReader';
import { readerSource } from '../../support/sources';

function comparing(left: MemoryReader, right: MemoryReader, request: Partial<ComparisonRequest> = {}): Comparison {
  const whole = { left: { connectionId: 'left' }, right: { connectionId: 'right' }, prefix: emptyBytes, ...request };
  return new Comparison(
    whole,
    async id => readerSource(id === 'left' ? left : right, { id, name: id, endpoints: [] }),
    { left: plainCodec, right: plainCodec },
  );
}

function letters({ list }: Comparison): readonly string[] {
  return list.listed.map(({ kind, key }) => `${kind} ${Buffer.from(key)}`);
}

const value = bytesFromText;

describe('a comparison', () => {
  it('runs, and says at which revisions', async () => {
    const [left, right] = [new MemoryReader(['a', 'b']), new MemoryReader(['b', 'c'])];
    const comparison = comparing(left, right);
    await comparison.run();
    assert.deepEqual(comparison.state, { kind: 'done' });
    assert.deepEqual(letters(comparison), ['deleted a', 'created c']);
    assert.deepEqual([comparison.revisionOf('left'), comparison.revisionOf('right')], [2n, 2n]);
    assert.deepEqual(
      comparison.list.listed.map(({ leftRevision, rightRevision }) => [leftRevision, rightRevision]),
      [
        [2n, 2n],
        [2n, 2n],
      ],
    );
  });

  it('follows one key that was written to', async () => {
    const [left, right] = [new MemoryReader(['a', 'b']), new MemoryReader(['b'])];
    const comparison = comparing(left, right);
    await comparison.run();
    right.put(['a']);
    await comparison.compareAgain(value('a'));
    assert.deepEqual(letters(comparison), []);
    const revision = right.put(['b', value('other')]);
    await comparison.compareAgain(value('b'));
    assert.deepEqual(letters(comparison), ['changed b']);
    assert.equal(comparison.list.listed[0]?.rightRevision, revision);
  });

  it('does not list restored objects that are the same except for new uids', async () => {
    const [left, right] = [new MemoryReader(), new MemoryReader()];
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
    const comparison = comparing(left, right, { prefix: value('/registry/') });
    await comparison.run();
    assert.deepEqual(letters(comparison), [`changed ${key('changed')}`]);
    assert.deepEqual([...comparison.list.restored], [key('restored')]);
    right.put([key('restored'), object('b', '3')]);
    await comparison.compareAgain(value(key('restored')));
    assert.deepEqual([letters(comparison).length, comparison.list.restored.size], [2, 0]);
    right.put([key('restored'), object('c', '1')]);
    await comparison.compareAgain(value(key('restored')));
    assert.deepEqual([letters(comparison).length, comparison.list.restored.size], [1, 1]);
  });

  it('shows the newest state of a key that was written to twice, and during the comparison', async () => {
    const [left, right] = [new MemoryReader(['a']), new MemoryReader(['a'])];
    const comparison = comparing(left, right);
    const running = comparison.run();
    right.put(['a', value('other')]);
    const during = comparison.compareAgain(value('a'));
    await Promise.all([running, during]);
    assert.deepEqual(letters(comparison), ['changed a']);

    // The first response is slower than the second.
    const range = right.range.bind(right);
    let reads = 0;
    right.range = async (...request) => {
      const result = await range(...request);
      for (let turn = reads++ === 0 ? 100 : 0; turn > 0; turn--) {
        await new Promise(resolve => setImmediate(resolve));
      }
      return result;
    };
    const first = comparison.compareAgain(value('a'));
    await new Promise(resolve => setImmediate(resolve));
    right.put(['a']);
    await Promise.all([first, comparison.compareAgain(value('a'))]);
    assert.deepEqual(letters(comparison), []);
  });

  it('knows which writes may make another result of it', () => {
    const store = new MemoryReader();
    const comparison = comparing(store, store, {
      left: { connectionId: 'left', revision: 1n },
      prefix: value('/registry/'),
    });
    const isTouched = (connectionId: string, key: string) => comparison.isTouchedBy({ connectionId, key: value(key) });
    assert.equal(isTouched('right', '/registry/a'), true);
    assert.equal(isTouched('right', 'a'), false);
    assert.equal(isTouched('left', '/registry/a'), false, 'a past revision does not change');
    assert.equal(isTouched('another', '/registry/a'), false);
    assert.equal(comparison.isTouchedBy({ connectionId: 'right', ...prefixRange(value('/')) }), true);
  });

  it('names the connection that a failure is about', async () => {
    const [left, right] = [new MemoryReader(['a']), new MemoryReader(['a'])];
    const comparison = comparing(left, right, { left: { connectionId: 'left', revision: 99n } });
    await comparison.run();
    const { state } = comparison;
    assert.ok(state.kind === 'failed');
    assert.deepEqual([state.error.code, state.error.facts.connectionId], ['revision.future', 'left']);
  });

  it('ends as cancelled, keeping what was found', async () => {
    const left = new MemoryReader(Array.from({ length: 20_000 }, (_, index) => `/k/${index}`));
    const comparison = comparing(left, new MemoryReader());
    comparison.onDidChange(() => comparison.cancel());
    await comparison.run();
    assert.deepEqual(comparison.state, { kind: 'cancelled' });
  });

  it('is exported as lines of keys, kinds and revisions, without any value', async () => {
    const [left, right] = [new MemoryReader(), new MemoryReader()];
    left.put(['text', value('secret-left')], [Uint8Array.of(0xff), value('secret-binary')]);
    right.put(['text', value('secret-right')]);
    const comparison = comparing(left, right);
    await comparison.run();
    const text = differenceLines(comparison.list.listed);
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

  it('pairs the keys of two prefixes, and follows writes on both sides', async () => {
    const store = new MemoryReader();
    store.put(['/shop/staging/a', value('1')], ['/shop/staging/b', value('1')], ['/shop/a', value('2')]);
    const place = { connectionId: 'left' };
    const prefixes = { prefix: value('/shop/'), leftPrefix: value('/shop/staging/') };
    const comparison = comparing(store, store, { left: place, right: place, ...prefixes });
    await comparison.run();
    // The keys of staging are also below `/shop/`, and are no differences there.
    assert.deepEqual(letters(comparison), ['changed /shop/a', 'deleted /shop/b']);
    const leftKeys = () => comparison.list.listed.map(({ leftKey }) => String(leftKey && Buffer.from(leftKey)));
    assert.deepEqual(leftKeys(), ['/shop/staging/a', '/shop/staging/b']);

    const touched = (key: string) =>
      comparison.keysTouchedBy({ connectionId: 'left', key: value(key) }).map(name => Buffer.from(name).toString());
    assert.deepEqual(touched('/shop/staging/b'), ['/shop/b']);
    assert.deepEqual(touched('/shop/b'), ['/shop/b']);
    assert.deepEqual(touched('/other'), []);
    store.put(['/shop/b', value('3')]);
    await comparison.compareAgain(value('/shop/b'));
    assert.deepEqual(letters(comparison), ['changed /shop/a', 'changed /shop/b']);
    assert.deepEqual(leftKeys(), ['/shop/staging/a', '/shop/staging/b']);
  });
});
