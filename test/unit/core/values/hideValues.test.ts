import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { bytesFromText } from '#core/base/bytes';
import { isEditError } from '#core/formats/editError';
import { objectAt, textAt } from '#core/formats/json';
import { encodeEdit, encodeNew } from '#core/kubernetes/encodeEdit';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { renderJson, renderYaml } from '#core/kubernetes/renderValue';
import { lastApplied } from '#core/secrets/internal/secretObjects';
import { decodeValue } from '#core/values/decodeValue';
import { findValuesToHide, hideValues } from '#core/values/hideValues';
import { renderInThread } from '#core/values/textThread';
import { storedKeys } from '#test/support/kubernetesA';

const placeholderKey = bytesFromText('a key that is random in the product');
const key = bytesFromText('/registry/secrets/shop/db');
const otherKey = bytesFromText('/app/manifests');
const base64 = (text: string) => Buffer.from(text).toString('base64');
const password = 'plain words';
const metadata = { name: 'db', namespace: 'shop' };
const secret = { apiVersion: 'v1', kind: 'Secret', metadata, data: { password: base64(password), user: base64('u') } };
const manifest = `apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: ${password}\n`;

const asJson = (object: object) => decodeValue(otherKey, bytesFromText(JSON.stringify(object)));
const asProtobuf = (object: object) =>
  decodeValue(key, encodeNew(key, JSON.stringify(object), 'json', registryPrefixes));

function problemsOf(encode: () => unknown): readonly string[] {
  try {
    encode();
    return [];
  } catch (error) {
    assert.ok(isEditError(error));
    return error.problems.map(({ code, path }) => `${code} ${path}`);
  }
}

describe('Hiding the values of Secrets', () => {
  it('hides every value of the Secrets of a real cluster, and fills it in again', () => {
    const secrets = storedKeys()
      .map(({ key, value }) => decodeValue(key, value))
      .filter(({ kind }) => kind === 'Secret');
    assert.ok(secrets.length > 1);
    for (const stored of secrets) {
      for (const [language, render] of [['yaml', renderYaml] as const, ['json', renderJson] as const]) {
        const text = render(hideValues(stored, placeholderKey));
        for (const [name, value] of Object.entries(objectAt(stored.object, 'data'))) {
          assert.ok(text.includes(name) && !text.includes(String(value) || '\0'), name);
        }
        assert.deepEqual(encodeEdit(stored, text, language, { placeholderKey }), stored.value);
      }
    }
  });

  const packed = gzipSync(password).toString('base64');
  const annotated = (annotations: object) => ({ ...secret, metadata: { ...metadata, annotations } });
  const objects: Readonly<Record<string, object>> = {
    'the copy of kubectl': annotated({ [lastApplied]: JSON.stringify({ stringData: { old: password } }) }),
    'the copy of kapp': annotated({ 'kapp.k14s.io/original': JSON.stringify({ ...secret, data: { a: password } }) }),
    'the copy of Rancher': annotated({ 'objectset.rio.cattle.io/applied': packed }),
    'the copy of OpenShift': annotated({ 'openshift.io/token-secret.value': password }),
    stringData: { ...secret, stringData: { password } },
    'a SecretList': { apiVersion: 'v1', kind: 'SecretList', items: [{ data: secret.data }] },
    'a List': { apiVersion: 'v1', kind: 'List', items: [secret] },
    'a Helm release in a ConfigMap': { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { release: packed } },
    'a manifest in a ConfigMap': { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'a.yaml': manifest } },
    'an OAuthClient': { apiVersion: 'oauth.openshift.io/v1', kind: 'OAuthClient', additionalSecrets: [password] },
    'an EncryptionConfiguration': {
      apiVersion: 'apiserver.config.k8s.io/v1',
      kind: 'EncryptionConfiguration',
      resources: [{ providers: [{ aescbc: { keys: [{ name: 'a', secret: base64(password) }] } }] }],
    },
  };
  for (const [name, object] of Object.entries(objects)) {
    it(`hides ${name}, and fills it in again`, () => {
      const stored = asJson(object);
      assert.equal(findValuesToHide(otherKey, stored, registryPrefixes), 'fields');
      const text = renderYaml(hideValues(stored, placeholderKey));
      assert.deepEqual(
        [password, base64(password), packed].filter(each => text.includes(each)),
        [],
      );
      assert.deepEqual(encodeEdit(stored, text, 'yaml', { placeholderKey }), stored.value);
    });
  }

  it('hides a large Secret, which a thread renders', async () => {
    const stored = asProtobuf({ ...secret, data: { large: base64(password.repeat(9000)) } });
    assert.match(await renderInThread(stored, 'yaml', {}, placeholderKey), /^ {2}large: \(hidden by etcdscope \w+\)$/m);
  });

  it('leaves labels, ordinary annotations and references to a Secret', () => {
    const own = { ...metadata, labels: { data: 'a' }, annotations: { 'kubernetes.io/service-account.name': 'web' } };
    const hidden = hideValues(asJson({ ...secret, metadata: own }), placeholderKey);
    assert.deepEqual(objectAt(hidden.object, 'metadata'), own);
    const reference = { apiVersion: 'a.b/v1', kind: 'Gateway', spec: { refs: [{ kind: 'Secret', name: 'tls' }] } };
    const applied = {
      ...reference,
      metadata: { annotations: { [lastApplied]: JSON.stringify({ ...reference, metadata }) } },
    };
    assert.equal(findValuesToHide(otherKey, asJson(applied), registryPrefixes), undefined);
  });

  it('hides the whole of several documents, of a corrupted Secret, and of anything else at the key of a Secret', () => {
    const cases = [
      [otherKey, bytesFromText(`apiVersion: v1\nkind: Service\n---\n${manifest}`)],
      [otherKey, asProtobuf(secret).value.subarray(0, -12)],
      [key, bytesFromText(password)],
      [key, bytesFromText(`k8s:enc:aescbc:v1:a:${JSON.stringify(secret)}`)],
    ] as const;
    for (const [at, value] of cases) {
      assert.equal(findValuesToHide(at, decodeValue(at, value), registryPrefixes), 'whole');
    }
  });

  it('gives a different placeholder to a changed value, to the same value in another field, and with another key', () => {
    const placeholderOf = (data: object, name: string, withKey = placeholderKey) =>
      textAt(hideValues(asJson({ ...secret, data }), withKey).object, 'data', name);
    const first = placeholderOf({ a: 'YQ==' }, 'a');
    assert.equal(placeholderOf({ a: 'YQ==', b: 'Yg==' }, 'a'), first);
    assert.notEqual(placeholderOf({ a: 'Yg==' }, 'a'), first);
    assert.notEqual(placeholderOf({ b: 'YQ==' }, 'b'), first);
    assert.notEqual(placeholderOf({ a: 'YQ==' }, 'a', bytesFromText('another')), first);
  });

  describe('a placeholder without a stored counterpart', () => {
    const stored = asProtobuf(secret);
    const text = renderYaml(hideValues(stored, placeholderKey));
    const save = (edited: string, to = stored) => problemsOf(() => encodeEdit(to, edited, 'yaml', { placeholderKey }));

    it('is refused in a renamed, moved or edited entry', () => {
      assert.deepEqual(save(text.replace('password:', 'pass:')), ['placeholder data.pass']);
      assert.deepEqual(save(text.replace(/\)$/m, ')x')), ['placeholder data.password']);
      assert.deepEqual(save(text.replace('  user:', 'stringData:\n  user:')), ['placeholder stringData.user']);
    });

    it('is refused if the entry has a different value or is gone', () => {
      assert.deepEqual(save(text, asProtobuf({ ...secret, data: { password: base64('new') } })), [
        'placeholder data.password',
        'placeholder data.user',
      ]);
    });

    it('is refused in a file and in a new object', () => {
      const refused = ['placeholder data.password', 'placeholder data.user'];
      assert.deepEqual(
        problemsOf(() => encodeEdit(stored, text, 'yaml')),
        refused,
      );
      assert.deepEqual(
        problemsOf(() => encodeNew(key, text, 'yaml', registryPrefixes)),
        refused,
      );
    });
  });
});
