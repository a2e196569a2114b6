import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runCommandLine } from '#test/support/commandLine';
import { type ControlPlane, startControlPlane } from '#test/support/controlPlane/startControlPlane';
import { eventually } from '#test/support/eventually';
import type { AnyObject } from '#test/support/recordedIncidents';
import { temporaryFolder } from '#test/support/temporaryFolder';

const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const widgets = '/apis/example.com/v1/namespaces/default/widgets';
const configMaps = '/api/v1/namespaces/default/configmaps';

describe('findings and restores, with a real API server', function () {
  this.timeout(300_000);
  let plane: ControlPlane;

  const run = async (...words: readonly string[]) => {
    const { stdout, stderr } = await runCommandLine([...words, `--endpoints=${plane.etcd.endpoints}`]);
    return stdout + stderr;
  };
  const served = () =>
    eventually('widgets to be served', () =>
      plane.api.list(widgets).then(
        () => true,
        () => false,
      ),
    );

  before(async () => {
    plane = await startControlPlane();
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const versions = [{ name: 'v1', served: true, storage: true, schema }];
    const names = { plural: 'widgets', kind: 'Widget', shortNames: ['wg'] };
    const spec = { group: 'example.com', scope: 'Namespaced', names, versions };
    await plane.api.create(definitions, { metadata: { name: 'widgets.example.com' }, spec });
    await served();
  });
  after(() => plane?.stop());

  const type = { apiVersion: 'example.com/v1', kind: 'Widget' };
  const createWidget = (name: string) =>
    plane.api.create(widgets, { ...type, metadata: { name }, spec: { size: 1, color: 'red' } });

  it('bring back a definition with its objects and what these owned, and nothing else', async () => {
    const { api } = plane;
    const [owner] = await Promise.all(['a', 'b', 'unwanted'].map(createWidget));
    await api.create(configMaps, {
      metadata: { name: 'child', ownerReferences: [{ ...type, name: 'a', uid: owner?.metadata.uid }] },
    });
    await api.create(configMaps, { metadata: { name: 'unrelated' } });
    await api.delete(`${widgets}/unwanted`);
    await api.delete(`${definitions}/widgets.example.com`);
    await eventually('the deletion', async () => !(await api.get(`${definitions}/widgets.example.com`)));
    // The garbage collector takes up to 30 seconds to learn of a new resource.
    await Promise.all(['child', 'unrelated'].map(name => api.delete(`${configMaps}/${name}`)));
    assert.match(await run('restore', 'wg/a', '-n', 'default', '--dry-run'), /restore it first.*widgets.example.com/);
    assert.match(await run('deleted', 'wg', '-A', '--all'), /widgets\/default\/b/);
    assert.match(
      await run('restore', '/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com', '--yes'),
      /Wrote 4 of 4 keys/,
    );
    await served();
    const restored = await api.list(widgets);
    assert.deepEqual(
      restored.map(({ metadata }) => metadata.name),
      ['a', 'b'],
    );
    const child: AnyObject = await api.get(`${configMaps}/child`);
    assert.equal(child.metadata.ownerReferences[0].uid, restored[0]?.metadata.uid);
  });

  it('take back an edit, or one field of it, with a later generation', async () => {
    const key = '/registry/example.com/widgets/default/edited';
    const edit = () => plane.api.patch(`${widgets}/edited`, { spec: { size: 2, color: 'blue' } });
    await createWidget('edited');
    await edit();
    const offer = await run('restore', key, '--yes');
    const revision = /--revision (\d+) before: .*size 1 → 2/.exec(offer)?.[1] ?? assert.fail(offer);
    const restored = async (...words: string[]) => {
      const output = await run('restore', key, `--revision=${revision}`, '--yes', '--wait=0', ...words);
      const { spec, metadata }: AnyObject = await plane.api.get(`${widgets}/edited`);
      return `${spec.size} ${spec.color} ${metadata.generation}\n${output}`;
    };
    assert.match(await restored('--field=spec.sise'), /^2 blue 2\n.*no common field/s);
    assert.match(await restored('--field=spec.size'), /^1 blue 3\n/);
    assert.match(await restored(), /^1 red 4\n/);
    assert.match(await restored(), /^1 red 4\n/);
    await edit();
    assert.match(await restored('--field=color'), /^2 red 6\n/);
    assert.match(await restored('--prefix'), /^1 red 7\n/);
  });

  it('find the item of a list by its name, as the history prints it', async () => {
    const key = '/registry/example.com/widgets/default/listed';
    const created: AnyObject = await plane.api.create(widgets, {
      ...type,
      metadata: { name: 'listed' },
      spec: { parts: [{ name: 'web', size: 1 }] },
    });
    await plane.api.patch(`${widgets}/listed`, {
      spec: {
        parts: [
          { name: 'proxy', size: 5 },
          { name: 'web', size: 2 },
        ],
      },
    });
    const restore = (field: string) =>
      run('restore', key, `--revision=${created.metadata.resourceVersion}`, `--field=${field}`, '--yes');
    assert.match(await restore('spec.parts[0].size'), /Nothing was written/);
    await restore('spec.parts[web].size');
    assert.deepEqual((await plane.api.get(`${widgets}/listed`))?.spec?.parts, [
      { name: 'proxy', size: 5 },
      { name: 'web', size: 1 },
    ]);
  });

  it('say what a released volume needs before manifests are applied', async () => {
    const storage = { storage: '1Gi' };
    await plane.api.create('/api/v1/namespaces/default/persistentvolumeclaims', {
      metadata: { name: 'data' },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: storage }, volumeName: 'disk-1' },
    });
    const { stdout, stderr } = await runCommandLine([
      'manifests',
      '-n',
      'default',
      `--endpoints=${plane.etcd.endpoints}`,
    ]);
    for (const text of [stdout.split('---')[0] ?? '', stderr]) {
      assert.match(text, /kubectl patch persistentvolume disk-1 .*uid: null/);
    }
  });

  it('bring back a namespace without what was deleted before it', async () => {
    const { api } = plane;
    const namespace = '/api/v1/namespaces/billing';
    await api.create('/api/v1/namespaces', { metadata: { name: 'billing' } });
    await Promise.all(['revoked', 'current'].map(name => api.create(`${namespace}/secrets`, { metadata: { name } })));
    await api.delete(`${namespace}/secrets/revoked`);
    await api.create(`${namespace}/secrets`, { metadata: { name: 'held', finalizers: ['example.com/a'] } });
    await api.delete(`${namespace}/secrets/held`);
    await api.delete(namespace);
    await plane.etcd.etcdctl(['del', '/registry/secrets/billing/held']);
    await eventually('the deletion', async () => !(await api.get(namespace)));
    assert.match(
      await run('restore', 'ns/billing', '--yes', '--wait=0'),
      /with the namespace:\s'\S+held',\s'\S+revoked'/,
    );
    assert.ok(await api.get(`${namespace}/secrets/current`));
    await api.delete(`${namespace}/secrets/current`);
    assert.match(await run('restore', 'ns/billing', '--yes', '--wait=0'), /nothing to restore/);
    assert.equal(await api.get(`${namespace}/secrets/revoked`), undefined);
  });

  it('list only the changes that a restore makes: an object keeps its uid', async () => {
    const { api } = plane;
    const maps = '/api/v1/namespaces/twice/configmaps';
    await api.create('/api/v1/namespaces', { metadata: { name: 'twice' } });
    await api.create(maps, { metadata: { name: 'colors' }, data: { color: 'red' } });
    const { source } = JSON.parse(await run('history', 'cm/colors', '-n', 'twice', '-o', 'json'));
    await api.delete(`${maps}/colors`);
    await api.create(maps, { metadata: { name: 'colors' }, data: { color: 'blue' } });
    const preview = await run('restore', 'ns/twice', '--revision', source.revision, '--dry-run');
    assert.match(preview, /data\.color blue → red/);
    assert.doesNotMatch(preview, /metadata\.uid/);
  });

  it('find deleted objects by a short name, and by the path that people expect', async () => {
    const { api } = plane;
    const services = '/api/v1/namespaces/default/services';
    await createWidget('short');
    await api.create(services, { metadata: { name: 'gone' }, spec: { ports: [{ port: 80 }] } });
    assert.match(await run('search', 'wg/short'), /widgets\/default\/short/);
    assert.match(
      await run('search', 'wg', '--prefix=/registry/example.com/', '-o', 'name'),
      /mean widgets\.example\.com/,
    );
    assert.match(await run('history', '/registry/example.com/'), /changes? of the keys with the prefix/);
    assert.match(await run('search', 'k get -n wg-tests wg'), /namespace wg-tests does not exist/);
    await Promise.all([api.delete(`${widgets}/short`), api.delete(`${services}/gone`)]);
    assert.match(
      await run('deleted', 'wg', '-n', 'default', '--all'),
      /widgets\/default\/short.*etcdscope restore KEY\./s,
    );
    assert.match(
      await run('deleted', '/registry/services/default/gone'),
      /Nothing was found\. Did you mean.*services\/specs\/default\/gone/,
    );
  });

  it('give no all-clear for a Service that has never had an endpoint', async () => {
    const spec = { selector: { app: 'wbe' }, ports: [{ port: 80 }] };
    await plane.api.create('/api/v1/namespaces/default/services', { metadata: { name: 'typo' }, spec });
    await eventually('the harm', async () =>
      assert.match(await run('why', 'svc/typo', '-n', 'default'), /default\/typo: no ready endpoint.*labels: app=wbe/s),
    );
    assert.match(await run('why', 'ns/default'), /default\/typo: no ready endpoint/);
  });

  it('do not call a warning over while a condition of its object has the same reason', async () => {
    const { api } = plane;
    const path = '/api/v1/namespaces/default';
    const reason = 'SyncFailed';
    const ago = (minutes: number) => new Date(Date.now() - minutes * 60_000).toISOString();
    await api.create(`${path}/services`, { metadata: { name: 'stuck' }, spec: { ports: [{ port: 80 }] } });
    await api.create(`${path}/events`, {
      metadata: { name: 'stuck.1' },
      involvedObject: { apiVersion: 'v1', kind: 'Service', namespace: 'default', name: 'stuck' },
      ...{ type: 'Warning', reason, count: 25, firstTimestamp: ago(10), lastTimestamp: ago(4) },
    });
    const why = () => run('why', 'svc/stuck', '-n', 'default');
    assert.match(await why(), /SyncFailed, has ended/);
    const conditions = [{ type: 'Active', status: 'False', reason, message: '', lastTransitionTime: ago(10) }];
    await api.patch(`${path}/services/stuck/status`, { status: { conditions } });
    assert.match(await why(), /warnings \(SyncFailed\)/);
  });

  it('say that a namespace is still being deleted', async () => {
    const { api } = plane;
    await api.create('/api/v1/namespaces', { metadata: { name: 'held', finalizers: ['example.com/hold'] } });
    const path = '/api/v1/namespaces/held/configmaps';
    await api.create(path, { metadata: { name: 'settings' } });
    await api.delete('/api/v1/namespaces/held');
    await eventually('the deletion of its content', async () => !(await api.get(`${path}/settings`)));
    for (const name of [['ns/held'], ['cm/settings', '-n', 'held'], ['/registry/configmaps/held/', '--prefix']]) {
      assert.match(await run('restore', ...name, '--yes'), /Nothing was written\. The namespace is being deleted/);
    }
  });

  it('refuse an import that would break a list', async () => {
    const folder = temporaryFolder();
    const file = join(folder, 'keys.jsonl');
    const metadata = { name: 'a', namespace: 'default' };
    const values = {
      'serviceaccounts/default/a': 'hello',
      'podtemplates/a': 'hello',
      'configmaps/default/b': { apiVersion: 'v1', kind: 'ConfigMap', metadata },
      'cronjobs/default/a': { apiVersion: 'batch/v2alpha1', kind: 'CronJob', metadata },
      'example.com/widgets/default/a': { ...type, apiVersion: 'example.com/v9', metadata },
    };
    for (const [path, value] of Object.entries(values)) {
      await writeFile(file, JSON.stringify({ key: `/registry/${path}`, value: JSON.stringify(value) }));
      const read = () => plane.etcd.etcdctl(['get', `/registry/${path}`]);
      // An earlier test has left a widget of this name.
      const before = await read();
      const output = await run('import', file, '--yes');
      assert.match(output, /Nothing was written.*(cannot decode|must match the key|apiVersion)/, output);
      assert.equal(await read(), before);
    }
  });

  it('show in the health check what makes the API server fail', async () => {
    const { api, etcd } = plane;
    assert.doesNotMatch(await run('health'), /cannot be decoded|cannot call|does not end/);
    const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['DELETE'], resources: ['configmaps'] }];
    await api.create('/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations', {
      metadata: { name: 'outside' },
      webhooks: [
        {
          name: 'b.example.com',
          rules,
          clientConfig: { url: 'https://127.0.0.1:1' },
          sideEffects: 'None',
          admissionReviewVersions: ['v1'],
        },
      ],
    });
    const mistyped = {
      apiVersion: 'v1',
      kind: 'LimitRange',
      metadata: { name: 'a', namespace: 'default' },
      spec: { limits: 'none' },
    };
    await etcd.etcdctl(['put', '/registry/limitranges/default/a', JSON.stringify(mistyped)]);
    await assert.rejects(api.get('/api/v1/namespaces/default/limitranges/a'));
    assert.match(await run('health', '--all'), /^✕ 1 object cannot be decoded[\s\S]*webhook URLs of\soutside/m);
    await etcd.etcdctl(['del', '/registry/limitranges/default/a']);
    const clientConfig = { service: { namespace: 'policy', name: 'hook' } };
    await api.create('/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations', {
      metadata: { name: 'policy' },
      webhooks: [{ name: 'a.example.com', rules, clientConfig, sideEffects: 'None', admissionReviewVersions: ['v1'] }],
    });
    const metadata = {
      name: 'stuck',
      namespace: 'default',
      finalizers: ['example.com/a'],
      deletionTimestamp: '2026-01-01T00:00:00Z',
    };
    await etcd.etcdctl(['put', '/registry/example.com/widgets/default/stuck', JSON.stringify({ ...type, metadata })]);
    await api.create(widgets, { ...type, metadata: { name: 'full' }, status: { records: 'a'.repeat(1_560_000) } });
    await etcd.etcdctl(['put', '/registry/pods/default/broken', 'not an object']);
    const health = await run('health');
    assert.match(health, /^✕ 1 object cannot be decoded/m);
    assert.match(health, /validatingwebhookconfigurations\/policy · its Service policy\/hook does not exist/);
    assert.match(health, /widgets\/default\/stuck · waits for example.com\/a/);
    assert.match(
      await run('leftovers'),
      /^✕ 1 object cannot be decoded[\s\S]*size limit of a request \(status.records\)/m,
    );
  });
});
