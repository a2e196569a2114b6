import assert from 'node:assert/strict';
import { isKubernetesObject } from '#capabilities/values/shared/documentFormat';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { hasWrongFieldType } from '#core/kubernetes/fieldTypes';
import { renderJson } from '#core/kubernetes/renderValue';
import { decodeValue } from '#core/values/decodeValue';
import { storedKeys } from '#test/support/kubernetesA';

describe('an object that is stored as JSON', () => {
  const isWrong = (object: unknown) =>
    hasWrongFieldType(decodeValue(emptyBytes, bytesFromText(JSON.stringify(object))));

  it('is accepted as a real API server prints it', () => {
    const objects = storedKeys()
      .map(({ key, value }) => decodeValue(key, value))
      .filter(isKubernetesObject);
    assert.ok(objects.length > 300);
    assert.deepEqual(
      objects.filter(each => isWrong(JSON.parse(renderJson(each)))).map(({ kind }) => kind),
      [],
    );
  });

  // kube-apiserver 1.34.3 returns an error for each of these.
  it('is refused with a field that Go cannot read', () => {
    for (const [apiVersion, kind, fields] of [
      ['v1', 'Secret', { data: { a: 'not base64' } }],
      ['v1', 'ConfigMap', { data: { a: 1 } }],
      ['v1', 'ConfigMap', { metadata: { creationTimestamp: '2026-01-01' } }],
      ['v1', 'Pod', { spec: { containers: [{ resources: { limits: { memory: '1GB' } } }] } }],
      ['apps/v1', 'Deployment', { spec: { replicas: 3_000_000_000 } }],
      ['coordination.k8s.io/v1', 'Lease', { spec: { renewTime: '2026-01-01T00:00:00Z' } }],
    ] as const) {
      assert.ok(isWrong({ apiVersion, kind, metadata: {}, ...fields }), JSON.stringify(fields));
    }
  });
});
