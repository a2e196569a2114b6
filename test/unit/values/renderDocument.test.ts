import assert from 'node:assert/strict';
import { maxShown, type ObjectForm } from '#capabilities/values/shared/documentFormat';
import { bytesFromText, concatBytes } from '#core/base/bytes';
import { encodeEdit } from '#core/kubernetes/encodeEdit';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { storedKeys } from '#test/support/kubernetesA';
import { renderValue, withoutManyBrackets } from '#vscode/values/opening/renderDocument';

const form: ObjectForm = { language: 'yaml', hideManagedFields: true };

async function render(value: Uint8Array | string, inForm: Partial<ObjectForm> = {}, key = bytesFromText('/key')) {
  const bytes = typeof value === 'string' ? bytesFromText(value) : value;
  const rendered = await renderValue(key, decodeValue(key, bytes), { ...form, ...inForm }, registryPrefixes);
  return { ...rendered, text: Buffer.from(rendered.content).toString() };
}

describe('renderValue', () => {
  it('shows what may be saved byte for byte', async () => {
    for (const value of ['', 'text\r\n\n', '\ufeffmarked', '{"a": 1.50,\n "b": [ ]}', ' [\n1]\n', '{not json}']) {
      const { content, isEditable } = await render(value);
      assert.equal(isEditable, true, value);
      assert.deepEqual(Buffer.from(content), Buffer.from(value));
    }
    assert.equal((await render('{"a": 1}')).language, 'json');
    assert.equal((await render('{not json}')).language, undefined);
  });

  it('shows a hex dump instead of more brackets in a few lines than VS Code can show', async () => {
    const shown = async (text: string) => {
      const value = bytesFromText(text);
      const decoded = decodeValue(value, value);
      return withoutManyBrackets(await renderValue(value, decoded, form, registryPrefixes), decoded);
    };
    const pairs = '[],'.repeat(1000);
    // Harmless: VS Code shows so many within a second.
    for (const text of [pairs.repeat(26), `${pairs}\n`.repeat(26), `{"a":"${pairs.repeat(26)}"}`]) {
      const { content, isEditable, language } = await shown(text);
      assert.match(Buffer.from(content).toString().slice(0, 200), /^VS Code freezes .* hex dump\.\n.*\n\nHex dump/);
      assert.deepEqual([isEditable, language], [false, 'etcd-binary']);
    }
    // What is known to be a Secret stays one.
    const secret = await shown(`{"apiVersion":"v1","kind":"Secret","stringData":{"a":"${pairs.repeat(26)}"}}`);
    assert.deepEqual([secret.kind, secret.language], ['Secret', 'etcd-binary']);
    for (const text of [pairs.repeat(24), '[\n]\n'.repeat(30_000)]) {
      assert.equal(Buffer.from((await shown(text)).content).toString(), text);
    }
  });

  it('shows objects of Kubernetes as YAML, to be edited, however they are stored', async () => {
    const json = await render('{"kind":"Widget","apiVersion":"example.com/v1","metadata":{"name":"a"}}');
    assert.equal(json.text, 'apiVersion: example.com/v1\nkind: Widget\nmetadata:\n  name: a\n');
    const key = bytesFromText('/registry/configmaps/a/b');
    const yaml = await render('apiVersion: v1\nkind:   ConfigMap\n', {}, key);
    assert.equal(yaml.text, 'apiVersion: v1\nkind: ConfigMap\n');
    for (const { language, isEditable, form } of [json, yaml]) {
      assert.deepEqual([language, isEditable, form?.language], ['yaml', true, 'yaml']);
    }
  });

  it('leaves YAML as it is where somebody wrote it by hand', async () => {
    const key = bytesFromText('/registry/configmaps/a/b');
    for (const [text, at] of [
      ['apiVersion: v1\nkind:   ConfigMap\n', undefined],
      ['apiVersion: v1\nkind: ConfigMap\ndata: {} # mine\n', key],
      ['# mine\napiVersion: v1\nkind: ConfigMap\n', key],
    ] as const) {
      const rendered = await render(text, {}, at);
      assert.deepEqual(
        [rendered.text, rendered.language, rendered.isEditable, rendered.form],
        [text, 'yaml', true, undefined],
      );
    }
  });

  it('shows objects in the form that is asked for', async () => {
    const found = storedKeys().find(({ key }) => Buffer.from(key).toString() === '/registry/deployments/shop/web');
    assert.ok(found);
    const hidden = await render(found.value, {}, found.key);
    assert.deepEqual([hidden.managedFields, hidden.text.includes('managedFields')], ['hidden', false]);
    const shown = await render(found.value, { hideManagedFields: false }, found.key);
    assert.deepEqual([shown.managedFields, shown.text.includes('managedFields')], ['shown', true]);
    const json = await render(found.value, { language: 'json' }, found.key);
    assert.equal(json.language, 'json');
    assert.equal(JSON.parse(json.text).spec.replicas, 3);
  });

  it('says at once when a part of an object cannot be decoded', async () => {
    const found = storedKeys().find(({ key }) => Buffer.from(key).toString() === '/registry/namespaces/default');
    assert.ok(found);
    // Somewhere among the fields a damaged byte leaves a part of the object readable.
    const damaged = Array.from(found.value, (_, index) => found.value.with(index, 0xff));
    const partly = damaged.find(value => {
      const { object, problem } = decodeValue(found.key, value);
      return object !== undefined && problem !== undefined;
    });
    assert.ok(partly);
    const { text, isEditable } = await render(partly);
    assert.match(text.split('\n')[0] ?? '', /cannot be decoded/);
    assert.equal(isEditable, false);
  });

  it('says in the first line that it is a dump, and of what', async () => {
    const cases: readonly (readonly [Uint8Array, RegExp])[] = [
      [Uint8Array.of(0xff, 0xfe), /binary value, as a hex dump/],
      [bytesFromText('text with \u0000'), /hex dump/],
      [
        bytesFromText('k8s:enc:kms:v2:vault:\u0001'),
        /encrypted at rest by kms v2 with the plugin 'vault', as a hex dump/,
      ],
      [bytesFromText('k8s:enc:'), /encrypted at rest, as a hex dump\. It cannot be decoded/],
      [Uint8Array.of(0xd9, 0xd9, 0xf7, 0xa0), /CBOR value, as a hex dump/],
      [concatBytes(bytesFromText('k8s\u0000'), Uint8Array.of(0xff)), /Kubernetes object .*cannot be decoded/],
      [Uint8Array.of(0x0a, 0x01, 0xff), /protobuf .*hex dump/],
    ];
    for (const [value, firstLine] of cases) {
      const { text, language, isEditable } = await render(value);
      assert.match(text.split('\n')[0] ?? '', firstLine);
      assert.deepEqual([language, isEditable], ['etcd-binary', false]);
      assert.ok(!text.includes('\u0000'));
    }
  });

  it('says why it is closed in lines that an editor shows whole', async () => {
    const why =
      'There is no socket /run/kms/lab.sock, where the plugin should listen. Start it, or name another socket. '.repeat(
        3,
      );
    const decoded = decodeValue(bytesFromText('/a'), bytesFromText('k8s:enc:kms:v2:vault:\u0001'));
    const lines = Buffer.from(
      (await renderValue(bytesFromText('/a'), decoded, form, registryPrefixes, why.trim())).content,
    )
      .toString()
      .split('\n');
    const blank = lines.indexOf('');
    assert.equal(lines.slice(1, blank).join(' '), why.trim());
    assert.ok(lines.slice(1, blank).every(line => line.length <= 80));
  });

  it('dumps the beginning of what is too large for a document', async () => {
    const { text, isEditable } = await render(new Uint8Array(maxShown + 1).fill(0x61));
    assert.match(text.split('\n')[0] ?? '', /too large .*first 262,144 of its 8,388,609 bytes/);
    assert.equal(isEditable, false);
    assert.ok(text.length < 2 * 1024 * 1024);
    assert.equal((await render(new Uint8Array(maxShown).fill(0x61))).isEditable, true);
  });

  it('opens every key of a real cluster as what it is', async () => {
    const formats = new Map<string, number>();
    for (const { key, value } of storedKeys()) {
      const decoded = decodeValue(key, value);
      const { language, content, isEditable, form: used } = await renderValue(key, decoded, form, registryPrefixes);
      const name = language ?? 'text';
      formats.set(name, (formats.get(name) ?? 0) + 1);
      if (used) {
        // What is shown unchanged is saved as the very bytes that it was.
        assert.equal(
          encodeEdit(decoded, Buffer.from(content).toString(), used.language, { ...used, key }),
          decoded.value,
        );
      }
      assert.equal(isEditable, decoded.format !== 'encrypted', Buffer.from(key).toString());
      assert.ok(content.length > 0 || value.length === 0, Buffer.from(key).toString());
      assert.ok(!Buffer.from(content).includes(0), Buffer.from(key).toString());
    }
    assert.ok((formats.get('yaml') ?? 0) > 600, JSON.stringify([...formats]));
  });
});
