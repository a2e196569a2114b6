import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { type GuessedLanguage, guessLanguage } from '#core/formats/guessLanguage';
import { maxOutlineEntries, type OutlineEntry, outlineOfText } from '#core/formats/textOutline';
import { binaryLanguage } from '#manifest/ids';
import { numberText, shortened } from '#report/messageText';
import type { DocumentStates } from '../documentStates';
import { followDocuments, isKeyDocument } from '../openDocuments';
import { hasAutoSave } from '../saving/automaticSaves';
import type { DocumentFacts, DocumentLanguage } from './loadedDocument';

/**
 * The language of text that is not a known type of file. Its defaults in package.json prevent VS Code from adding a
 * final newline and trimming spaces on save, regardless of the user's settings for files: programs expect `5000`, not
 * `5000\n`.
 */
const valueLanguage = 'etcd-value';

/**
 * The languages of documents that contain secrets. VS Code suggests words from all open documents of the same language,
 * so passwords require a language that no other document has.
 */
export const secretLanguages = {
  yaml: 'etcd-secret-yaml',
  json: 'etcd-secret-json',
  [binaryLanguage]: binaryLanguage,
} as const;

type GivenLanguage =
  | GuessedLanguage
  | DocumentLanguage
  | typeof valueLanguage
  | 'etcd-yaml'
  | 'etcd-json'
  | (typeof secretLanguages)[DocumentLanguage];

/** Languages that are as suitable as the given one. The user may have set them. */
const equivalents: Partial<Record<GivenLanguage, readonly string[]>> = {
  yaml: ['dockercompose', 'github-actions-workflow'],
  json: ['jsonc', 'jsonl'],
};

/** Sets the language of each document once. If the user selects a different language afterwards, it is kept. */
export function setDocumentLanguages(bases: DocumentStates, onFailed: (error: unknown) => void): Disposable {
  const given = new WeakMap<vscode.TextDocument, GivenLanguage>();
  return followDocuments(bases, document => {
    const facts = bases.shownBy(document.uri.toString())?.facts;
    if (!isKeyDocument(document) || facts === undefined) {
      return;
    }
    const language = languageOf(facts, document);
    if (language === undefined || given.get(document) === language) {
      return;
    }
    given.set(document, language);
    if (document.languageId !== language && !equivalents[language]?.includes(document.languageId)) {
      setLanguage(document, language).catch(onFailed);
    }
  });
}

async function setLanguage(document: vscode.TextDocument, language: GivenLanguage): Promise<void> {
  // VS Code has no TOML itself. Its INI is similar enough to color it.
  const isMissing = language === 'toml' && !(await vscode.languages.getLanguages()).includes(language);
  await vscode.languages.setTextDocumentLanguage(document, isMissing ? 'ini' : language);
}

function languageOf(facts: DocumentFacts, document: vscode.TextDocument): GivenLanguage | undefined {
  const { entry, isSecret, protection } = facts;
  const language =
    facts.language ?? (facts.keyValue ? undefined : languageOfName(document)) ?? languageOfText(document);
  if (!isSecret && !protection) {
    return languageWithoutAutoSave(document.uri, language ?? document.languageId) ?? language;
  }
  // Without a language of ours, the document has that of its name, or already a protected one.
  const format = language ?? document.languageId.replace(/^etcd-(secret-)?/, '');
  const hasOwn = Object.hasOwn(secretLanguages, format) && (facts.language !== undefined || !entry);
  return hasOwn ? secretLanguages[format as DocumentLanguage] : valueLanguage;
}

/**
 * Returns one of our languages, whose defaults turn Auto Save off; undefined if it is off already. VS Code has no such
 * setting for a file system, and shows every refused save as an error. It restores unsaved text before the extension
 * runs, so package.json also gives the paths of Kubernetes objects such a language.
 */
function languageWithoutAutoSave(uri: vscode.Uri, languageId: string): GivenLanguage | undefined {
  if (languageId.startsWith('etcd-') || !hasAutoSave({ uri, languageId })) {
    return undefined;
  }
  return languageId === 'yaml' || languageId === 'json' ? `etcd-${languageId}` : valueLanguage;
}

/** Returns the language of a new key that is named like a configuration file. Its text is still empty. */
function languageOfName({ uri }: vscode.TextDocument): GivenLanguage | undefined {
  const ending = /\.(yaml|yml|json|toml|properties)$/i.exec(uri.path)?.[1]?.toLowerCase();
  return (ending === 'yml' ? 'yaml' : ending) as GivenLanguage | undefined;
}

/**
 * Returns the language of a text whose format is unknown; undefined to keep the one that VS Code has found by the name
 * of the key. A value with a single line is not a file, regardless of its name.
 */
function languageOfText(document: vscode.TextDocument): GuessedLanguage | typeof valueLanguage | undefined {
  if (!['plaintext', valueLanguage].includes(document.languageId) && document.lineCount > 1) {
    return undefined;
  }
  return (document.lineCount > 1 && guessLanguage(document.getText())) || valueLanguage;
}

/** Maximum number of characters of a value next to its name. */
const maxDetail = 60;

const kinds: Readonly<Record<OutlineEntry['kind'], vscode.SymbolKind>> = {
  object: vscode.SymbolKind.Module,
  list: vscode.SymbolKind.Array,
  item: vscode.SymbolKind.Object,
  scalar: vscode.SymbolKind.Property,
  rest: vscode.SymbolKind.Null,
};

/** Returns the fields of an object for Outline, breadcrumbs, sticky scroll and Go to Symbol. */
export function documentSymbols(document: vscode.TextDocument): vscode.DocumentSymbol[] {
  return outlineOfText(document.getText()).map(entry => symbolOf(entry, document));
}

function symbolOf(entry: OutlineEntry, document: vscode.TextDocument): vscode.DocumentSymbol {
  const { line, endLine, column, endColumn, kind, value, children } = entry;
  const name =
    kind === 'rest' ? l10n.t('Only the first {0} fields are listed', numberText(maxOutlineEntries)) : entry.name;
  const selection = new vscode.Range(line, column, line, endColumn);
  const range = new vscode.Range(selection.start, document.lineAt(endLine).range.end);
  const detail = kind === 'scalar' && value !== name ? value.slice(0, maxDetail) : '';
  // VS Code rejects a symbol without a name.
  const symbol = new vscode.DocumentSymbol(shortened(name) || '""', detail, kinds[kind], range, selection);
  symbol.children = children.map(child => symbolOf(child, document));
  return symbol;
}
