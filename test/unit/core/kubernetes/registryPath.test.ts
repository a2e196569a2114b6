import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { describeGroupedKey, describeStoredKey } from '#core/kubernetes/registryObjects';
import { describeRegistryKey, registryDirectoryName, registryPrefixes } from '#core/kubernetes/registryPath';

const describeKey = (key: string) => describeRegistryKey(bytesFromText(key), registryPrefixes);

describe('kubernetes: what a registry key means', () => {
  it('knows namespaced and cluster-wide resources', () => {
    assert.deepEqual(describeKey('/registry/pods/kube-system/dns'), {
      resource: 'pods',
      namespace: 'kube-system',
      name: 'dns',
      what: 'pod',
    });
    assert.deepEqual(describeKey('/registry/clusterroles/system:node'), {
      resource: 'clusterroles',
      group: 'rbac.authorization.k8s.io',
      name: 'system:node',
      what: 'access',
    });
  });

  it('gives directories with a history the name that kubectl has for them', () => {
    assert.deepEqual(describeKey('/registry/minions/node-1'), { resource: 'nodes', name: 'node-1', what: 'node' });
    const names: Readonly<Record<string, string | undefined>> = {
      '/registry/minions/': 'nodes',
      '/registry/minions': 'nodes',
      '/registry/controllers/': 'replicationcontrollers',
      '/registry/services/specs/': 'services',
      '/registry/services/endpoints/': undefined,
      '/registry/services/': undefined,
      '/registry/services/specs/default/': undefined,
      '/registry/ingress/': 'ingresses',
      '/registry/pods/': undefined,
      '/other/minions/': undefined,
    };
    for (const [key, expected] of Object.entries(names)) {
      assert.equal(registryDirectoryName(bytesFromText(key), registryPrefixes), expected, key);
    }
  });

  it('reads custom resources by their group', () => {
    assert.deepEqual(describeKey('/registry/cert-manager.io/certificates/shop/web'), {
      resource: 'certificates',
      group: 'cert-manager.io',
      namespace: 'shop',
      name: 'web',
      what: 'customResource',
    });
    assert.deepEqual(describeKey('/registry/lab.example.com/clusterthings/one'), {
      resource: 'clusterthings',
      group: 'lab.example.com',
      name: 'one',
      what: 'customResource',
    });
  });

  it("knows OpenShift's prefixes, and others when told", () => {
    assert.equal(describeKey('/kubernetes.io/secrets/a/b')?.what, 'secret');
    assert.equal(describeKey('/openshift.io/routes/a/b')?.resource, 'routes');
    const prefixes = ['/k3s/registry'];
    assert.equal(describeRegistryKey(bytesFromText('/k3s/registry/configmaps/a/b'), prefixes)?.what, 'configMap');
    assert.equal(describeRegistryKey(bytesFromText('/registry/configmaps/a/b'), prefixes), undefined);
  });

  it('names the resources of OpenShift with their groups', () => {
    const named = (key: string) => {
      const { resource, group, namespace, name } = describeGroupedKey(bytesFromText(key), registryPrefixes) ?? {};
      return [`${resource}.${group}`, namespace, name].filter(Boolean).join(' ');
    };
    const expected: Readonly<Record<string, string>> = {
      '/openshift.io/routes/shop/web': 'routes.route.openshift.io shop web',
      '/openshift.io/routes/': 'routes.route.openshift.io',
      '/openshift.io/oauth/accesstokens/sha256~a': 'oauthaccesstokens.oauth.openshift.io sha256~a',
      '/openshift.io/oauth/authorizetokens/': 'oauthauthorizetokens.oauth.openshift.io',
      '/openshift.io/oauth/': '.undefined',
      '/openshift.io/useridentities/ldap:a': 'identities.user.openshift.io ldap:a',
      '/openshift.io/deploymentconfigs/shop/web': 'deploymentconfigs.apps.openshift.io shop web',
      '/openshift.io/things/shop/web': 'things.undefined shop web',
      '/registry/routes/shop/web': 'routes.undefined shop web',
      '/kubernetes.io/secrets/shop/web': 'secrets.undefined shop web',
    };
    for (const [key, words] of Object.entries(expected)) {
      assert.equal(named(key), words, key);
    }
  });

  it('finds where a prefix ends, of a key that an API server wrote', () => {
    const stored = (key: string) => {
      const { resource, group, namespace, name } = describeStoredKey(bytesFromText(key), registryPrefixes) ?? {};
      return resource === undefined ? undefined : [resource, group, namespace, name].filter(Boolean).join(' ');
    };
    const expected: Readonly<Record<string, string | undefined>> = {
      '/registry/secrets/shop/web': 'secrets shop web',
      '/east/secrets/shop/web': 'secrets shop web',
      '/a/b/c/secrets/shop/web': 'secrets shop web',
      'no-slash/secrets/shop/web': 'secrets shop web',
      '/east/minions/node-1': 'nodes node-1',
      '/east/services/specs/shop/web': 'services shop web',
      '/east/pods/secrets/web': 'pods secrets web',
      '/secrets/pods/shop/web': 'pods shop web',
      '/east/lab.example.com/widgets/shop/one': 'widgets lab.example.com shop one',
      '/east/lab.example.com/clusterthings/one': 'clusterthings lab.example.com one',
      '/tenant.example.com/lab.example.com/widgets/shop/one': 'widgets lab.example.com shop one',
      '/tenant.example.com/secrets/shop/web': 'secrets shop web',
      // Neither directory nor name of anything.
      '/east/secrets/shop': undefined,
      '/east/secrets/shop/web/more': undefined,
      '/east/things/shop/web': undefined,
      '/registry/secrets/shop': undefined,
      '': undefined,
      '/': undefined,
    };
    for (const [key, words] of Object.entries(expected)) {
      assert.equal(stored(key), words, key);
    }
    assert.equal(describeStoredKey(new Uint8Array([0x2f, 0xff, 0xfe]), registryPrefixes), undefined);
    assert.equal(describeStoredKey(bytesFromText('/'.repeat(10_000)), registryPrefixes), undefined);
  });

  it('stays silent about other keys and tolerates odd ones', () => {
    for (const key of ['', '/', 'registry/pods/a/b', '/registry', '/registry/', '/registry//', 'compact_rev_key']) {
      assert.equal(describeKey(key), undefined, key);
    }
    assert.equal(describeRegistryKey(new Uint8Array([0x2f, 0xff, 0xfe]), registryPrefixes), undefined);
    assert.deepEqual(describeKey('/registry/pods//a/b'), { resource: 'pods', namespace: '', name: 'a/b', what: 'pod' });
    assert.deepEqual(describeKey('/registry/constructor/toString'), {
      resource: 'constructor',
      name: 'toString',
      what: 'other',
    });
  });
});
