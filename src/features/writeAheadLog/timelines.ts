import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { emptyBytes } from '../../core/base/bytes';
import { delimitersFrom } from '../../core/keyspace/delimiters';
import { isIncompleteAt } from '../../core/keyspace/keyspaceReader';
import { openedFile } from '../../host/connections/connection';
import { fileProblemsOf, unconfirmedText } from '../../host/connections/logProblems';
import { chooseConnection } from '../../host/dialogs/chooseConnection';
import { withCancellableProgress } from '../../host/dialogs/progress';
import { commands } from '../../host/ids';
import type { ConnectionTarget, DeletionTarget } from '../../host/keys/keyTarget';
import { type ResultTab, ResultTabs } from '../../host/panels/resultTabs';
import type { Services } from '../../host/services';
import { delimiterOf } from '../../host/settings';
import type { ConnectionConfiguration } from '../../report/connectionConfiguration';
import { shortened } from '../../report/messageText';
import { numberText } from '../../report/numberText';
import type { ReportView } from '../../report/reportView';
import { revisionText } from '../../report/revisionText';
import { lostIn, readTimeline } from './timeline';
import {
  browsedRevision,
  firstSelection,
  groupsOf,
  selectedSpan,
  type TimelineContent,
  timelineActions,
  timelineView,
} from './timelineView';

/** Timelines of files, one tab per file: when was it written to, what was deleted, and how to get that back. */
export class Timelines extends ResultTabs<TimelineContent> {
  /** The files that have a tab. */
  private readonly shown = new Set<string>();

  constructor(services: Services) {
    super(services, {
      panel: 'timeline',
      icon: 'history',
      title: l10n.t('Timeline'),
      tabTitle: name => l10n.t('Timeline: {0}', name),
    });
    this.disposables.add(services.connections.onDidChangeList(() => this.closeRemoved()));
  }

  /** Shows the timeline of a snapshot or a write-ahead log. Returns what the tab shows; undefined if the user closes the question. */
  async show(target: unknown): Promise<ReportView | undefined> {
    const connection = await chooseConnection(this.services, target ?? this.activeTarget, {
      title: l10n.t('Show Timeline'),
      applies: ({ configuration }) => configuration.snapshot !== undefined,
      none: l10n.t('Open a write-ahead log or a snapshot first.'),
    });
    const content = connection && (await this.read(connection.configuration));
    if (!content) {
      return undefined;
    }
    this.shown.add(connection.configuration.id);
    return this.showResult(connection.configuration, content);
  }

  /** Closes the tabs of files that were closed: nothing in them would work. */
  private closeRemoved(): void {
    for (const id of this.shown) {
      if (!this.services.connections.find(id)) {
        this.shown.delete(id);
        this.close(id);
      }
    }
  }

  protected viewOf(content: TimelineContent): ReportView {
    return timelineView(content);
  }

  protected again(target: ConnectionTarget): Promise<unknown> {
    return this.show(target);
  }

  private async read(configuration: ConnectionConfiguration): Promise<TimelineContent | undefined> {
    const { connections } = this.services;
    const { id, name } = configuration;
    await connections.connect(id);
    const file = openedFile(connections.find(id));
    const title = l10n.t("Reading the timeline of '{0}'", shortened(name));
    const delimiters = delimitersFrom(delimiterOf(configuration));
    const timeline =
      file &&
      (await withCancellableProgress(title, undefined, (_report, signal) =>
        readTimeline(file, { delimiters, signal }),
      ));
    const log = file && 'report' in file ? file : undefined;
    const text = log && unconfirmedText(log);
    const hasDeletion = log?.report.unconfirmed?.newest.isDeletion === true;
    return (
      timeline && {
        name,
        timeline,
        selected: firstSelection(timeline),
        isPartial: log !== undefined && (isIncompleteAt(log, 0n) || fileProblemsOf(log).length > 0),
        ...(text !== undefined && { unconfirmed: { text, hasDeletion } }),
        limits: limitsOf(file),
      }
    );
  }

  protected async act(action: string, { connectionId, content }: ResultTab<TimelineContent>): Promise<undefined> {
    if (action === timelineActions.browse) {
      this.services.connections.browseAt(connectionId, browsedRevision(content));
      await vscode.commands.executeCommand(commands.revealInTree, { connectionId });
      return;
    }
    const found = lostIn(content.timeline.lost, selectedSpan(content));
    const group = action.startsWith(timelineActions.group)
      ? groupsOf(found)[Number(action.slice(timelineActions.group.length))]
      : undefined;
    const keys = (group?.keys ?? found).map(({ key }) => key);
    const target: DeletionTarget = { connectionId, prefix: emptyBytes, keys, omitsExpired: true };
    await vscode.commands.executeCommand(commands.showDeletedKeys, target);
  }

  protected override select(
    [from, to]: readonly [number, number],
    content: TimelineContent,
  ): TimelineContent | undefined {
    return from <= to && to < content.timeline.periods.length ? { ...content, selected: [from, to] } : undefined;
  }
}

/** Returns what the file cannot show, because that matters when something seems to be missing. */
function limitsOf(file: NonNullable<ReturnType<typeof openedFile>>): readonly string[] {
  const first = revisionText(file.compactRevision, file.hasEstimates(file.compactRevision));
  return [
    ...('report' in file ? fileProblemsOf(file) : []),
    ...(file.compactRevision > 1n ? [l10n.t('Everything from before revision {0}.', first)] : []),
    ...('report' in file && file.isIncomplete
      ? [
          l10n.t(
            'Keys that were last written before the log begins, unless the log names them. To add them, open an older snapshot or the log of another member, then open this log again.',
          ),
        ]
      : file.completeSince > 0n
        ? [
            l10n.t(
              'Before revision {0}: keys that expired or were deleted together with others.',
              numberText(file.completeSince),
            ),
          ]
        : []),
    ...('report' in file && file.report.likely > 0
      ? [l10n.t('The exact revisions of {0} changes: they are estimates.', numberText(file.report.likely))]
      : []),
  ];
}
