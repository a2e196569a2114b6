import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  type DatabaseSpace,
  type EarlierAnalysis,
  minInterval,
  type SpaceAnalysis,
} from '../../../capabilities/space/spaceAnalysis';
import { spaceActions, spaceView, targetOf } from '../../../capabilities/space/spaceView';
import { RecentMap } from '../../../core/base/collections';
import { spaceOf } from '../../../core/health/members/memberSpace';
import type { Area, SpaceReport, Totals } from '../../../core/inspection';
import { keyText } from '../../../core/keyspace/keyText';
import { loadHealth, loadInspection } from '../../../core/lazy';
import { isPartlyReadable } from '../../../host/connections/partlyReadable';
import { pickConnection } from '../../../host/dialogs/chooseConnection';
import { saveReport } from '../../../host/dialogs/saveReport';
import { commands } from '../../../host/ids';
import type { Services } from '../../../host/services';
import { delimiterOf } from '../../../host/settings';
import { shortened } from '../../../report/messageText';
import { textLanguage } from '../../../report/numberText';
import { dateTimeText } from '../../../report/timeText';
import { csvFromRows, jsonText } from '../../../report/writers/dataFormats';
import { type InspectedKeyspace, inspectedKeyspace, readWithProgress } from '../inspectedKeyspace';
import type { InspectionKind } from '../inspectionTabs';
import { offerActions } from '../keyMenu';

/** The number of connections whose last analysis is kept to compare the next one with. */
const maxKept = 20;

/** Reads all keys of a cluster or file, and shows what takes the space. */
export function spaceInspection(services: Services): InspectionKind<SpaceAnalysis> {
  /** By connection, also after its tab was closed. */
  const last = new RecentMap<string, EarlierAnalysis>(maxKept);
  return {
    panel: 'space',
    icon: 'pie-chart',
    title: l10n.t('Analyze Space'),
    tabTitle: name => l10n.t('Space: {0}', name),
    inspect: async keyspace => {
      const { configuration, isCurrent } = keyspace;
      const { id: connectionId, name } = configuration;
      const report = await measure(services, keyspace);
      const takenAt = Date.now();
      const before = last.get(connectionId);
      const database = isCurrent ? await databaseSpace(services, connectionId) : undefined;
      const analysis: SpaceAnalysis = {
        name,
        report,
        takenAt,
        time: dateTimeText(takenAt, textLanguage),
        isPartial: isPartlyReadable(services, connectionId),
        ...(database && { database }),
        ...(before && { before }),
      };
      if (!before || takenAt - before.takenAt >= minInterval) {
        last.set(connectionId, earlierOf(analysis));
      }
      return analysis;
    },
    view: analysis => spaceView(analysis),
    act: async (action, { connectionId, content }) => {
      if (action === spaceActions.freeSpace) {
        await vscode.commands.executeCommand(commands.freeSpace, { connectionId });
      } else if (action === spaceActions.compare) {
        const before = await chooseEarlier(services, connectionId);
        return before && { ...content, before };
      } else if (action === spaceActions.export) {
        await exportAnalysis(content);
      } else {
        const target = targetOf(content.report, action);
        if (target) {
          await offerActions(services, connectionId, target);
        }
      }
      return undefined;
    },
  };
}

async function measure(services: Services, { configuration, reader }: InspectedKeyspace): Promise<SpaceReport> {
  const { measureSpace } = await loadInspection();
  const title = l10n.t("Reading all keys of '{0}'", shortened(configuration.name));
  return readWithProgress(services, configuration.id, title, options =>
    measureSpace(reader, { ...options, delimiter: delimiterOf(configuration) }),
  );
}

/** Analyzes a different connection that the user chooses, such as the backup of last Monday. */
async function chooseEarlier(services: Services, connectionId: string): Promise<EarlierAnalysis | undefined> {
  const other = await pickConnection(services.connections, {
    title: l10n.t('Compare With'),
    applies: ({ configuration }) => configuration.id !== connectionId,
    none: l10n.t('Open an earlier snapshot first, with "etcd: Open Snapshot File…".'),
  });
  if (!other) {
    return undefined;
  }
  const { id, name } = other.configuration;
  const { revision, prefixes, root } = await measure(services, await inspectedKeyspace(services, other));
  const time = dateTimeText(Date.now(), textLanguage);
  return { revision, prefixes, whole: totalsOf(root), takenAt: Date.now(), time, source: name || id };
}

/** Returns the space of the member whose database is closest to its quota. Undefined if no member reports it. */
async function databaseSpace({ connections }: Services, connectionId: string): Promise<DatabaseSpace | undefined> {
  const state = connections.find(connectionId)?.state;
  if (state?.kind !== 'connected' || !state.store) {
    return undefined;
  }
  const { members } = await (await loadHealth()).collectMembers(state.store);
  return members
    .flatMap(member => {
      const { size, inUse, quota } = spaceOf(member);
      return size === undefined || !quota ? [] : [{ size, quota, ...(inUse !== undefined && { inUse }) }];
    })
    .sort((a, b) => b.size / b.quota - a.size / a.quota)[0];
}

function earlierOf({ report, database, takenAt, time }: SpaceAnalysis): EarlierAnalysis {
  const { revision, prefixes, root } = report;
  return { revision, prefixes, whole: totalsOf(root), ...(database && { database }), takenAt, time };
}

function totalsOf({ keys, bytes, writes, past }: Totals): Totals {
  return { keys, bytes, writes, past };
}

async function exportAnalysis(analysis: SpaceAnalysis): Promise<void> {
  const data = [
    {
      label: 'CSV',
      description: l10n.t('a line for each prefix and key'),
      ending: 'csv',
      write: () => csvFromRows(areaRows(analysis.report.root)),
    },
    { label: 'JSON', description: l10n.t('all numbers'), ending: 'json', write: () => jsonText(analysis) },
  ];
  const question = { title: l10n.t('Export the Analysis'), name: `${analysis.name}-space` };
  await saveReport(question, () => spaceView(analysis), data);
}

/** Returns the lines of the CSV file: every area, each after the one that contains it. */
function areaRows(root: Area): readonly (readonly string[])[] {
  const rowsOf = (area: Area): readonly (readonly string[])[] => [
    [keyText(area.key), area.isPrefix ? 'prefix' : 'key', ...numbersOf(area)],
    ...area.parts.flatMap(rowsOf),
    ...(area.rest.keys > 0 ? [restRow(area)] : []),
  ];
  return [['key', 'type', 'bytes', 'keys', 'writes', 'bytes of older revisions'], ...rowsOf(root)];
}

/** Returns the line for the keys below a prefix that have no lines of their own. */
function restRow({ key, rest }: Area): readonly string[] {
  return [keyText(key), 'smaller keys', ...numbersOf(rest)];
}

function numbersOf({ bytes, keys, writes, past }: Totals): readonly string[] {
  return [bytes, keys, writes, past].map(String);
}
