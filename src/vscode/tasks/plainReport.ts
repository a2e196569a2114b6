import * as l10n from '@vscode/l10n';
import { type CapabilityName, capabilities } from '../../capabilities';
import type { Capability } from '../../capabilities/capability';
import { shortened } from '../../report/messageText';
import { connectedCluster } from '../shared/connections/connectedSource';
import { capabilityReport, runWithProgress } from '../shared/panels/capabilityReport';
import { isPageName, pageList } from '../shared/panels/pageList';
import type { ReportKind } from '../shared/panels/reportTabs';
import type { Services } from '../shared/services';

/** Returns the tab of a capability that reads a keyspace or a cluster, and requires no input. */
export async function plainReport(services: Services, name: CapabilityName): Promise<ReportKind<unknown>> {
  const capability = (await capabilities[name]()) as Capability<'keyspace' | 'cluster'>;
  const label = isPageName(name) ? pageList[name].label() : capability.title;
  return capabilityReport(services, capability, {
    icon: 'dashboard',
    tabTitle: connection => `${label}: ${connection}`,
    exported: { title: l10n.t('Export the Report'), suffix: name },
    inspect: async shown => {
      const { id, name: connection } = shown.configuration;
      // The tree can show an earlier revision, but a report about a cluster is about its current state.
      const source = capability.needs === 'cluster' ? await connectedCluster(services.connections, id) : shown;
      return runWithProgress(services, capability, source, {
        input: {},
        title: `${capability.title}: ${shortened(connection)}`,
      });
    },
  });
}
