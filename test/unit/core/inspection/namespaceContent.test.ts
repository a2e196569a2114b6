import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { namespaceContent } from '#core/inspection/namespaceContent';
import { MemoryReader } from '#test/support/memoryReader';

const contentOf = (keys: readonly string[], namespace: string) =>
  namespaceContent(new MemoryReader(keys), bytesFromText(namespace));

describe('the content of a namespace', () => {
  it('is every object in it, but not the namespace itself', async () => {
    const keys = [
      '/registry/apps.example.com/shops/shop/a',
      '/registry/configmaps/shop/a',
      '/registry/configmaps/shop/b',
      '/registry/configmaps/shop-2/a',
      '/registry/configmaps/other/shop',
      '/registry/minions/shop',
      '/registry/namespaces/shop',
      '/registry/services/specs/shop/web',
      '/openshift.io/routes/shop/web',
      '/app/shop/a',
    ];
    const { count, resources } = await contentOf(keys, '/registry/namespaces/shop');
    assert.equal(count, 5);
    assert.deepEqual([...resources].sort(), ['configmaps', 'routes', 'services', 'shops.apps.example.com']);
  });

  it('is that of its own API server', async () => {
    const keys = ['/k3s/registry/configmaps/shop/a', '/registry/configmaps/shop/a', '/registry/pods/shop/b'];
    assert.deepEqual(await contentOf(keys, '/k3s/registry/namespaces/shop'), { count: 1, resources: ['configmaps'] });
    assert.deepEqual(await contentOf(keys.slice(0, 1), '/registry/namespaces/shop'), { count: 0, resources: [] });
  });
});
