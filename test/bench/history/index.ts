/**
 * Measures History on a real control plane, over a link with a round trip of 80 ms. A Deployment has had 55 changes,
 * and Jobs have come and gone.
 *
 * npm run bench -- history [--beside FOLDER]
 */

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { panelPage } from '#test/e2e/support/panel';
import { chooseFromContextMenu, openViewContainer, revealRow, treeRow } from '#test/e2e/support/tree';
import { openWorkbench } from '#test/e2e/support/workbench';
import { ChangedDeployment } from '#test/support/controlPlane/changedDeployment';
import { type ControlPlane, startControlPlane } from '#test/support/controlPlane/startControlPlane';
import { compare, type Figures, timed } from '#test/support/sideBySide';
import { startTcpProxy } from '#test/support/tcpProxy';

const roundTrip = 80;
const changes = 55;
const deletedJobs = 30;
const patience = { timeout: 180_000 };

/** Returns a Deployment that was scaled, and has got a new image with every fifth change. */
async function writeHistory({ api }: ControlPlane): Promise<ChangedDeployment> {
  const deployment = await ChangedDeployment.create(api, 'checkout');
  for (let change = 1; change <= changes; change++) {
    if (change % 5 === 0) {
      await deployment.patchContainer('kubectl-set', { image: `web:${change}` });
    } else {
      await deployment.patch('autoscaler', { spec: { replicas: 1 + ((change + Math.floor(change / 5)) % 2) } });
    }
    await deployment.untilRolledOut();
  }
  for (let index = 0; index < deletedJobs; index++) {
    const jobs = '/apis/batch/v1/namespaces/default/jobs';
    const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'job', image: 'job:1' }] } };
    await api.create(jobs, {
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: { name: `job-${index}` },
      spec: { template },
    });
    await api.delete(`${jobs}/job-${index}`, { propagationPolicy: 'Foreground' });
  }
  return deployment;
}

export async function run(): Promise<void> {
  const plane = await startControlPlane();
  const link = await startTcpProxy(plane.etcd.members[0]?.port ?? 0);
  try {
    link.delay(roundTrip / 2);
    const endpoint = `http://127.0.0.1:${link.port}`;
    const deployment = await writeHistory(plane);
    const inTerminal = (...words: readonly string[]) => ({
      name: words.join(' '),
      run: (build: string) =>
        timed(() =>
          promisify(execFile)(process.execPath, [
            join(build, 'dist/etcdscope.mjs'),
            ...words,
            `--endpoints=${endpoint}`,
          ]),
        ),
    });
    const works = [
      {
        name: 'the first rows in VS Code',
        aim: { toBeside: 0.15, newWrite: 2000 },
        run: (build: string) => inWindow(build, endpoint, deployment),
      },
      inTerminal('history', 'deploy/checkout', '-n', 'default'),
      inTerminal('deleted'),
    ];
    await compare({ bench: 'history', works });
  } finally {
    await link.close();
    await plane.stop();
  }
}

/** Returns the time from the click on History… to the first rows, and that from a new write to its row. */
async function inWindow(build: string, endpoint: string, deployment: ChangedDeployment): Promise<Figures> {
  const connections = [{ id: 'far', name: 'far', endpoints: [endpoint], connectOnStart: true }];
  const workbench = await openWorkbench({ extension: build, settings: { 'etcdscope.connections': connections } });
  try {
    const { page } = workbench;
    await openViewContainer(page, 'etcd');
    // The first levels expand on their own.
    await treeRow(page, 'deployments').waitFor();
    const row = await revealRow(page, ['far', '/registry', 'deployments', 'default', 'checkout']);
    await chooseFromContextMenu(row, 'History…');
    const { milliseconds } = await timed(() => panelPage(page).getByText(`web:${changes}`).first().waitFor(patience));
    const label = `run-${Date.now()}`;
    await deployment.patch('kubectl-label', { metadata: { labels: { run: label } } });
    const newWrite = await timed(() => panelPage(page).getByText(label).first().waitFor(patience));
    return { milliseconds, newWrite: newWrite.milliseconds };
  } finally {
    await workbench.close();
  }
}
