import assert from 'node:assert/strict';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { findResources, secretsPrefixes } from '#core/encryption/auditableResources';
import { auditEncryption } from '#core/encryption/auditEncryption';
import { createEncryptionConfiguration } from '#core/encryption/createEncryptionConfiguration';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import { policyPrefixes } from '#core/encryption/encryptionPolicy';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { findRegistries, hasKubernetesRegistry } from '#core/health/findRegistries';
import { valueSizes } from '#core/health/internal/kubernetes/valueSizes';
import { findKubernetes } from '#core/health/kubernetesFacts';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { healthFacts, statusOf } from '#test/support/healthFacts';
import { MemoryReader } from '#test/support/memoryReader';

const namespace = bytesFromText('{"kind":"Namespace","apiVersion":"v1"}');
const plain = bytesFromText('{"kind":"Secret","apiVersion":"v1"}');

function readerOf(...keys: readonly string[]): MemoryReader {
  const reader = new MemoryReader();
  reader.put(...keys.map(key => [key, /\/namespaces\/[^/]+$/.test(key) ? namespace : plain] as const));
  return reader;
}

describe('finding the API servers of a store', () => {
  it('knows the usual prefixes, whatever is in the store', async () => {
    assert.deepEqual(await findRegistries(readerOf()), { found: registryPrefixes, isComplete: true });
    const usual = readerOf('/registry/namespaces/default', '/apps/settings/a/b', '/leaf', 'compact_rev_key');
    assert.deepEqual(await findRegistries(usual), { found: registryPrefixes, isComplete: true });
  });

  it('finds one among hundreds of directories of an application, without a call for each few of them', async () => {
    const keys = Array.from({ length: 900 }, (_, index) => `/apps/service-${index}/config`);
    const reader = readerOf(...keys, '/apps/service-777/namespaces/default');
    assert.deepEqual((await findRegistries(reader)).found, [...registryPrefixes, '/apps/service-777']);
    assert.ok(reader.work.calls <= 30, `${reader.work.calls} calls`);
  });

  it('finds those with a prefix of their own by their namespaces, in one more call', async () => {
    const reader = readerOf(
      '/tenant-a/namespaces/default',
      '/tenant-a/secrets/shop/web',
      '/tenant-b/namespaces/default',
      '/tenant-b/lab.example.com/widgets/shop/one',
      '/other/settings/shop/web',
    );
    const registries = await findRegistries(reader);
    assert.deepEqual(registries.found, [...registryPrefixes, '/tenant-a', '/tenant-b']);
    const { resources } = await findResources(reader, registries);
    assert.deepEqual(
      resources.map(({ name, prefix, registry }) => [name, textFromBytes(prefix), registry]),
      [
        ['namespaces', '/tenant-a/namespaces/', '/tenant-a'],
        ['secrets', '/tenant-a/secrets/', '/tenant-a'],
        ['widgets.lab.example.com', '/tenant-b/lab.example.com/widgets/', '/tenant-b'],
        ['namespaces', '/tenant-b/namespaces/', '/tenant-b'],
      ],
    );
  });

  it('finds prefixes of two segments, and no other application that has namespaces', async () => {
    const reader = readerOf('/clusters/east/namespaces/default', '/clusters/west/namespaces/default', '/shop/config');
    reader.put(['/vault/namespaces/one', bytesFromText('{"id":1}')], ['/apps/x/namespaces/one', bytesFromText('text')]);
    const { found } = await findRegistries(reader);
    assert.deepEqual(found, [...registryPrefixes, '/clusters/east', '/clusters/west']);
  });

  it('finds them behind many other directories, and at any depth', async () => {
    const others = Array.from({ length: 20 }, (_, index) => [`/app-${index}/config/a`, `/app-${index}/config/b`]);
    const deep = ['/hosting/customers/a/b/namespaces/default', '/hosting/customers/a/b/secrets/namespaces/x'];
    const reader = readerOf(...others.flat(), '/clusters/east/namespaces/default', ...deep);
    assert.deepEqual(await findRegistries(reader), {
      found: [...registryPrefixes, '/clusters/east', '/hosting/customers/a/b'],
      isComplete: true,
    });
  });

  it('finds those inside the usual prefixes, and their objects', async () => {
    const reader = readerOf(
      '/registry/namespaces/default',
      '/registry/secrets/namespaces/web',
      '/registry/east/namespaces/default',
      '/registry/east/secrets/shop/web',
    );
    const registries = await findRegistries(reader);
    assert.deepEqual(registries.found, ['/registry/east', ...registryPrefixes]);
    const { total, resources } = await auditEncryption(reader, {
      registries,
      prefixes: secretsPrefixes(registries.found),
    });
    assert.deepEqual([total, resources.map(({ resource }) => resource)], [2, ['secrets']]);
  });

  it('says so if there are too many other keys to search all of them', async () => {
    const reader = readerOf('/registry/secrets/shop/web');
    for (const user of ['a', 'b', 'c']) {
      reader.put(...Array.from({ length: 40_000 }, (_, index) => [`/app/${user}/${index}`, plain] as const));
    }
    const registries = await findRegistries(reader);
    assert.deepEqual(registries, { found: registryPrefixes, isComplete: false });
    const key = '/registry/secrets/shop/web';
    const configuration = parseEncryptionConfiguration(createEncryptionConfiguration().text);
    reader.put([key, encryptAtRest(bytesFromText(key), plain, configuration).value]);
    const policy = { secrets: [] };
    const report = await auditEncryption(reader, { ...(await policyPrefixes(reader, policy, registries)), policy });
    const { isMet, isViolated } = report.policy ?? {};
    assert.deepEqual([isMet, isViolated, report.verdict.severity], [false, false, 'warning']);
    const { kubernetes } = await findKubernetes(reader);
    assert.ok(kubernetes);
    const facts = healthFacts({ kubernetes: { value: kubernetes } });
    assert.equal(statusOf(facts, 'secretsEncryption'), 'unknown');
  });

  it('lets an audit read them as the Secrets that they are', async () => {
    const keys = ['a', 'b'].map((name, index) => ({ name, secret: Buffer.alloc(32, index).toString('base64') }));
    const configuration = parseEncryptionConfiguration(
      JSON.stringify({
        apiVersion: 'apiserver.config.k8s.io/v1',
        kind: 'EncryptionConfiguration',
        resources: [{ resources: ['secrets'], providers: [{ aesgcm: { keys } }, { identity: {} }] }],
      }),
    );
    const key = '/tenant-a/secrets/shop/encrypted';
    const reader = readerOf('/tenant-a/namespaces/default', '/tenant-a/secrets/shop/plain');
    const secrets = { resource: 'secrets', group: '' };
    reader.put([key, encryptAtRest(bytesFromText(key), plain, configuration, secrets).value]);
    const registries = await findRegistries(reader);
    const report = await auditEncryption(reader, {
      registries,
      prefixes: secretsPrefixes(registries.found),
      configuration,
    });
    assert.deepEqual([report.total, report.plaintext, report.stale, report.unreadable], [2, 1, 1, 0]);
    assert.deepEqual(
      report.resources.map(({ resource, namespaces }) => [resource, namespaces[0]?.namespace]),
      [['secrets', 'shop']],
    );
    assert.equal(report.resources[0]?.byProvider.find(({ provider }) => provider === 'aesgcm')?.verified, 1);
    const unused = report.findings.find(({ code }) => code === 'unusedKey');
    assert.deepEqual([unused?.keyName, unused?.facts], ['b', { isProven: true }], 'all Secrets were read');
  });

  it('lets a health check read the objects of all of them', async () => {
    const reader = readerOf(
      '/registry/secrets/shop/left-over',
      '/tenant-a/minions/node-1',
      '/tenant-a/namespaces/default',
      '/tenant-a/secrets/shop/web',
      '/tenant-a/services/specs/shop/web',
    );
    const { kubernetes: facts } = await findKubernetes(reader);
    assert.deepEqual(facts?.prefixes, ['/tenant-a/', '/registry/']);
    assert.deepEqual(facts.resources.map(({ resource }) => resource).sort(), [
      'namespaces',
      'nodes',
      'secrets',
      'services',
    ]);
    assert.deepEqual(facts.secrets, { count: 2, sampled: 2, plaintext: 2, revision: 2n });
    const { largest } = await valueSizes(reader, facts);
    assert.ok(largest.every(({ resource }) => resource !== ''));
  });

  it('finds plaintext Secrets beside a larger registry without any, and behind many other resources', async () => {
    const many = (count: number, name: (index: number) => string) => Array.from({ length: count }, (_, i) => name(i));
    const images = many(800, index => `/openshift.io/images/image-${index}`);
    const secrets = many(25, index => `/kubernetes.io/secrets/shop/secret-${index}`);
    const groups = many(1100, index => `/kubernetes.io/a${index}.example.com/widgets/shop/one`);
    const { kubernetes } = await findKubernetes(readerOf(...images, ...secrets, ...groups));
    assert.deepEqual(kubernetes?.secrets, { count: 25, sampled: 25, plaintext: 25, revision: 2n });
  });
});

describe('whether a store has anything of Kubernetes', () => {
  const hasIn = async (...keys: readonly string[]) => {
    const reader = readerOf(...keys);
    return hasKubernetesRegistry(reader, (await findRegistries(reader)).found);
  };

  it('is told by the usual prefixes, else by namespaces', async () => {
    assert.equal(await hasIn('/registry/pods/shop/web'), true);
    assert.equal(await hasIn('/tenant-a/namespaces/default'), true);
    assert.equal(await hasIn('/app/config', 'registry/x', '/registry'), false);
  });

  it('is open as long as there are no keys', async () => {
    assert.equal(await hasIn(), undefined);
  });
});
