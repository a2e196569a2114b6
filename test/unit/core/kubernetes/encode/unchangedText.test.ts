import assert from 'node:assert/strict';
import { emptyBytes, textFromBytes } from '#core/base/bytes';
import type { JsonObject } from '#core/formats/json';
import { writeYaml } from '#core/formats/writeYaml';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { encodeEdit, encodeNew } from '#core/kubernetes/encodeEdit';
import { encodeMessage } from '#core/kubernetes/internal/encode/encodeMessage';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { renderJson, renderYaml } from '#core/kubernetes/renderValue';
import { findKind } from '#core/kubernetes/schema';
import { decodeValue } from '#core/values/decodeValue';
import { storedKeys } from '#test/support/kubernetesA';
import { kubernetesTestData, newestTestData } from '#test/support/kubernetesTestData';

/** What a text cannot say, by key. */
const differences = new Map([
  ['/registry/deviceclasses/gpu.lab.example.com', 'has JSON within it whose keys are not sorted, as a text shows them'],
  ['/registry/leases/kube-system/kube-controller-manager', 'points to a zero time, which reads as null as none does'],
]);

/** Has a status since Kubernetes 1.37, which that release always writes. */
const changedKind = 'CSINode';

describe('kubernetes encode: a text that says the same', function () {
  this.timeout(10 * 60_000);

  it('gives the same bytes for every value of a real cluster @slow', () => {
    for (const { key, value } of storedKeys()) {
      const decoded = decodeValue(key, value);
      assert.equal(encodeEdit(decoded, renderYaml(decoded), 'yaml'), value);
      if (decoded.object !== undefined) {
        assertSame(decoded, textFromBytes(key) ?? '');
      }
    }
  });

  it("gives the same bytes for every object of Kubernetes' test data @slow", async function () {
    for (const [release, objects] of await kubernetesTestData(this)) {
      for (const { name, protobuf } of objects) {
        const decoded = decodeValue(emptyBytes, protobuf);
        if (decoded.object !== undefined) {
          assertSame(decoded, `${release} ${name}`, release === newestTestData);
        }
      }
    }
  });
});

describe('kubernetes encode: an object written from nothing', function () {
  this.timeout(10 * 60_000);

  it('has the bytes that a real API server wrote', () => {
    let compared = 0;
    for (const { key, value } of storedKeys()) {
      const decoded = decodeValue(key, value);
      const path = textFromBytes(key) ?? '';
      if (decoded.format === 'kubernetes-protobuf' && !differences.has(path) && decoded.kind !== changedKind) {
        assert.deepEqual(encodeNew(key, renderYaml(decoded), 'yaml', registryPrefixes), value, path);
        compared++;
      }
    }
    assert.equal(compared, 629);
  });

  it("has the bytes of Kubernetes' test data @slow", async function () {
    const releases = await kubernetesTestData(this);
    let compared = 0;
    for (const { name, protobuf } of releases.get(newestTestData) ?? []) {
      const { envelope, apiVersion = '', kind = '', object } = decodeValue(emptyBytes, protobuf);
      const type = findKind(apiVersion, kind);
      if (envelope && type) {
        const { start, end } = envelope;
        assert.deepEqual(encodeMessage(type, object as JsonObject), protobuf.slice(start, end), name);
        compared++;
      }
    }
    assert.ok(compared >= 150, `${compared} compared`);
  });
});

/** In each language, managed fields shown or not, and in a form that is no rendering of ours; or in JSON alone. */
function assertSame(decoded: DecodedValue, name: string, inEachForm = true): void {
  const { value } = decoded;
  if (!inEachForm) {
    assert.deepEqual(encodeEdit(decoded, ` ${renderJson(decoded)}`, 'json'), value, name);
    return;
  }
  for (const hideManagedFields of [false, true]) {
    const options = { hideManagedFields };
    assert.deepEqual(encodeEdit(decoded, `${renderYaml(decoded, options)}\n# seen\n`, 'yaml', options), value, name);
    assert.deepEqual(encodeEdit(decoded, ` ${renderJson(decoded, options)}`, 'json', options), value, name);
  }
  const reversed = writeYaml(decoded.object as JsonObject, object => Object.keys(object).reverse());
  assert.deepEqual(encodeEdit(decoded, reversed.replaceAll('\n', '\r\n'), 'yaml'), value, name);
}
