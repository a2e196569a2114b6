import assert from 'node:assert/strict';
import { bytesFromText, equalBytes } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { compareKeyspaces, type KeyDifference } from '#core/keyspace/compareKeyspaces';
import { keyText } from '#core/keyspace/keyText';
import { isInNamespace, isShortLived } from '#core/kubernetes/registryObjects';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { applyReturning } from '#core/restoration/applyReturning';
import { planReturn } from '#core/restoration/internal/planReturn';
import { takenClaims } from '#core/restoration/internal/takenClaims';
import {
  carryOutRestoration,
  type FormerKey,
  planRestoration,
  type RestorationPlan,
  type RestorationReport,
} from '#core/restoration/restoration';
import { returningChanges } from '#core/restoration/returningChanges';
import { areSameExceptUids, sameExceptUids } from '#core/restoration/sameExceptUids';
import { undoChanges, undoDeletion } from '#core/restoration/undo';
import { applyChanges } from '#core/writes/applyChanges';
import { planChanges } from '#core/writes/changePlan';
import { holdsWatchedObjects, watchedWith } from '#core/writes/distinctRevisions';
import { FormerStates } from '#core/writes/formerStates';
import { moveKeys } from '#core/writes/moveKeys';
import { readObjectLinks } from '#core/writes/objectLinks';
import { planDeletion } from '#core/writes/planDeletion';
import { hasApiServer } from '#core/writes/runningApiServers';
import { plainCodec, type ValueCodec } from '#core/writes/valueCodec';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { storedKeys } from '#test/support/kubernetesA';
import { ownedObjects } from '#test/support/ownedObjects';

/** What garbage collection and controllers do is described in src/core/restoration/internal/planReturn.ts. */
describe('restoring Kubernetes objects', function () {
  this.timeout(120_000);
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
  beforeEach(async () => {
    // Most tests change a few of the 700 keys.
    const missing = new Map(storedKeys().map(each => [keyText(each.key), each]));
    for (const { key, value } of (await store.range(prefixRange(bytesFromText('/')))).keyValues) {
      const stored = missing.get(keyText(key));
      if (stored && equalBytes(stored.value, value)) {
        missing.delete(keyText(key));
      } else {
        await store.delete(key);
      }
    }
    for (const { key, value } of missing.values()) {
      await store.put(key, value);
    }
  });

  const read = async (name: string) => {
    const state = (await store.range({ key: bytesFromText(`/registry/${name}`) })).keyValues[0];
    return state && { ...state, links: readObjectLinks(state.value) };
  };
  const everything = async () => (await store.range(prefixRange(bytesFromText('/registry/')))).keyValues;
  const names = (keys: readonly Pick<KeyValue, 'key'>[]) =>
    keys.map(({ key }) => keyText(key).slice('/registry/'.length));

  /** Deletes keys, and restores them from the revision before. */
  const restore = async (
    isDeleted: (key: Uint8Array) => boolean,
  ): Promise<{ readonly plan: RestorationPlan; readonly report: RestorationReport }> => {
    const deleted = (await everything()).filter(({ key }) => isDeleted(key) && !isShortLived(key, registryPrefixes));
    const { revision } = await store.range({ key: bytesFromText('/') });
    for (const { key } of deleted) {
      await store.delete(key);
    }
    const keys = deleted.map(({ key }): FormerKey => ({ key, revision, expectedModRevision: 0n, lease: 0n }));
    const source = { reader: store, codec: plainCodec };
    const plan = await planRestoration(source, store, keys);
    return { plan, report: await carryOutRestoration(source, store, plan) };
  };

  it('gives new uids, which all references follow, and leaves to controllers what they create', async () => {
    const before = await read('replicasets/shop/web-df8796845');
    const { plan, report } = await restore(key => isInNamespace(key, { namespace: 'shop' }, registryPrefixes));
    assert.ok(report.applied.every(({ outcome }) => outcome === 'done'));
    const deployment = await read('deployments/shop/web');
    const replicaSet = await read('replicasets/shop/web-df8796845');
    assert.notEqual(replicaSet?.links.uid, before?.links.uid);
    assert.equal(replicaSet?.links.owners[0]?.uid, deployment?.links.uid);
    assert.notEqual(deployment?.links.uid, before?.links.owners[0]?.uid);
    assert.deepEqual(names(plan.recreated).sort(), [
      'configmaps/shop/kube-root-ca.crt',
      'endpointslices/shop/web-kcdxk',
      'endpointslices/shop/web-lb-mzwrm',
      'pods/shop/web-df8796845-585nt',
      'pods/shop/web-df8796845-7hgks',
      'pods/shop/web-df8796845-kp68b',
      'services/endpoints/shop/web',
      'services/endpoints/shop/web-lb',
    ]);
    assert.deepEqual([plan.ownerless, plan.unavailable], [[], []]);
  });

  it('writes a namespace first, then what workloads use, and each workload together with what it owns', async () => {
    await restore(
      key =>
        isInNamespace(key, { namespace: 'data-platform' }, registryPrefixes) ||
        isInNamespace(key, { namespace: 'shop' }, registryPrefixes),
    );
    const revisions = new Map((await everything()).map(state => [names([state])[0], state.createRevision]));
    const order = [
      'namespaces/data-platform',
      'configmaps/data-platform/big-500k',
      'persistentvolumeclaims/data-platform/data-postgres-1',
      'statefulsets/data-platform/postgres',
    ].map(name => revisions.get(name) ?? 0n);
    assert.ok(
      order.every((revision, index) => revision > 0n && revision >= (order[index - 1] ?? 0n)),
      String(order),
    );
    assert.equal(revisions.get('namespaces/shop'), revisions.get('serviceaccounts/shop/default'));
    assert.equal(revisions.get('deployments/shop/web'), revisions.get('replicasets/shop/web-df8796845'));
  });

  it('gives each object of a resource a revision of its own, without which an interrupted watch misses it', async () => {
    const { report } = await restore(
      key =>
        isInNamespace(key, { namespace: 'data-platform' }, registryPrefixes) ||
        isInNamespace(key, { namespace: 'shop' }, registryPrefixes),
    );
    const restored = new Set(report.applied.map(({ change }) => keyText(change.key)));
    const states = (await everything()).filter(({ key }) => restored.has(keyText(key)));
    const watched = states.map(state => `${watchedWith(state, registryPrefixes)} ${state.modRevision}`);
    assert.equal(new Set(watched).size, restored.size);
    assert.deepEqual(
      new Map(report.applied.map(({ change, revision }) => [keyText(change.key), revision])),
      new Map(report.applied.map(({ change: { key } }) => [keyText(key), revisionOf(states, key)])),
    );
  });

  it('deletes each object of a resource in a revision of its own as well, and undoes all of that at once @slow', async () => {
    const events = Array.from({ length: 200 }, (_, index) => ({
      key: bytesFromText(`/registry/events/shop/${index}`),
      value: bytesFromText('{"kind":"Event","apiVersion":"v1"}'),
    }));
    await applyChanges(store, await planChanges(store, events));
    const before = await everything();
    const prefix = bytesFromText('/registry/');
    const { revision } = await store.range({ key: prefix });
    const plan = await planDeletion(store, [prefix], { maxKeys: before.length, maxValueBytes: 0 });
    const report = await applyChanges(store, plan ?? assert.fail());
    assert.deepEqual([report.outcome, await everything()], ['done', []]);
    const deleted = report.changes.map(({ change: { key }, revision: at }) => ({
      key,
      at,
      watched: watchedWith({ key }, registryPrefixes),
    }));
    const watched = deleted.filter(each => each.watched !== undefined);
    assert.equal(new Set(watched.map(({ at, watched: of }) => `${of} ${at}`)).size, watched.length);
    const others = deleted.filter(each => each.watched === undefined);
    assert.ok(new Set(others.map(({ at }) => at)).size < others.length / 10);
    const { restored, leftToKubernetes = 0 } = await undoDeletion(store, prefix, revision + 1n);
    assert.equal(restored + leftToKubernetes, before.length);
  });

  it('plans the return of owners whose dependents together exceed a response @slow', async () => {
    const names = Array.from({ length: 8 }, (_, index) => `set${index}`);
    const pods = names.flatMap(name => names.map((_, pod) => bytesFromText(`/registry/pods/large/${name}-${pod}`)));
    for (const key of pods) {
      await store.put(key, new Uint8Array(1_200_000));
    }
    const returning = names.map((name, index) => ({
      key: bytesFromText(`/registry/statefulsets/large/${name}`),
      links: { uid: `0000000${index}-0000-4000-8000-000000000000`, owners: [], isManaged: false },
      exists: false,
    }));
    assert.equal((await planReturn(store, returning)).parts.length, names.length);
    await store.deletePrefix(bytesFromText('/registry/pods/large/'));
  });

  it('moves each object of a resource in a revision of its own', async () => {
    const move = { to: bytesFromText('/copy/'), isPrefix: true, isCopy: false };
    const { moved, revisions } = await moveKeys(store, { ...move, from: bytesFromText('/registry/configmaps/') });
    assert.ok(moved > 10);
    assert.equal(revisions.size, moved);
  });

  it('knows in which prefixes API servers watch objects', async () => {
    const isWatched = (prefix: string, some: readonly string[] = []) =>
      holdsWatchedObjects(store, bytesFromText(prefix), {
        some: some.map(bytesFromText),
        registries: ['/registry', '/kubernetes.io'],
      });
    for (const prefix of ['', '/', '/reg', '/registry', '/registry/', '/registry/pods/shop/web-', '/registry/events']) {
      assert.equal(await isWatched(prefix), true, prefix);
    }
    for (const prefix of ['/registry/events/', '/registry/events/shop/', '/kubernetes.io', '/app/', 'registry']) {
      assert.equal(await isWatched(prefix), false, prefix);
    }
    assert.equal(await isWatched('/clusters/', ['/clusters/east/secrets/shop/a']), true);
    await store.deleteRange(prefixRange(bytesFromText('/registry/')));
    assert.deepEqual([await isWatched(''), await isWatched('/registry')], [false, false]);
  });

  it('is no difference to a snapshot if only uids are new, but every other change is', async () => {
    const { revision } = await store.range({ key: bytesFromText('/') });
    await restore(key => isInNamespace(key, { namespace: 'shop' }, registryPrefixes));
    const side = { reader: store, codec: plainCodec };
    const compare = async () => {
      const now = await store.range({ key: bytesFromText('/') });
      const found: KeyDifference[] = [];
      for await (const each of compareKeyspaces(store, store, {
        leftRevision: revision,
        rightRevision: now.revision,
      })) {
        if (each.kind === 'changed') {
          found.push(each);
        }
      }
      const same = await sameExceptUids({ ...side, revision }, { ...side, revision: now.revision }, found);
      return { found, same };
    };
    const { found, same } = await compare();
    assert.ok(found.length > 5);
    assert.deepEqual(names(found.filter(each => !same.has(each))), []);

    // A UUID that a person has changed is no uid of an object.
    const key = bytesFromText('/registry/configmaps/shop/tenant');
    const value = (uid: string, tenant: string) =>
      bytesFromText(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { uid }, data: { tenant } }));
    const [a, b, c] = ['a', 'b', 'c'].map(digit => `${digit.repeat(8)}-1111-4111-8111-${digit.repeat(12)}`) as [
      string,
      string,
      string,
    ];
    assert.equal(areSameExceptUids(key, value(a, c), value(b, c), registryPrefixes), true);
    assert.equal(areSameExceptUids(key, value(a, a), value(b, b), registryPrefixes), true);
    assert.equal(areSameExceptUids(key, value(a, c), value(b, a), registryPrefixes), false);
    assert.equal(areSameExceptUids(key, value(a, b), value(a, c), registryPrefixes), false);
    assert.equal(areSameExceptUids(key, value(a, c), value(a, c), registryPrefixes), false);
    assert.equal(areSameExceptUids(key, value(a, a), value(b, c), registryPrefixes), false);

    // A volume follows its claim.
    const volumeKey = bytesFromText('/registry/persistentvolumes/data');
    const volume = (uid: string) =>
      bytesFromText(
        JSON.stringify({
          apiVersion: 'v1',
          kind: 'PersistentVolume',
          metadata: { uid: a },
          spec: { claimRef: { uid } },
        }),
      );
    assert.equal(areSameExceptUids(volumeKey, volume(b), volume(c), registryPrefixes), true);
  });

  it('writes more objects of one owner than fit into a transaction, without losing or doubling any', async () => {
    const uid = '99999999-1111-4111-8111-999999999999';
    const owner = { apiVersion: 'example.com/v1', kind: 'Shop', name: 'main', uid, controller: true };
    const object = (kind: string, name: string, more: object) =>
      bytesFromText(
        JSON.stringify({
          apiVersion: kind === 'Shop' ? 'example.com/v1' : 'v1',
          kind,
          metadata: { name, namespace: 'big', ...more },
        }),
      );
    const shop = bytesFromText('/registry/example.com/shops/big/main');
    const secrets = Array.from({ length: 300 }, (_, index) => ({
      key: bytesFromText(`/registry/secrets/big/${String(index).padStart(3, '0')}`),
      value: object('Secret', String(index), {
        uid: uid.replace(/9{12}/, String(index).padStart(12, '0')),
        ownerReferences: [owner],
      }),
    }));
    await applyChanges(
      store,
      await planChanges(store, [{ key: shop, value: object('Shop', 'main', { uid }) }, ...secrets]),
    );
    const { report } = await restore(key => keyText(key).includes('/big/'));
    assert.deepEqual([...new Set(report.applied.map(({ outcome }) => outcome)), report.applied.length], ['done', 301]);
    const found = (await store.get(shop)) ?? assert.fail();
    const owned = prefixRange(bytesFromText('/registry/secrets/big/'));
    const linked = (states: readonly KeyValue[]) =>
      states.filter(({ value }) => readObjectLinks(value).owners.length > 0).length;
    const [earlier, then, now] = await Promise.all(
      [found.createRevision - 1n, found.createRevision, undefined].map(
        async revision => (await store.range({ ...owned, revision })).keyValues,
      ),
    );
    // No operator misses any when it sees its object, and the garbage collector never sees one whose owner does not
    // exist.
    assert.deepEqual([linked(earlier ?? []), then?.length, now?.length, linked(now ?? [])], [0, 300, 300, 300]);
    assert.equal(readObjectLinks(now?.[299]?.value ?? assert.fail()).owners[0]?.uid, readObjectLinks(found.value).uid);
    assert.equal(new Set(now?.map(({ modRevision }) => modRevision)).size, 300);
  });

  it('plans chains and circles of 20,000 owners', async () => {
    const uidOf = (index: number) => `99999999-1111-4111-8111-${String(index).padStart(12, '0')}`;
    const chain = (length: number, isCircle: boolean) =>
      Array.from({ length }, (_, index) => {
        const ownerOfLast = isCircle ? 0 : undefined;
        const owner = index + 1 < length ? index + 1 : ownerOfLast;
        const links =
          owner === undefined
            ? []
            : [{ apiVersion: 'v1', kind: 'ConfigMap', name: String(owner), uid: uidOf(owner), isController: false }];
        return {
          key: bytesFromText(`/registry/configmaps/a/${index}`),
          links: { uid: uidOf(index), owners: links, isManaged: false },
          exists: false,
        };
      });
    for (const isCircle of [false, true]) {
      const { parts, ownerless } = await planReturn(store, chain(20_000, isCircle));
      assert.deepEqual([parts.length, parts[0]?.length, ownerless.length], [1, 20_000, 0]);
    }
  });

  it('keeps the uids by which volumes find their claims, and signed tokens their accounts', async () => {
    const kept = ['persistentvolumeclaims/data-platform/data-postgres-1', 'serviceaccounts/data-platform/default'];
    const before = await Promise.all(kept.map(read));
    await restore(key => isInNamespace(key, { namespace: 'data-platform' }, registryPrefixes));
    const after = await Promise.all(kept.map(read));
    assert.deepEqual(
      after.map(state => state?.links.uid),
      before.map(state => state?.links.uid),
    );
  });

  it('keeps the uid of an owner whose objects still exist, because no controller has run since', async () => {
    const before = await read('deployments/shop/web');
    await restore(key => keyText(key) === '/registry/deployments/shop/web');
    assert.equal((await read('deployments/shop/web'))?.links.uid, before?.links.uid);
  });

  it('does not write objects whose owners are gone', async () => {
    const owner = bytesFromText('/registry/deployments/shop/web');
    await store.delete(owner);
    const { plan } = await restore(key => keyText(key).includes('/shop/web-df8796845'));
    assert.equal(plan.parts.length, 0);
    assert.equal(plan.ownerless.length, 4);
  });

  it('follows an owner that was created again in the meantime', async () => {
    const owner = await read('deployments/shop/web');
    const key = bytesFromText('/registry/configmaps/shop/owned');
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid: owner?.links.uid }];
    const metadata = { name: 'owned', ownerReferences };
    await store.put(key, bytesFromText(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata })));
    const uid = '00000000-1111-4222-8333-444444444444';
    const value = Buffer.from(owner?.value ?? [])
      .toString('latin1')
      .replaceAll(owner?.links.uid ?? '', uid);
    await store.put(bytesFromText('/registry/deployments/shop/web'), Buffer.from(value, 'latin1'));
    await restore(each => equalBytes(each, key));
    assert.equal((await read('configmaps/shop/owned'))?.links.owners[0]?.uid, uid);
  });

  it('leaves to a controller that exists what it deletes when there are too many', async () => {
    const { plan } = await restore(key => keyText(key) === '/registry/replicasets/shop/web-df8796845');
    assert.deepEqual([plan.parts.length, plan.recreated.length], [0, 1]);
  });

  for (const isTerminating of [false, true]) {
    it(`brings back ${isTerminating ? 'terminating' : 'deleted'} claims with their StatefulSet after Undo`, async () => {
      const owner = 'statefulsets/shop/db';
      const claim = 'persistentvolumeclaims/shop/data-db-0';
      const object = (kind: string, name: string, more: object) => ({
        apiVersion: kind === 'StatefulSet' ? 'apps/v1' : 'v1',
        kind,
        metadata: { name, namespace: 'shop', ...more },
      });
      const uid = '11111111-1111-4111-8111-111111111111';
      const claimUid = '22222222-2222-4222-8222-222222222222';
      const references = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid }];
      const write = async (name: string, value: object) =>
        store.put(bytesFromText(`/registry/${name}`), bytesFromText(JSON.stringify(value)));
      await write(owner, object('StatefulSet', 'db', { uid }));
      const former = object('PersistentVolumeClaim', 'data-db-0', { uid: claimUid, ownerReferences: references });
      await write(claim, former);
      const key = bytesFromText(`/registry/${owner}`);
      const before = (await read(owner)) as KeyValue;
      const { revision } = await store.delete(key);
      if (isTerminating) {
        await write(claim, { ...former, metadata: { ...former.metadata, deletionTimestamp: '2026-12-22T00:00:00Z' } });
      } else {
        await store.delete(bytesFromText(`/registry/${claim}`));
      }
      const undone = await undoChanges(store, {
        changes: [{ change: { key, lease: 0n, before }, outcome: 'done', revision }],
      });
      assert.deepEqual([undone.restored, undone.conflicts], [2, 0]);
      const ownerNow = await read(owner);
      const claimNow = await read(claim);
      assert.equal(claimNow?.links.isTerminating, false);
      assert.equal(claimNow?.links.uid, claimUid);
      assert.equal(claimNow?.links.owners[0]?.uid, ownerNow?.links.uid);
    });
  }

  it('brings back a claim outside a deleted prefix, which the garbage collector has taken with its owner', async () => {
    const owner = 'statefulsets/own/db';
    const claim = 'persistentvolumeclaims/own/data-db-0';
    const uid = '11111111-1111-4111-8111-111111111111';
    const write = (name: string, apiVersion: string, kind: string, metadata: object) =>
      store.put(bytesFromText(`/registry/${name}`), bytesFromText(JSON.stringify({ apiVersion, kind, metadata })));
    await write(owner, 'apps/v1', 'StatefulSet', { name: 'db', namespace: 'own', uid });
    await write(claim, 'v1', 'PersistentVolumeClaim', {
      name: 'data-db-0',
      namespace: 'own',
      uid: uid.replace(/^1/, '2'),
      ownerReferences: [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid }],
    });
    const prefix = bytesFromText('/registry/statefulsets/own/');
    const { revision } = await store.deletePrefix(prefix);
    await store.delete(bytesFromText(`/registry/${claim}`));
    assert.equal((await undoDeletion(store, prefix, revision)).restored, 2);
    assert.equal((await read(claim))?.links.owners[0]?.uid, (await read(owner))?.links.uid);
  });

  it('writes nothing of a large owner, or after it, once it is cancelled', async () => {
    const objects = [...ownedObjects('many', 300), ...ownedObjects('few', 2)];
    const { changes } = await planChanges(store, objects);
    const plan = {
      changes,
      unchanged: 0,
      groupOf: ({ key }: Pick<KeyValue, 'key'>) => Number(keyText(key).includes('/few/')),
    };
    const before = await everything();
    const report = await applyReturning(store, plan, { codec: plainCodec, signal: AbortSignal.abort() });
    assert.equal(report.outcome, 'cancelled');
    assert.equal(report.changes.filter(({ outcome }) => outcome === 'notReached').length, objects.length);
    assert.deepEqual(await everything(), before);
  });

  it('reports a restoration that is cancelled, instead of throwing', async () => {
    const key = bytesFromText('/registry/deployments/shop/web');
    const { revision } = await store.delete(key);
    const source = { reader: store, codec: plainCodec };
    const plan = await planRestoration(source, store, [{ key, revision: revision - 1n, expectedModRevision: 0n }]);
    const report = await carryOutRestoration(source, store, plan, { signal: AbortSignal.abort() });
    assert.deepEqual(report, { applied: [], compacted: [] });
    assert.equal(await store.get(key), undefined);
  });

  it('empties a claim only if its volume does not return with it', async () => {
    const claim = (await read('persistentvolumeclaims/data-platform/archive')) ?? assert.fail();
    const volume = (await read('persistentvolumes/pv-nfs-archive')) ?? assert.fail();
    await store.delete(claim.key);
    await store.delete(volume.key);
    const emptiedWith = async (...states: readonly KeyValue[]) => {
      const items = states.map(({ key, value }) => ({ change: { key, value, lease: 0n } }));
      return (await returningChanges(store, items)).emptied;
    };
    assert.deepEqual(await emptiedWith(claim), [claim.key]);
    assert.deepEqual(await emptiedWith(claim, volume), []);
  });

  it('needs no permission beyond the keys themselves to undo a deletion', async () => {
    const key = bytesFromText('/registry/statefulsets/data-platform/postgres');
    const denied = () => Promise.reject(new EtcdscopeError('auth.permissionDenied'));
    const limited = { ...store, range: denied, ranges: denied } as unknown as EtcdStore;
    const states = [{ key, value: (await store.get(key))?.value ?? key }];
    assert.deepEqual(await takenClaims(limited, states, 1n), []);
    assert.equal(await hasApiServer(limited, states), false);
  });

  for (const end of ['cancelled', 'interrupted']) {
    it(`gives all objects their owner if undoing is ${end} while they return, and undone again @slow`, async () => {
      const prefix = bytesFromText('/registry/configmaps/many/');
      const objects = ownedObjects('many', 600);
      await applyChanges(store, await planChanges(store, objects));
      const { revision } = await store.deletePrefix(prefix);
      const states = new FormerStates();
      const controller = new AbortController();
      const undoing = undoDeletion(store, prefix, revision, { states, signal: controller.signal });
      await eventually(
        '300 keys to be restored',
        async () => (await store.range({ ...prefixRange(prefix), countOnly: true })).count >= 300,
      );
      if (end === 'cancelled') {
        controller.abort();
        await undoing;
      } else {
        await etcd.kill();
        const { reason } = await undoing;
        await etcd.restart();
        assert.ok(reason);
        assert.equal((await undoDeletion(store, prefix, revision, { states })).conflicts, 0);
      }
      const { keyValues } = await store.range(prefixRange(prefix));
      const links = keyValues.map(({ value }) => readObjectLinks(value));
      const current = links.find(({ owners }) => owners.length === 0)?.uid;
      assert.equal(links.length, objects.length);
      assert.equal(links.filter(({ owners }) => owners[0]?.uid === current).length, objects.length - 1);
      await store.deletePrefix(prefix);
    });
  }

  for (const how of ['keys', 'a prefix']) {
    for (const [step, name, owners] of [
      ['objects without their owner', '250', 0],
      ['the owner', '000', 0],
      ['the owner of the others', '250', 1],
    ] as const) {
      it(`names what lacks its owner if Undo of ${how} loses the cluster at ${step}, and repairs it @slow`, async () => {
        const prefix = bytesFromText('/registry/configmaps/many/');
        const objects = ownedObjects('many', 300);
        await applyChanges(store, await planChanges(store, objects));
        const deletion = await planChanges(
          store,
          objects.map(({ key }) => ({ key })),
        );
        const { revision } = await store.range({ key: prefix });
        let changes = how === 'keys' ? (await applyChanges(store, deletion)).changes : [];
        await store.deletePrefix(prefix);
        const states = new FormerStates();
        const undo = (target: EtcdStore) =>
          how === 'keys'
            ? undoChanges(target, { changes }, { states })
            : undoDeletion(target, prefix, revision + 1n, { states });
        let isAway = false;
        const writeTogether: EtcdStore['writeTogether'] = async (writes, options) => {
          if (isAway) {
            throw new EtcdscopeError('call.timeout');
          }
          const isLast = writes.some(
            ({ key, value = key }) =>
              keyText(key).endsWith(`/${name}`) && readObjectLinks(value).owners.length === owners,
          );
          isAway = isLast;
          const result = await store.writeTogether(writes, options);
          return isLast ? Promise.reject(new EtcdscopeError('call.timeout', { outcome: 'unknown' })) : result;
        };
        const { withoutOwner = [], left = [] } = await undo(
          Object.create(store, { writeTogether: { value: writeTogether } }),
        );
        const now = async () => (await store.range(prefixRange(prefix))).keyValues;
        const lacking = names((await now()).filter(({ value }) => readObjectLinks(value).owners.length === 0)).filter(
          each => !each.endsWith('/000'),
        );
        const named = new Set(names(withoutOwner.map(key => ({ key }))));
        assert.ok(lacking.length > 0);
        assert.deepEqual(
          lacking.filter(each => !named.has(each)),
          [],
        );

        changes = left;
        const again = await undo(store);
        assert.deepEqual([again.conflicts, again.withoutOwner], [0, undefined]);
        const [owner = assert.fail(), ...owned] = await now();
        const { uid } = readObjectLinks(owner.value);
        assert.equal(owned.filter(({ value }) => readObjectLinks(value).owners[0]?.uid === uid).length, 299);
        // The garbage collector would have deleted one that names its owner earlier.
        assert.ok(owned.every(({ modRevision }) => modRevision >= owner.createRevision));
      });
    }
  }

  it('does not blame Kubernetes for objects that a compaction makes unavailable while they return', async () => {
    const prefix = bytesFromText('/registry/configmaps/compacted/');
    const objects = Array.from({ length: 300 }, (_, index) => ({
      key: bytesFromText(`/registry/configmaps/compacted/${index}`),
      value: bytesFromText('{"kind":"ConfigMap","apiVersion":"v1"}'),
    }));
    await applyChanges(store, await planChanges(store, objects));
    const { revision } = await store.deletePrefix(prefix);
    let compaction: Promise<void> | undefined;
    const codec: ValueCodec = {
      ...plainCodec,
      plaintextOf: async (_key, value) => {
        compaction ??= store.maintenance.compact(etcd.endpoints[0] ?? '', revision, { timeoutMilliseconds: 5000 });
        await compaction;
        return value;
      },
    };
    const { restored, failed, leftToKubernetes, reason } = await undoDeletion(store, prefix, revision, { codec });
    assert.ok(restored > 0 && restored < objects.length);
    assert.deepEqual(
      [restored + failed, leftToKubernetes, reason?.code],
      [objects.length, undefined, 'revision.compacted'],
    );
  });

  it('keeps the uid that an object has now, if it was created again since', async () => {
    const key = bytesFromText('/registry/configmaps/shop/app-config');
    const { revision } = await store.range({ key });
    const uid = '00000000-1111-4222-8333-555555555555';
    const original = await read('configmaps/shop/app-config');
    const value = Buffer.from(original?.value ?? [])
      .toString('latin1')
      .replace(original?.links.uid ?? '', uid);
    const written = await store.put(key, Buffer.from(`${value}`.replace('info', 'warn'), 'latin1'));
    const source = { reader: store, codec: plainCodec };
    const former = { key, revision, expectedModRevision: written.revision };
    await carryOutRestoration(source, store, await planRestoration(source, store, [former]));
    const restored = await read('configmaps/shop/app-config');
    assert.equal(restored?.links.uid, uid);
    assert.equal(Buffer.from(restored?.value ?? []).toString('latin1'), value);
  });

  it('is what Undo does, also twice, and before an earlier change is undone', async () => {
    const key = bytesFromText('/registry/deployments/shop/web');
    const states = new FormerStates();
    const original = await store.get(key);
    const edited = Buffer.from(original?.value ?? []);
    edited.write('bew', edited.indexOf('web'));
    const { revision } = await store.put(key, edited);
    const change = { key, value: edited, lease: 0n, ...(original && { before: original }) };
    const replicaSets = await read('replicasets/shop/web-df8796845');
    for (let times = 0; times < 2; times++) {
      for (const directory of ['replicasets', 'pods', 'deployments']) {
        const prefix = bytesFromText(`/registry/${directory}/shop/`);
        const { revision: deletion } = await store.deleteRange(prefixRange(prefix));
        if (directory === 'deployments') {
          const { restored, conflicts } = await undoDeletion(store, prefix, deletion, { states });
          assert.deepEqual([restored, conflicts], [1, 0]);
        }
      }
    }
    assert.ok(replicaSets);
    const undone = await undoChanges(store, { changes: [{ change, outcome: 'done', revision }] }, { states });
    assert.deepEqual([undone.restored, undone.conflicts], [1, 0]);
    const uid = (await read('deployments/shop/web'))?.links.uid;
    assert.notEqual(uid, readObjectLinks(original?.value ?? edited).uid);
    assert.equal((await store.get(key))?.value.length, original?.value.length);
    assert.ok(!equalBytes((await store.get(key))?.value ?? edited, edited));
  });
});

function revisionOf(states: readonly KeyValue[], key: Uint8Array): bigint | undefined {
  return states.find(state => equalBytes(state.key, key))?.modRevision;
}
