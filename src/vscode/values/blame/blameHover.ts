/** The hover at the end of a line, which lists every value of its field, and the commands of its links. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  agoText,
  fieldNotes,
  fieldWrites,
  historyNotes,
  valueText,
  whenText,
  whoText,
} from '#capabilities/history/shared/blameTexts';
import { utcSpanText } from '#capabilities/timeSpanTexts';
import { presentItems } from '#core/base/collections';
import { fieldAt } from '#core/formats/json';
import { fieldEdit } from '#core/values/fieldLines';
import { commands } from '#manifest/commands';
import { nameText, numberText } from '#report/messageText';
import { revisionText } from '#report/revisionText';
import { commandLink } from '../../shared/dialogs/commandLink';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import { appendPlainText } from '../../shared/dialogs/inertText';
import { nameOfDocument } from '../../shared/targets/documentTitle';
import { targetFromUri, uriFromKey } from '../../shared/targets/keyUri';
import { findOpenDocument } from '../openDocuments';
import { type BlamedDocuments, blameLine } from './blamedDocuments';

/** The arguments of a link. They identify a value instead of containing it, because VS Code shows them in a tooltip. */
type FieldLink = readonly [uri: string, version: number, line: number, revision: string];

const maxValues = 12;

export async function blameHover(
  documents: BlamedDocuments,
  document: vscode.TextDocument,
  { line, character }: vscode.Position,
  hasColumn: boolean,
): Promise<vscode.Hover | undefined> {
  const { uri, version } = document;
  const { end } = document.lineAt(line).range;
  // Blame appears only at the ends of a line. Names and values have their own hovers, which explain the field.
  const fields =
    character >= end.character || (hasColumn && character === 0) ? await documents.fields(document) : undefined;
  const found = fields?.lines.has(line) ? await documents.history(uri) : undefined;
  const { timeline, isSaved } = (found && fields && blameLine(found, fields, line)) ?? {};
  if (!found || !timeline) {
    return undefined;
  }
  // Restoring a field puts its value into the text, and a field with children can have secret ones.
  const wouldReveal = documents.hidesValues(uri) && (timeline.isSecret || !timeline.isLeaf);
  const isWritable = uri.query === '' && !wouldReveal && !((await vscode.workspace.fs.stat(uri)).permissions ?? 0);
  const text = new vscode.MarkdownString();
  text.isTrusted = { enabledCommands: [commands.compareField, commands.restoreField] };
  const strong = (words: string) => appendPlainText(text.appendMarkdown('**'), words).appendMarkdown('**');
  strong(timeline.name).appendMarkdown('\n');
  const writes = fieldWrites(timeline);
  for (const [index, write] of writes.slice(0, maxValues).entries()) {
    const link = (title: string, command: string) => {
      const given: FieldLink = [uri.toString(), version, line, String(write.revision)];
      text.appendMarkdown(` · ${commandLink({ title, command, arguments: [...given] })}`);
    };
    text.appendMarkdown('\n- ');
    if (timeline.isLeaf) {
      strong(valueText(write, timeline)).appendMarkdown(' · ');
    }
    appendPlainText(text, `${whoText(write)}, ${whenText(write, agoText)}`).appendMarkdown('  \n  ');
    const isOwn = timeline.periods[index]?.first.source.configuration.id === uri.authority;
    const facts = presentItems([
      l10n.t('Revision {0}', revisionText(write.revision, write.isEstimate)),
      write.time && write.isExact && utcSpanText(write.time),
      !isOwn && l10n.t('from {0}', nameText(write.source)),
    ]);
    appendPlainText(text, facts.join(' · '));
    if (index > 0 || !isSaved) {
      link(l10n.t('Compare'), commands.compareField);
      if (isWritable && write.isSet) {
        link(l10n.t('Restore This Field'), commands.restoreField);
      }
    }
  }
  const more = writes.length > maxValues ? [l10n.t('Older values: {0}.', numberText(writes.length - maxValues))] : [];
  appendPlainText(text.appendMarkdown('\n\n'), [...more, ...fieldNotes(timeline), ...historyNotes(found)].join(' '));
  return new vscode.Hover(text, new vscode.Range(line, character, line, character));
}

/** Resolves a link. If the document has changed, tells the user and returns undefined. */
async function linked(documents: BlamedDocuments, [uri, version, line, revision]: readonly unknown[]) {
  const document = typeof uri === 'string' ? findOpenDocument(uri) : undefined;
  const [found, fields] = document
    ? await Promise.all([documents.history(document.uri), documents.fields(document)])
    : [];
  const blamed = found && fields && typeof line === 'number' ? blameLine(found, fields, line) : undefined;
  const period = blamed?.timeline?.periods.find(({ first }) => String(first.keyValue.modRevision) === revision);
  if (document && document.version === version && fields && blamed && period) {
    return { document, language: fields.language, field: blamed.field, ...period };
  }
  void showInformationMessage(
    l10n.t('The document has changed in the meantime. Hover over the end of the line again.'),
  );
  return undefined;
}

/** Compares the object, as it was when the field had a value, with the document. */
export async function compareField(documents: BlamedDocuments, link: readonly unknown[]): Promise<void> {
  const found = await linked(documents, link);
  if (found) {
    const { uri } = found.document;
    const { source, keyValue, readRevision: revision } = found.first;
    const target = targetFromUri(uri);
    const earlier = uriFromKey({ ...target, connectionId: source.configuration.id }, { ...target, revision });
    const title = `${nameOfDocument({ key: target.key, revision: keyValue.modRevision })} ↔ ${nameOfDocument(target)}`;
    await vscode.commands.executeCommand('vscode.diff', earlier, uri, title, { preview: true });
  }
}

/** Puts a former value into the text. Nothing is written until the user saves. */
export async function restoreField(documents: BlamedDocuments, link: readonly unknown[]): Promise<void> {
  const found = await linked(documents, link);
  const value = found?.path && fieldAt(found.first.fields, found.path);
  if (found && value !== undefined) {
    const { document, language, field } = found;
    const { start, end, text } = fieldEdit(document.getText(), language, field, value);
    const edit = new vscode.WorkspaceEdit();
    edit.replace(document.uri, new vscode.Range(document.positionAt(start), document.positionAt(end)), text);
    await vscode.workspace.applyEdit(edit);
  }
}
