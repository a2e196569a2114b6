import assert from 'node:assert/strict';
import { type Restoration, restoreNotes } from '#capabilities/recovery/restore/restoreNotes';
import { bytesFromText } from '#core/base/bytes';
import type { KeyValue } from '#core/base/keyValue';
import { decodeValue } from '#core/values/decodeValue';

const key = bytesFromText('/registry/services/specs/shop/web');

function keyValue(value: string, lease = 0n): KeyValue {
  return { key, value: bytesFromText(value), createRevision: 1n, modRevision: 1n, version: 1n, lease };
}

function object(uid: string, more: object = {}): string {
  return JSON.stringify({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web', uid }, ...more });
}

function notes(from: KeyValue, current?: KeyValue, isKubernetes = true, fate?: Restoration['fate']): string {
  const decoded = decodeValue(key, from.value);
  const encryption = decoded.atRest && { encryption: decoded.atRest };
  return restoreNotes({ from, ...encryption, decoded, current, isKubernetes, fate }).join('\n');
}

describe('what to know before restoring a key', () => {
  it('says nothing of a plain key', () => {
    assert.equal(notes(keyValue('x'), keyValue('y'), false), '');
    assert.equal(notes(keyValue('x'), undefined, false), '');
  });

  it('tells what becomes of leases', () => {
    assert.match(notes(keyValue('x', 7n), undefined, false), /is restored without one/);
    assert.match(notes(keyValue('x'), keyValue('y', 7n), false), /loses its current lease/);
    assert.match(notes(keyValue('x', 7n), keyValue('y', 8n), false), /^The key keeps its lease/);
  });

  it('warns of values that need the same keys to be read', () => {
    const encrypted = keyValue('k8s:enc:aescbc:v1:key-a:0123456789abcdef0123456789abcdef');
    assert.match(notes(encrypted), /encrypted at rest by aescbc with the key "key-a" and is restored as it is/);
  });

  it('says last that a file may not have the last state', () => {
    const from = keyValue(object('one'));
    const decoded = decodeValue(key, from.value);
    const restoration = { from, decoded, current: undefined, isKubernetes: true };
    assert.match(restoreNotes({ ...restoration, isAfterEnd: true }).at(-1) ?? '', /later changes .* are lost/);
  });

  it('mentions owned objects and status only if there are any', () => {
    const gone = notes(keyValue(object('one', { status: {} })));
    assert.match(gone, /Objects that it owned are not restored/);
    assert.match(gone, /Its status is outdated/);
    assert.doesNotMatch(notes(keyValue('{"apiVersion":"v1","kind":"Secret","metadata":{"name":"web"}}')), /owned/);
    const same = notes(keyValue(object('one')), keyValue(object('one', { spec: {} })));
    assert.match(same, /bypassing the API server/);
    assert.doesNotMatch(same, /owned|status/);
  });

  it('says if the object gets a different uid than it had', () => {
    const from = keyValue(object('one'));
    const withUid = (former: string, current?: KeyValue) => {
      const uids = new Map([[former, 'two']]);
      return restoreNotes({ from, decoded: decodeValue(key, from.value), current, uids, isKubernetes: true }).join();
    };
    assert.match(withUid('one'), /gets a new uid.*other objects are not updated/);
    assert.match(withUid('one', keyValue(object('two'))), /keeps its current uid/);
    assert.doesNotMatch(withUid('that of its owner'), /uid/);
  });

  it('says what Kubernetes does with an object whose owner is gone, or that it creates itself', () => {
    assert.match(notes(keyValue(object('one')), undefined, true, 'ownerless'), /will delete it again/);
    assert.match(notes(keyValue(object('one')), undefined, true, 'recreated'), /controller creates a replacement/);
  });
});
