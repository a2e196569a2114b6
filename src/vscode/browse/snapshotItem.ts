import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { problemsOf } from '#capabilities/recovery/shared/logProblems';
import type { Corruption, FileChange, Source } from '#capabilities/source';
import { sourceGaps } from '#capabilities/sourceGaps';
import { presentItems } from '#core/base/collections';
import { isIncompleteAt } from '#core/keyspace/keyspaceReader';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import type { WriteAheadLog } from '#core/wal/writeAheadLog';
import { failureSentence } from '#report/errors/errorSentences';
import { numberText } from '#report/messageText';
import type { Connection, Connections } from '../shared/connections/connection';
import { revisionIn } from '../shared/connections/revisionIn';
import { appendPlainText } from '../shared/dialogs/inertText';
import { pastMark } from './connectionItem';
import { pastNote } from './connectionTooltip';
import { type ConnectionNode, nodeId } from './treeNode';

/** Returns the row of a snapshot file or a write-ahead log. Loaded on first use, because few windows have one. */
export function snapshotItem(
  node: ConnectionNode,
  connection: Connection,
  connections: Pick<Connections, 'all'>,
): vscode.TreeItem {
  const { configuration, state, source, browsedRevision } = connection;
  const item = new vscode.TreeItem(configuration.name, vscode.TreeItemCollapsibleState.Collapsed);
  const marks = [...pastMark(browsedRevision, revision => revisionIn(connection, revision)), ...marksOf(connection)];
  const change = source?.kind === 'snapshot' ? source.integrity.change : undefined;
  const isImpaired =
    source?.kind === 'wal'
      ? problemsOf(source.file).length > 0
      : source !== undefined && (sourceGaps(source).length > 0 || change !== undefined);
  item.id = nodeId(node);
  item.iconPath = iconOf(state.kind, { isImpaired, isPast: browsedRevision !== undefined });
  item.description = marks.join(' · ');
  item.tooltip = tooltipOf(connection, state.kind === 'failed' ? failureSentence(state.error, connections) : undefined);
  // package.json matches these tokens with `viewItem`.
  item.contextValue = presentItems([
    'connection',
    'snapshot',
    state.kind,
    configuration.file?.kind === 'log' && 'log',
    change && change !== 'deleted' && 'changed',
    browsedRevision !== undefined && 'past',
  ]).join(' ');
  item.accessibilityInformation = { label: [configuration.name, ...marks, l10n.t('read-only')].join(', ') };
  return item;
}

function marksOf(connection: Connection): string[] {
  const { browsedRevision, configuration, state, source } = connection;
  const what = configuration.file?.kind === 'log' ? l10n.t('write-ahead log') : l10n.t('snapshot');
  switch (state.kind) {
    case 'disconnected':
      return [what, l10n.t('not read yet')];
    case 'connecting':
      return [what, l10n.t('opening…')];
    case 'failed':
      return [l10n.t('cannot be opened'), what];
    case 'connected': {
      if (source?.kind === 'wal') {
        const { firstRevision, lastRevision } = source.file.report;
        return presentItems([
          problemsOf(source.file).length > 0 && l10n.t('incomplete'),
          isIncompleteAt(source.file, browsedRevision ?? lastRevision) && l10n.t('keys can be missing'),
          l10n.t('revisions {0} to {1}', revisionIn(connection, firstRevision), revisionIn(connection, lastRevision)),
          source.file.report.chain ? l10n.t('incremental backups') : l10n.t('write-ahead log'),
        ]);
      }
      const { file: store, integrity } = source?.kind === 'snapshot' ? source : {};
      const { change, corruption } = integrity ?? {};
      return presentItems([
        // Problems are first, because the end of a row is often out of sight.
        change && changeTexts()[change],
        corruption && corruptionTexts()[corruption],
        store && store.damage.unreadablePages > 0 && damageText(store),
        ...(store ? [l10n.t('revision {0}', numberText(store.revision)), what] : [what]),
      ]);
    }
  }
}

function damageText({ damage: { unreadablePages: pages }, recoveredLeaves }: SnapshotStore): string {
  if (recoveredLeaves > 0) {
    return l10n.t('partially recovered');
  }
  return pages === 1
    ? l10n.t('incomplete: 1 page unreadable')
    : l10n.t('incomplete: {0} pages unreadable', numberText(pages));
}

function corruptionTexts(): Readonly<Record<Corruption, string>> {
  return {
    cutOff: l10n.t('file ends too soon'),
    wrongDigest: l10n.t('corrupted: wrong digest'),
    extended: l10n.t('bytes after its end'),
  };
}

function changeTexts(): Readonly<Record<FileChange, string>> {
  return {
    written: l10n.t('file has changed'),
    shorter: l10n.t('file was truncated'),
    replaced: l10n.t('file was replaced'),
    deleted: l10n.t('file was deleted'),
  };
}

function iconOf(
  state: Connection['state']['kind'],
  { isImpaired, isPast }: { readonly isImpaired: boolean; readonly isPast: boolean },
): vscode.ThemeIcon {
  switch (state) {
    case 'connecting':
      return new vscode.ThemeIcon('loading~spin');
    case 'failed':
      return new vscode.ThemeIcon('error', new vscode.ThemeColor('list.errorForeground'));
    default:
      return new vscode.ThemeIcon(
        isPast ? 'history' : 'archive',
        isImpaired ? new vscode.ThemeColor('editorWarning.foreground') : undefined,
      );
  }
}

/** Returns the tooltip. Names and paths are untrusted, so they are shown as plain text, never as Markdown. */
function tooltipOf(connection: Connection, problem: string | undefined): vscode.MarkdownString {
  const { configuration, source, browsedRevision } = connection;
  const { name, file } = configuration;
  const textOf = (revision: bigint) => revisionIn(connection, revision);
  const tooltip = new vscode.MarkdownString('**');
  appendPlainText(tooltip, name).appendMarkdown('**');
  tooltip.appendCodeblock(file?.path ?? '', 'text');
  for (const note of problem === undefined
    ? [...pastNote(browsedRevision, textOf), ...notesOf(source, file?.kind === 'log', textOf)]
    : [problem]) {
    appendPlainText(tooltip.appendMarkdown('\n\n'), note);
  }
  return tooltip;
}

function notesOf(source: Source | undefined, isLog: boolean, textOf: (revision: bigint) => string): string[] {
  if (source?.kind !== 'snapshot') {
    return source?.kind === 'wal'
      ? logNotes(source.file, textOf)
      : [
          isLog
            ? l10n.t('The write-ahead log of a member. It is read when you expand its row.')
            : l10n.t('A snapshot file. It is read when you expand its row.'),
        ];
  }
  const store = source.file;
  const { change, corruption } = source.integrity;
  const { compactRevision, revision } = store;
  return presentItems([
    compactRevision > 0n
      ? l10n.t('Revisions {0} to {1} can be read.', numberText(compactRevision), numberText(revision))
      : l10n.t('Every revision up to {0} can be read.', numberText(revision)),
    l10n.t('Read-only: nothing can be written to a snapshot.'),
    ...describeDamage(store),
    corruption && corruptionNotes()[corruption],
    change && changeNotes()[change],
  ]);
}

function describeDamage(store: SnapshotStore): string[] {
  const [first] = store.damage.firstPages;
  if (store.recoveredLeaves > 0) {
    return [
      l10n.t(
        'The index of this file is missing, as after an interrupted copy. Its keys were recovered from the remaining pages: keys can be missing, outdated, or deleted long ago. Use a different copy.',
      ),
    ];
  }
  if (first) {
    return [
      l10n.t(
        'Corrupted: {0}, starting with page {1}. Only the readable keys are shown. Use a different copy.',
        damageText(store),
        numberText(first.page),
      ),
    ];
  }
  return [];
}

/** Says what the log cannot show, because that matters when something seems to be missing. */
function logNotes(log: WriteAheadLog, textOf: (revision: bigint) => string): string[] {
  const { firstRevision, lastRevision, certain, likely } = log.report;
  return presentItems([
    ...problemsOf(log),
    certain === 0 && likely > 0
      ? l10n.t('All revisions are estimates and can be far too low: nothing in the log says with which one it begins.')
      : l10n.t('Every revision from {0} to {1} can be read.', textOf(firstRevision), textOf(lastRevision)),
    ...describeMissingKeys(log),
    certain > 0 && likely > 0 && l10n.t('The revisions of {0} changes are estimates.', numberText(likely)),
    l10n.t('Read-only: nothing can be written to a log.'),
  ]);
}

function describeMissingKeys({ isIncomplete, completeSince, report }: WriteAheadLog): string[] {
  if (isIncomplete) {
    return [
      report.chain
        ? l10n.t(
            'Keys that were last written before these backups are missing, because there is no full backup beside them. Copy it into the same folder, then open this file again.',
          )
        : l10n.t(
            'Keys that were last written before the log begins are missing, unless the log changes them. To add them, open an older snapshot or the log of another member, then open this log again.',
          ),
    ];
  }
  if (completeSince > 0n) {
    return [
      l10n.t(
        'Before revision {0}, keys can be missing that expired or were deleted together with others.',
        numberText(completeSince),
      ),
    ];
  }
  return [];
}

function corruptionNotes(): Readonly<Record<Corruption, string>> {
  return {
    cutOff: l10n.t(
      'The file ends before its database does, as after an interrupted copy. Keys can be missing. Use a different copy.',
    ),
    wrongDigest: l10n.t(
      'The content of the file does not match the SHA-256 digest at its end: it was changed after it was saved. Values can be wrong. Use a different copy.',
    ),
    extended: l10n.t(
      'Something was appended to the file after it was saved. Its keys can be read, but etcd may refuse to restore it. Use a different copy.',
    ),
  };
}

function changeNotes(): Readonly<Record<FileChange, string>> {
  return {
    written: l10n.t(
      'The file was written to after it was opened, possibly by a running etcd server. Some values may no longer be readable. Open it again to see its current content.',
    ),
    shorter: l10n.t('The file was truncated after it was opened, so values can be missing. Use a different copy.'),
    replaced: l10n.t(
      'The file was replaced after it was opened. The tree shows the original file; open it again to see the new one.',
    ),
    deleted: l10n.t('The file was deleted or moved after it was opened. It remains readable here until you close it.'),
  };
}
