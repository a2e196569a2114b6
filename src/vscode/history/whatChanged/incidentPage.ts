import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { incidentText, incidentView } from '../../../capabilities/history/whatChanged/incidentTimeline';
import { shortened } from '../../../report/messageText';
import { exportAction } from '../../../report/reportView';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import { showInformationMessage, showWarningMessage } from '../../shared/dialogs/dialogs';
import { ReportTabs } from '../../shared/panels/reportTabs';
import type { Services } from '../../shared/services';

/** Shows the timeline of a connection. It does not connect: the cluster may be down. */
export async function incidentPage(services: Services): Promise<ReportTabs<null>> {
  const journal = await services.incidents();
  const title = l10n.t('Incident Timeline');
  const clear = l10n.t('Clear Timeline');
  const actions = [
    { id: 'clear', label: l10n.t('Clear Timeline…') },
    { id: exportAction, label: l10n.t('Export…') },
    { id: 'copy', label: l10n.t('Copy as Text'), isPrimary: true },
  ];
  const tabs = new ReportTabs<null>(services, 'incident', {
    icon: 'eye',
    tabTitle: name => l10n.t('Incident Timeline: {0}', name),
    exported: { title: l10n.t('Export the Incident Timeline'), suffix: 'incident' },
    view: ({ connectionId, name }) => ({ ...incidentView(name, journal.entriesOf(connectionId)), actions }),
    restore: () => null,
    run: async target => {
      const connection = await chooseConnection(services, target, { title });
      return connection && { configuration: connection.configuration, content: null };
    },
    act: async (action, { connectionId, name }) => {
      const question = l10n.t("Clear the incident timeline of '{0}'?", shortened(name));
      if (action === 'copy') {
        await vscode.env.clipboard.writeText(incidentText(name, journal.entriesOf(connectionId)));
        void showInformationMessage(l10n.t('Copied the incident timeline.'));
      } else if ((await showWarningMessage(question, { modal: true }, clear)) === clear) {
        journal.clear(connectionId);
      }
    },
  });
  // This listener is never disposed, because the journal and the tabs both last as long as the window.
  journal.onDidChange(connectionId => tabs.update(connectionId));
  return tabs;
}
