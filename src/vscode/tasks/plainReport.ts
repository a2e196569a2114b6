import * as l10n from '@vscode/l10n';
import type { Capability } from '#capabilities/capability';
import { type CapabilityName, capabilities } from '#capabilities/index';
import { capabilityPage } from '../shared/panels/capabilityPage';
import type { Services } from '../shared/services';

/** Returns the tab of a capability that reads a keyspace or a cluster, and requires no input. */
export async function plainReport(services: Services, name: CapabilityName) {
  const capability = (await capabilities[name]()) as Capability<'keyspace' | 'cluster'>;
  return capabilityPage(services, capability, {
    icon: 'dashboard',
    exported: { title: l10n.t('Export the Report'), suffix: name },
    ask: () => ({}),
  });
}
