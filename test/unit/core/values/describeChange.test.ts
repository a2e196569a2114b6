import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { isJsonObject } from '#core/formats/json';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { type DescribedChange, describeChange } from '#core/values/describeChange';
import { storedEvents } from '#test/support/kubernetesA';

const key = bytesFromText('/registry/lab.example.com/widgets/shop/first');

function changed(before: unknown, after: unknown, at = key): DescribedChange {
  return describeChange(
    { key: at, before: bytesFromText(JSON.stringify(before)), after: bytesFromText(JSON.stringify(after)) },
    registryPrefixes,
  );
}

function lines({ change }: DescribedChange): readonly string[] {
  assert.ok(change.what === 'fields');
  return change.fields.map(({ path, what, before, after }) =>
    what === 'changed' && before !== undefined
      ? `${path} ${before} → ${after}`
      : `${path} ${what} ${after ?? before ?? ''}`.trim(),
  );
}

describe('describing a change', () => {
  it('tells a field of an object from what it was', () => {
    const before = { apiVersion: 'apps/v1', kind: 'Deployment', spec: { replicas: 2 }, status: { readyReplicas: 2 } };
    const after = { ...before, spec: { replicas: 3 }, status: { readyReplicas: 3 } };
    const described = changed(before, after);
    assert.equal(described.kind, 'Deployment');
    assert.deepEqual(lines(described), ['spec.replicas 2 → 3', 'status.readyReplicas 2 → 3']);
  });

  it('shows an added variable with its value, unless that is a credential', () => {
    const env = [
      { name: 'FEATURE_X', value: 'on' },
      { name: 'GITHUB_PAT', value: 'hunter2' },
      { name: 'LOGIN', value: 'admin:hunter3' },
    ];
    assert.deepEqual(lines(changed({}, { env })), [
      'env[FEATURE_X] added on',
      'env[GITHUB_PAT] added',
      'env[LOGIN] added',
    ]);
  });

  it('reports a list whose order has changed', () => {
    const backup = { name: 'backup' };
    const migrate = { name: 'migrate' };
    assert.deepEqual(lines(changed({ steps: [backup, migrate] }, { steps: [migrate, backup] })), ['steps changed']);
  });

  it('names elements by what tells them apart, wherever they moved', () => {
    const condition = (type: string, status: string) => ({ type, status });
    const before = { status: { conditions: [condition('Ready', 'False'), condition('Synced', 'True')] } };
    const after = { status: { conditions: [condition('Synced', 'True'), condition('Ready', 'True')] } };
    assert.deepEqual(lines(changed(before, after)), ['status.conditions[Ready].status False → True']);
  });

  it('matches the elements of lists within lists, but not of deeper ones', () => {
    const nested = (values: readonly string[], depth: number): unknown =>
      depth === 0 ? values : [nested(values, depth - 1)];
    const changes = [0, 1, 2].map(depth =>
      lines(changed({ a: nested(['x', 'y'], depth) }, { a: nested(['y'], depth) })),
    );
    assert.deepEqual(changes, [
      ['a[0] removed x'],
      ['a[0][0] removed x'],
      ['a[0][0][1] removed y', 'a[0][0][0] x → y'],
    ]);
  });

  it('leaves managedFields out and puts companions last', () => {
    const before = {
      metadata: { generation: 1, managedFields: [{ manager: 'a' }], labels: { x: '1' } },
      spec: { a: 1 },
    };
    const after = {
      metadata: { generation: 2, managedFields: [{ manager: 'b' }], labels: { x: '2' } },
      spec: { a: 2 },
    };
    assert.deepEqual(lines(changed(before, after)), [
      'spec.a 1 → 2',
      'metadata.labels.x "1" → "2"',
      'metadata.generation 1 → 2',
    ]);
  });

  it('says what came and what went', () => {
    assert.deepEqual(describeChange({ key, after: bytesFromText('{}') }, registryPrefixes).change, { what: 'created' });
    assert.deepEqual(describeChange({ key, before: bytesFromText('{}') }, registryPrefixes).change, {
      what: 'deleted',
    });
    assert.deepEqual(changed({ a: 1 }, { a: 1 }).change, { what: 'same' });
    assert.deepEqual(lines(changed({ a: 1 }, { b: { c: 1 } })), ['a removed 1', 'b added']);
  });

  it('shows short texts and nothing of other bytes', () => {
    const before = bytesFromText('blue');
    assert.deepEqual(describeChange({ key, before, after: bytesFromText('dark green') }, registryPrefixes).change, {
      what: 'text',
      before: 'blue',
      after: '"dark green"',
    });
    assert.deepEqual(describeChange({ key, before, after: Uint8Array.of(0xff, 0) }, registryPrefixes).change, {
      what: 'bytes',
    });
    assert.deepEqual(describeChange({ key, before, after: bytesFromText('x'.repeat(1000)) }, registryPrefixes).change, {
      what: 'bytes',
    });
  });

  describe('of several lines', () => {
    const texts = (before: string, after: string) =>
      describeChange({ key, before: bytesFromText(before), after: bytesFromText(after) }, registryPrefixes);
    const numbered = (described: DescribedChange) => {
      assert.ok(described.change.what === 'fields');
      const { fields } = described.change;
      return fields.map(({ path, line, what, before = '', after = '' }) => [path, line, what, before, after]);
    };

    it('compares YAML and other texts line by line', () => {
      const before = 'server:\n  port: 8080\n  hosts:\n    - a\n    - b\nlevel: info\n';
      const after = 'server:\n  port: 8081\n  hosts:\n    - b\n    - c\n    - d\nlevel: info\n';
      assert.deepEqual(numbered(texts(before, after)), [
        ['', 2, 'changed', '"port: 8080"', '"port: 8081"'],
        ['', 4, 'removed', '"- a"', ''],
        ['', 5, 'added', '', '"- c"'],
        ['', 6, 'added', '', '"- d"'],
      ]);
    });

    it('compares the texts in an object the same way', () => {
      const object = (port: number) => ({
        kind: 'ConfigMap',
        data: { 'app.conf': `a 1\nport ${port}\n`, one: `${port}\n` },
      });
      assert.deepEqual(numbered(changed(object(1), object(2))), [
        ['data[app.conf]', 2, 'changed', '"port 1"', '"port 2"'],
        ['data.one', undefined, 'changed', '"1\\n"', '"2\\n"'],
      ]);
    });

    it('shows no line of a text that names a secret', () => {
      const before = 'user: root\npassword: >\n  hunter2\n';
      assert.deepEqual(numbered(texts(before, before.replace('hunter2', 'hunter3'))), [['', 3, 'changed', '', '']]);
    });

    it('bounds what it lists of long texts, and counts the rest', () => {
      const long = (word: string) => Array.from({ length: 2000 }, (_, index) => `${word} ${index}`).join('\n');
      const { change } = texts(long('old'), long('new'));
      assert.ok(change.what === 'fields');
      assert.deepEqual([change.fields.length, change.omitted], [20, 1980]);
    });

    it('matches moved lines only up to a limit for all texts of an object', () => {
      const lines = Array.from({ length: 399 }, (_, index) => `line ${index}`);
      const moved = [...lines.slice(1), lines[0]].join('\n');
      const data = (text: string) => ({ data: Object.fromEntries(['a', 'b', 'c'].map(name => [name, text])) });
      const { change } = changed(data(lines.join('\n')), data(moved));
      assert.ok(change.what === 'fields');
      assert.equal(change.fields.length + change.omitted, 2 + 2 * 399);
    });

    it('leaves a line break at the end out of one line', () => {
      assert.deepEqual(texts('on\n', 'off\n').change, { what: 'text', before: 'on', after: 'off' });
    });
  });

  it('keeps every value of a Secret to itself', () => {
    const secret = (data: object, annotations: object) => ({
      apiVersion: 'v1',
      kind: 'Secret',
      data,
      metadata: { annotations },
    });
    const before = secret({ password: 'aHVudGVyMg==', user: 'cm9vdA==' }, { note: 'hunter2' });
    const after = secret({ password: 'aHVudGVyMw==', extra: 'aHVudGVyNA==' }, { note: 'hunter3' });
    const described = changed(before, after);
    assert.deepEqual(lines(described), [
      'data.password changed',
      'data.user removed',
      'data.extra added',
      'metadata.annotations.note changed',
    ]);
    assert.doesNotMatch(JSON.stringify(described), /hunter|aHVud|cm9v/);
    const text = changed('aHVudGVyMg==', 'aHVudGVyMw==', bytesFromText('/registry/secrets/a/b'));
    assert.deepEqual(text.change, { what: 'bytes' });
  });

  it('keeps values to itself whose names call them secret', () => {
    const environment = (value: string) => ({
      spec: { containers: [{ name: 'web', env: [{ name: 'DB_PASSWORD', value }] }] },
    });
    assert.deepEqual(lines(changed(environment('one'), environment('two'))), [
      'spec.containers[web].env[DB_PASSWORD].value changed',
    ]);
    assert.deepEqual(lines(changed({ apiToken: 'a' }, { apiToken: 'b' })), ['apiToken changed']);
    assert.deepEqual(lines(changed({ mountsToken: false }, { mountsToken: true })), ['mountsToken false → true']);
  });

  it('keeps values to itself whose key calls them secret', () => {
    const at = bytesFromText('/app/db/password');
    const [before, after] = ['hunter2', 'Tr0ub4dor&3'].map(bytesFromText);
    assert.deepEqual(describeChange({ key: at, before, after }, registryPrefixes).change, { what: 'bytes' });
    assert.deepEqual(changed({ value: 'hunter2' }, { value: 'hunter3' }, at).change, { what: 'bytes' });
    const configMap = bytesFromText('/registry/configmaps/shop/db-password');
    const data = (value: string) => ({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      data: { value },
      immutable: value === 'b',
    });
    assert.deepEqual(lines(changed(data('a'), data('b'), configMap)), ['data.value changed', 'immutable false → true']);
  });

  it('keeps the data of a Secret in a list to itself', () => {
    const list = (value: string) => ({
      kind: 'List',
      items: [
        { kind: 'Secret', metadata: { name: 'a' }, data: { value }, note: value },
        { kind: 'ConfigMap', metadata: { name: 'b' }, data: { value } },
      ],
    });
    assert.deepEqual(lines(changed(list('one'), list('two'))), [
      'items[0].data.value changed',
      'items[0].note one → two',
      'items[1].data.value one → two',
    ]);
    const secrets = (value: string) => ({ kind: 'SecretList', items: [{ data: { value } }] });
    assert.deepEqual(lines(changed(secrets('one'), secrets('two'))), ['items[0].data.value changed']);
  });

  it('keeps a value to itself that contains a secret, but not one that only mentions it', () => {
    const isShown = (before: string, after: string) => lines(changed({ a: before }, { a: after }))[0] !== 'a changed';
    for (const secret of ['--db-password=x', '{"token":"x"}', 'password: x', 'postgres://root:x@db/shop']) {
      assert.equal(isShown(secret, `${secret}y`), false, secret);
    }
    for (const other of ['example.com/secret-operator:v1', 'http://db:80/a', 'token']) {
      assert.equal(isShown(other, `${other}y`), true, other);
    }
  });

  it('spells out what a screen would not show, and bounds all else', () => {
    const hostile = { 'a\u202eb': '<img src=x>\u0000', ['n'.repeat(5000)]: 'x'.repeat(5000) };
    const [first, second] = lines(changed({ 'a\u202eb': '', ['n'.repeat(5000)]: '' }, hostile));
    assert.equal(first, '["a\\u{202e}b"] "" → "<img src=x>\\u{0}"');
    assert.ok(second?.endsWith(' changed') && second.length < 120, second);
    const many = (value: number) =>
      Object.fromEntries(Array.from({ length: 2000 }, (_, index) => [`f${index}`, value]));
    const { change } = changed(many(1), many(2));
    assert.ok(change.what === 'fields');
    assert.deepEqual([change.fields.length, change.omitted], [20, 1980]);
    const deep = (value: number) => JSON.parse(`${'{"a":'.repeat(60)}${value}${'}'.repeat(60)}`) as unknown;
    assert.match(lines(changed(deep(1), deep(2)))[0] ?? '', /^(a\.)+a changed$/);
  });

  it('does not compare what is too large', () => {
    const large = (value: number) => ({ a: value, filler: 'x'.repeat(300 * 1024) });
    assert.deepEqual(changed(large(1), large(2)).change, { what: 'bytes' });
  });

  it('finds words for all that happened in a real cluster, and no value of its Secrets', () => {
    const latest = new Map<string, Uint8Array>();
    const secrets = new Set<string>();
    const kinds = new Map<string, number>();
    let texts = '';
    for (const event of storedEvents()) {
      const name = Buffer.from(event.key).toString();
      const before = latest.get(name);
      const { value: after } = event;
      const described = describeChange(
        { key: event.key, ...(before && { before }), ...(after && { after }) },
        registryPrefixes,
      );
      const { what } = described.change;
      kinds.set(what, (kinds.get(what) ?? 0) + 1);
      texts += JSON.stringify(described);
      if (after) {
        latest.set(name, after);
        for (const value of secretValues(event.key, after)) {
          secrets.add(value);
        }
      } else {
        latest.delete(name);
      }
    }
    assert.ok(secrets.size > 0);
    for (const value of secrets) {
      assert.ok(!texts.includes(value));
    }
    assert.deepEqual([...kinds.keys()].sort(), ['created', 'deleted', 'encrypted', 'fields']);
    assert.equal(kinds.get('deleted'), 38);
  });
});

function secretValues(at: Uint8Array, value: Uint8Array): readonly string[] {
  const { kind, object } = decodeValue(at, value);
  const data = kind === 'Secret' && isJsonObject(object) ? object.data : undefined;
  return isJsonObject(data)
    ? Object.values(data)
        .map(String)
        .filter(text => text.length > 6)
    : [];
}
