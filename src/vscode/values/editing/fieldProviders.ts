/** Completion, hovers and quick fixes for the fields of an object. None of them connects. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { readDefinition, readNames, successorOf } from '#capabilities/values/index';
import { presentItems } from '#core/base/collections';
import type { JsonValue } from '#core/formats/json';
import { type LinePart, ObjectText } from '#core/formats/objectText';
import { type FieldShape, shapeOfKind } from '#core/kubernetes/fieldShapes';
import {
  cursorAt,
  maxProposals,
  namedObjectsAt,
  type Proposal,
  type ProposalCursor,
  proposalsAt,
  scalarText,
  shapeAtCursor,
} from '#core/kubernetes/proposals';
import { type QuickFix, quickFixesAt } from '#core/kubernetes/quickFixes';
import { firstNames, shortened, withoutControls } from '#report/messageText';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import { readerIfAvailable } from '../../shared/connections/readerIfAvailable';
import { appendPlainText } from '../../shared/dialogs/inertText';
import type { Services } from '../../shared/services';
import type { KeyTarget } from '../../shared/targets/keyTarget';

/** A document that shows an object. */
export interface ObjectDocument {
  readonly services: Pick<Services, 'atRest' | 'connections'>;
  readonly document: vscode.TextDocument;
  readonly target: KeyTarget;
}

/** Maximum number of characters of a description. */
const maxDescription = 2000;
/** Maximum number of values that a hover lists. */
const maxListed = 20;
/** Maximum number of problems to correct at once. */
const maxFixed = 10;

export async function provideCompletion(
  shown: ObjectDocument,
  { line, character }: vscode.Position,
): Promise<vscode.CompletionList | undefined> {
  const cursor = cursorAt(shown.document.getText(), line, character);
  const root = cursor && (await readShape(shown, cursor.text));
  if (!cursor || !root) {
    return undefined;
  }
  const items = proposalsAt(root, cursor).map(proposal => itemOf(proposal, cursor));
  const etcdPrefixes = etcdPrefixesOf(shown.services.connections, shown.target.connectionId);
  const named = namedObjectsAt(cursor, shown.target.key, character, etcdPrefixes);
  const reader = readerOf(shown);
  if (!named || !reader) {
    return new vscode.CompletionList(items);
  }
  const { names, hasMore } = await readNames(reader, named, maxProposals);
  const objects = names.map(label => ({
    ...itemOf({ label, insertion: scalarText(label, cursor.text) }, cursor),
    kind: vscode.CompletionItemKind.Reference,
    detail: shortened(named.kind),
  }));
  return new vscode.CompletionList([...items, ...objects], hasMore);
}

function itemOf({ label, insertion, field }: Proposal, { place, text, isNew }: ProposalCursor): vscode.CompletionItem {
  const item = { label: shortened(label), insertText: insertion, range: rangeOf(place) };
  // VS Code filters items by the whole text that they replace, which in JSON includes the quotes.
  const filterText = text.isJson ? `"${label}"` : label;
  if (!field) {
    return { ...item, filterText, kind: vscode.CompletionItemKind.EnumMember };
  }
  const hasValues = isNew && field.form === 'scalar' && (field.values !== undefined || field.type === 'boolean');
  return {
    ...item,
    filterText,
    label: { label: item.label, description: shortened(field.type) },
    kind: vscode.CompletionItemKind.Field,
    documentation: fieldText(label, field),
    sortText: `${field.isRequired ? 0 : 1}${label}`,
    ...(hasValues && { command: { title: '', command: 'editor.action.triggerSuggest' } }),
  };
}

export async function provideFieldHover(
  shown: ObjectDocument,
  { line, character }: vscode.Position,
): Promise<vscode.Hover | undefined> {
  const cursor = cursorAt(shown.document.getText(), line, character);
  const root = cursor?.isAtName && !cursor.isNew ? await readShape(shown, cursor.text) : undefined;
  const field = cursor && root && shapeAtCursor(root, cursor);
  return field && new vscode.Hover(fieldText(String(cursor.path.at(-1)), field), rangeOf(cursor.place));
}

/** Describes a field. Text from a definition is untrusted, so it is appended as plain text and never as Markdown. */
function fieldText(name: string, field: FieldShape): vscode.MarkdownString {
  const { type, isRequired, values, description } = field;
  const isSimple = field.default !== undefined && typeof field.default !== 'object';
  const facts = presentItems([
    shortened(type),
    isRequired && l10n.t('required'),
    isSimple && l10n.t('default: {0}', valueText(field.default)),
  ]);
  const shortDescription =
    description && description.length > maxDescription ? `${description.slice(0, maxDescription)}…` : description;
  const paragraphs = presentItems([
    values && l10n.t('Values: {0}', firstNames(values, maxListed, valueText)),
    shortDescription || undefined,
  ]);
  const text = new vscode.MarkdownString('**');
  appendPlainText(text, shortened(name)).appendMarkdown('** ');
  appendPlainText(text, facts.join(' · '));
  for (const paragraph of paragraphs.flatMap(each => each.split('\n\n'))) {
    // Markdown also ends a line at a carriage return, after which `=` or `|` would be markup.
    appendPlainText(text.appendMarkdown('\n\n'), withoutControls(paragraph.replaceAll(/[\t\r\n]/g, ' ')));
  }
  return text;
}

function valueText(value: JsonValue | undefined): string {
  return typeof value === 'object' && value !== null ? '…' : shortened(String(value)) || '""';
}

export async function provideQuickFixes(
  shown: ObjectDocument,
  diagnostics: readonly vscode.Diagnostic[],
): Promise<vscode.CodeAction[]> {
  const text = new ObjectText(shown.document.getText());
  const root = await readShape(shown, text);
  const actions = new Map<string, vscode.CodeAction>();
  for (const diagnostic of diagnostics.slice(0, maxFixed)) {
    const fixes = findFixes(text, root, diagnostic);
    for (const fix of fixes) {
      const action = new vscode.CodeAction(titleOf(fix), vscode.CodeActionKind.QuickFix);
      action.edit = new vscode.WorkspaceEdit();
      action.edit.replace(shown.document.uri, rangeOf(fix.place), fix.text);
      action.diagnostics = [diagnostic];
      action.isPreferred = fixes.length === 1;
      // Equal fixes are merged, because one mistake can cause several problems.
      actions.set(JSON.stringify(fix), action);
    }
  }
  return [...actions.values()];
}

function findFixes(text: ObjectText, root: FieldShape | undefined, { code, range }: vscode.Diagnostic) {
  if (code === 'removedVersion') {
    return versionFixes(text);
  }
  return root ? quickFixesAt(text, root, range.start.line, String(code)) : [];
}

function versionFixes(text: ObjectText): readonly QuickFix[] {
  const successor = text.typeMeta && successorOf(text.typeMeta);
  return successor
    ? [{ kind: 'replace', place: text.placeOf(['apiVersion']), text: scalarText(successor.replacement, text) }]
    : [];
}

function titleOf({ kind, text }: QuickFix): string {
  switch (kind) {
    case 'replace':
      return l10n.t("Change to '{0}'", shortened(text));
    case 'quote':
      return l10n.t('Add Quotes');
    case 'unquote':
      return l10n.t('Remove Quotes');
    case 'dash':
      return l10n.t("Add the Missing '-'");
  }
}

async function readShape(shown: ObjectDocument, { typeMeta }: ObjectText): Promise<FieldShape | undefined> {
  const source = { reader: readerOf(shown), atRest: shown.services.atRest };
  return typeMeta && shapeOfKind(typeMeta.apiVersion, typeMeta.kind, await readDefinition(source, shown.target));
}

function readerOf({ services, target }: ObjectDocument) {
  return readerIfAvailable(services.connections.find(target.connectionId));
}

function rangeOf({ line, start, end }: LinePart): vscode.Range {
  return new vscode.Range(line, start, line, end);
}
