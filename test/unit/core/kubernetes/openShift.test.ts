import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { bytesFromText, equalBytes } from '#core/base/bytes';
import { isJsonObject, type JsonObject } from '#core/formats/json';
import { encodeEdit } from '#core/kubernetes/encodeEdit';
import { manifestOf } from '#core/kubernetes/manifests';
import { objectOfKey } from '#core/kubernetes/registryObjects';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { renderYaml } from '#core/kubernetes/renderValue';
import { decodeValue } from '#core/values/decodeValue';
import { matchValues } from '#core/values/internal/search/matchValues';
import { repositoryRoot } from '#test/support/repositoryRoot';

/** Objects that OpenShift's own Go types wrote, see the README beside them. */
const rows = readFileSync(join(repositoryRoot, 'test/fixtures/openshift/objects.tsv'), 'utf8').trim().split('\n');
const objects = rows.map(row => {
  const [apiVersion = '', kind = '', protobuf = '', json = ''] = row.split('\t');
  return { apiVersion, kind, value: Buffer.from(protobuf, 'base64'), object: JSON.parse(json) as JsonObject };
});
const directories: Readonly<Record<string, string>> = {
  Route: 'routes',
  DeploymentConfig: 'deploymentconfigs',
  BuildConfig: 'buildconfigs',
  ImageStream: 'imagestreams',
  OAuthClient: 'oauth/clients',
  User: 'users',
  Group: 'groups',
  Template: 'templates',
};

function keyOf(kind: string, { metadata }: JsonObject): Uint8Array {
  const { namespace, name } = isJsonObject(metadata) ? metadata : {};
  return bytesFromText(['/openshift.io', directories[kind], namespace, name].filter(part => part).join('/'));
}

describe('kubernetes: the objects of OpenShift', () => {
  it('are what its own types print as JSON', () => {
    for (const { apiVersion, kind, value, object } of objects) {
      const decoded = decodeValue(keyOf(kind, object), value);
      assert.deepEqual(decoded.object, { apiVersion, kind, ...object });
      assert.deepEqual([decoded.problem, decoded.structure, decoded.unknownFields], [undefined, undefined, undefined]);
    }
  });

  it('keep their bytes in an edit, and change only what was edited', () => {
    for (const { kind, value, object } of objects) {
      const key = keyOf(kind, object);
      const decoded = decodeValue(key, value);
      const text = renderYaml(decoded);
      assert.ok(equalBytes(encodeEdit(decoded, text, 'yaml', { key }), value), `${kind}\n${text}`);
      const edited = encodeEdit(decoded, text.replace('metadata:\n', 'metadata:\n  labels:\n    a: b\n'), 'yaml', {
        key,
      });
      const { metadata } = object;
      assert.deepEqual(decodeValue(key, edited).object, {
        ...(decoded.object as JsonObject),
        metadata: { ...(metadata as JsonObject), labels: { a: 'b' } },
      });
    }
  });

  it('distinguish a list that was never set from an empty one, which turns automatic deployments off', () => {
    const [manual, none] = objects.filter(({ kind }) => kind === 'DeploymentConfig');
    assert.ok(manual && none);
    const key = keyOf('DeploymentConfig', none.object);
    const decoded = decodeValue(key, none.value);
    const edited = encodeEdit(decoded, renderYaml(decoded).replace('triggers: null', 'triggers: []'), 'yaml', { key });
    const { spec } = decodeValue(key, edited).object as { spec: JsonObject };
    assert.deepEqual(spec.triggers, []);
  });

  it('are found by a search, without showing the secret of a client', () => {
    const found = (kind: string, text: string) => {
      const value = objects.find(each => each.kind === kind)?.value ?? new Uint8Array();
      const [result] = matchValues(
        [value],
        { kind: 'text', text },
        { maxMilliseconds: 1000, maxParsed: 10_000, maxUnpacked: 1_000_000 },
      );
      return [result?.count, result?.lines.length];
    };
    assert.deepEqual(found('Route', 'web.example.net'), [1, 1]);
    assert.deepEqual(found('OAuthClient', 'console.example.net'), [1, 0]);
  });

  it('are exported for kubectl apply', () => {
    for (const { apiVersion, kind, value, object } of objects) {
      const key = keyOf(kind, object);
      const manifest = manifestOf(key, decodeValue(key, value));
      assert.ok('object' in manifest, `${kind}: ${JSON.stringify(manifest)}`);
      assert.deepEqual([manifest.apiVersion, manifest.kind], [apiVersion, kind]);
      assert.equal(objectOfKey(key, registryPrefixes)?.group, apiVersion.split('/')[0]);
    }
  });
});
