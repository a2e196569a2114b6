import assert from 'node:assert/strict';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';

describe('restoring a prefix', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const put = (key: string, value = 'value') => store.put(bytesFromText(key), bytesFromText(value));
  const restore = (prefix: string, ...more: string[]) =>
    runCommandLine(['restore', prefix, '--prefix', '--yes', '--wait=0', ...more, `--endpoints=${etcd.endpoints}`]);
  const namesBelow = async (prefix: string) => {
    const { keyValues } = await store.range({ ...prefixRange(bytesFromText(prefix)), keysOnly: true });
    return keyValues.map(({ key }) => textFromBytes(key)?.slice(prefix.length)).join(' ');
  };
  const writeElsewhere = async (count: number) => {
    for (let written = 0; written < count; written++) {
      await put('/elsewhere');
    }
  };

  /** `+a` writes a key, `-a` deletes the keys that begin with a, and a number counts writes of other clients. */
  const histories: readonly (readonly [name: string, steps: string, restored: string])[] = [
    ['one request', '+a +b +old -old 20 -', 'a b'],
    ['one request right after the deletion of a key', '+a +b +old -old -', 'a b'],
    ['one request after a larger one', '+a +old1 +old2 +old3 -old 20 -', 'a'],
    ['keys that were written after the earlier deletion', '+old -old +a -a', 'a'],
    ['single keys at different times', '+a +old1 +old2 -old1 15 -old2 15 -a', 'a'],
    ['a loop', '+a +b +c +old -old 15 -a -b -c', 'a b c'],
    ['batches with other writes between them', '+a1 +a2 +b1 +b2 +c +old -old -a 2 -b 3 -c', 'a1 a2 b1 b2 c'],
    ['directories of different sizes', '+a1 +a2 +a3 +b +c1 +c2 +c3 -a -b -c', 'a1 a2 a3 b c1 c2 c3'],
    ['a loop in a busy cluster', '+a +b +c +d +e +f +g +old -old 60 -a 6 -b 9 -c 5 -d 8 -e 7 -f 9 -g', 'a b c d e f g'],
  ];

  for (const [index, [name, steps, restored]] of histories.entries()) {
    it(`brings back the newest deletion, and offers the others: ${name} @slow`, async () => {
      const prefix = `/case${index}/`;
      for (const step of steps.split(' ')) {
        if (step.startsWith('+')) {
          await put(prefix + step.slice(1));
        } else if (step.startsWith('-')) {
          await store.deletePrefix(bytesFromText(prefix + step.slice(1)));
        } else {
          await writeElsewhere(Number(step));
        }
      }
      const { code, stdout } = await restore(prefix);
      assert.deepEqual([code, await namesBelow(prefix)], [0, restored]);
      assert.equal(/old.*--all-deletions/s.test(stdout), steps.includes('old'));
      assert.equal(
        /requests that seem to belong\s+together/.test(stdout.replaceAll(/\s+/g, ' ')),
        steps.includes('-b'),
      );
      await restore(prefix);
      assert.equal(await namesBelow(prefix), restored, 'the same command again');
      await restore(prefix, '--all-deletions');
      assert.equal((await namesBelow(prefix)).includes('old'), steps.includes('old'));
    });
  }

  it('brings back a namespace that Kubernetes has emptied slowly, without what was deleted before', async () => {
    const putObject = (key: string, kind: string, metadata: object) =>
      put(`/registry/${key}`, JSON.stringify({ apiVersion: 'v1', kind, metadata: { uid: key, ...metadata } }));
    const remove = (key: string) => store.delete(bytesFromText(`/registry/${key}`));
    await putObject('namespaces/shop', 'Namespace', { name: 'shop' });
    for (const name of ['a', 'b', 'revoked']) {
      await putObject(`configmaps/shop/${name}`, 'ConfigMap', { name, namespace: 'shop' });
    }
    await remove('configmaps/shop/revoked');
    await writeElsewhere(10);
    await putObject('namespaces/shop', 'Namespace', { name: 'shop', deletionTimestamp: '2026-01-01T00:00:00Z' });
    for (const key of ['configmaps/shop/a', 'configmaps/shop/b', 'namespaces/shop']) {
      await writeElsewhere(20);
      await remove(key);
    }
    for (let run = 0; run < 2; run++) {
      await restore('/registry/');
      assert.equal(await namesBelow('/registry/'), 'configmaps/shop/a configmaps/shop/b namespaces/shop');
    }
  });
});
