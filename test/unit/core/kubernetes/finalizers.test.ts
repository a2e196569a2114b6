import assert from 'node:assert/strict';
import type { JsonObject } from '#core/formats/json';
import { hasLostLastFinalizer, hasLostNamespaceFinalizer } from '#core/kubernetes/finalizers';

const deletionTimestamp = '2026-12-01T12:00:00Z';
const objectOf = (finalizers: readonly string[], metadata: JsonObject = { deletionTimestamp }): JsonObject => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { ...metadata, ...(finalizers.length > 0 && { finalizers }) },
  spec: { finalizers: ['has no meaning here'] },
});
const namespaceOf = (finalizers: readonly string[], ofSpec: readonly string[]): JsonObject => ({
  ...objectOf(finalizers),
  kind: 'Namespace',
  spec: ofSpec.length > 0 ? { finalizers: ofSpec } : {},
});

describe('kubernetes: finalizers that an edit removed', () => {
  it('are the last ones of an object that is being deleted', () => {
    assert.equal(hasLostLastFinalizer(objectOf(['a', 'b']), objectOf([])), true);
    assert.equal(hasLostLastFinalizer(objectOf(['a', 'b']), objectOf(['b'])), false);
    assert.equal(hasLostLastFinalizer(objectOf([]), objectOf([])), false);
    assert.equal(hasLostLastFinalizer(objectOf(['a'], {}), objectOf([], {})), false, 'nobody deletes it');
    assert.equal(hasLostLastFinalizer(undefined, objectOf([])), false);
    assert.equal(hasLostLastFinalizer(objectOf(['a']), undefined), false);
  });

  it('are not all that a Pod waits for while its containers stop', () => {
    const podOf = (finalizers: readonly string[], deletionGracePeriodSeconds: number) =>
      objectOf(finalizers, { deletionTimestamp, deletionGracePeriodSeconds });
    assert.equal(hasLostLastFinalizer(podOf(['a'], 30), podOf([], 30)), false);
    assert.equal(hasLostLastFinalizer(podOf(['a'], 0), podOf([], 0)), true);
  });

  it('can be in the specification of a namespace, which protects its objects', () => {
    const lost = (before: JsonObject, after: JsonObject) => [
      hasLostLastFinalizer(before, after),
      hasLostNamespaceFinalizer(before, after),
    ];
    assert.deepEqual(lost(namespaceOf([], ['kubernetes']), namespaceOf([], [])), [true, true]);
    assert.deepEqual(lost(namespaceOf(['a'], ['kubernetes']), namespaceOf(['a'], [])), [false, true]);
    assert.deepEqual(lost(namespaceOf(['a'], ['kubernetes']), namespaceOf([], ['kubernetes'])), [false, false]);
    assert.deepEqual(lost(namespaceOf(['a'], []), namespaceOf([], [])), [true, false]);
    assert.deepEqual(lost(objectOf(['a']), objectOf(['a'])), [false, false]);
  });
});
