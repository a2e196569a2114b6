import assert from 'node:assert/strict';
import type { Source } from '#capabilities/source';
import { isPartlyReadable } from '#capabilities/sourceGaps';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';

describe('a prefix for a user with limited permissions', () => {
  it('is partly readable unless a permission covers all of it', () => {
    const source = { readable: { knownParts: [prefixRange(bytesFromText('/shop/qa/'))] } } as unknown as Source;
    const prefixes = ['', '/shop/', '/shop/qa', '/shop/qa/', '/shop/qa/db/', '/team/'];
    assert.deepEqual(
      prefixes.filter(prefix => !isPartlyReadable(source, bytesFromText(prefix))),
      ['/shop/qa/', '/shop/qa/db/'],
    );
  });
});
