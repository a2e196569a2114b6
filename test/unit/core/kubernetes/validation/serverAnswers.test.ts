import assert from 'node:assert/strict';
import { isJsonObject, type JsonObject, objectAt } from '#core/formats/json';
import { validateObject } from '#core/kubernetes/internal/validation/validateObject';
import type { Refusal } from '#core/kubernetes/refusal';
import { decodeValue } from '#core/values/decodeValue';
import { refusalText } from '#report/refusalText';
import { storedKeys } from '#test/support/kubernetesA';
import {
  type AnsweredEdit,
  answeredEdits,
  answeredObjects,
  edited,
  smallestObjects,
} from '#test/support/serverAnswers';

/** Longer than any test, so that a busy machine changes no result. */
const noLimit = 3_600_000;

/**
 * Writes a path with dots only, and as the API server does, which names some fields by their place in its internal
 * types.
 */
function serverName(path: string): string {
  return path
    .replaceAll(/\[([^\]]*)\]/g, '.$1')
    .replace(/^spec\.versions\.\d+\.schema\b/, 'spec.validation')
    .replace(/^spec\.versions\.\d+\.additionalPrinterColumns/, 'spec.additionalPrinterColumns')
    .replace('.JSONPath', '.jsonPath')
    .replace('.basic.', '.')
    .replace('template.metadata.labels', 'template.labels');
}

/** At a field that the server names, at its parent, or more precisely: at the edited field within it. */
function isAtCause({ path }: Refusal, edit: AnsweredEdit): boolean {
  const ours = serverName(path.join('.'));
  const isEdited = path.every((part, index) => part === edit.path[index]);
  return (edit.causes ?? [])
    .map(({ field = '' }) => serverName(field))
    .some(
      named => ours === named || ours === named.replace(/\.[^.]*$/, '') || (isEdited && ours.startsWith(`${named}.`)),
    );
}

describe('validation, compared with a real API server', function () {
  this.timeout(300_000);
  let stored: readonly JsonObject[];

  before(() => {
    stored = storedKeys()
      .map(({ key, value }) => decodeValue(key, value).object)
      .filter(isJsonObject);
  });

  async function refusalsOf(object: JsonObject, before?: JsonObject): Promise<readonly Refusal[]> {
    const definition = stored.find(
      each => each.kind === 'CustomResourceDefinition' && objectAt(each, 'spec', 'names').kind === object.kind,
    );
    return (await validateObject(object, before, definition, noLimit)).refusals;
  }

  async function* answersWith(status: number) {
    const objects = answeredObjects();
    for (const edit of answeredEdits().filter(each => each.status === status)) {
      const object = objects[edit.object] ?? {};
      yield { edit, kind: object.kind, refusals: await refusalsOf(edited(object, edit.path, edit.value), object) };
    }
  }

  it('refuses none of the edits that the server accepts @slow', async () => {
    let count = 0;
    for await (const { edit, kind, refusals } of answersWith(200)) {
      assert.deepEqual(refusals, [], `${kind} ${edit.path.join('.')}`);
      count++;
    }
    assert.equal(count, 2997);
  });

  it('finds at least 95 % of its refusals at their field, and has a sentence for each that quotes no value @slow', async () => {
    const counts = { all: 0, found: 0, atCause: 0 };
    for await (const { edit, kind, refusals } of answersWith(422)) {
      counts.all++;
      counts.found += Number(refusals.length > 0);
      counts.atCause += Number(refusals.some(refusal => isAtCause(refusal, edit)));
      // The sentences about a default in a definition quote the schema around it.
      for (const refusal of kind === 'CustomResourceDefinition' ? [] : refusals) {
        assert.doesNotMatch(refusalText(refusal), /Not Valid|bogus|aaaa|undefined|[{]\d/);
      }
    }
    assert.equal(counts.all, 3660);
    assert.ok(counts.atCause >= 0.95 * counts.all && counts.found >= 0.99 * counts.all, JSON.stringify(counts));
  });

  it('refuses no stored object and no smallest one, even as a new object, of which nothing is tolerated', async () => {
    const objects = [...stored, ...smallestObjects().flatMap(({ sent, returned }) => [sent, returned])];
    assert.ok(objects.length > 800);
    for (const object of objects) {
      assert.deepEqual(await refusalsOf(object), [], `${object.kind} ${objectAt(object, 'metadata').name}`);
    }
  });
});
