import assert from 'node:assert/strict';
import { utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { detailsOfValue } from '#capabilities/keys/shared/objectDetails';
import { bytesFromText, indexOfBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { keyText } from '#core/keyspace/keyText';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { storedKeys } from '#test/support/kubernetesA';
import { type AskAgent, withMcpServer } from '#test/support/mcpClient';
import { sealedValues } from '#test/support/sealedValues';
import { podKey, podValue } from '#test/support/storedPods';
import { temporaryFolder } from '#test/support/temporaryFolder';

const headlineOf = (answer: string) => answer.split('\n').find(line => /^[✓✕▲ℹi•] /.test(line)) ?? answer;

/** Returns a real object whose managedFields are not valid JSON. */
function withInvalidManagedFields(prefix: string): { key: Uint8Array; value: Uint8Array } {
  const mark = bytesFromText('{"f:');
  const { key, value } =
    storedKeys().find(each => keyText(each.key).startsWith(prefix) && indexOfBytes(each.value, mark) > 0) ??
    assert.fail(prefix);
  return { key, value: Uint8Array.from(value).with(indexOfBytes(value, mark), 0x21) };
}

describe('answers that have a limit', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  const asAgent = (work: (ask: AskAgent) => Promise<void>, source = ['--endpoints', etcd.endpoints.join()]) =>
    withMcpServer(source, async ask => {
      const [, connection] = /^(\S+)\t(?:cluster|snapshot)/m.exec(await ask('connections')) ?? [];
      await work((tool, input) => ask(tool, { connection, ...input }));
    });
  const inTerminal = (...args: string[]) => runCommandLine([...args, '--endpoints', etcd.endpoints.join()]);

  function putConfigMap(name: string, data: object) {
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'many' }, data };
    return store.put(bytesFromText(`/registry/configmaps/many/${name}`), bytesFromText(JSON.stringify(object)));
  }

  before(async () => {
    etcd = await startEtcd({});
    store = await openEtcd({ endpoints: etcd.endpoints });
    for (let index = 0; index < 230; index++) {
      const status = index % 100 === 20 ? 'CrashLoopBackOff' : 'Running';
      const pod = { namespace: 'many', name: `web-${1000 + index}`, status, labels: { half: String(index % 2) } };
      await store.put(podKey(pod), podValue(pod));
    }
    await putConfigMap('plain', { host: 'db.example.com' });
    for (let index = 10; index < 40; index++) {
      await putConfigMap(`hidden-${index}`, { 'app.conf': 'host db.example.com\npassword hunter2-hunter2\n' });
    }
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  it('counts the problems of all objects, and gives an agent every row', () =>
    asAgent(async ask => {
      const pods = { what: 'get', key: 'pods -n many' };
      const pages = [await ask('read', pods)];
      assert.match(pages[0] ?? '', /pods: 100 of 230\n.*Unhealthy: 3\..*add "skip": 100\./);
      pages.push(await ask('read', { ...pods, skip: 100 }), await ask('read', { ...pods, skip: 200 }));
      assert.match(pages[2] ?? '', /pods: 30 of 230\n.*Unhealthy: 3\./);
      assert.equal(new Set(pages.join().match(/web-\d+/g)).size, 230);
      assert.match(await ask('read', { ...pods, selector: 'half=0' }), /pods: 100 of 115\n.*Unhealthy: 3\./);
      assert.match(
        await ask('read', { what: 'get', key: 'pods,cm', namespace: 'many' }),
        /100 of 230, configmaps: 0 of 31/,
      );
      assert.match(await ask('read', { ...pods, page: 2 }), /^ERROR There is no page 2/);
      assert.match(await ask('read', { ...pods, maxBytes: 2000 }), /^CUT: this is page 1 of \d/);
    }));

  it('prints all rows in a terminal, unless it has a limit', async () => {
    assert.equal((await inTerminal('get', 'pods', '-n', 'many')).stdout.match(/web-/g)?.length, 230);
    const { stdout, stderr } = await inTerminal('get', 'pods', '-n', 'many', '--limit', '5');
    assert.equal(stdout.match(/web-/g)?.length, 5);
    assert.match(stderr, /5 of 230 are listed/);
  });

  it('has the limit in the headline of every list', () =>
    asAgent(async ask => {
      for (let count = 0; count < 3; count++) {
        await store.put(bytesFromText('/counter'), bytesFromText(String(count)));
        await store.put(bytesFromText(`/gone/${count}`), bytesFromText('x'));
      }
      await store.deletePrefix(bytesFromText('/gone/'));
      for (const [tool, input, headline] of [
        ['read', { what: 'list', prefix: '/registry/pods/many/' }, /100 of 230/],
        ['find', { what: 'search', text: 'web-' }, /100 of 230/],
        ['find', { what: 'deleted', prefix: '/gone/', all: true, limit: 2 }, /2 of 3/],
        ['changes', { what: 'history', key: '/counter', limit: 2 }, /2 changes .+ There are older ones/],
        ['changes', { what: 'diff', since: '1', prefix: '/registry/pods/' }, /100 of 230/],
        ['changes', { what: 'blame', key: '/registry/pods/many/web-1000', limit: 2 }, /2 of \d+/],
      ] as const) {
        assert.match(headlineOf(await ask(tool, input)), headline);
      }
    }));

  it('names the keys with hidden parts, whatever the text of the search is', () =>
    asAgent(async ask => {
      const search = (text: string) => ask('find', { what: 'search', in: 'values', text });
      const hiddenIn = (answer: string) => answer.split('\n').filter(line => /hidden/.test(line));
      const found = await search('db.example.com');
      assert.match(headlineOf(found), /Found 1 key\. 30 keys have hidden parts that were not searched/);
      assert.equal(found.match(/many\/hidden-\d+/g)?.length, 20);
      const all = await ask('find', { what: 'search', in: 'values', text: 'nowhere', namespace: 'many', limit: 50 });
      assert.equal(all.match(/many\/hidden-\d+$/gm)?.length, 30);
      const right = await search('hunter2');
      const wrong = await search('hunter3');
      assert.deepEqual(hiddenIn(right), hiddenIn(wrong));
      assert.deepEqual(hiddenIn(right).slice(1), hiddenIn(found).slice(1));
      const elsewhere = await ask('find', { what: 'search', in: 'values', text: 'x', namespace: 'other' });
      assert.doesNotMatch(elsewhere, /hidden/);
    }));

  it('marks an object that the API server cannot decode, in each table and in the tree', async () => {
    const pod = withInvalidManagedFields('/registry/pods/shop/');
    const configMap = withInvalidManagedFields('/registry/configmaps/shop/');
    const wrongType = {
      key: bytesFromText('/registry/pods/shop/wrong-type'),
      value: bytesFromText('{"apiVersion":"v1","kind":"Pod","metadata":{"name":"wrong-type"},"spec":{"nodeName":1}}'),
    };
    for (const { key, value } of [pod, configMap, wrongType]) {
      await store.put(key, value);
      assert.equal(detailsOfValue(key, value, undefined)?.isCorrupted, true, keyText(key));
    }
    const { stdout, stderr } = await inTerminal('get', 'pods,cm', '-n', 'shop');
    assert.equal(stdout.match(/<unreadable>/g)?.length, 3, stdout);
    assert.match(stderr, /Not readable.*3 keys/);
    await asAgent(async ask => {
      const table = await ask('read', { what: 'get', key: 'pods,cm', namespace: 'shop' });
      assert.equal(table.match(/<unreadable>/g)?.length, 3, table);
      for (const { key } of [pod, wrongType]) {
        assert.match(
          await ask('read', { what: 'get', key: keyText(key) }),
          /▲ .*\n.*probably cannot decode this object/,
        );
      }
    });
    for (const { key } of [pod, wrongType]) {
      assert.match((await inTerminal('get', keyText(key))).stderr, /probably cannot decode this object/);
      assert.match((await inTerminal('why', keyText(key))).stdout, /✕ The API server probably cannot decode Pod shop/);
    }
    assert.equal((await inTerminal('get', '/registry/pods/many/web-1000')).stderr, '');
  });

  it('gives an agent the age of a backup, and the names of the keys that it requires', async () => {
    const sealed = await sealedValues();
    for (const keyName of ['one', 'two'] as const) {
      const key = bytesFromText(`/registry/secrets/shop/${keyName}`);
      await store.put(key, sealed.seal(key, bytesFromText('{"apiVersion":"v1","kind":"Secret"}'), keyName));
    }
    await sealed.stop();
    await store.deletePrefix(bytesFromText('/registry/pods/'));
    await store.deletePrefix(bytesFromText('/registry/configmaps/'));
    const path = join(temporaryFolder(), 'backup.db');
    await etcd.etcdctl(['snapshot', 'save', path]);
    const saved = new Date(Date.now() - 44 * 86_400_000);
    await utimes(path, saved, saved);
    await asAgent(
      async ask => {
        const answer = await ask('check', { what: 'snapshot status' });
        assert.match(answer, /The snapshot is intact\n.*It is .* old, by .*requires these encryption keys: one, two\./);
      },
      ['--snapshot', path],
    );
  });
});
