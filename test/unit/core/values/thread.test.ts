import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { isEditError } from '#core/formats/editError';
import { encodeEdit, encodeNew } from '#core/kubernetes/encodeEdit';
import { findReferences } from '#core/kubernetes/findReferences';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { renderJson, renderYaml } from '#core/kubernetes/renderValue';
import { decodeValue } from '#core/values/decodeValue';
import { encodeEditInThread, encodeNewInThread, findReferencesInThread, renderInThread } from '#core/values/textThread';

const key = bytesFromText('/registry/pods/shop/web');
const labels = Array.from({ length: 5000 }, (_, index) => `    label-${index}: "${index}"\n`).join('');
const pod = `apiVersion: v1
kind: Pod
metadata:
  name: web
  namespace: shop
  labels:
${labels}spec:
  nodeName: worker-1
`;

describe('long texts', function () {
  this.timeout(60_000);

  it('are parsed while others have their turn, with the same result', async () => {
    const created = await whileOthersWork(encodeNewInThread(key, pod, 'yaml', registryPrefixes));
    assert.deepEqual(created, encodeNew(key, pod, 'yaml', registryPrefixes));
    const decoded = decodeValue(key, created);
    const edited = renderYaml(decoded).replace('worker-1', 'worker-2');
    assert.deepEqual(
      await whileOthersWork(encodeEditInThread(decoded, edited, 'yaml', { key })),
      encodeEdit(decoded, edited, 'yaml', { key }),
    );
    assert.deepEqual(
      await whileOthersWork(findReferencesInThread(pod, key, registryPrefixes)),
      findReferences(pod, key, registryPrefixes),
    );
  });

  it('are rendered while others have their turn, with the same result', async () => {
    const decoded = decodeValue(key, encodeNew(key, pod, 'yaml', registryPrefixes));
    assert.ok(decoded.value.length > 64 * 1024);
    assert.equal(await whileOthersWork(renderInThread(decoded, 'yaml')), renderYaml(decoded));
    const options = { hideManagedFields: true };
    assert.equal(await renderInThread(decoded, 'json', options), renderJson(decoded, options));
  });

  it('are refused with every problem and its place', async () => {
    const text = pod.replace('nodeName', 'nodeNam').replace('name: web', 'name: [');
    const expected = await encodeNewInThread(key, text, 'yaml', registryPrefixes).catch(error => error);
    assert.ok(isEditError(expected));
    assert.throws(
      () => encodeNew(key, text, 'yaml', registryPrefixes),
      error => {
        assert.ok(isEditError(error));
        assert.deepEqual(expected.problems, error.problems);
        return true;
      },
    );
  });
});

/**
 * Fails if the work is done before anything else of this thread could run. The answer of a different thread cannot
 * arrive between microtasks, however fast it is.
 */
async function whileOthersWork<T>(work: Promise<T>): Promise<T> {
  let isDone = false;
  const result = work.finally(() => {
    isDone = true;
  });
  for (let count = 0; count < 100; count++) {
    await undefined;
  }
  assert.ok(!isDone, 'the work was done at once');
  return await result;
}
