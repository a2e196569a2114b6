import assert from 'node:assert/strict';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { type KeyRange, prefixRange } from '#core/base/keyRange';
import { keyText } from '#core/keyspace/keyText';
import { isReadable, readablePrefixes } from '#core/keyspace/readableKeyspace';
import { unitedSpans } from '#core/keyspace/spans';

const prefix = (text: string): KeyRange => prefixRange(bytesFromText(text));
const key = (text: string): KeyRange => ({ key: bytesFromText(text) });
const everything = prefixRange(emptyBytes);

const texts = (ranges: readonly KeyRange[]) =>
  ranges.map(range => `${keyText(range.key)}${range.rangeEnd === undefined ? '' : '*'}`);

describe('readable parts', () => {
  const parts = unitedSpans([prefix('/team/'), prefix('/app1'), prefix('/app2'), key('/version')]);

  it('have a range only if they have all of it', () => {
    const readable = [prefix('/team/'), prefix('/team/web/'), key('/team/web'), key('/version'), prefix('/app1')];
    assert.deepEqual(
      readable.map(range => isReadable(range, parts)),
      readable.map(() => true),
    );
    const refused = [everything, prefix('/team'), prefix('/version'), prefix('/app'), key('/team')];
    assert.deepEqual(
      refused.map(range => isReadable(range, parts)),
      refused.map(() => false),
    );
  });

  it('are named by the keys and prefixes that they consist of', () => {
    assert.deepEqual(texts(readablePrefixes(everything, parts, 10)), ['/app1*', '/app2*', '/team/*', '/version']);
    assert.deepEqual(texts(readablePrefixes(prefix('/t'), parts, 10)), ['/team/*']);
    assert.deepEqual(texts(readablePrefixes(prefix('/other'), parts, 10)), []);
    assert.deepEqual(texts(readablePrefixes(everything, parts, 2)), ['/app1*', '/app2*']);
  });

  it('are named within the limit if they have no upper bound', () => {
    const open = unitedSpans([{ key: bytesFromText('x'), rangeEnd: everything.rangeEnd }]);
    assert.deepEqual(texts(readablePrefixes(everything, open, 3)), ['x*', 'y*', 'z*']);
    assert.equal(readablePrefixes(everything, open, 1000).length, 0x100 - 'x'.charCodeAt(0));
  });
});
