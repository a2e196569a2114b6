import assert from 'node:assert/strict';
import { hasApplicationSecret } from '#core/secrets/internal/applicationForms';
import { secretRules } from '#core/secrets/internal/secretRules';
import { isSecretName } from '#core/secrets/secretNames';
import { containsSecret, credentialsIn } from '#core/secrets/secretText';

/** Returns the question that the rules of a group help to answer. */
function questionOf(group: string): (text: string) => boolean {
  if (/^(?:nameWords|lastWords|before)/.test(group)) {
    return isSecretName;
  }
  if (group === 'secretKinds') {
    return text => containsSecret(text, 'manifestKinds');
  }
  if (group.endsWith('InMessages')) {
    return text => containsSecret(text, 'message');
  }
  // As a whole file, any text with the word `password` would be secret.
  return group.endsWith('OfApplications') ? hasApplicationSecret : text => credentialsIn(text).length > 0;
}

describe('the rules for secrets', () => {
  for (const [group, rules] of Object.entries(secretRules)) {
    it(`find their examples, but not their counterexamples: ${group}`, () => {
      const isSecret = questionOf(group);
      const results = rules.map(([pattern, example, counterexample]) => ({
        example,
        // The rules for names get one word at a time.
        matches: [example, ...example.split(' ')].some(text => text.search(pattern) >= 0),
        isSecret: isSecret(example),
        isCounterexampleSecret: isSecret(counterexample),
      }));
      assert.deepEqual(
        results,
        rules.map(([, example]) => ({ example, matches: true, isSecret: true, isCounterexampleSecret: false })),
      );
    });
  }
});
