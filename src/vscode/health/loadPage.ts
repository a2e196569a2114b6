import * as l10n from '@vscode/l10n';
import { loadCapability } from '../../capabilities/health/load/loadCapability';
import type { Load } from '../../capabilities/health/load/loadView';
import { shortened } from '../../report/messageText';
import { connectedCluster } from '../shared/connections/connectedSource';
import { withCancellableProgress } from '../shared/dialogs/progress';
import { capabilityReport } from '../shared/panels/capabilityReport';
import type { ReportKind } from '../shared/panels/reportTabs';
import type { Services } from '../shared/services';

/** Shows what clients ask of each member. */
export function loadPage(services: Services): ReportKind<Load> {
  return capabilityReport(services, loadCapability, {
    icon: 'dashboard',
    tabTitle: name => l10n.t('Load: {0}', name),
    exported: { title: l10n.t('Export the Load'), suffix: 'load' },
    inspect: async ({ configuration }) => {
      const source = await connectedCluster(services.connections, configuration.id);
      const title = l10n.t("Measuring the load of '{0}'", shortened(configuration.name));
      return withCancellableProgress(title, undefined, (report, signal) =>
        loadCapability.run(source, {}, { signal, progress: share => report({ share }) }),
      );
    },
  });
}
