import assert from 'node:assert/strict';
import { type ChangeExtent, textToType } from '#capabilities/typedConfirmation';
import { bytesFromText } from '#core/base/bytes';

describe('what must be typed before a change', () => {
  const typed = (extent: ChangeExtent, production = false) => textToType({ name: 'dev', production }, extent);

  it('is the name of a production connection, whatever changes', () => {
    assert.equal(typed({}, true), 'dev');
    assert.equal(typed({ existingKeys: 1 }, true), 'dev');
    assert.equal(typed({}), undefined);
  });

  it('is the name of any connection for more than ten existing keys, and for values of a different cluster', () => {
    assert.equal(typed({ existingKeys: 10 }), undefined);
    assert.equal(typed({ existingKeys: 11 }), 'dev');
    assert.equal(typed({ isFromOtherCluster: true }), 'dev');
  });

  it('is the prefix as it is shown to delete its keys, and the name to delete everything', () => {
    assert.equal(typed({ deletedPrefix: bytesFromText('/a/'), existingKeys: 10 }), undefined);
    assert.equal(typed({ deletedPrefix: Uint8Array.of(0x2f, 0xff), existingKeys: 11 }), '/\\xff');
    assert.equal(typed({ deletedPrefix: bytesFromText('/a/') }, true), '/a/');
    assert.equal(typed({ deletedPrefix: bytesFromText(''), existingKeys: 1 }), 'dev');
  });
});
