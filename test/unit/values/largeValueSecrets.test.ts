import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { describeChange } from '#core/values/describeChange';
import { plantedValues, plantedWord } from '#test/support/plantedSecrets';

describe('the change of JSON that is too large to be masked', () => {
  it('shows a number, but no planted secret', () => {
    for (const { name, write } of plantedValues.filter(({ name }) => name.startsWith('json-'))) {
      const enlarge = (secret: string, replicas: number) => {
        const fields = JSON.parse(Buffer.from(write(secret, replicas)).toString());
        return bytesFromText(JSON.stringify({ ...fields, padding: 'word '.repeat(14_000) }));
      };
      const change = {
        key: bytesFromText('/app/a'),
        before: enlarge(`${plantedWord}x`, 2),
        after: enlarge(`${plantedWord}y`, 3),
      };
      const described = JSON.stringify(describeChange(change, undefined));
      assert.ok(!described.includes(plantedWord), `${name}: ${described}`);
      assert.match(described, /"app.replicas".*"before":"2","after":"3"/);
    }
  });
});
