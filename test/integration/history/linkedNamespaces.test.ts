import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { keyText } from '#core/keyspace/keyText';
import { whatChanged } from '#core/why/whatChanged';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';

describe('a Pod that calls a Service in a different namespace', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;

  const secondsAgo = (seconds: number) => new Date(Date.now() - seconds * 1000).toISOString().replace(/\.\d+/, '');
  const directories = { Namespace: 'namespaces', Pod: 'pods', Service: 'services/specs' };

  function put(kind: keyof typeof directories, path: string, content: object, writtenAgo = 90_000) {
    const [name, namespace] = path.split('/').reverse();
    const managedFields = [{ manager: 'helm', operation: 'Update', time: secondsAgo(writtenAgo) }];
    const metadata = { name, namespace, uid: `${kind}/${path}`, creationTimestamp: secondsAgo(90_000), managedFields };
    const value = JSON.stringify({ apiVersion: 'v1', kind, metadata, ...content });
    return store.put(bytesFromText(`/registry/${directories[kind]}/${path}`), bytesFromText(value));
  }

  const putService = (namespace: string, port: number, writtenAgo?: number) =>
    put('Service', `${namespace}/db`, { spec: { ports: [{ port }], selector: { app: 'db' } } }, writtenAgo);

  function putCaller(namespace: string, isCrashing: boolean) {
    const state = isCrashing ? { waiting: { reason: 'CrashLoopBackOff' } } : { running: {} };
    const ready = { type: 'Ready', status: isCrashing ? 'False' : 'True', lastTransitionTime: secondsAgo(20) };
    return put('Pod', `${namespace}/app`, {
      spec: { containers: [{ name: 'app', env: [{ name: 'DB_HOST', value: `db.${namespace}-db.svc` }] }] },
      status: {
        phase: 'Running',
        conditions: [ready],
        containerStatuses: [{ name: 'app', ready: !isCrashing, state }],
      },
    });
  }

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    const callers = ['service', 'namespace', 'port'];
    for (const name of callers) {
      await put('Namespace', name, {});
      await put('Namespace', `${name}-db`, {});
      await putService(`${name}-db`, 5432);
      await putCaller(name, false);
    }
    for (const path of ['services/specs/service-db/db', 'services/specs/namespace-db/db', 'namespaces/namespace-db']) {
      await store.delete(bytesFromText(`/registry/${path}`));
    }
    await putService('port-db', 5433, 50);
    for (const name of callers) {
      await putCaller(name, true);
    }
  });

  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  async function ask(path: string, readsAllNamespaces = false) {
    const focus = bytesFromText(`/registry/${path}`);
    const { lines, readNamespaces } = await whatChanged(store, {
      focus,
      registries: ['/registry'],
      readsAllNamespaces,
    });
    return {
      causes: lines.filter(({ role }) => role === 'likely').map(({ cause }) => keyText(cause.key)),
      readNamespaces,
    };
  }

  for (const name of ['service', 'port']) {
    it(`has its cause there, and no further namespace is read: ${name}`, async () => {
      assert.deepEqual(await ask(`pods/${name}/app`), {
        causes: [`/registry/services/specs/${name}-db/db`],
        readNamespaces: [name, 'kube-system', `${name}-db`],
      });
    });
  }

  it('has its cause there if that namespace is gone', async () => {
    const { causes, readNamespaces } = await ask('pods/namespace/app');
    assert.deepEqual(readNamespaces, ['namespace', 'kube-system', 'namespace-db']);
    assert.match(causes.join(), /namespace-db/);
  });

  it('is not searched from the changed Service, but that is offered', async () => {
    const { stdout } = await runCommandLine(['why', 'svc/db', '-n', 'port-db', `--endpoints=${etcd.endpoints}`]);
    assert.match(stdout, /were read: port-db, kube-system\. A change to this object can affect other namespaces/);
    assert.match(stdout, /^Next Step\n {2}To search the other namespaces .* with --effects\.$/m);
  });

  it('is found from the changed Service on request', async () => {
    const args = ['why', 'svc/db', '-n', 'port-db', '--effects', `--endpoints=${etcd.endpoints}`];
    assert.match((await runCommandLine(args)).stdout, /Likely cause of: Pod port\/app/);
    assert.deepEqual(await ask('services/specs/port-db/db', true), {
      causes: ['/registry/services/specs/port-db/db'],
      readNamespaces: 'all',
    });
  });
});
