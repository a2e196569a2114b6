import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { registerReport, registerTabs } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';

const load = () => import('.');

/**
 * Registers Diagnose…, which explains an etcd that does not work from its logs and files, and the page of its repair.
 */
export function register(services: Services): Disposable {
  return vscode.Disposable.from(
    registerReport(services, 'diagnose', 'diagnose', async () => (await load()).diagnosisPage(services)),
    registerTabs(services, 'repair', async () => (await load()).createRepairTabs(services), {
      repair: async (tabs, target) => (await load()).showRepair(tabs, target),
    }),
  );
}
