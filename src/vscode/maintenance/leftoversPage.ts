import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { leftoversCapability } from '#capabilities/maintenance/index';
import { commands } from '#manifest/commands';
import { capabilityPage } from '../shared/panels/capabilityPage';
import type { Services } from '../shared/services';
import { pickObject } from './pickObject';

/** Shows the objects that nobody will clean up. It deletes nothing. */
export function leftoversPage(services: Services) {
  return capabilityPage(services, leftoversCapability, {
    icon: 'trash',
    outdatedBy: ['keys'],
    progressTitle: name => l10n.t("Reading all objects of '{0}'", name),
    exported: { title: l10n.t('Export the Leftovers'), suffix: 'leftovers' },
    savedAs: 'leftovers',
    ask: () => ({}),
    act: async (button, { connectionId, rerun }) => {
      if (button.id !== 'setConfiguration') {
        await pickObject(connectionId, button);
      } else if (await setConfiguration(services, connectionId)) {
        await rerun();
      }
    },
  });
}

/** Lets the user set the EncryptionConfiguration of a connection. Returns true if that changed it. */
async function setConfiguration({ connections }: Services, connectionId: string): Promise<boolean> {
  const settings = () => JSON.stringify(connections.find(connectionId)?.configuration);
  const before = settings();
  await vscode.commands.executeCommand(commands.setEncryptionConfiguration, { connectionId });
  return settings() !== before;
}
