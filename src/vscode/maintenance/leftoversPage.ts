import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  isCorrupted,
  type LeftoverCheck,
  leftoverActions,
  leftoversCapability,
  shownEntries,
} from '../../capabilities/maintenance';
import type { Source } from '../../capabilities/source';
import { commands } from '../../manifest/commands';
import { shortened } from '../../report/messageText';
import type { Connection } from '../shared/connections/connection';
import { capabilityReport, inspectedKeyspace, runWithProgress } from '../shared/panels/capabilityReport';
import type { ReportKind } from '../shared/panels/reportTabs';
import type { Services } from '../shared/services';
import { pickObject } from './pickObject';

/** Shows the objects that nobody will clean up. It deletes nothing. */
export function leftoversPage(services: Services): ReportKind<LeftoverCheck> {
  const inspect = (source: Source) => {
    const title = l10n.t("Reading all objects of '{0}'", shortened(source.configuration.name));
    return runWithProgress(services, leftoversCapability, source, { input: {}, title });
  };
  return capabilityReport(services, leftoversCapability, {
    icon: 'trash',
    tabTitle: name => l10n.t('Leftovers: {0}', name),
    exported: { title: l10n.t('Export the Leftovers'), suffix: 'leftovers' },
    savedAs: 'leftovers',
    inspect,
    act: async (action, { connectionId, content }, change) => {
      if (action === leftoverActions.setConfiguration) {
        const changed = await setConfiguration(services, connectionId);
        if (changed) {
          change(await inspect(await inspectedKeyspace(services, changed)));
        }
        return;
      }
      const entry = shownEntries(content)[Number(action)];
      await pickObject(connectionId, entry, isCorrupted(entry) ? commands.showHistory : commands.openKey);
    },
  });
}

/** Lets the user set the EncryptionConfiguration of a connection. Returns the connection if that changed it. */
async function setConfiguration({ connections }: Services, connectionId: string): Promise<Connection | undefined> {
  const settings = () => JSON.stringify(connections.find(connectionId)?.configuration);
  const before = settings();
  await vscode.commands.executeCommand(commands.setEncryptionConfiguration, { connectionId });
  return settings() === before ? undefined : connections.find(connectionId);
}
