/**
 * Fetches or builds a program into the cache, so that no test waits for it: `node prepare.js etcd-3.7`. If this machine
 * cannot have it, the report says why, and the suites that need it are skipped. In CI, where nobody reads a green run,
 * that is a failure.
 */

import { findChromium } from './browser/chromium';
import { findApiServer, findKubernetes } from './controlPlane/findKubernetes';
import { describeFailure } from './describeFailure';
import { findEtcd } from './etcd/findEtcd';
import { buildKine } from './etcd/startKine';
import { buildNodes } from './nodes/startNodes';
import { writeSuiteReport } from './suiteReport';
import { unavailableExitCode } from './unavailableError';
import { findDesktop, usesDesktop } from './vscode/desktopHost';
import { installVscodeServer } from './vscode/vscodeInstallation';

const preparations: Readonly<Record<string, () => Promise<unknown>>> = {
  'etcd-3.4': () => findEtcd('3.4'),
  'etcd-3.5': () => findEtcd('3.5'),
  'etcd-3.6': () => findEtcd('3.6'),
  'etcd-3.7': () => findEtcd('3.7'),
  'kine-0.13': () => buildKine('0.13'),
  'kine-0.17': () => buildKine('0.17'),
  kubernetes: findKubernetes,
  'kubernetes-1.38': () => findApiServer('1.38'),
  'node-disks': buildNodes,
  vscode: () => (usesDesktop ? findDesktop() : findWindow('current')),
  'vscode-minimum': () => findWindow('minimum'),
};

/** Without a real etcd, a run would be green although it has tested next to nothing. */
const required = 'etcd-3.5';

async function findWindow(release: 'current' | 'minimum'): Promise<unknown> {
  return [await findChromium(), await installVscodeServer(release)];
}

const name = process.argv[2] ?? '';
(preparations[name] ?? (() => Promise.reject(new Error(`Unknown program: ${name}`))))().then(console.log, error => {
  console.error(error);
  process.exitCode = 1;
  if (name !== required && name in preparations && !process.env.CI) {
    writeSuiteReport({ passed: 0, failures: [], skipped: [], unavailable: describeFailure(error) });
    process.exitCode = unavailableExitCode;
  }
});
