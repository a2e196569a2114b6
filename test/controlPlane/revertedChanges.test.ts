import assert from 'node:assert/strict';
import { lineSummary, rowWriter } from '#capabilities/history/index';
import { writableCluster } from '#capabilities/keys/shared/changedCluster';
import { revertWrite } from '#capabilities/keys/shared/revertWrite';
import { clusterSource } from '#capabilities/source';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { readWholeTimeline } from '#test/integration/history/readWholeTimeline';
import { applyNow } from '#test/support/applyNow';
import { ChangedDeployment } from '#test/support/controlPlane/changedDeployment';
import { type ControlPlane, startControlPlane } from '#test/support/controlPlane/startControlPlane';
import { eventually } from '#test/support/eventually';
import type { AnyObject } from '#test/support/recordedIncidents';
import { seededRandom } from '#test/support/seededRandom';

interface Edit {
  make(deployment: ChangedDeployment, manager: string): Promise<void>;
  isInPlace(object: AnyObject): boolean;
}

const containerOf = ({ spec }: AnyObject) => spec.template.spec.containers[0];

const patching = (patch: object, isInPlace: Edit['isInPlace']): Edit => ({
  make: (deployment, manager) => deployment.patch(manager, patch),
  isInPlace,
});
const addingVariable = (name: string): Edit => ({
  make: async (deployment, manager) => {
    const { env = [] } = containerOf(await deployment.read());
    await deployment.patchContainer(manager, { env: [...env, { name, value: '1' }] });
  },
  isInPlace: object => containerOf(object).env?.some((each: AnyObject) => each.name === name) === true,
});
const addingLimit = (name: string): Edit => ({
  make: async (deployment, manager) => {
    const { limits } = containerOf(await deployment.read()).resources;
    await deployment.patchContainer(manager, { resources: { limits: { ...limits, [name]: '1' } } });
  },
  isInPlace: object => containerOf(object).resources.limits?.[name] === '1',
});

/** Each changes a different field. Some add the first entry of a map or a list, and others the second one. */
const edits: Readonly<Record<string, Edit>> = {
  image: {
    make: (deployment, manager) => deployment.patchContainer(manager, { image: 'web:2' }),
    isInPlace: object => containerOf(object).image === 'web:2',
  },
  replicas: patching({ spec: { replicas: 2 } }, ({ spec }) => spec.replicas === 2),
  team: patching({ metadata: { labels: { team: 'pay' } } }, ({ metadata }) => metadata.labels?.team === 'pay'),
  tier: patching({ metadata: { labels: { tier: 'web' } } }, ({ metadata }) => metadata.labels?.tier === 'web'),
  first: addingVariable('FIRST'),
  second: addingVariable('SECOND'),
  cpu: addingLimit('cpu'),
  memory: addingLimit('memory'),
};

describe('the history of a real control plane', function () {
  this.timeout(300_000);
  let plane: ControlPlane;
  let store: EtcdStore;
  const source = () => clusterSource({ id: 'plane', name: 'plane', endpoints: plane.etcd.endpoints }, store);

  before(async () => {
    plane = await startControlPlane();
    store = await openEtcd({ endpoints: plane.etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await plane?.stop();
  });

  it('has one line for each thing that a client has done', async () => {
    const deployment = await ChangedDeployment.create(plane.api, 'folded');
    await deployment.patchContainer('kubectl-set', { image: 'web:2' });
    await deployment.untilRolledOut();
    const pods = '/api/v1/namespaces/default/pods';
    await eventually('one Pod', async () => (await plane.api.list(pods)).length === 1);
    const name = (await plane.api.list(pods))[0]?.metadata.name;
    await plane.api.patch(`${pods}/${name}?fieldManager=kubectl-label`, { metadata: { labels: { debug: 'yes' } } });
    // Right after the rollout, which has deleted a Pod too.
    await plane.api.delete(`${pods}/${name}`);
    await eventually('its replacement', async () => (await plane.api.get(`${pods}/${name}`)) === undefined);
    await deployment.untilRolledOut();
    const { lines } = await readWholeTimeline(source(), { prefix: emptyBytes });
    const listed = lines.filter(({ row, isRoutine }) => !isRoutine && Buffer.from(row.key).includes('/default/folded'));
    assert.deepEqual(
      listed.map(line => `${rowWriter(line.row)}: ${lineSummary(line)}`),
      [
        ': deleted',
        'kubectl-label: metadata.labels.debug added: yes',
        'kubectl-set: spec.template.spec.containers[web].image web:0 → web:2',
        'helm: new Deployment',
      ],
    );
  });

  it('does not fold what happens in a new namespace into the deletion of the former one', async () => {
    const { api } = plane;
    const createAndDelete = async (path: string) => {
      await api.create('/api/v1/namespaces?fieldManager=helm', { metadata: { name: 'again' } });
      await api.create('/api/v1/namespaces/again/configmaps?fieldManager=helm', { metadata: { name: 'app' } });
      await api.delete(path);
      await eventually('the deletion', async () => (await api.get(path)) === undefined);
    };
    await createAndDelete('/api/v1/namespaces/again');
    await createAndDelete('/api/v1/namespaces/again/configmaps/app');
    const { lines } = await readWholeTimeline(source(), { prefix: emptyBytes });
    const deletions = lines.filter(({ row, isRoutine }) => !isRoutine && row.written.type === 'delete');
    assert.deepEqual(
      deletions.map(({ row }) => String(Buffer.from(row.key))).filter(key => key.includes('/again')),
      ['/registry/configmaps/again/app', '/registry/namespaces/again'],
    );
  });

  it('reverts random changes of a Deployment, and leaves all others in place', async () => {
    const random = seededRandom(144);
    const cluster = await writableCluster(source(), {});
    const shuffled = () =>
      Object.keys(edits)
        .map(name => ({ name, place: random.below(1000) }))
        .sort((a, b) => a.place - b.place)
        .map(({ name }) => name);
    for (const round of [1, 2]) {
      const deployment = await ChangedDeployment.create(plane.api, `reverted-${round}`);
      const key = bytesFromText(deployment.key);
      for (const name of shuffled()) {
        await edits[name]?.make(deployment, name);
        await deployment.untilRolledOut();
      }
      const { rows } = await readWholeTimeline(source(), { key });
      const left = new Set(Object.keys(edits));
      for (const name of shuffled()) {
        const {
          written,
          before = assert.fail(),
          after = assert.fail(),
        } = rows.find(row => rowWriter(row) === name) ?? assert.fail(name);
        const change = await revertWrite(
          cluster,
          { key, revision: written.modRevision, before, after },
          await store.get(key),
        );
        assert.equal(change.confirmLabel, 'Revert Change', `${name}: ${change.question}`);
        await applyNow(change);
        left.delete(name);
        // The controller acts on the write only if its generation is new.
        await deployment.untilRolledOut();
        const object = await deployment.read();
        assert.deepEqual(
          Object.keys(edits).filter(each => edits[each]?.isInPlace(object)),
          [...left],
          name,
        );
      }
    }
  });
});
