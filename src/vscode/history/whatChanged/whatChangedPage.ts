import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { beforeThisAction } from '../../../capabilities/backups/rebuild/earlierMoment';
import {
  hasMomentBefore,
  type Story,
  type StoryInput,
  whatChangedCapability,
  whatChangedView,
} from '../../../capabilities/history';
import { emptyBytes } from '../../../core/base/bytes';
import { prefixRange } from '../../../core/base/keyValue';
import type { StoryLine, StoryWrite } from '../../../core/inspection/whatChanged/changeStory';
import { keyText } from '../../../core/keyspace/keyText';
import { readablePrefixes } from '../../../core/keyspace/readableKeyspace';
import { commands } from '../../../manifest/commands';
import { lastSegment } from '../../../report/keyInput';
import { numberText, shortened, textLanguage } from '../../../report/messageText';
import { againAction, exportAction, type ReportView } from '../../../report/reportView';
import { dateTimeText, timeText } from '../../../report/timeText';
import { causeText, effectTexts } from '../../../report/whatChangedTexts';
import { connectedSource, readableParts } from '../../shared/connections/connectedSource';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import { withCancellableProgress } from '../../shared/dialogs/dialogs';
import type { ReportKind } from '../../shared/panels/reportTabs';
import type { Services } from '../../shared/services';
import { missingUri, uriFromKey } from '../../shared/targets/keyUri';
import { requireGeneration } from '../../shared/writes/clusterChanges';
import { askFilter, askSpan } from './whatChangedQuestions';

interface ShownStory {
  readonly input: StoryInput;
  readonly story: Story;
  /** See `Connection.generation`. */
  readonly generation: number | undefined;
  /** The line whose writes are shown instead of all lines. */
  readonly opened?: StoryLine | undefined;
}

const { title } = whatChangedCapability;
/** The number of lines after Show More Lines. */
const moreLines = 100;
const maxPrefixes = 100;
/** Times that are closer than this, in milliseconds, are shown without a date. */
const halfDay = 12 * 3_600_000;

/** The page of What Changed. Each line opens its writes, and each write opens its diff. */
export function whatChangedPage(services: Services): ReportKind<ShownStory> {
  return {
    title,
    icon: 'eye',
    tabTitle: name => l10n.t('What Changed: {0}', name),
    exported: {
      title: l10n.t('Export What Changed'),
      suffix: 'changes',
      formats: whatChangedCapability.formats?.map(format => ({ ...format, write: ({ story }) => format.write(story) })),
    },
    view: ({ content }) => viewOf(content),
    run: async target => {
      const connection = await chooseConnection(services, target, { title });
      if (!connection) {
        return undefined;
      }
      const { configuration } = connection;
      const prefix = await readablePrefix(services, configuration.id);
      const span = await askSpan(services, connection);
      return span && { configuration, content: await read(services, configuration.id, { ...span, prefix }) };
    },
    act: async (action, { connectionId, content }, change) => {
      const [name, index] = action.split(' ');
      const write = content.opened?.firstWrites[Number(index)];
      if (name === 'diff' && write) {
        await openWrite(services, connectionId, content, write);
      } else if (name === beforeThisAction().id && content.opened) {
        await vscode.commands.executeCommand(commands.rebuildSnapshot, {
          connectionId,
          revision: String(content.opened.revision - 1n),
        });
      } else if (name === 'line' || name === 'story') {
        change({ ...content, opened: content.story.lines[Number(index)] });
      } else {
        const input = name === 'more' ? { ...content.input, limit: moreLines } : await askFilter(content.input);
        if (input) {
          change(await read(services, connectionId, input));
        }
      }
    },
  };
}

/**
 * Returns the first readable prefix of a user who cannot read all keys, because What Changed reads a single range.
 * @throws EtcdscopeError `auth.permissionDenied` if there is none.
 */
async function readablePrefix({ connections }: Services, id: string): Promise<string | undefined> {
  const everything = prefixRange(emptyBytes);
  const parts = await readableParts(connections, id);
  const first = readablePrefixes(everything, parts ?? [], maxPrefixes).find(({ rangeEnd }) => rangeEnd);
  await (await connections.reader(id)).range({ ...(first ?? everything), countOnly: true });
  return first && keyText(first.key);
}

async function read(services: Services, id: string, input: StoryInput): Promise<ShownStory> {
  // Unlike the tree, What Changed is not limited to the browsed revision.
  const source = await connectedSource(services.connections, id);
  const progressTitle = l10n.t("Reading the writes of '{0}'", shortened(source.configuration.name));
  const story = await withCancellableProgress(progressTitle, undefined, (report, signal) =>
    whatChangedCapability.run(source, input, {
      signal,
      progress: share => report({ share }),
      openSource: other => connectedSource(services.connections, other),
    }),
  );
  if (!story.isDifference) {
    (await services.incidents()).addStory(id, story.lines.slice(0, 10));
  }
  return { input, story, generation: source.generation };
}

function viewOf({ story, opened, input }: ShownStory): ReportView {
  const view = whatChangedView(story, {
    timeText: time => (Math.abs(Date.now() - time) < halfDay ? timeText : dateTimeText)(time, textLanguage),
    actionOf: ({ writes }, index) => ({
      id: `line ${index}`,
      label: writes === 1 ? l10n.t('Show Write') : l10n.t('Show {0} Writes', numberText(writes)),
    }),
  });
  const facts = [...view.facts, l10n.t('time zone {0}', Intl.DateTimeFormat().resolvedOptions().timeZone)];
  const actions = [
    ...(story.omittedLines > 0 && !input.limit ? [{ id: 'more', label: l10n.t('Show More Lines') }] : []),
    { id: 'filter', label: l10n.t('Filter…') },
    { id: exportAction, label: l10n.t('Export…') },
    { id: againAction, label: l10n.t('Choose Span…'), isPrimary: true },
  ];
  return opened
    ? { ...view, ...writesView(opened), verdictActions: hasMomentBefore(story, opened) ? [beforeThisAction()] : [] }
    : { ...view, facts, actions };
}

function writesView(line: StoryLine): Pick<ReportView, 'verdict' | 'sections' | 'actions'> {
  const { writes, firstWrites } = line;
  const actions = { created: l10n.t('created'), changed: l10n.t('changed'), deleted: l10n.t('deleted') };
  const detail = effectTexts(line).map(({ label, text }) => `${label}: ${text}.`);
  const table = {
    head: [[l10n.t('Revision')], [l10n.t('Write')]],
    rows: firstWrites.map(({ revision, action, key }) => [
      [numberText(revision)],
      [`${actions[action]} `, { code: keyText(key) }],
    ]),
    rowActions: firstWrites.map(({ revision }, index) => ({
      id: `diff ${index}`,
      label: l10n.t('Compare before and after revision {0}', numberText(revision)),
    })),
  };
  const first = l10n.t('The First {0} of {1} Writes', numberText(firstWrites.length), numberText(writes));
  return {
    verdict: { level: 'information', sentence: causeText(line), detail: detail.join(' ') },
    sections: [{ title: writes > firstWrites.length ? first : l10n.t('Writes'), table }],
    actions: [{ id: 'story', label: l10n.t('Show All Lines'), isPrimary: true }],
  };
}

async function openWrite(
  { connections }: Services,
  connectionId: string,
  { input: { from }, story, generation }: ShownStory,
  { key, revision, action }: StoryWrite,
): Promise<void> {
  requireGeneration(connections, connectionId, generation);
  const side = async (id: string, at: bigint, exists: boolean) => {
    // This read fails if the revision has been compacted since, which a diff editor would not report.
    await (await connections.reader(id)).range({ key, revision: at, keysOnly: true });
    const target = { connectionId: id, key };
    return exists ? uriFromKey(target, { revision: at }) : missingUri(target);
  };
  const [before, after] = from === undefined ? [revision - 1n, revision] : [story.since, story.until];
  const left = await side(from ?? connectionId, before, action !== 'created');
  const right = await side(connectionId, after, action !== 'deleted');
  const name = `${lastSegment(key)}: ${numberText(before)} ↔ ${numberText(after)}`;
  await vscode.commands.executeCommand('vscode.diff', left, right, name, { preview: true });
}
