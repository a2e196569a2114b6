import assert from 'node:assert/strict';
import { gunzipSync, gzipSync } from 'node:zlib';
import { encodeDocument } from '#capabilities/values/shared/encodeDocument';
import { mergeDocument } from '#capabilities/values/shared/mergeDocument';
import { bytesFromText } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { writeJsonLike } from '#core/formats/writeJsonLike';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { formatJson } from '#core/values/internal/plainJson/formatJson';
import { mergeJson } from '#core/values/internal/plainJson/mergeJson';
import { matchValues } from '#core/values/internal/search/matchValues';
import { rejectsWith } from '#test/support/etcd/rejectsWith';
import { type SeededRandom, seededRandom } from '#test/support/seededRandom';
import { renderValue } from '#vscode/values/opening/renderDocument';

/** A scalar as it is written, a list, or the fields of an object by their quoted names. */
type Tree = string | readonly Tree[] | ReadonlyMap<string, Tree>;
type Fields = ReadonlyMap<string, Tree>;

interface Style {
  readonly comma: string;
  readonly colon: string;
  readonly lineEnd: string;
  readonly indentation: string;
  readonly start: string;
  readonly end: string;
}

const numbers = [
  '0',
  '-0',
  '7',
  '1.0',
  '1e3',
  '1E+400',
  '9007199254740993',
  '9007199254740992',
  '0.10000000000000000001',
];
const strings = [
  '""',
  '"\\u003c"',
  '"<"',
  '"\\/"',
  '"a, b: {c} [d]"',
  '"\\"\\\\"',
  '"東京😀"',
  '"\\ud800"',
  '"// \u2028"',
];
const scalars = [...numbers, ...strings, 'true', 'null'];
const names = ['"b"', '"a"', '"10"', '"2"', '"__proto__"', '"\\u007a"', '"status"', '"labels"', '"name"'];
const target = { connectionId: 'test', key: bytesFromText('/app/config') };
const rounds = 1500;

const isFields = (tree: Tree | undefined): tree is Fields => tree instanceof Map;
const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString();
const parse = (text: string): unknown => JSON.parse(text.trim());

function randomTree(random: SeededRandom, depth: number): Tree {
  const kind = random.below(depth > 3 ? 1 : 4);
  if (kind === 2) {
    return Array.from({ length: random.below(4) }, () => randomTree(random, depth + 1));
  }
  return kind === 3 ? randomFields(random, depth) : random.pick(scalars);
}

function randomFields(random: SeededRandom, depth: number): Fields {
  return new Map(Array.from({ length: random.below(5) }, () => [random.pick(names), randomTree(random, depth + 1)]));
}

/** Has two fields that no edit changes, so that each text shows its whole style. */
function randomDocument(random: SeededRandom): Fields {
  return new Map([['"first"', '1.50'], ['"second"', '2'], ...randomFields(random, 0)]);
}

function randomStyle(random: SeededRandom): Style {
  const outside = { start: random.pick(['', '', '\ufeff', ' ']), end: random.pick(['', '\n', '\r\n']) };
  if (random.below(2) === 0) {
    return {
      ...outside,
      comma: random.pick([',', ', ']),
      colon: random.pick([':', ': ']),
      lineEnd: '',
      indentation: '',
    };
  }
  const indentation = random.pick(['', ' ', '  ', '    ', '\t']);
  return {
    ...outside,
    comma: ',',
    colon: random.pick([': ', ' : ']),
    lineEnd: random.pick(['\n', '\r\n']),
    indentation,
  };
}

/** Changes, adds or removes one member, at any depth. */
function edit(random: SeededRandom, tree: Tree | undefined): Tree {
  if (isFields(tree)) {
    const name = random.pick(names);
    const fields = new Map(tree);
    if (random.below(5) === 0) {
      fields.delete(name);
      return fields;
    }
    return fields.set(name, random.below(4) === 0 ? randomTree(random, 2) : edit(random, tree.get(name)));
  }
  if (Array.isArray(tree)) {
    const index = random.below(tree.length + 1);
    return tree.toSpliced(
      index,
      random.below(2),
      ...presentItems([random.below(4) !== 0 && edit(random, tree[index])]),
    );
  }
  return randomTree(random, 2);
}

function editOften(random: SeededRandom, tree: Tree): Tree {
  return Array.from({ length: 1 + random.below(4) }).reduce<Tree>(edited => edit(random, edited), tree);
}

function write(tree: Tree, style: Style): string {
  const writeAt = (value: Tree, margin: string): string => {
    if (typeof value === 'string') {
      return value;
    }
    const inner = margin + style.indentation;
    const members = isFields(value)
      ? Array.from(value, ([name, child]) => name + style.colon + writeAt(child, inner))
      : value.map(child => writeAt(child, inner));
    const content = members.length > 0 ? inner + members.join(style.comma + inner) + margin : '';
    return isFields(value) ? `{${content}}` : `[${content}]`;
  };
  return style.start + writeAt(tree, style.lineEnd) + style.end;
}

const compactStyle: Style = { comma: ',', colon: ':', lineEnd: '', indentation: '', start: '', end: '' };
const editorStyle: Style = { ...compactStyle, colon: ': ', lineEnd: '\n', indentation: '  ', end: '\n' };
const compact = (tree: Tree | undefined) => tree && write(tree, compactStyle);

/** The judge of a merge. It adds the names of the conflicts to a list. */
function expectMerge(
  trees: readonly (Tree | undefined)[],
  path: readonly string[],
  conflicts: string[],
): Tree | undefined {
  const [before = new Map<string, Tree>(), mine, theirs] = trees;
  const [old, own, other] = trees.map(compact);
  if (own === old || own === other) {
    return theirs;
  }
  if (!isFields(before) || !isFields(mine) || !isFields(theirs)) {
    if (other !== old) {
      conflicts.push(path.map(parse).join('.'));
    }
    return mine;
  }
  const merged = new Map<string, Tree>();
  for (const name of new Set([...theirs.keys(), ...mine.keys()])) {
    const child = expectMerge([before.get(name), mine.get(name), theirs.get(name)], [...path, name], conflicts);
    if (child) {
      merged.set(name, child);
    }
  }
  return merged;
}

/**
 * Returns the fields and elements of a text as they are written, without their order: the judge does not say where a
 * new field goes.
 */
function sortLines(text: string): readonly string[] {
  return (formatJson(text) ?? '')
    .split('\n')
    .map(line => line.replace(/,$/, ''))
    .sort();
}

async function open(stored: string) {
  const decoded = decodeValue(target.key, bytesFromText(stored));
  return renderValue(target.key, decoded, { language: 'yaml', hideManagedFields: true }, registryPrefixes);
}

describe('plain JSON', () => {
  it('opens on several lines, and is saved in its stored style', async () => {
    const random = seededRandom(1);
    for (let round = 0; round < rounds; round++) {
      const tree = randomDocument(random);
      const style = randomStyle(random);
      const stored = write(tree, style);
      const shownStyle = style.lineEnd ? style : editorStyle;
      const { content, isFormatted, isEditable } = await open(stored);
      assert.deepEqual([textOf(content), isEditable], [write(tree, shownStyle), true]);
      for (const saved of [tree, editOften(random, tree)]) {
        const text = { target, content: bytesFromText(write(saved, shownStyle)), isFormatted, isFromEditor: true };
        assert.equal(textOf(await encodeDocument(text, bytesFromText(stored), registryPrefixes)), write(saved, style));
      }
    }
  });

  it('is not saved from bytes that are no text', async () => {
    const text = { target, content: Uint8Array.of(0x7b, 0xff), isFormatted: true, isFromEditor: true };
    const saving = encodeDocument(text, bytesFromText('{"a":1}'), registryPrefixes);
    await rejectsWith(saving, 'edit.invalid', { reason: 'notText' });
  });

  it('is merged by field, in the style that the other client has stored', () => {
    const random = seededRandom(2);
    let conflicting = 0;
    for (let round = 0; round < rounds; round++) {
      const before = randomDocument(random);
      const mine = editOften(random, before);
      const theirs = editOften(random, before);
      const style = randomStyle(random);
      const theirStyle = random.pick([style, randomStyle(random)]);
      const texts = [write(before, style), write(mine, style), write(theirs, theirStyle)] as const;
      const conflicts: string[] = [];
      const expected = write(expectMerge([before, mine, theirs], [], conflicts) ?? '', theirStyle);
      const merged = mergeJson(...texts) ?? assert.fail(texts.join('\n'));
      assert.deepEqual(parse(merged.text), parse(expected), texts.join('\n'));
      assert.deepEqual(sortLines(merged.text), sortLines(expected), texts.join('\n'));
      assert.equal(merged.text, writeJsonLike(expected, merged.text));
      assert.equal(merged.text.length, expected.length);
      assert.deepEqual(merged.conflicts.toSorted(), conflicts.sort(), texts.join('\n'));
      conflicting += Number(conflicts.length > 0);
    }
    assert.ok(conflicting > rounds / 10 && conflicting < rounds * 0.9, `${conflicting} rounds had conflicts`);
  });

  it('keeps irregular whitespace where nothing has changed', () => {
    const random = seededRandom(3);
    for (let round = 0; round < rounds; round++) {
      const tree = randomDocument(random);
      const marked = write(tree, { ...compactStyle, comma: '\0,', colon: '\0:\0', lineEnd: '\0' });
      const stored = marked.replaceAll('\0', () => random.pick(['', ' ', '\t ', '\n']));
      const text = write(tree, editorStyle);
      assert.equal(writeJsonLike(stored, text), stored);
      assert.equal(writeJsonLike(stored, text.replace('1.50', '3')), stored.replace('1.50', '3'));
      const edited = editOften(random, tree);
      assert.equal(formatJson(writeJsonLike(stored, write(edited, editorStyle))), write(edited, editorStyle));
    }
  });

  it('is found where its document shows it, as it is stored and as it is shown', async () => {
    const random = seededRandom(4);
    const limits = { maxMilliseconds: 1000, maxParsed: 0, maxUnpacked: 1e6 };
    for (let round = 0; round < 300; round++) {
      const style = randomStyle(random);
      const stored = write(new Map([...randomDocument(random), ['"port"', '8080']]), style);
      const lines = textOf((await open(stored)).content).split('\n');
      const line = lines.findIndex(each => each.includes('"port"'));
      for (const colon of style.lineEnd ? [style.colon] : [style.colon, ': ']) {
        const [found] = matchValues([bytesFromText(stored)], { kind: 'text', text: `"port"${colon}8080` }, limits);
        const places = found?.lines.map(each => [each.line, each.column, each.text.slice(each.start, each.end)]);
        assert.deepEqual(places, [[line, lines[line]?.indexOf('"'), lines[line]?.trim()]], stored);
      }
      const query = { kind: 'field', path: ['port'], operator: '=', value: '8080' } as const;
      assert.equal(matchValues([bytesFromText(stored)], query, limits)[0]?.lines[0]?.line, line, stored);
    }
  });

  it('loses no duplicate name', () => {
    const stored = '{"a":1,"b":0,"a":2}';
    assert.equal(writeJsonLike(stored, formatJson(stored)?.replace('0', '5') ?? ''), '{"a":1,"b":5,"a":2}');
    assert.equal(mergeJson(stored, '{"a":1,"b":5,"a":2}', '{"a":1,"b":0,"a":3}'), undefined);
    const inner = (value: string, other: number) => `{"x":${value},"y":${other}}`;
    assert.equal(mergeJson(inner(stored, 1), inner(stored, 2), inner(stored, 1))?.text, inner(stored, 2));
    assert.deepEqual(mergeJson(inner(stored, 1), inner('{"a":1,"\\u0061":2}', 1), inner('{}', 1))?.conflicts, ['x']);
  });

  it('keeps the order of fields, and an order or a layout that only the user has changed', () => {
    assert.equal(
      mergeJson('{"b":1,"2":1}', '{"b":1,"n":1,"2":1}', '{"b":2,"2":1,"t":1}')?.text,
      '{"b":2,"n":1,"2":1,"t":1}',
    );
    assert.equal(mergeJson('{"b":1,"a":1}', '{"a":1,"b":1}', '{"b":2,"a":1}')?.text, '{"a":1,"b":2}');
    assert.equal(mergeJson('{\n "a": 1\n}', '{\n\t"a": 1\n}', '{\n "a": 2\n}')?.text, '{\n\t"a": 2\n}');
  });

  it('names a list that both have changed, and a field that the other client has removed', () => {
    const merged = mergeJson(
      '{"db":{"hosts":[1,2]},"a":1}',
      '{"db":{"hosts":[0,2]},"a":2}',
      '{"db":{"hosts":[1,2,3]}}',
    );
    assert.deepEqual([merged?.conflicts.toSorted(), merged?.removed], [['a', 'db.hosts'], ['a']]);
    assert.equal(mergeJson('[1,2]', '[0,2]', '[1,2,3]'), undefined);
  });

  it('is merged within its layers, also if it is long', async () => {
    const json = (host: string, port: number) => JSON.stringify({ host, port, rest: Array(20_000).fill({ a: 1 }) });
    const change = { base: gzipSync(json('a', 1)), edited: gzipSync(json('a', 2)) };
    const current = { plaintext: gzipSync(json('b', 1)), isRecreated: false };
    const merged = await mergeDocument({ target, layers: ['gzip'] }, change, current, registryPrefixes);
    assert.equal(textOf(gunzipSync(merged && 'value' in merged ? merged.value : assert.fail())), json('b', 2));
  });

  it('opens as it is stored if it is too long or too deep', async () => {
    const nested = (depth: number) => `${'['.repeat(depth)}${'1,'.repeat(1000)}1${']'.repeat(depth)}`;
    for (const stored of [nested(100), nested(100_000), `["${'a'.repeat(3_000_000)}"]`]) {
      const { content, isFormatted } = await open(stored);
      assert.ok(textOf(content) === stored && !isFormatted);
    }
  });
});
