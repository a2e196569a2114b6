import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { runCommandLine } from '#test/support/commandLine';
import { findNodePrograms } from '#test/support/controlPlane/findKubernetes';
import { type ControlPlane, startControlPlane } from '#test/support/controlPlane/startControlPlane';
import { readCells, recordedSnapshot, recordedTables } from '#test/support/kubectlTables';
import { createTableObjects, tableRequests } from './tableObjects';

describe('the tables of get, beside those of kubectl', function () {
  this.timeout(600_000);
  let plane: ControlPlane;
  const answers: Record<string, readonly string[]> = {};
  before(async () => {
    const kubectl = join(await findNodePrograms(), 'kubectl');
    plane = await startControlPlane();
    await plane.freeze();
    await createTableObjects(plane.api);
    const env = { KUBECONFIG: plane.kubeconfig, HOME: dirname(plane.kubeconfig) };
    for (const request of tableRequests) {
      answers[request] = execFileSync(kubectl, ['get', ...request.split(' ')], { env })
        .toString()
        .split('\n');
    }
    if (process.env.ETCDSCOPE_UPDATE) {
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
});
