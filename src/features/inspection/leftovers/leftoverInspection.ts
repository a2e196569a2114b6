import * as l10n from '@vscode/l10n';
import {
  isCorrupted,
  type LeftoverCheck,
  leftoverView,
  shownEntries,
} from '../../../capabilities/leftovers/leftoverView';
import { findRegistries } from '../../../core/health/kubernetes/findRegistries';
import { keyText } from '../../../core/keyspace/keyText';
import { loadInspection } from '../../../core/lazy';
import { isPartlyReadable } from '../../../host/connections/partlyReadable';
import { saveReport } from '../../../host/dialogs/saveReport';
import { commands } from '../../../host/ids';
import type { Services } from '../../../host/services';
import { shortened } from '../../../report/messageText';
import { textLanguage } from '../../../report/numberText';
import { dateTimeText } from '../../../report/timeText';
import { csvFromRows, jsonText } from '../../../report/writers/dataFormats';
import { readWithProgress } from '../inspectedKeyspace';
import type { InspectionKind } from '../inspectionTabs';
import { pickObject } from '../pickObject';

/** Shows the objects that nobody will clean up. It deletes nothing. */
export function leftoverInspection(services: Services): InspectionKind<LeftoverCheck> {
  return {
    panel: 'leftovers',
    icon: 'trash',
    title: l10n.t('Find Leftovers'),
    tabTitle: name => l10n.t('Leftovers: {0}', name),
    inspect: async ({ configuration, reader, isCurrent }) => {
      const { id: connectionId, name } = configuration;
      const { found: registries, isComplete } = await findRegistries(reader);
      const { findLeftovers } = await loadInspection();
      const title = l10n.t("Reading all objects of '{0}'", shortened(name));
      const report = await readWithProgress(services, connectionId, title, options =>
        findLeftovers(reader, {
          ...options,
          registries,
          ...(isCurrent && { time: Date.now() }),
        }),
      );
      return {
        name,
        report,
        time: dateTimeText(Date.now(), textLanguage),
        isPartial: isPartlyReadable(services, connectionId),
        hasOtherRegistries: !isComplete,
        isCurrent,
      };
    },
    view: check => leftoverView(check),
    act: async (action, { connectionId, content }) => {
      if (action === 'export') {
        await exportCheck(content);
      } else {
        const entry = shownEntries(content)[Number(action)];
        await pickObject(connectionId, entry, isCorrupted(entry) ? commands.showHistory : commands.openKey);
      }
    },
  };
}

async function exportCheck(check: LeftoverCheck): Promise<void> {
  const csv = {
    label: 'CSV',
    description: l10n.t('the first objects of each finding'),
    ending: 'csv',
    write: () => csvFromRows(objectRows(check)),
  };
  const json = {
    label: 'JSON',
    description: l10n.t('all leftovers, with the first keys of each'),
    ending: 'json',
    write: () => jsonText(check),
  };
  const question = { title: l10n.t('Export the Leftovers'), name: `${check.name}-leftovers` };
  await saveReport(question, () => leftoverView(check), [csv, json]);
}

/** Returns the first objects of each finding. */
function objectRows({ report: { leftovers, terminating } }: LeftoverCheck): readonly (readonly string[])[] {
  return [
    ['key', 'finding', 'cause'],
    ...terminating.flatMap(({ name, keys }) => keys.map(key => [keyText(key), 'terminatingNamespace', name])),
    ...leftovers.flatMap(({ reason, cause, keys }) => keys.map(key => [keyText(key), reason, cause])),
  ];
}
