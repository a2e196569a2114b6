import * as vscode from 'vscode';
import type { Disposable } from '../../core/base/disposable';
import { registerReport } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';

/** Registers Diagnose…, which explains an etcd that does not work from its logs and files, and the page of its repair. */
export function register(services: Services): Disposable {
  return vscode.Disposable.from(
    registerReport(services, 'diagnose', 'diagnose', async () => (await import('.')).diagnosisPage(services)),
    registerReport(services, 'repair', 'repair', async () => (await import('.')).repairPage(services)),
  );
}
