import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import { wayText } from '#core/connections/connectionConfiguration';
import { errorSentence, errorSummary, failureSentence } from '#report/errors/errorSentences';
import { kineSentence } from '#report/kineSentence';
import { numberText, shortened } from '#report/messageText';
import { describeDoubt } from '#report/protectionTexts';
import { type Connection, type Connections, isKine } from '../shared/connections/connection';
import { appendPlainText } from '../shared/dialogs/inertText';
import { stateText } from './connectionItem';

/**
 * Returns the tooltip of a connection. Names and endpoints are user input, so they are shown as plain text, never as
 * Markdown.
 */
export function connectionTooltip(
  connection: Connection,
  connections: Pick<Connections, 'all'>,
): vscode.MarkdownString {
  const { configuration, state, condition, browsedRevision } = connection;
  const outage = condition?.outage ?? condition?.alarm;
  const problem =
    state.kind === 'failed' ? failureSentence(state.error, connections) : outage && errorSentence(outage, connections);
  const tooltip = new vscode.MarkdownString('**');
  appendPlainText(tooltip, configuration.name).appendMarkdown('** — ');
  appendPlainText(tooltip, outage ? errorSummary(outage) : stateText(connection));
  if (problem !== undefined) {
    appendPlainText(tooltip.appendMarkdown('\n\n'), problem);
  }
  // As code, otherwise each endpoint would become a link to a page that etcd does not have.
  tooltip.appendCodeblock(configuration.endpoints.join('\n'), 'text');
  const way = wayText(configuration);
  const notes = presentItems([
    way ? l10n.t('Through {0}. Commands to copy are for the other end, not for this machine.', way) : undefined,
    condition &&
      condition.unreachable.length > 0 &&
      l10n.t('Members that are not reachable: {0}', shortened(condition.unreachable.join(', '))),
    isKine(connection) && kineSentence(configuration.name),
    ...pastNote(browsedRevision),
    configuration.label ? l10n.t('Label: {0}', configuration.label) : undefined,
    configuration.username ? l10n.t('User: {0}', configuration.username) : undefined,
    configuration.production && l10n.t('Production: deletions, restores and maintenance require typed confirmation.'),
    configuration.readOnly && l10n.t('Read-only: every write is refused.'),
    configuration.protectionDoubt && describeDoubt(configuration.protectionDoubt),
    configuration.protectedBy
      ? l10n.t(
          "This protection comes from the connection '{0}', which leads to the same cluster.",
          configuration.protectedBy,
        )
      : undefined,
  ]);
  for (const note of notes) {
    appendPlainText(tooltip.appendMarkdown('\n\n'), note);
  }
  return tooltip;
}

/** Returns the line of a tooltip that names an earlier revision. The row itself may be cut off. */
export function pastNote(
  browsedRevision: bigint | undefined,
  textOf: (revision: bigint) => string = numberText,
): string[] {
  return browsedRevision === undefined
    ? []
    : [l10n.t('Showing revision {0}. To return, choose Back to Current Revision.', textOf(browsedRevision))];
}
