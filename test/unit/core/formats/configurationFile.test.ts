import assert from 'node:assert/strict';
import { parse as parseToml } from 'smol-toml';
import { parse as parseYaml } from 'yaml';
import { bytesFromText } from '#core/base/bytes';
import { readConfigurationFile } from '#core/formats/configurationFile';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { describeChange } from '#core/values/describeChange';
import { listLeaves } from '#core/values/valueLine';
import { changeWords, withoutCompanions } from '#report/changeWords';
import { fileFormats, generateFile, parseFile, writeFile } from '#test/support/configurationFiles';
import { createCheckoutFile } from '#test/support/demo/applicationKeys';
import { seededRandom } from '#test/support/seededRandom';

const readFields = (text: string) => readConfigurationFile(text)?.fields;

describe('the fields of a configuration file', () => {
  it('are those that the usual parser of its format finds', () => {
    for (let seed = 1; seed <= 100; seed++) {
      for (const format of fileFormats) {
        const text = writeFile(format, generateFile(seededRandom(seed)));
        assert.deepEqual(new Map(listLeaves(readFields(text) ?? null)), parseFile(format, text), text);
      }
    }
  });

  it('include all kinds of TOML', () => {
    const text = `"a = b".c = 'x # y' # one\nlist = [ # two\n  [1, 2], { d = "]", e.f = ["""\n"q\\"""""] },\n]\n[[g]]\nh = '''it's'''\n[[g]]\n[g.i]\nj = 1.5\n`;
    const { fields, comments = [] } = readConfigurationFile(text) ?? {};
    assert.deepEqual(fields, JSON.parse(JSON.stringify(parseToml(text))));
    assert.deepEqual(
      comments.map(({ start, end }) => text.slice(start, end)),
      ['# one', '# two'],
    );
    assert.deepEqual(readFields('at = 1979-05-27 07:32:00Z\nmode = 0o644\n'), {
      at: '1979-05-27 07:32:00Z',
      mode: '0o644',
    });
  });

  it('include the aliases, merge keys and documents of YAML', () => {
    const text = 'base: &base\n  a: 1\n  b: |\n    # text\nprod:\n  <<: *base\n  a: [2, "#"] # one\n';
    assert.deepEqual(readFields(text), parseYaml(text, { merge: true }));
    assert.equal(readConfigurationFile(text)?.comments.length, 1);
    assert.deepEqual(readFields('a: 1.10\n---\na: no\n---\n'), [{ a: '1.10' }, { a: 'no' }]);
  });

  it('are nested by the dots of properties', () => {
    assert.deepEqual(readFields('log=on\nlog.level=a\\\n  b\nexport db.url = "x y"\nn=1\nn=2\n'), {
      log: 'on',
      'log.level': 'ab',
      db: { url: 'x y' },
      n: [1, 2],
    });
  });

  it('do not exist unless every entry of properties is name=value, or in any other doubtful text', () => {
    const aliases = Array.from({ length: 12 }, (_, at) => `a${at + 1}: &a${at + 1} [*a${at}, *a${at}, *a${at}]\n`);
    for (const text of [
      'a=x\nb y\n',
      'a=x\nb: y\n',
      '[section]\na=x\n',
      'a="x\nb=y"\n',
      'a=QUJD\nREVG==\n',
      'QUJDREU=',
      'just words\nand more',
      'a: 1\na: 2\n',
      'a: {{ .Values.a }}\n',
      '{"a": 1,\n"b": 2,}',
      `a0: &a0 x\n${aliases.join('')}`,
    ]) {
      assert.equal(readFields(text), undefined, text);
    }
  });
});

describe('a change of an application value', () => {
  function describeWrite(before: string | undefined, after: string | undefined, key = '/config/app'): string {
    const [old, current] = [before, after].map(text => (text === undefined ? undefined : bytesFromText(text)));
    const change = { key: bytesFromText(key), before: old, after: current };
    const described = describeChange(change, registryPrefixes, { showsValue: true });
    return changeWords({ ...described, change: withoutCompanions(described.change) });
  }

  it('is named by its field in each format, although the file has a password', () => {
    for (const format of fileFormats) {
      const file = (max: number, password: string) =>
        writeFile(format, [
          {
            name: 'pool',
            entries: [
              { name: 'password', value: password },
              { name: 'max', value: max },
            ],
          },
        ]);
      assert.equal(describeWrite(file(50, 'one'), file(80, 'one')), 'pool.max 50 → 80');
      assert.equal(describeWrite(file(50, 'one'), file(50, 'two')), 'pool.password changed');
    }
  });

  it('is named by its field within a ConfigMap', () => {
    const configMap = (max: number) =>
      JSON.stringify({
        apiVersion: 'v1',
        kind: 'ConfigMap',
        data: { 'app.yaml': createCheckoutFile('prod', max, 'info') },
      });
    const words = describeWrite(configMap(50), configMap(80), '/registry/configmaps/shop/app');
    assert.equal(words, 'data[app.yaml].database.pool.max 50 → 80');
  });

  it('includes its comments, and falls back to lines', () => {
    assert.equal(describeWrite('a: 1\nb: 1\n', 'a: 2\n# raised\nb: 1\n'), 'a 1 → 2 · line 2 added: "# raised"');
    assert.equal(describeWrite('a: 1\nb: 1\n', 'a: 1\nb:  1\n'), 'line 2 "b: 1" → "b:  1"');
    assert.equal(describeWrite('password x\nport 1\n', 'password x\nport 2\n'), 'line 2 changed');
  });

  it('keeps a status, which only in Kubernetes is routine, and lists times last', () => {
    const words = describeWrite('{"update_time":1,"status":1}', '{"update_time":2,"status":0}');
    assert.equal(words, 'status 1 → 0 · update_time 1 → 2');
  });

  it('shows the settings that only resemble secrets', () => {
    const file =
      'limit:\n  key: remote_addr\nauth:\n  type: oidc\n  x: y\n# Refill of the token bucket\nmode: smooth\ntokenizer: words\n';
    assert.equal(
      describeWrite(undefined, file),
      'created: limit.key=remote_addr, auth.type=oidc, auth.x=(hidden), mode=smooth, tokenizer=words',
    );
  });

  it('shows the start of a value that is new or gone, unless its key has a secret name', () => {
    assert.equal(describeWrite(undefined, '10.0.0.1:80'), 'created: 10.0.0.1:80');
    assert.equal(describeWrite('a: 1\ntoken: x\n', undefined), 'last value: a=1, token=(hidden)');
    assert.equal(describeWrite(undefined, 'a: 1\nb: 2\n', '/app/credentials'), '');
  });
});
