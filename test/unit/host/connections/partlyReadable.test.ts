import assert from 'node:assert/strict';
import { bytesFromText } from '../../../../src/core/base/bytes';
import { prefixRange } from '../../../../src/core/base/keyValue';
import { isPartlyReadable } from '../../../../src/host/connections/partlyReadable';
import type { Services } from '../../../../src/host/services';

describe('a prefix for a user with limited permissions', () => {
  it('is partly readable unless a permission covers all of it', () => {
    const state = { kind: 'connected', readable: { knownParts: [prefixRange(bytesFromText('/shop/qa/'))] } };
    const services = { connections: { find: () => ({ state }) } } as unknown as Services;
    const prefixes = ['', '/shop/', '/shop/qa', '/shop/qa/', '/shop/qa/db/', '/team/'];
    assert.deepEqual(
      prefixes.filter(prefix => !isPartlyReadable(services, 'lab', bytesFromText(prefix))),
      ['/shop/qa/', '/shop/qa/db/'],
    );
  });
});
