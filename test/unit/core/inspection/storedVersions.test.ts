import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import { isUsualStorageVersion } from '#core/inspection/storageVersions';
import { storedVersions } from '#core/inspection/storedVersions';
import { storedKeys } from '#test/support/kubernetesA';
import { MemoryReader } from '#test/support/memoryReader';

/**
 * The API version at the beginning of a value, found in the plainest way: protobuf's two first strings, or JSON's own
 * field.
 */
function versionAtBeginning(value: Uint8Array): string | undefined {
  const text = Buffer.from(value).toString('latin1');
  if (text.startsWith('k8s\0')) {
    // Field 1 (TypeMeta) of the envelope, then its field 1 (apiVersion): each a tag and a length of one byte.
    return text.slice(8, 8 + text.charCodeAt(7));
  }
  return /"apiVersion":"([^"]+)"/.exec(text)?.[1];
}

const json = (apiVersion: string, kind: string) => bytesFromText(JSON.stringify({ apiVersion, kind, metadata: {} }));

const definition = (versions: readonly object[], stored: readonly string[]) =>
  bytesFromText(
    JSON.stringify({
      kind: 'CustomResourceDefinition',
      apiVersion: 'apiextensions.k8s.io/v1',
      metadata: { name: 'widgets.example.com' },
      spec: { group: 'example.com', names: { plural: 'widgets', kind: 'Widget' }, versions },
      status: { storedVersions: stored },
    }),
  );
const definitionKey = '/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com';
const v1 = { name: 'v1', served: true, storage: true };

describe('storedVersions', () => {
  it('counts what the first bytes of every value of a real cluster say', async () => {
    const isReadable = (value: Uint8Array) => !Buffer.from(value).toString('latin1').startsWith('k8s:enc:');
    const stored = storedKeys().filter(
      ({ key, value }) => Buffer.from(key).toString().startsWith('/registry/') && isReadable(value),
    );
    const reader = new MemoryReader();
    reader.put(...stored.map(({ key, value }) => [key, value] as const));
    const expected = new Map<string, number>();
    for (const { value } of stored) {
      const version = versionAtBeginning(value) ?? '';
      expected.set(version, (expected.get(version) ?? 0) + 1);
    }
    const found = new Map<string, number>();
    const { resources, customResources } = await storedVersions(reader, { release: '1.37' });
    for (const { apiVersion, count } of resources.flatMap(({ versions }) => versions)) {
      found.set(apiVersion, (found.get(apiVersion) ?? 0) + count);
    }
    assert.deepEqual([...found].sort(), [...expected].sort());
    assert.equal(customResources.length, 0);
  });

  it('names the release that no longer serves a version, the one that cannot read it, and what follows', async () => {
    const reader = new MemoryReader();
    reader.put(
      ['/registry/ingress/shop/web', json('extensions/v1beta1', 'Ingress')],
      ['/registry/horizontalpodautoscalers/shop/web', json('autoscaling/v2beta2', 'HorizontalPodAutoscaler')],
      ['/registry/deployments/shop/web', json('apps/v1', 'Deployment')],
      ['/registry/flowschemas/exempt', json('flowcontrol.apiserver.k8s.io/v1beta1', 'FlowSchema')],
    );
    const removals = async (release: string) => {
      const { resources } = await storedVersions(reader, { release });
      return Object.fromEntries(
        resources.map(({ resource, versions: [version] }) => [
          resource.split('.')[0],
          [version?.removedIn, version?.unreadableIn, version?.replacement],
        ]),
      );
    };
    assert.deepEqual(await removals('1.21'), {
      deployments: [undefined, undefined, undefined],
      flowschemas: [undefined, undefined, undefined],
      horizontalpodautoscalers: [undefined, undefined, undefined],
      ingresses: [undefined, undefined, undefined],
    });
    assert.deepEqual(await removals('v1.37.2'), {
      deployments: [undefined, undefined, undefined],
      flowschemas: ['1.26', undefined, 'flowcontrol.apiserver.k8s.io/v1'],
      horizontalpodautoscalers: ['1.26', '1.36', 'autoscaling/v2'],
      ingresses: ['1.22', undefined, 'networking.k8s.io/v1'],
    });
  });

  it('compares custom resources with their definition', async () => {
    const reader = new MemoryReader();
    reader.put(
      [
        definitionKey,
        definition([v1, { name: 'v1beta1', served: false, storage: false }], ['v1alpha1', 'v1beta1', 'v1']),
      ],
      ['/registry/example.com/widgets/shop/old', json('example.com/v1beta1', 'Widget')],
      ['/registry/example.com/widgets/shop/new', json('example.com/v1', 'Widget')],
      ['/registry/example.com/widgets/shop/lost', json('example.com/v0', 'Widget')],
    );
    const [widgets] = (await storedVersions(reader, { release: '1.37' })).customResources;
    assert.equal(widgets?.resource, 'widgets.example.com');
    assert.deepEqual(widgets?.undefinedVersions, ['example.com/v0']);
    assert.deepEqual(widgets?.unservedVersions, ['example.com/v1beta1']);
    assert.deepEqual(widgets?.unusedVersions, ['v1alpha1']);
  });

  it('calls no stored version unused while an object of the resource is unreadable', async () => {
    const reader = new MemoryReader();
    reader.put(
      [definitionKey, definition([v1], ['v1beta1', 'v1'])],
      [
        '/registry/example.com/widgets/shop/sealed',
        bytesFromText('k8s:enc:aescbc:v1:key1:0123456789abcdef0123456789abcdef'),
      ],
    );
    const { customResources, resources } = await storedVersions(reader, { release: '1.37' });
    assert.deepEqual(customResources, []);
    assert.equal(resources.find(({ resource }) => resource === 'widgets.example.com')?.unknown.count, 1);
    // The same with the key.
    const decrypt = async () => json('example.com/v1', 'Widget');
    const [widgets] = (await storedVersions(reader, { release: '1.37', decrypt })).customResources;
    assert.deepEqual(widgets?.unusedVersions, ['v1beta1']);
  });

  it('calls values that are cut off unreadable', async () => {
    const whole = json('apps/v1', 'Deployment');
    const reader = new MemoryReader();
    reader.put(['/registry/deployments/shop/a', whole], ['/registry/deployments/shop/b', whole.subarray(0, -3)]);
    const { resources } = await storedVersions(reader, { release: '1.37' });
    assert.deepEqual([resources[0]?.versions[0]?.count, resources[0]?.unknown.count], [1, 1]);
  });

  it('calls no stored version unused if there are more versions than it counts', async () => {
    const reader = new MemoryReader();
    const names = Array.from({ length: 80 }, (_, index) => `v${index + 1}`);
    const versions = names.map(name => ({ name, served: true, storage: name === 'v1' }));
    reader.put(
      [definitionKey, definition(versions, names)],
      ...names.map(
        name => [`/registry/example.com/widgets/shop/${name}`, json(`example.com/${name}`, 'Widget')] as const,
      ),
    );
    assert.deepEqual((await storedVersions(reader, { release: '1.37' })).customResources, []);
  });

  it('takes the definitions of several API servers together', async () => {
    const reader = new MemoryReader();
    const v2 = { name: 'v2', served: true, storage: true };
    reader.put(
      [definitionKey, definition([v1], ['v1'])],
      ['/other/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com', definition([v2], ['v2'])],
      ['/registry/example.com/widgets/shop/a', json('example.com/v1', 'Widget')],
      ['/other/registry/example.com/widgets/shop/a', json('example.com/v2', 'Widget')],
    );
    assert.deepEqual((await storedVersions(reader, { release: '1.37' })).customResources, []);
  });

  it('refuses what is no release', async () => {
    for (const release of ['', '37', '2.1', '1.2345', '1.x']) {
      await assert.rejects(storedVersions(new MemoryReader(), { release }), error =>
        hasCode(error, 'configuration.invalid'),
      );
    }
  });
});

describe('the versions that every API server is expected to read', () => {
  it('include a beta version only as long as the newest release reads it', () => {
    assert.ok(isUsualStorageVersion('HorizontalPodAutoscaler', 'autoscaling/v2'));
    assert.ok(isUsualStorageVersion('CronJob', 'batch/v1beta1'));
    assert.ok(!isUsualStorageVersion('HorizontalPodAutoscaler', 'autoscaling/v2beta1'));
    assert.ok(!isUsualStorageVersion('HorizontalPodAutoscaler', 'autoscaling/v2beta2'));
  });
});
