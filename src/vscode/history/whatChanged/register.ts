import * as vscode from 'vscode';
import type { Disposable } from '../../../core/base/disposable';
import { registerReport, registerTabs } from '../../shared/panels/registerTabs';
import type { Services } from '../../shared/services';

/** Registers What Changed and the incident timeline. */
export function register(services: Services): Disposable {
  return vscode.Disposable.from(
    registerReport(services, 'whatChanged', 'story', async () =>
      (await import('./whatChangedPage')).whatChangedPage(services),
    ),
    registerTabs(services, 'incident', async () => (await import('./incidentPage')).incidentPage(services), {
      showIncidentTimeline: (tabs, target) => tabs.run(target),
    }),
  );
}
