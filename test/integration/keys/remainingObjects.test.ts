import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';

const namespace = '/registry/namespaces/shop';
const definition = '/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com';
const configMap = '/registry/configmaps/shop/settings';
const widget = '/registry/example.com/widgets/lab/one';

describe('deleting a namespace or a CustomResourceDefinition', () => {
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd();
  });
  after(() => etcd?.stop());
  beforeEach(async () => {
    const others = ['/registry/events/shop/started', '/registry/configmaps/shopping/other'];
    await Promise.all(
      [namespace, definition, configMap, widget, ...others].map(key => etcd.etcdctl(['put', key, '{}'])),
    );
  });

  const exists = async (key: string) => (await etcd.etcdctl(['get', key, '--keys-only'])).includes(key);
  async function remove(...words: string[]) {
    const run = (...more: string[]) => runCommandLine(['delete', ...words, ...more, `--endpoints=${etcd.endpoints}`]);
    const { mustType = 'nothing' } = JSON.parse((await run('--dry-run', '-o', 'json')).stdout);
    return run('--yes', `--confirm=${mustType}`);
  }
  async function listed(...keys: string[]): Promise<string> {
    const path = join(temporaryFolder(), 'keys.txt');
    await writeFile(path, keys.join('\n'));
    return `--keys-from=${path}`;
  }

  for (const [container, object] of [
    [namespace, configMap],
    [definition, widget],
  ] as const) {
    it(`is refused for a key, a prefix and a list while objects remain: ${container}`, async () => {
      const directory = container.replace(/[^/]+$/, '');
      for (const words of [[container], [directory, '--prefix'], [await listed(container)]]) {
        const { code, stdout, stderr } = await remove(...words);
        assert.ok((stdout + stderr).includes(object), stdout + stderr);
        assert.deepEqual([code, await exists(container)], [2, true]);
      }
    });

    it(`is possible together with the objects, or after them: ${container}`, async () => {
      await remove(await listed(container, object));
      assert.equal(await exists(container), false);
      await etcd.etcdctl(['put', container, '{}']);
      await remove(container);
      assert.equal(await exists(container), false);
    });
  }
});
