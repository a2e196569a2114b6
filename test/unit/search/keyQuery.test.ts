import assert from 'node:assert/strict';
import { type KeyMatch, keyQuery } from '#capabilities/search/shared/keyQuery';
import { bytesFromText } from '#core/base/bytes';
import { keyPattern } from '#core/keyspace/keyPattern';
import { keyText } from '#core/keyspace/keyText';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { storedKeys } from '#test/support/kubernetesA';

const matchOf = (text: string, key: string) => keyQuery(text, registryPrefixes).matchOf(bytesFromText(key));

describe('a search in the language of kubectl', () => {
  const cases: readonly (readonly [text: string, key: string, match: KeyMatch | undefined])[] = [
    ['svc', 'services/specs/shop/web', 'kind'],
    ['svc', 'services/endpoints/shop/web', undefined],
    ['svc', 'serving.knative.dev/services/shop/web', undefined],
    ['services', 'serving.knative.dev/services/shop/web', 'kind'],
    ['events.events.k8s.io', 'events/shop/web.1', 'kind'],
    ['ep web', 'services/endpoints/shop/web', 'name'],
    ['cm app-config', 'configmaps/shop/app-config', 'name'],
    ['app ConfigMap', 'configmaps/shop/app-config', 'kind'],
    ['cm map', 'configmaps/shop/app-config', undefined],
    ['deploy/web', 'deployments/shop/web', 'name'],
    ['deploy/web', 'replicasets/shop/web-1', undefined],
    ['deployments.apps/w*b', 'deployments/shop/web', 'kind'],
    ['deployments.batch', 'deployments/shop/web', undefined],
    ['po,svc', 'pods/shop/web-1', 'kind'],
    ['node worker-1', 'minions/worker-1', 'name'],
    ['nodes worker', 'minions/worker-1', 'kind'],
    ['minions worker-1', 'minions/worker-1', 'text'],
    ['replicationcontroller', 'controllers/shop/old', 'kind'],
    ['networkpolicy', 'networkpolicies/shop/deny', 'kind'],
    ['ingress', 'ingress/shop/web', 'kind'],
    ['widget', 'example.com/widgets/shop/one', 'kind'],
    ['po api', 'apiregistration.k8s.io/apiservices/v1.policy', 'text'],
    ['-n shop', 'pods/shop/web-1', 'text'],
    ['-n shop', 'namespaces/shop', 'text'],
    ['-n shop', 'pods/other/my-new-shop', undefined],
    ['-n shop', 'pods/shop-2/web-1', undefined],
    ['-n shop', 'minions/worker-1', undefined],
    ['no -n shop', 'minions/worker-1', 'kind'],
    ['cm --namespace=shop', 'pods/shop/acme', undefined],
    ['kubectl get pods web-1 -n shop -o yaml', 'pods/shop/web-1', 'name'],
    ['k get po -A', 'pods/shop/web-1', 'kind'],
    ['-n', 'pods/other/my-new-shop', 'text'],
  ];

  it('knows kinds, short names and namespaces', () => {
    assert.deepEqual(
      cases.map(([text, key]) => [text, key, matchOf(text, `/registry/${key}`)]),
      cases,
    );
  });

  it('selects only the object that is named', () => {
    const keys = ['specs/shop/web', 'specs/shop/web-2', 'endpoints/shop/web'].map(key => `/registry/services/${key}`);
    const count = (text: string) => keys.map(bytesFromText).filter(keyQuery(text, registryPrefixes).matches).length;
    assert.deepEqual(
      ['svc/web -n shop', 'Service shop/web', 'svc/web* -n shop', 'svc web -n shop'].map(count),
      [1, 1, 2, 2],
    );
    assert.deepEqual(['svc/web', 'svc/we', 'specs/shop', 'shop/web'].map(count), [1, 0, 2, 3]);
    const widgets = ['web', 'web-2'].map(name => bytesFromText(`/registry/example.com/widgets/shop/${name}`));
    assert.deepEqual(
      ['widget/web -n shop', 'widgets.example.com/web', 'widgets/shop'].map(
        text => widgets.filter(keyQuery(text, registryPrefixes).matches).length,
      ),
      [1, 1, 2],
    );
  });

  it('matches a path with whole keys and their case', () => {
    const keys = ['/p/a/x', '/p/a/xy', '/old/p/a/x', '/P/a/x', 'p/a/x', '/p/a b/x', '/registry/pods/p/a'];
    const expected = {
      '/p/*/x': '/p/a/x,/p/a b/x',
      '/p/a/x': '/p/a/x',
      '/p/a/': '/p/a/x,/p/a/xy',
      '/p/a': '',
      '/p/a/ y': '/p/a/xy',
      '/p/a b/*': '/p/a b/x',
      '/p/a/x?': '/p/a/xy',
      '/p/a/x*x': '',
      'p/*': 'p/a/x',
      'p/a/': 'p/a/x',
      '*/p/a/x': '/p/a/x,/old/p/a/x',
      'pods/p/*': '/registry/pods/p/a',
      'pods p/*': '/registry/pods/p/a',
      '/registry/* -n p': '/registry/pods/p/a',
    };
    for (const [text, selected] of Object.entries(expected)) {
      const { matches } = keyQuery(text, registryPrefixes);
      assert.equal(keys.filter(key => matches(bytesFromText(key))).join(), selected, text);
    }
  });

  it('suggests keys for a path that is still being typed, but not for a pattern', () => {
    assert.equal(matchOf('/p/a', '/p/ab'), 'text');
    assert.equal(matchOf('/p/*', '/old/p/a'), undefined);
  });

  it('has no other keys in a namespace or of a kind', () => {
    assert.equal(matchOf('-n shop', '/apps/my-new-shop'), undefined);
    assert.equal(matchOf('pods -A', '/my-app/pods/a'), undefined);
    assert.equal(matchOf('svc', '/services/web'), undefined);
  });

  it('does not find a short name in the end of a different type', () => {
    assert.equal(keyQuery('ns/db', registryPrefixes).matches(Buffer.from('/registry/controllerrevisions/db/a')), false);
  });

  it('still finds every key of a real cluster that contains the words', () => {
    const keys = storedKeys().map(({ key }) => key);
    for (const text of ['', 'po', 'secrets*opaque', 'shop web', '/registry/pods/', 'pods/shop', 'node']) {
      const expected = keys.filter(key => keyPattern(text)(keyText(key)));
      assert.ok(expected.length > 0, text);
      assert.deepEqual(expected.filter(keyQuery(text, registryPrefixes).matches), expected, text);
    }
  });
});
