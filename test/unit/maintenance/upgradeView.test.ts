import assert from 'node:assert/strict';
import { parse } from 'yaml';
import type { UpgradeCheck } from '#capabilities/maintenance/kubernetesUpgrade/upgradeConcerns';
import { unusedFinding } from '#capabilities/maintenance/kubernetesUpgrade/upgradeFindings';
import { upgradeView } from '#capabilities/maintenance/kubernetesUpgrade/upgradeView';
import { bytesFromText } from '#core/base/bytes';
import { listKubernetesTargets } from '#core/inspection/kubernetesReleases';
import { type CustomResourceVersions, storedVersions } from '#core/inspection/storedVersions';
import { about } from '#report/buttons';
import { textOfReport } from '#report/writers/reportText';
import { MemoryReader } from '#test/support/memoryReader';
import { runInPowerShell } from '#test/support/powerShell';

type Stored = Readonly<Record<string, readonly [apiVersion: string, kind: string]>>;

const ordinary: Stored = { '/registry/deployments/shop/web': ['apps/v1', 'Deployment'] };

async function viewOf(stored: Stored, changes: Partial<UpgradeCheck> & { readonly release?: string } = {}) {
  const reader = new MemoryReader();
  reader.put(
    ...Object.entries(stored).map(
      ([key, [apiVersion, kind]]) => [key, bytesFromText(JSON.stringify({ apiVersion, kind, metadata: {} }))] as const,
    ),
  );
  const { release = '1.37', ...rest } = changes;
  const found = await storedVersions(reader, { release });
  const check = {
    name: 'lab',
    stored: found,
    checkedOn: '2026-07-21',
    time: 0,
    isPartial: false,
    hasOtherRegistries: false,
    isCurrent: true,
    ...rest,
  };
  const view = upgradeView(check);
  const findings = view.sections.flatMap(({ findings: own = [] }) => own);
  const objects = findings.flatMap(({ action }) => (action?.id === 'showObjects' ? [action[about]] : []));
  return { view, findings, commands: findings.flatMap(({ commands }) => commands), objects };
}

describe('the check before an upgrade of Kubernetes in words', () => {
  it('begins with the worst thing that is true', async () => {
    const scaler = {
      '/registry/horizontalpodautoscalers/shop/a': ['autoscaling/v2beta2', 'HorizontalPodAutoscaler'],
    } as const;
    const ingress = { '/registry/ingress/shop/a': ['extensions/v1beta1', 'Ingress'] } as const;
    const verdictOf = async (...args: Parameters<typeof viewOf>) => {
      const { level, sentence } = (await viewOf(...args)).view.verdict;
      return `${level}: ${sentence}`;
    };
    assert.equal(await verdictOf(ordinary), 'good: Kubernetes 1.37 can read all API versions in etcd');
    assert.equal(
      await verdictOf({ ...ordinary, ...ingress }),
      'information: Kubernetes 1.37 can read all API versions in etcd',
    );
    assert.equal(await verdictOf({ ...ingress, ...scaler }), 'bad: Kubernetes 1.37 cannot read 1 object');
    assert.equal(
      await verdictOf({ ...ingress, ...scaler }, { release: '1.35' }),
      'information: Kubernetes 1.35 can read all API versions in etcd',
    );
    for (const missing of [{ isPartial: true }, { hasOtherRegistries: true }]) {
      assert.equal(await verdictOf(ordinary, missing), 'warning: Only a part of the objects could be checked');
    }
    assert.equal(
      await verdictOf({ 'app/settings': ['v1', 'ConfigMap'] }),
      'information: There are no Kubernetes objects here',
    );
  });

  it('has no verdict if the target or the cluster is newer than the tables, and names the newest release', async () => {
    const ingress = { '/registry/ingress/shop/a': ['extensions/v1beta1', 'Ingress'] } as const;
    for (const changes of [{ release: '1.39' }, { release: '1.45' }, { release: '1.38', current: '1.39' }]) {
      const { view, findings } = await viewOf({ ...ordinary, ...ingress }, changes);
      assert.equal(view.verdict.level, 'warning');
      assert.equal(view.verdict.sentence, `It is unknown whether Kubernetes ${changes.release} can read all objects`);
      assert.match(view.verdict.detail, /^The newest release of Kubernetes that etcdscope knows is 1\.38\./);
      assert.match(JSON.stringify(findings), /Kubernetes 1\.38 no longer serves their API version\. It still reads/);
    }
    assert.equal((await viewOf(ordinary, { release: '1.38', current: '1.38' })).view.verdict.level, 'good');
  });

  it('has no verdict for a release before that of the nodes', async () => {
    const { verdict } = (await viewOf(ordinary, { release: '1.33', current: '1.38' })).view;
    assert.deepEqual(
      [verdict.level, verdict.sentence],
      ['warning', 'It is unknown whether Kubernetes 1.33 can read all objects'],
    );
    assert.match(verdict.detail, /^The nodes run 1\.38\./);
  });

  it('offers the next release first, even beyond the tables, and none before that of the nodes', () => {
    assert.deepEqual(listKubernetesTargets('1.35'), ['1.36', '1.38', '1.37', '1.35']);
    assert.deepEqual(listKubernetesTargets('1.38'), ['1.39', '1.38']);
    assert.deepEqual(listKubernetesTargets('1.41'), ['1.42', '1.41']);
    const all = listKubernetesTargets(undefined);
    assert.deepEqual([all[0], all.at(-1)], ['1.38', '1.16']);
  });

  it('gives commands that fit the release of the cluster', async () => {
    const stored = {
      '/registry/horizontalpodautoscalers/shop/a': ['autoscaling/v2beta2', 'HorizontalPodAutoscaler'],
    } as const;
    const rewrite =
      'kubectl get horizontalpodautoscalers.autoscaling --all-namespaces -o json | kubectl replace -f /dev/stdin';
    assert.deepEqual((await viewOf(stored, { current: '1.35', release: '1.36' })).commands, [rewrite]);
    // The API server of the nodes' release cannot read the objects either, so that kubectl would not find them.
    const { commands, findings } = await viewOf(stored, { current: '1.36' });
    assert.deepEqual(commands, []);
    assert.match(JSON.stringify(findings), /can no longer read them.*autoscaling\/v2/);
    const outdated = { '/registry/ingress/shop/a': ['extensions/v1beta1', 'Ingress'] } as const;
    const { view, commands: migrations } = await viewOf(outdated, { current: '1.37' });
    const [migration = ''] = migrations;
    // With any indentation, a shell would wait for the end of the here-document.
    assert.ok(textOfReport(view, { showsAll: true }).includes(`\n${migration}\n`));
    assert.match(migration, /kind: StorageVersionMigration[\s\S]*group: networking\.k8s\.io\n {4}resource: ingresses/);
  });

  it('does not rely on kubectl alone if the release of the cluster is unknown', async () => {
    const stored = { '/registry/podsecuritypolicy/old': ['policy/v1beta1', 'PodSecurityPolicy'] } as const;
    const { view } = await viewOf(stored);
    assert.match(textOfReport(view), /If the cluster already runs Kubernetes 1\.29 or later: .*delete the keys/);
  });

  it('prints no command for names that no API server has', async () => {
    const hostile = "x;rm -rf ~;'.$(id).example.com";
    const { commands, objects } = await viewOf({
      [`/registry/${hostile}/things/shop/a`]: ['scheduling.k8s.io/v1alpha2', 'PodGroup'],
      '/registry/-f.x.y/things/shop/a': ['scheduling.k8s.io/v1alpha2', 'PodGroup'],
      '/registry/podgroups/shop/-A': ['scheduling.k8s.io/v1alpha2', 'PodGroup'],
    });
    assert.deepEqual(commands, []);
    assert.equal(objects.flatMap(({ keys }) => keys).length, 3);
  });

  it('deletes only the objects that it names, and nothing for a value of another kind', async () => {
    const { commands } = await viewOf({
      '/registry/podgroups/shop/a': ['scheduling.k8s.io/v1alpha2', 'PodGroup'],
      '/registry/podgroups/shop/b': ['scheduling.k8s.io/v1alpha2', 'PodGroup'],
      '/registry/deployments/shop/web': ['apps/v1', 'Deployment'],
      '/registry/deployments/shop/x': ['v1', 'EphemeralContainers'],
    });
    assert.deepEqual(commands, [
      '(umask 077; set -C; kubectl get podgroups.v1alpha2.scheduling.k8s.io --all-namespaces -o yaml > podgroups-v1alpha2-2.yaml)',
      'kubectl delete podgroups.v1alpha2.scheduling.k8s.io a --namespace shop\nkubectl delete podgroups.v1alpha2.scheduling.k8s.io b --namespace shop',
    ]);
  });

  it('has one finding and one block of commands for each cause, with the objects behind its button', async () => {
    const { findings, objects } = await viewOf({
      '/registry/ingress/shop/a': ['extensions/v1beta1', 'Ingress'],
      '/registry/ingress/shop/b': ['networking.k8s.io/v1beta1', 'Ingress'],
      '/registry/cronjobs/shop/a': ['batch/v1beta1', 'CronJob'],
      '/registry/podgroups/shop/a': ['scheduling.k8s.io/v1alpha2', 'PodGroup'],
    });
    assert.deepEqual(
      findings.map(({ level, items }, index) => [level, items.length, objects[index]?.count]),
      [
        ['bad', 1, 1],
        ['information', 3, 3],
      ],
    );
    assert.deepEqual(
      findings[1]?.commands.map(block => block.split('\n').map(line => line.split(' ')[2])),
      [['cronjobs.batch', 'ingresses.networking.k8s.io']],
    );
  });

  it('has one finding for everything that is unreadable', async () => {
    const stored = Object.fromEntries(
      Array.from({ length: 500 }, (_, index) => [
        `/registry/group${index}.example.com/things/shop/a`,
        ['', ''] as const,
      ]),
    );
    const { findings, view } = await viewOf(stored);
    assert.equal(findings.length, 1);
    assert.equal(view.verdict.sentence, '500 objects could not be checked');
  });

  it('removes unused versions with a command that also PowerShell passes on unchanged', () => {
    const commandsFor = (...versions: readonly string[]) => {
      const definition = { storedVersions: ['v1alpha1', ...versions] };
      const found = { resource: 'widgets.example.com', definition, unusedVersions: ['v1alpha1'] };
      return unusedFinding(found as unknown as CustomResourceVersions, { isCurrent: true } as UpgradeCheck).commands;
    };
    const [command = ''] = commandsFor('v1beta1', 'v1');
    const { arguments: words } = runInPowerShell(command);
    assert.deepEqual(words, runInPowerShell(command, { escapesQuotes: true }).arguments);
    assert.deepEqual(parse(words.at(-1) ?? ''), { status: { storedVersions: ['v1beta1', 'v1'] } });
    assert.deepEqual(commandsFor('v1], x: [y'), [], 'the definition was written by anybody');
  });
});
