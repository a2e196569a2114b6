import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { JsonValue } from '#core/formats/json';
import { type FieldPath, fieldAt } from '#core/formats/json';
import { readNodes } from '#core/formats/readYamlText';
import { valueOfTextNode } from '#core/formats/textNode';
import { fieldOwners } from '#core/kubernetes/fieldOwners';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { renderJson, renderYaml } from '#core/kubernetes/renderValue';
import { decodeValue } from '#core/values/decodeValue';
import { fieldHistory, leafPaths } from '#core/values/fieldHistory';
import { fieldEdit, fieldLines, lineOfChange } from '#core/values/fieldLines';
import { objectState } from '#core/values/objectState';
import { storedKeys, truthFiles } from '#test/support/kubernetesA';

// biome-ignore lint/suspicious/noExplicitAny: JSON as the API server returned it
type Json = any;

/** The opposite direction of `fieldOwners`: expands the members of each manager to the paths that they name. */
function managersByPath(object: Json): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, string[]>();
  const inner = new Set<string>();
  const whole: [FieldPath, Json, string][] = [];
  const add = (path: FieldPath, manager: string) =>
    found.set(JSON.stringify(path), [...(found.get(JSON.stringify(path)) ?? []), manager]);
  const expand = (members: Json, value: Json, path: FieldPath, manager: string): void => {
    const names = Object.keys(members);
    if (names.length === 0) {
      whole.push([path, value, manager]);
    } else {
      inner.add(JSON.stringify(path));
    }
    for (const name of names) {
      const rest = name.slice(2);
      if (name === '.') {
        add(path, manager);
      } else if (name.startsWith('f:')) {
        expand(members[name], value?.[rest], [...path, rest], manager);
      } else {
        const wanted = JSON.parse(rest);
        // Keys need not be unique: a node with two IP families has two addresses of one type.
        for (const [index, element] of (value ?? []).entries()) {
          if (
            name.startsWith('v:') ? element === wanted : Object.keys(wanted).every(key => element[key] === wanted[key])
          ) {
            expand(members[name], element, [...path, index], manager);
          }
        }
      }
    }
  };
  for (const { manager, fieldsV1 } of object.metadata.managedFields) {
    if (Object.keys(fieldsV1 ?? {}).length > 0) {
      expand(fieldsV1, object, [], manager);
    }
  }
  const addAll = (path: FieldPath, value: Json, manager: string): void => {
    add(path, manager);
    if (typeof value === 'object' && value !== null && !inner.has(JSON.stringify(path))) {
      for (const name of Object.keys(value)) {
        addAll([...path, Array.isArray(value) ? Number(name) : name], value[name], manager);
      }
    }
  };
  for (const each of whole) {
    addAll(...each);
  }
  return found;
}

const key = bytesFromText('/registry/example.com/apps/shop/web');
const stateOf = (object: Json, of = key, wasEncrypted = false) =>
  objectState(of, bytesFromText(JSON.stringify(object)), wasEncrypted, registryPrefixes);
const app = (spec: Json, managedFields: Json[] = []) => ({
  apiVersion: 'example.com/v1',
  kind: 'App',
  metadata: { name: 'web', managedFields },
  spec,
});
const valuesOf = (objects: Json[], path: FieldPath) =>
  fieldHistory(
    objects.map(each => stateOf(each)),
    path,
  )?.periods.map(({ shown }) => shown);

describe('the blame of fields', () => {
  it('names the managers that the API server reports, for every field of a real cluster @slow', () => {
    const served = new Map<string, Json>();
    for (const [name, list] of truthFiles() as ReadonlyMap<string, Json>) {
      for (const item of name.startsWith('raw/') ? [] : (list.items ?? [])) {
        served.set(item.metadata.uid, item);
      }
    }
    const counts = { objects: 0, fields: 0, owned: 0, inLists: 0 };
    for (const stored of storedKeys()) {
      const state = objectState(stored.key, stored.value, false, registryPrefixes);
      const object: Json = state.decoded?.object;
      const truth = served.get(object?.metadata?.uid);
      if (!object?.metadata?.managedFields || !truth) {
        continue;
      }
      counts.objects++;
      // A few objects are served in a different version, with other field names.
      const expected = managersByPath(truth.apiVersion === object.apiVersion ? truth : object);
      for (const path of leafPaths(state.fields ?? null)) {
        const managers = fieldHistory([state], path)?.owners.map(({ manager }) => manager.name) ?? assert.fail();
        const place = `${Buffer.from(stored.key)} ${path.join('.')}`;
        assert.deepEqual(managers.toSorted(), (expected.get(JSON.stringify(path)) ?? []).toSorted(), place);
        counts.fields++;
        counts.owned += Number(managers.length > 0);
        counts.inLists += Number(managers.length > 0 && path.some(part => typeof part === 'number'));
      }
    }
    assert.ok(counts.objects > 500 && counts.owned > 5000 && counts.inLists > 1000, JSON.stringify(counts));
  });

  it('distinguishes elements by all of their keys, and is not certain about what is in an owned object', () => {
    const ports = [
      { port: 53, protocol: 'UDP' },
      { port: 53, protocol: 'TCP' },
    ];
    const entry = (manager: string, spec: Json) => ({ manager, fieldsV1: { 'f:spec': spec } });
    const object = app({ ports, resources: { cpu: 1 }, args: ['a'] }, [
      entry('tcp', { 'f:ports': { 'k:{"port":53,"protocol":"TCP"}': { 'f:port': {} } }, 'f:resources': {} }),
      entry('udp', { 'f:ports': { 'k:{"protocol":"UDP","port":53}': { 'f:port': {} }, 'k:{': {} }, 'f:args': {} }),
    ]);
    const owners = (...path: FieldPath) =>
      fieldOwners(object, ['spec', ...path]).map(({ manager, isLikely }) => `${manager.name}${isLikely ? '?' : ''}`);
    assert.deepEqual(
      [owners('ports', 0, 'port'), owners('ports', 1, 'port'), owners('ports', 1, 'protocol')],
      [['udp'], ['tcp'], []],
    );
    assert.deepEqual([owners('args', 0), owners('resources', 'cpu')], [['udp'], ['tcp?']]);
  });

  it('follows an element that moves, and does not take it for the one that it replaced', () => {
    const env = (...pairs: string[]) => app({ env: pairs.map(([name, value]) => ({ name, value: `v${value}` })) });
    const path = ['spec', 'env', 0, 'value'];
    assert.deepEqual(valuesOf([env('A3', 'B9'), env('B8', 'A3'), env('B7', 'A2'), env('A1')], path), [
      'v3',
      'v2',
      'v1',
    ]);
    assert.deepEqual(valuesOf([env('A3'), env('B2'), env('A1')], path), ['v3', undefined, 'v1']);
  });

  it('has no value of a Secret, of an encrypted object, or of a field with a secret name', () => {
    const secretKey = bytesFromText('/registry/secrets/shop/db');
    const secret = (text: string) => ({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'db', annotations: { note: text } },
      data: { a: text },
    });
    const cases = [
      (text: string) => stateOf(secret(text), secretKey),
      (text: string) => stateOf(app({ list: [{ name: text }] }), key, true),
      (text: string) => stateOf(app({ env: [{ name: 'DB_PASSWORD', value: text }], args: ['--token', text] })),
      (text: string) => stateOf({ a: text }, bytesFromText('/shop/password')),
    ];
    for (const make of cases) {
      const states = [make('hush2222'), make('hush1111')];
      const timelines = [...leafPaths(states[0]?.fields ?? null)].map(path => fieldHistory(states, path));
      assert.ok(timelines.some(timeline => timeline?.isSecret && timeline.periods.length === 2));
      assert.doesNotMatch(
        JSON.stringify(timelines, (name, value) => (name === 'first' ? undefined : value)),
        /hush/,
      );
    }
  });

  it('hides a value that has become secret without changing', () => {
    const object = app({ note: 'hush' });
    const timeline = fieldHistory([stateOf(object, key, true), stateOf(object)], ['spec', 'note']);
    assert.deepEqual([timeline?.isSecret, timeline?.periods.map(({ shown }) => shown)], [true, [undefined]]);
  });

  it('replaces the field of any line with any value, and nothing else @slow', () => {
    const stored = storedKeys().find(each => Buffer.from(each.key).toString() === '/registry/deployments/shop/web');
    const decoded = decodeValue(key, stored?.value ?? assert.fail());
    const values: readonly JsonValue[] = ['no', ' two\n\nlines\n', [{ a: [1, { b: 'c\nd' }] }]];
    const texts = [
      ['yaml', renderYaml(decoded, { hideManagedFields: true })],
      ['json', renderJson(decoded, { hideManagedFields: true })],
      ['yaml', 'a: 1 # one\nb: {\n  c: 2,\n  d: [3]\n}\ne:\n- - f\n  - |\n    g\n'],
    ] as const;
    for (const [language, text] of texts) {
      const root = readNodes(text, language) ?? assert.fail();
      const lines = fieldLines(text, root);
      assert.ok(lines.size > text.split('\n').length / 2);
      for (const [line, field] of lines) {
        for (const value of text.length > 100 ? [values[line % values.length] ?? null] : values) {
          const edit = fieldEdit(text, language, field, value);
          const edited = text.slice(0, edit.start) + edit.text + text.slice(edit.end);
          const expected = valueOfTextNode(root);
          (fieldAt(expected, field.path.slice(0, -1)) as Json)[field.path.at(-1) ?? ''] = value;
          assert.deepEqual(valueOfTextNode(readNodes(edited, language) ?? assert.fail(edited)), expected);
        }
      }
    }
  });
});

describe('the line of a change', () => {
  it('is that of the field that a row of the history names', () => {
    const text =
      'spec:\n  containers:\n    - name: a\n      image: x\n    - name: b\n      image: y\nfile: |\n  one\n  two\n';
    const root = readNodes(text, 'yaml') ?? assert.fail();
    const changes = [
      { path: 'spec.containers[b].image' },
      { path: 'spec.containers[b]' },
      { path: 'file', line: 2 },
      { path: 'gone' },
    ];
    assert.deepEqual(
      changes.map(change => lineOfChange(text, root, { ...change, what: 'changed' })),
      [5, 4, 8, undefined],
    );
  });
});
