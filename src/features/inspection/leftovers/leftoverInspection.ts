import * as l10n from '@vscode/l10n';
import { leftoversCapability } from '../../../capabilities/leftovers/leftoversCapability';
import { isCorrupted, type LeftoverCheck, shownEntries } from '../../../capabilities/leftovers/leftoverView';
import { commands } from '../../../host/ids';
import type { Services } from '../../../host/services';
import { shortened } from '../../../report/messageText';
import { runWithProgress } from '../inspectedKeyspace';
import type { InspectionKind } from '../inspectionTabs';
import { pickObject } from '../pickObject';

/** Shows the objects that nobody will clean up. It deletes nothing. */
export function leftoverInspection(services: Services): InspectionKind<LeftoverCheck> {
  return {
    panel: 'leftovers',
    icon: 'trash',
    capability: leftoversCapability,
    tabTitle: name => l10n.t('Leftovers: {0}', name),
    exported: { title: l10n.t('Export the Leftovers'), suffix: 'leftovers' },
    inspect: source => {
      const title = l10n.t("Reading all objects of '{0}'", shortened(source.configuration.name));
      return runWithProgress(services, leftoversCapability, source, { input: {}, title });
    },
    act: async (action, { connectionId, content }) => {
      const entry = shownEntries(content)[Number(action)];
      await pickObject(connectionId, entry, isCorrupted(entry) ? commands.showHistory : commands.openKey);
    },
  };
}
