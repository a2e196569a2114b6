import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { fieldAt, type JsonObject, objectAt } from '#core/formats/json';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { validateObject } from '#core/kubernetes/internal/validation/validateObject';
import { newObjectText } from '#core/kubernetes/newObjectText';
import { placesOfKind } from '#core/kubernetes/objectKinds';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { type FieldType, findKind } from '#core/kubernetes/schema';
import { releaseUnderTest } from '#test/support/controlPlane/findKubernetes';
import { type ControlPlane, startControlPlane } from '#test/support/controlPlane/startControlPlane';
import type { AnyObject } from '#test/support/recordedIncidents';
import { seededRandom } from '#test/support/seededRandom';
import { answeredEdits, answeredObjects, edited } from '#test/support/serverAnswers';
import { type Edit, generateEdits, newerCases } from './validationEdits';

/** Of the recorded edits of each object. No object has more than a thousand. */
const editsOfEachObject = Number(process.env.ETCDSCOPE_CASES ?? 25);
/** Longer than any test, so that a busy machine changes no result. */
const noLimit = 3_600_000;

/** The API server would call these webhooks, and it changes the other kinds while the test edits them. */
const omittedKinds = /WebhookConfiguration$|^(?:CustomResourceDefinition|IPAddress|ServiceCIDR)$/;

/** Only 1.38 accepts a change of these labels. An earlier API server would refuse each later update of such a Job. */
const refusedOnPurpose = /^Job spec\.template\.metadata\.labels\b/;

interface Resource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly isNamespaced: boolean;
  pathIn(namespace: string | undefined): string;
}

interface Judged {
  readonly name: string;
  readonly serverRefuses: boolean;
  readonly weRefuse: boolean;
}

describe('validation and new objects, judged by a running API server', function () {
  this.timeout(600_000);
  let plane: ControlPlane;
  let store: EtcdStore;
  const resources: Resource[] = [];
  let namespaces = 0;

  before(async () => {
    plane = await startControlPlane();
    await plane.freeze();
    store = await openEtcd({ endpoints: plane.etcd.endpoints });
    const { groups }: AnyObject = await plane.api.get('/apis');
    for (const apiVersion of ['v1', ...groups.map((each: AnyObject) => each.preferredVersion.groupVersion)]) {
      const base = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
      const served: AnyObject = await plane.api.get(base);
      for (const { name, kind, namespaced } of served.resources.filter((each: AnyObject) => !each.name.includes('/'))) {
        const pathIn = (namespace?: string) =>
          namespaced ? `${base}/namespaces/${namespace}/${name}` : `${base}/${name}`;
        resources.push({ apiVersion, kind, isNamespaced: namespaced, pathIn });
      }
    }
  });
  after(async () => {
    store?.close();
    await plane?.stop();
  });

  const keyOf = (kind: string, namespace: string | undefined, name: string) =>
    bytesFromText(`/registry/${placesOfKind({ kind, namespace, name }).paths[0]}`);

  /** Stores an object, and asks both sides about each edit. Returns nothing for a kind that the server does not serve. */
  async function judge(object: JsonObject, listEdits: (stored: JsonObject) => readonly Edit[]): Promise<Judged[]> {
    const resource = resources.find(({ apiVersion, kind }) => apiVersion === object.apiVersion && kind === object.kind);
    const name = String(objectAt(object, 'metadata').name);
    if (!resource || omittedKinds.test(resource.kind) || name.startsWith('system-')) {
      return [];
    }
    // A quota or a limit must not affect the next object.
    const namespace = resource.isNamespaced ? `judged-${namespaces++}` : undefined;
    if (namespace) {
      await plane.api.create('/api/v1/namespaces', { metadata: { name: namespace } });
    }
    const key = keyOf(resource.kind, namespace, name);
    const unversioned = edited(object, ['metadata', 'resourceVersion'], undefined);
    await store.put(key, bytesFromText(JSON.stringify(edited(unversioned, ['metadata', 'namespace'], namespace))));
    const path = `${resource.pathIn(namespace)}/${name}`;
    const stored: AnyObject = await plane.api.get(path);
    // Otherwise, the server would refuse every edit for a different reason.
    await plane.api.replace(`${path}?dryRun=All`, stored);
    const judged: Judged[] = [];
    for (const edit of listEdits(stored)) {
      const sent = edited(stored, edit.path, edit.value);
      const serverRefuses = await askServer(path, sent, edit);
      if (serverRefuses !== undefined) {
        const { refusals } = await validateObject(sent, stored, undefined, noLimit);
        const value = JSON.stringify(edit.value)?.slice(0, 100);
        judged.push({
          name: `${resource.kind} ${edit.path.join('.')}=${value}`,
          serverRefuses,
          weRefuse: refusals.length > 0,
        });
      }
    }
    await store.delete(key);
    return judged;
  }

  /** Returns true if validation refuses the edit, and undefined if the edit did not reach it. */
  async function askServer(path: string, sent: JsonObject, edit: Edit): Promise<boolean | undefined> {
    try {
      const returned: AnyObject = await plane.api.replace(`${path}?dryRun=All`, sent);
      return hasAllFields(fieldAt(returned, edit.path), edit.value) ? false : undefined;
    } catch (error) {
      const status = / returned (4\d\d|500): /.exec(String(error))?.[1];
      if (status === undefined) {
        throw error;
      }
      return status === '422' ? true : undefined;
    }
  }

  const namesOf = (judged: readonly Judged[]) => judged.map(({ name }) => name);

  function assertAgreement(judged: readonly Judged[], minCount: number, minFound: number): void {
    const refused = judged.filter(({ serverRefuses }) => serverRefuses);
    const missed = refused.filter(({ weRefuse }) => !weRefuse);
    const tooStrict = namesOf(judged.filter(({ serverRefuses, weRefuse }) => weRefuse && !serverRefuses));
    assert.deepEqual(
      tooStrict.filter(name => !refusedOnPurpose.test(name)),
      [],
    );
    assert.ok(judged.length >= minCount, `${judged.length} edits`);
    assert.ok(refused.length - missed.length >= minFound * refused.length, namesOf(missed).join('\n'));
  }

  it('agrees on the edits that were recorded from a different release', async () => {
    const random = seededRandom(Number(process.env.ETCDSCOPE_SEED ?? 1));
    const recorded = answeredEdits();
    const judged: Judged[] = [];
    for (const [index, object] of answeredObjects().entries()) {
      const own = recorded.filter(edit => edit.object === index);
      const chosen = own.filter(() => random.below(own.length) < editsOfEachObject);
      judged.push(...(await judge(object, () => chosen)));
    }
    assertAgreement(judged, 700, 0.95);
  });

  it('agrees on values for each field that the objects do not have', async () => {
    const seen = new Set<FieldType>();
    const judged: Judged[] = [];
    for (const object of [...newerCases.map(each => each.object), ...answeredObjects()]) {
      const type = findKind(String(object.apiVersion), String(object.kind));
      judged.push(...(await judge(object, stored => (type ? generateEdits(type, stored, seen) : []))));
    }
    assertAgreement(judged, 100, 0.9);
  });

  if (releaseUnderTest === '1.38') {
    it('agrees on each rule that has changed since 1.36', async () => {
      for (const { object, edits } of newerCases) {
        assertAgreement(await judge(object, () => edits), edits.length, 1);
      }
    });
  }

  it('can list and update the new object of each kind that has a template', async () => {
    const creation = { uid: '2d7b1a52-6c0e-4b1e-9d0a-3a4f5f6b7c8d', time: '2026-01-31T12:00:00Z' };
    let count = 0;
    for (const { kind, isNamespaced, pathIn } of resources) {
      const namespace = isNamespaced ? 'default' : undefined;
      const key = keyOf(kind, namespace, 'new');
      const text = kind === 'IPAddress' ? undefined : newObjectText(key, undefined, 'json', registryPrefixes);
      if (text !== undefined) {
        const { revision } = await store.put(key, encodeNew(key, text, 'json', registryPrefixes, creation));
        const listed = await plane.api.list(
          `${pathIn(namespace)}?resourceVersion=${revision}&resourceVersionMatch=Exact`,
        );
        const object = listed.find(({ metadata }) => metadata.name === 'new');
        assert.ok(object, kind);
        await plane.api.replace(`${pathIn(namespace)}/new?dryRun=All`, object);
        await store.delete(key);
        count++;
      }
    }
    assert.ok(count >= 40, `${count} kinds`);
  });
});

/** An API server drops a field that it does not know, or whose feature gate is off, before it validates. */
function hasAllFields(returned: unknown, sent: unknown): boolean {
  if (typeof sent !== 'object' || sent === null) {
    // JSON omits a zero too. Only the release of our rules is known to have such a field.
    const canBeOmitted = sent === undefined || (!sent && releaseUnderTest === '1.38');
    return canBeOmitted || returned !== undefined;
  }
  return Object.entries(sent).every(([name, value]) => hasAllFields((returned as AnyObject)?.[name], value));
}
