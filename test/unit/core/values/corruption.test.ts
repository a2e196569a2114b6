import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { isJsonObject } from '#core/formats/json';
import { encodeEdit } from '#core/kubernetes/encodeEdit';
import { describeRegistryKey, registryPrefixes } from '#core/kubernetes/registryPath';
import { renderYaml } from '#core/kubernetes/renderValue';
import { corruptedAt, looksCutOff } from '#core/values/corruptedValue';
import { decodeValue } from '#core/values/decodeValue';
import { storedKeys } from '#test/support/kubernetesA';

describe('kubernetes: values that an API server cannot read', () => {
  const objects = storedKeys().filter(({ key }) => describeRegistryKey(key, registryPrefixes)?.name !== undefined);
  const deployment = objects.find(({ key }) => textFromBytes(key)?.startsWith('/registry/deployments/'));
  assert.ok(deployment);
  const { key, value } = deployment;

  it('are none in a real cluster', () => {
    const corrupted = objects.filter(each => corruptedAt(decodeValue(each.key, each.value)) !== undefined);
    assert.deepEqual(
      corrupted.map(each => textFromBytes(each.key)),
      [],
    );
    assert.equal(objects.filter(each => looksCutOff(each.value)).length, 0);
  });

  it('show what was stored before the place at which they were cut off, and cannot be saved', () => {
    for (const length of [value.length - 1, value.length - 20, 200]) {
      const cut = decodeValue(key, value.subarray(0, length));
      assert.deepEqual([cut.apiVersion, cut.kind, cut.problem?.code], ['apps/v1', 'Deployment', 'truncated']);
      assert.ok((corruptedAt(cut) ?? 0) > 0);
      assert.ok(looksCutOff(cut.value));
      assert.ok(isJsonObject(cut.object) && isJsonObject(cut.object.metadata) && cut.object.metadata.name);
      const text = renderYaml(cut);
      assert.throws(() => encodeEdit(cut, text.replace('kind:', 'x: y\nkind:'), 'yaml'), { code: 'edit.invalid' });
    }
  });

  it('are also random bytes, and text that is no object', () => {
    for (const wrong of [new Uint8Array(randomBytes(300)), bytesFromText('hunter2'), bytesFromText('{"a": 1}')]) {
      assert.notEqual(corruptedAt(decodeValue(key, wrong)), undefined);
    }
    assert.ok(looksCutOff(bytesFromText('{"kind":"Secret","apiVersion":"v1"')));
  });
});
