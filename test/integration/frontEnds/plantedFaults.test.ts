/**
 * Plants one fault at a random place in data that is ten times larger than the samples and limits of a check. The check
 * must find the fault, or say that its answer is incomplete.
 */

import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { batchesOf, presentItems } from '#core/base/collections';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { type Put, putTogether } from '#test/support/putTogether';
import { seededRandom } from '#test/support/seededRandom';
import { podKey, podValue } from '#test/support/storedPods';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { undoAtEnd } from '#test/support/undoAtEnd';

const seed = 20_270_109;

const nameOf = (index: number) => `n${String(index).padStart(7, '0')}`;
const uidOf = (index: number) => `${String(index).padStart(8, '0')}-1111-4222-8333-444444444444`;

/** Returns the puts for each index, and the index of the fault. */
function plant(count: number, create: (index: number, isFault: boolean) => readonly (Put | false)[]) {
  const fault = seededRandom(seed + count).below(count);
  return {
    fault,
    puts: presentItems(Array.from({ length: count }, (_, index) => create(index, index === fault)).flat()),
  };
}

function object(key: string, apiVersion: string, kind: string, metadata: object = {}, rest: object = {}): Put {
  const name = key.slice(key.lastIndexOf('/') + 1);
  const value = bytesFromText(JSON.stringify({ apiVersion, kind, metadata: { name, ...metadata }, ...rest }));
  return { key: `/registry/${key}`, value };
}

const shop = object('namespaces/shop', 'v1', 'Namespace');

function definition(plural: string): Put {
  const versions = [{ name: 'v1', served: true, storage: true }];
  const spec = { group: 'example.com', scope: 'Namespaced', names: { plural }, versions };
  const key = `apiextensions.k8s.io/customresourcedefinitions/${plural}.example.com`;
  return object(key, 'apiextensions.k8s.io/v1', 'CustomResourceDefinition', {}, { spec });
}

async function startWith(puts: readonly Put[]): Promise<RunningEtcd> {
  const etcd = await startEtcd({ quota: 8_000_000_000 });
  undoAtEnd(() => etcd.stop());
  const limits = { maxItems: 128, maxSize: 1_000_000, sizeOf: ({ value }: Put) => value.length };
  for (const batch of batchesOf(puts, limits)) {
    await putTogether(etcd.endpoints[0] ?? '', batch);
  }
  return etcd;
}

function assertNotPassed(json: string, fault: string): void {
  assert.ok(json.includes(fault) || JSON.parse(json).incomplete, `${fault} was missed: ${json.slice(0, 300)}`);
}

async function runJson({ endpoints }: RunningEtcd, ...words: readonly string[]): Promise<string> {
  return (await runCommandLine([...words, '-o', 'json', `--endpoints=${endpoints}`])).stdout;
}

describe('a check of many keys with one fault @slow', function () {
  // The largest case writes two million keys.
  this.timeout(900_000);

  it('diff finds a different value among keys with equal revisions', async () => {
    const create = (index: number, isFault: boolean) => [
      { key: `/app/${nameOf(index)}`, value: bytesFromText(isFault ? 'off' : 'on') },
    ];
    const { fault, puts } = plant(20_000, create);
    const earlier = await startWith(puts.flatMap((_, index) => create(index, false)));
    const file = `${temporaryFolder()}/earlier.db`;
    await earlier.etcdctl(['snapshot', 'save', file]);
    const etcd = await startWith(puts);
    // A difference that the revisions show must not hide the other one.
    await etcd.etcdctl(['put', '/app/later', 'on']);
    assert.match(await runJson(etcd, 'diff', file), new RegExp(nameOf(fault)));
    // Files have no cluster ID, so nothing shows that these are of two clusters.
    await etcd.etcdctl(['snapshot', 'save', `${file}.later`]);
    const { stdout } = await runCommandLine(['diff', file, '--snapshot', `${file}.later`, '-o', 'json']);
    assert.match(stdout, new RegExp(nameOf(fault)));
  });

  it('search, history and deleted find one key', async () => {
    const { fault, puts } = plant(100_000, (index, isFault) => [
      { key: `/app/${nameOf(index)}${isFault ? '-needle' : ''}`, value: bytesFromText(`{"pin":${isFault}}`) },
    ]);
    const etcd = await startWith(puts);
    for (const words of [['needle'], ['true', '--in=values'], ['pin=true', '--in=fields']]) {
      assert.match(await runJson(etcd, 'search', ...words), new RegExp(nameOf(fault)));
    }
    await etcd.etcdctl(['del', `/app/${nameOf(fault)}-needle`]);
    assertNotPassed(await runJson(etcd, 'deleted'), nameOf(fault));
    assertNotPassed(await runJson(etcd, 'history', `/app/${nameOf(fault)}-needle`), '"delete"');
  });

  it('space finds a value at the limit of a request in one of many directories', async () => {
    const { puts } = plant(1_000_000, (index, isFault) => [
      // The list of the largest prefixes keeps no key of this length.
      {
        key: `/app/${nameOf(index)}/${isFault ? 'k'.repeat(2000) : 'k'}`,
        value: Buffer.alloc(isFault ? 1_560_000 : 1),
      },
    ]);
    const { concern } = JSON.parse(await runJson(await startWith(puts), 'space'));
    assert.match(JSON.stringify(concern ?? {}), /largeObjects/);
  });

  it('changes does not pass over a rollout that has failed', async () => {
    const { fault, puts } = plant(100_000, (index, isFault) => {
      const failure = { type: 'Progressing', status: 'False', reason: 'ProgressDeadlineExceeded' };
      const status = { replicas: 1, readyReplicas: 1, availableReplicas: 1, conditions: isFault ? [failure] : [] };
      const key = `deployments/shop/${nameOf(index)}`;
      return [object(key, 'apps/v1', 'Deployment', { namespace: 'shop' }, { spec: { replicas: 1 }, status })];
    });
    const { problems, incomplete } = JSON.parse(await runJson(await startWith([shop, ...puts]), 'changes'));
    assertNotPassed(JSON.stringify({ problems, incomplete }), nameOf(fault));
  });

  it('why does not call one of many crashing Pods healthy', async () => {
    const { fault, puts } = plant(50_000, index => {
      const pod = { namespace: 'shop', name: nameOf(index), status: 'CrashLoopBackOff', restarts: 9, createdAt: 1e12 };
      return [{ key: Buffer.from(podKey(pod)).toString(), value: podValue(pod) }];
    });
    const { endpoints } = await startWith([shop, ...puts]);
    const words = ['why', `/registry/pods/shop/${nameOf(fault)}`, `--endpoints=${endpoints}`];
    const { code, stdout } = await runCommandLine(words);
    assert.doesNotMatch(stdout, /is healthy/);
    assert.equal(code, 1);
  });

  const leftovers: Readonly<Record<string, () => ReturnType<typeof plant>>> = {
    'an object of a namespace that is gone': () =>
      plant(500_000, (index, isFault) => [
        object(`configmaps/${nameOf(index)}/a`, 'v1', 'ConfigMap'),
        !isFault && object(`namespaces/${nameOf(index)}`, 'v1', 'Namespace'),
      ]),
    'a custom resource without its definition': () =>
      plant(500_000, (index, isFault) => [
        object(`example.com/${nameOf(index)}/shop/a`, 'example.com/v1', 'Widget'),
        !isFault && definition(nameOf(index)),
      ]),
    'an object whose owner is gone': () =>
      plant(2_000_000, (index, isFault) => {
        const ownerReferences = [{ apiVersion: 'v1', kind: 'Service', name: 'a', uid: uidOf(isFault ? 2 : 1) }];
        const owner = index === 0 ? [object('services/specs/shop/a', 'v1', 'Service', { uid: uidOf(1) })] : [];
        return [object(`configmaps/shop/${nameOf(index)}`, 'v1', 'ConfigMap', { ownerReferences }), ...owner];
      }),
  };
  for (const [title, create] of Object.entries(leftovers)) {
    it(`leftovers does not pass over ${title}`, async () => {
      const { fault, puts } = create();
      assertNotPassed(await runJson(await startWith([shop, ...puts]), 'leftovers'), nameOf(fault));
    });
  }

  const upgrades: Readonly<Record<string, () => ReturnType<typeof plant>>> = {
    'an object in a removed version': () =>
      plant(50_000, (index, isFault) => [
        object(`podsecuritypolicy/${nameOf(index)}`, isFault ? 'policy/v1beta1' : 'v1', 'PodSecurityPolicy'),
      ]),
    'a custom resource in a version that its definition lacks': () =>
      plant(50_000, (index, isFault) => [
        definition(nameOf(index)),
        object(`example.com/${nameOf(index)}/shop/a`, isFault ? 'example.com/v0' : 'example.com/v1', 'Widget'),
      ]),
    'the objects of one of many API servers': () =>
      plant(10_000, (index, isFault) => {
        const kept = object('podsecuritypolicy/a', 'policy/v1beta1', 'PodSecurityPolicy');
        return presentItems([shop, isFault && kept]).map(({ key, value }) => ({
          key: key.replace('/registry', `/tenants/${nameOf(index)}`),
          value,
        }));
      }),
  };
  for (const [title, create] of Object.entries(upgrades)) {
    it(`upgrade-check does not pass over ${title}`, async () => {
      const { endpoints } = await startWith([shop, ...create().puts]);
      const { code, stdout } = await runCommandLine([
        'upgrade-check',
        'kubernetes',
        '1.34',
        `--endpoints=${endpoints}`,
      ]);
      assert.equal(code, 1, stdout);
      assert.doesNotMatch(stdout, /can read all/);
    });
  }
});
