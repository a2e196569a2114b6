import * as l10n from '@vscode/l10n';
import { nodeRelease } from '../../../capabilities/kubernetesUpgrade/nodeRelease';
import { objectsOf, type UpgradeCheck } from '../../../capabilities/kubernetesUpgrade/upgradeConcerns';
import { upgradeActions, upgradeView } from '../../../capabilities/kubernetesUpgrade/upgradeView';
import { bytesFromText } from '../../../core/base/bytes';
import { findRegistries } from '../../../core/health/kubernetes/findRegistries';
import { loadInspection } from '../../../core/lazy';
import { isPartlyReadable } from '../../../host/connections/partlyReadable';
import { showQuickPick } from '../../../host/dialogs/dialogs';
import { saveReport } from '../../../host/dialogs/saveReport';
import type { Services } from '../../../host/services';
import { shortened } from '../../../report/messageText';
import { textLanguage } from '../../../report/numberText';
import { dateTimeText } from '../../../report/timeText';
import { csvFromRows, jsonText } from '../../../report/writers/dataFormats';
import { readWithProgress } from '../inspectedKeyspace';
import type { InspectionKind } from '../inspectionTabs';
import { pickObject } from '../pickObject';

/** Asks for a release of Kubernetes, and shows which stored objects it cannot read. */
export function kubernetesUpgradeInspection(services: Services): InspectionKind<UpgradeCheck> {
  const title = l10n.t('Check Kubernetes Upgrade');
  return {
    panel: 'kubernetesUpgrade',
    icon: 'versions',
    title,
    tabTitle: name => l10n.t('Kubernetes Upgrade: {0}', name),
    inspect: async ({ configuration, reader, isCurrent }) => {
      const { id: connectionId, name } = configuration;
      const { found: registries, isComplete } = await findRegistries(reader);
      const current = await nodeRelease(reader, registries);
      const release = await chooseRelease(`${title}: ${shortened(name)}`, current);
      if (release === undefined) {
        return undefined;
      }
      const { checkedOn, storedVersions } = await loadInspection();
      const progressTitle = l10n.t("Reading the API versions of all objects in '{0}'", shortened(name));
      const stored = await readWithProgress(services, connectionId, progressTitle, options =>
        storedVersions(reader, {
          ...options,
          release,
          prefixes: registries.map(registry => bytesFromText(`${registry}/`)),
        }),
      );
      return {
        name,
        stored,
        checkedOn,
        time: dateTimeText(Date.now(), textLanguage),
        isPartial: isPartlyReadable(services, connectionId),
        hasOtherRegistries: !isComplete,
        isCurrent,
        ...(current !== undefined && { current }),
      };
    },
    view: check => upgradeView(check),
    act: async (action, { connectionId, content }) => {
      if (action === upgradeActions.export) {
        await exportCheck(content);
      } else {
        await pickObject(connectionId, objectsOf(content.stored)[Number(action)]);
      }
    },
  };
}

async function exportCheck(check: UpgradeCheck): Promise<void> {
  const csv = {
    label: 'CSV',
    description: l10n.t('a line for each resource and API version'),
    ending: 'csv',
    write: () => csvFromRows(versionRows(check)),
  };
  const json = {
    label: 'JSON',
    description: l10n.t('all API versions, with the first keys of each'),
    ending: 'json',
    write: () => jsonText(check),
  };
  const question = { title: l10n.t('Export the Upgrade Check'), name: `${check.name}-kubernetes-upgrade` };
  await saveReport(question, () => upgradeView(check), [csv, json]);
}

function versionRows({ stored }: UpgradeCheck): readonly (readonly string[])[] {
  const rows = stored.resources.flatMap(({ resource, versions, unknown }) => [
    ...versions.map(({ apiVersion, count, removedIn = '', unreadableIn = '' }) => [
      resource,
      apiVersion,
      String(count),
      removedIn,
      unreadableIn,
    ]),
    ...(unknown.count > 0 ? [[resource, '', String(unknown.count), '', '']] : []),
  ]);
  return [['resource', 'stored as', 'objects', 'no longer served in', 'no longer readable in'], ...rows];
}

/** Asks for the target release. The first one is that after the release of the nodes. */
async function chooseRelease(title: string, current: string | undefined): Promise<string | undefined> {
  const { knownReleases, minorRelease } = await loadInspection();
  const next = current === undefined ? undefined : `1.${Number(current.split('.')[1]) + 1}`;
  // Objects in versions that are too new for an older release are not in the table.
  const possible = knownReleases.filter(release => minorRelease(release) >= minorRelease(current ?? '1.0'));
  const items = (possible.length > 0 ? possible : knownReleases.slice(0, 1)).map(label => ({
    label,
    ...(label === next && { description: l10n.t('follows the release of the nodes') }),
    ...(label === current && { description: l10n.t('the release of the nodes') }),
  }));
  const sorted = [...items.filter(({ label }) => label === next), ...items.filter(({ label }) => label !== next)];
  const placeHolder = l10n.t('Choose the release that you want to upgrade to');
  return (await showQuickPick(sorted, { title, placeHolder }))?.label;
}
