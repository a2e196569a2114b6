import assert from 'node:assert/strict';
import { encodeDocument } from '#capabilities/values/shared/encodeDocument';
import { bytesFromText } from '#core/base/bytes';
import type { JsonObject } from '#core/formats/json';
import { dataEntriesOf, type ShownDataEntry } from '#core/kubernetes/dataEntries';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { type SeededRandom, seededRandom } from '#test/support/seededRandom';
import { renderDataEntry, shownEntry } from '#vscode/values/opening/renderDataEntry';

const key = bytesFromText('/registry/secrets/shop/a');
const metadata = { name: 'a', namespace: 'shop', uid: '1' };
const base64 = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64');

function stored(kind: string, fields: object, isJson = false): Uint8Array {
  const text = JSON.stringify({ apiVersion: 'v1', kind, metadata, ...fields });
  return isJson ? bytesFromText(text) : encodeNew(key, text, 'json', registryPrefixes);
}

/** Returns what an editor shows: no byte order mark, and one kind of line ending. */
function opened(value: Uint8Array, entry: ShownDataEntry): string {
  const { content, isEditable } = renderDataEntry(key, decodeValue(key, value), entry, registryPrefixes);
  assert.ok(isEditable);
  const text = new TextDecoder().decode(content);
  return text.replaceAll(/\r\n|\r|\n/g, text.includes('\r\n') ? '\r\n' : '\n');
}

async function saved(value: Uint8Array | undefined, entry: ShownDataEntry, text: string): Promise<Uint8Array> {
  const target = { connectionId: 'a', key };
  return encodeDocument({ target, entry, content: bytesFromText(text), isFromEditor: true }, value, registryPrefixes);
}

const objectOf = (value: Uint8Array) => decodeValue(key, value).object as JsonObject;

const pieces = [
  'a',
  'Z',
  '0',
  ' ',
  '\t',
  '\n',
  '\r\n',
  '\r',
  '\ufeff',
  '\ufffd',
  '\u2028',
  '\u0085',
  '\0',
  'é',
  '🔑',
  '"',
];

function randomValue(random: SeededRandom): Uint8Array {
  const some = pieces.filter(() => random.below(3) === 0);
  return random.below(3) === 0
    ? random.bytes(random.below(80))
    : bytesFromText(Array.from({ length: random.below(20) }, () => random.pick([...some, 'x'])).join(''));
}

describe('an entry of a Secret or a ConfigMap', () => {
  const count = Number(process.env.ETCDSCOPE_SECRETS ?? 2000);

  it(`is edited in ${count} random Secrets, and all other bytes stay the same`, async () => {
    const random = seededRandom(43);
    let binary = 0;
    for (let round = 0; round < count; round++) {
      const names = ['a', '1', 'tls.key', '.hidden', '__proto__', 'no'].filter((_, at) => at === 0 || random.below(2));
      const entries = names.map(name => [name, randomValue(random)] as const);
      const dataOf = (list: typeof entries) => Object.fromEntries(list.map(([name, bytes]) => [name, base64(bytes)]));
      const value = stored('Secret', { data: dataOf(entries) }, random.below(4) === 0);
      const [name, bytes] = random.pick(entries);
      const entry = shownEntry(name, bytes);
      binary += Number(entry.isBinary);
      const text = opened(value, entry);
      assert.deepEqual(await saved(value, entry, text), value, `round ${round}`);
      const after = await saved(value, entry, `${text}${entry.isBinary ? ' 21' : '!'}`);
      const edited = Buffer.concat([bytes, bytesFromText('!')]);
      const data = dataOf(entries.map(each => (each[0] === name ? [name, edited] : each)));
      assert.deepEqual(objectOf(after), { ...objectOf(value), data }, `round ${round}`);
    }
    assert.ok(binary > count / 4 && binary < (count * 7) / 8, `${binary} were binary`);
  });

  it('stays in its field of a ConfigMap', async () => {
    const value = stored('ConfigMap', { data: { a: 'x' }, binaryData: { b: 'eA==' } });
    const after = objectOf(await saved(value, { name: 'b', isBinary: false }, 'y'));
    assert.deepEqual([after.data, after.binaryData], [{ a: 'x' }, { b: 'eQ==' }]);
    await assert.rejects(saved(value, { name: 'a', isBinary: true }, 'ff'), { code: 'edit.invalid' });
  });

  it('is not offered if its bytes are not known exactly, and keeps them if its neighbor is edited', async () => {
    const value = Buffer.from(stored('ConfigMap', { data: { a: 'x', b: 'a§b' } }));
    value[value.indexOf('§')] = 0xff;
    assert.deepEqual([...dataEntriesOf(objectOf(value)).keys()], ['a']);
    const after = Buffer.from(await saved(value, { name: 'a', isBinary: false }, 'y'));
    assert.ok(after.includes(Buffer.from([0x61, 0xff, 0xa7, 0x62])));
    assert.equal(dataEntriesOf(objectOf(stored('Secret', { data: { a: 'e A==' } }, true))).size, 0);
  });

  it('keeps its format', async () => {
    const value = stored('ConfigMap', { data: { json: '{"a": 1}', yaml: 'a: 1\nb: 2\n' } });
    const reasonOf = (name: string, text: string) =>
      saved(value, { name, isBinary: false }, text).catch(({ facts }) => facts.reason);
    assert.equal(await reasonOf('json', '{"a": }'), 'badJson');
    assert.equal(await reasonOf('yaml', 'a: [\nb: 2\n'), 'brokenText');
  });

  it('never creates or replaces anything else', async () => {
    const entry = { name: 'a', isBinary: false };
    await assert.rejects(saved(undefined, entry, 'x'), { code: 'key.notFound' });
    for (const value of [stored('Pod', {}), bytesFromText('text')]) {
      await assert.rejects(saved(value, entry, 'x'), { code: 'edit.invalid' });
    }
  });
});
