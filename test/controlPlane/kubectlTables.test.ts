import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { gzipSync } from 'node:zlib';
import { runCommandLine } from '#test/support/commandLine';
import { findKubectl, releaseUnderTest } from '#test/support/controlPlane/findKubernetes';
import { type ControlPlane, startControlPlane } from '#test/support/controlPlane/startControlPlane';
import { readCells, recordedSnapshot, recordedTables } from '#test/support/kubectlTables';
import { createTableObjects, tableRequests } from './tableObjects';

const optionRequests = [
  'po -n default --no-headers',
  'po -n default --show-labels',
  'deploy,svc -n default --no-headers --show-labels',
  'deployments.v1.apps -n default',
  'po pending addressed -n default',
  'po/addressed node/ready -n default',
  'po -A --field-selector=status.phase!=Running,spec.nodeName=ready',
  'nodes --field-selector metadata.name==ready -o=wide',
  'jobs -n default --field-selector status.successful=0',
  'jobs -n default --field-selector status.successful!=0',
  'rc -n default --field-selector status.replicas=2',
  'events -n default --field-selector source=kubelet',
  'events -n default --field-selector source!= -o custom-columns=:.metadata.name',
  'po -n default --sort-by=.status.phase --no-headers -o custom-columns=:.status.phase',
  'po -n default --sort-by={.metadata.name}',
  "po -n default -o 'jsonpath={.items[*].metadata.name}'",
  'po addressed -n default -ojsonpath={.spec.readinessGates}',
  'po addressed -n default -o jsonpath --template={.status.podIP}',
  `po -n default -o jsonpath='{range .items[*]}{.metadata.name}{"\\t"}{.status.phase}{"\\n"}{end}'`,
  `nodes -o jsonpath='{.items[*].status.conditions[?(@.type=="Ready")].status}'`,
  'po -n default -o jsonpath={.items[-1].metadata.name},{.items[0:2].metadata.name}',
  'po -A -o custom-columns=NAME:.metadata.name,IMAGES:.spec.containers[*].image,IP:status.podIP',
];

describe('the tables of get, beside those of kubectl', function () {
  this.timeout(600_000);
  let plane: ControlPlane;
  let runKubectl: (words: readonly string[]) => string;
  const answers: Record<string, readonly string[]> = {};
  before(async () => {
    const kubectl = await findKubectl();
    plane = await startControlPlane();
    await plane.freeze();
    await createTableObjects(plane.api);
    const env = { KUBECONFIG: plane.kubeconfig, HOME: dirname(plane.kubeconfig) };
    runKubectl = words => execFileSync(kubectl, ['get', ...words], { env }).toString();
    for (const request of tableRequests) {
      answers[request] = runKubectl(request.split(' ')).split('\n');
    }
    if (process.env.ETCDSCOPE_UPDATE && releaseUnderTest === '1.38') {
      await plane.etcd.etcdctl(['snapshot', 'save', recordedSnapshot]);
      await writeFile(recordedSnapshot, gzipSync(await readFile(recordedSnapshot)));
      await writeFile(recordedTables, `${JSON.stringify(answers, undefined, 2)}\n`);
    }
  });
  after(() => plane?.stop());

  for (const request of tableRequests) {
    it(request, async () => {
      const { stdout } = await runCommandLine(['get', ...request.split(' '), `--endpoints=${plane.etcd.endpoints}`]);
      assert.deepEqual(readCells(stdout), readCells(answers[request]?.join('\n') ?? ''));
    });
  }

  for (const request of optionRequests) {
    it(request, async () => {
      const words = Array.from(request.matchAll(/(?:'[^']*'|\S)+/g), ([word]) => word.replaceAll("'", ''));
      const { code, stdout } = await runCommandLine(['get', ...words, `--endpoints=${plane.etcd.endpoints}`]);
      // The two commands do not run in the same second.
      const withoutAges = (text: string) => text.replaceAll(/\b(\d+[smhdy])+\b/g, 'AGE').replaceAll(/ +/g, ' ');
      assert.deepEqual([code, withoutAges(stdout)], [0, withoutAges(runKubectl(words))]);
    });
  }
});
