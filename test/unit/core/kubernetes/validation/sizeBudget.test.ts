import assert from 'node:assert/strict';
import { validateObject } from '#core/kubernetes/internal/validation/validateObject';

/** Returns what becomes of a rule about a text of 2,500 characters. */
async function outcomeOf(rule: string): Promise<string> {
  const text = { type: 'string', 'x-kubernetes-validations': [{ rule }] };
  const versions = [{ name: 'v1', schema: { openAPIV3Schema: { type: 'object', properties: { text } } } }];
  const { refusals, unchecked } = await validateObject(
    { apiVersion: 'example.com/v1', kind: 'Note', metadata: { name: 'a' }, text: 'a'.repeat(2500) },
    undefined,
    {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      spec: { group: 'example.com', versions },
    },
    60_000,
  );
  return [...refusals.map(({ code }) => code), ...unchecked.map(({ reason }) => reason)].join() || 'holds';
}

describe('the size of what a CEL rule builds', () => {
  it('is limited, and a rule that needs a few megabytes is not checked', async () => {
    const rules = [
      "self.replace('a', self) != ''",
      "self.split('').join(self) != ''",
      "self.split('').join // all\n('') != ''",
      "self.split('').all(each, self + each != '')",
      "self.split('').all(each, self.upperAscii() != '') || true",
    ];
    for (const rule of rules) {
      assert.equal(await outcomeOf(rule), 'expression', rule);
    }
  });

  it('is enough for ordinary rules', async () => {
    assert.equal(await outcomeOf("self.replace('a', 'bc').split('c').join('-').startsWith('b-' + 'b')"), 'holds');
    assert.equal(await outcomeOf("['a', 'b'].join() == 'ba'"), 'rule');
  });
});
