import assert from 'node:assert/strict';
import { gunzipSync, gzipSync } from 'node:zlib';
import { parse as parseToml, stringify as writeToml } from 'smol-toml';
import { parse as parseYaml, stringify as writeYaml } from 'yaml';
import { bytesFromText } from '#core/base/bytes';
import type { FieldPath, JsonObject } from '#core/formats/json';
import { findDifferingPaths, withFieldsOf } from '#core/formats/takeFields';
import { takeLines } from '#core/kubernetes/lineChanges';
import { changesSecretField, separateSecrets } from '#core/values/separateSecrets';
import { takeValueFields } from '#core/values/valueFields';
import { seededRandom } from '#test/support/seededRandom';

const key = bytesFromText('/app/config');

async function take(base: string, other: string, paths: readonly FieldPath[]) {
  const values = { base: bytesFromText(base), other: bytesFromText(other) };
  const taken = await takeValueFields(key, values, paths, undefined);
  return taken && Buffer.from(taken).toString();
}

describe('taking some fields of a different value', () => {
  it('keeps the bytes of everything else', async () => {
    assert.equal(
      await take('{ "a": 1.0, "b": "\\u00e9" }', '{"a":2.50,"b":"x","c":[1]}', [['a'], ['c']]),
      '{ "a": 2.50, "b": "\\u00e9", "c": [1] }',
    );
    assert.equal(
      await take('# own\r\na: 1 # why\r\nb:\r\n  c: 1\r\n', 'a: 2\nb:\n  c: 2\n  d: 3\n', [['a'], ['b', 'd']]),
      '# own\r\na: 2 # why\r\nb:\r\n  c: 1\r\n  d: 3\r\n',
    );
    assert.equal(await take('a.b=1\na.c=1\nd=1', 'a.b=2\nd=2', [['a', 'c']]), 'a.b=1\nd=1');
  });

  it('keeps the packing', async () => {
    const values = { base: gzipSync('{"a":1,"b":1}'), other: bytesFromText('{"a":2,"b":2}') };
    assert.equal(
      gunzipSync((await takeValueFields(key, values, [['b']], undefined)) ?? '').toString(),
      '{"a":1,"b":2}',
    );
  });

  it('refuses a field that an alias shares with another', async () => {
    assert.equal(await take('a: &x 1\nb: *x\n', 'a: &x 2\nb: *x\n', [['a']]), undefined);
  });

  it('takes single lines of a text', () => {
    assert.equal(takeLines('a\nb\nc\nd\n', 'A\nb\nnew\nc\n', new Set([1, 2])), 'a\nb\nnew\nc\n');
  });

  const formats: Record<string, { write(value: object): string; parse(text: string): unknown }> = {
    JSON: { write: (value: object) => JSON.stringify(value, null, 2), parse: JSON.parse },
    YAML: { write: writeYaml, parse: parseYaml },
    TOML: { write: writeToml, parse: parseToml },
  };
  for (const [name, { write, parse }] of Object.entries(formats)) {
    it(`gives generated ${name} exactly the chosen fields, as its own parser reads it`, async () => {
      const { below } = seededRandom(7);
      const generate = (depth: number): JsonObject =>
        Object.fromEntries(
          ['alpha', 'beta', 'gamma', 'delta']
            .filter((_, index) => index === 0 || below(4) > 0)
            .map((field, index) => {
              const kind = index === 0 ? 0 : below(depth < 2 ? 4 : 3);
              return [
                field,
                kind === 3
                  ? generate(depth + 1)
                  : ([below(3), `word${below(3)}`, [below(2), 7].slice(below(2))][kind] ?? 0),
              ];
            }),
        );
      let refused = 0;
      for (let round = 0; round < 150; round++) {
        const base = generate(0);
        const other = generate(0);
        const paths = findDifferingPaths(base, other).filter(() => below(2) === 0);
        const text = await take(write(base), write(other), paths);
        refused += Number(text === undefined);
        if (text !== undefined) {
          assert.deepEqual(JSON.parse(JSON.stringify(parse(text))), withFieldsOf(base, other, paths), text);
        }
      }
      // In TOML, a field that becomes a table, or stops being one, has to move to a different part of the text.
      assert.ok(refused <= (name === 'TOML' ? 75 : 15), `${refused} were refused`);
    });
  }
});

describe('a copy of a value with passwords', () => {
  const changes = (stored: object, next: object) => {
    const values = { stored: bytesFromText(JSON.stringify(stored)), next: bytesFromText(JSON.stringify(next)) };
    return changesSecretField(
      key,
      { ...values, rest: separateSecrets(key, values.stored, undefined, {}).rest },
      undefined,
    );
  };

  it('overwrites a secret if any field gets a different one, although the old one remains elsewhere', () => {
    assert.ok(
      changes({ password: 'first-1', adminPassword: 'first-1' }, { password: 'first-1', adminPassword: 'other-2' }),
    );
    assert.ok(changes({ password: 'first-1' }, { password: 'other-2', oldPassword: 'first-1' }));
    assert.ok(!changes({ url: 'postgres://u:first-1@a/db', max: 1 }, { url: 'postgres://u:first-1@b/db', max: 2 }));
  });
});
