import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { isLeaseRenewal } from '#core/values/leaseRenewal';

/** Returns a protobuf field with a length, for lengths below 128. */
function field(number: number, content: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.from([(number << 3) + 2, content.length]), content]);
}

/** Returns a Lease as the API server stores it. */
function lease({ holder = 'node-1', renewed = 1, seconds = 40, label = 'a', kind = 'Lease' } = {}): Uint8Array {
  const spec = Buffer.concat(
    presentItems([
      holder !== '' && field(1, bytesFromText(holder)),
      Buffer.from([(2 << 3) + 0, seconds]),
      field(4, Buffer.from(renewed > 1 ? [(1 << 3) + 0, renewed] : [])),
    ]),
  );
  const metadata = Buffer.concat([
    field(1, bytesFromText('name')),
    Buffer.from([(7 << 3) + 0, renewed]),
    field(11, bytesFromText(label)),
  ]);
  const object = Buffer.concat([field(1, metadata), field(2, spec)]);
  const type = Buffer.concat([field(1, bytesFromText('coordination.k8s.io/v1')), field(2, bytesFromText(kind))]);
  return Buffer.concat([bytesFromText('k8s\0'), field(1, type), field(2, object)]);
}

describe('the renewal of a lease', () => {
  it('changes times only', () => {
    assert.equal(isLeaseRenewal(lease(), lease({ renewed: 2 })), true);
  });

  it('is no other change, and no second holder', () => {
    assert.equal(isLeaseRenewal(lease(), lease({ holder: 'node-2' })), false);
    assert.equal(isLeaseRenewal(lease(), lease({ seconds: 127 })), false);
    assert.equal(isLeaseRenewal(lease(), lease({ label: 'b' })), false);
    assert.equal(isLeaseRenewal(lease({ kind: 'Pod' }), lease({ kind: 'Pod', renewed: 2 })), false);
  });

  it('is also that of an API server, but not a change of its address', () => {
    const kind = 'Endpoints';
    assert.equal(isLeaseRenewal(lease({ kind, renewed: 2 }), lease({ kind, renewed: 2 })), true);
    assert.equal(isLeaseRenewal(lease({ kind }), lease({ kind, holder: '6.6.6.6' })), false);
  });

  it('is nothing that cannot be read', () => {
    const whole = lease();
    for (let length = 0; length < whole.length; length++) {
      isLeaseRenewal(whole.subarray(0, length), whole);
    }
    assert.equal(isLeaseRenewal(bytesFromText('{"kind":"Lease"}'), bytesFromText('{"kind":"Lease"}')), false);
  });
});
