import * as l10n from '@vscode/l10n';
import { LRUCache } from 'lru-cache';
import * as vscode from 'vscode';
import { brokenSentence, editProblemSentence } from '#capabilities/values/index';
import { isObjectKey } from '#capabilities/values/shared/documentFormat';
import { encodeUnrecorded } from '#capabilities/values/shared/encodeDocument';
import type { Remark } from '#capabilities/values/shared/remark';
import { reviewWrites } from '#capabilities/values/shared/reviewWrites';
import { bytesFromText } from '#core/base/bytes';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { type ErrorFacts, throwUnless } from '#core/base/errors';
import { type EditProblem, isEditError } from '#core/formats/editError';
import { ObjectText } from '#core/formats/objectText';
import { readKey } from '#core/keyspace/readKey';
import { prepareValidation } from '#core/values/textThread';
import { keyScheme, kubernetesSource } from '#manifest/ids';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import { readerIfAvailable } from '../../shared/connections/readerIfAvailable';
import type { Services } from '../../shared/services';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { toEncoding } from '../../shared/values/textEncoding';
import type { DocumentStates } from '../documentStates';
import { findTarget } from '../fileSystem/fileOfKey';
import { isKeyDocument } from '../openDocuments';
import type { BaseRevision } from '../saving/baseRevision';
import type { EditProblems } from './editProblems';

/** What a text is compared with. */
interface StoredValue {
  /** Decrypted; undefined for a key that does not exist. */
  readonly value: Uint8Array | undefined;
  /** True if a different client wrote the value since the text was rendered. */
  readonly isConflict: boolean;
}

/** Milliseconds without typing before a text is checked. */
const typingPause = 200;
/**
 * Maximum number of characters, about 15,000 lines. A check occupies the thread that a save requires; larger texts are
 * checked on save.
 */
const maxChecked = 512 * 1024;
/** Maximum number of documents with unsaved changes whose stored values are kept for checks. */
const maxKept = 10;

export interface EditCheckParts extends Pick<Services, 'atRest' | 'connections' | 'log'> {
  readonly bases: DocumentStates;
  readonly problems: EditProblems;
}

/**
 * Encodes the text of an object as a save would while the user is typing, and discards the result, so that errors are
 * visible before the user saves, and what an API server would refuse.
 * The stored value is read once per base, and only if the cluster is already connected.
 */
export class EditCheck implements Disposable {
  private readonly disposables = new DisposableStore();
  private readonly timers = new Map<string, NodeJS.Timeout>();
  private readonly running = new Set<string>();
  /** The stored values by URI, each for the revision of its base. */
  private readonly stored = new LRUCache<string, StoredValue & { readonly revision: bigint }>({ max: maxKept });

  constructor(private readonly parts: EditCheckParts) {
    this.disposables.addAll(
      vscode.workspace.onDidCloseTextDocument(({ uri }) => this.forget(uri.toString())),
      vscode.workspace.onDidChangeTextDocument(({ document }) => isKeyDocument(document) && this.look(document)),
    );
  }

  dispose(): void {
    this.disposables.dispose();
    for (const id of [...this.timers.keys()]) {
      this.forget(id);
    }
  }

  /** Schedules a check after a document changed, or cancels it if the document has no unsaved changes. */
  private look(document: vscode.TextDocument): void {
    const id = document.uri.toString();
    const isFirst = !this.timers.has(id) && !this.stored.get(id);
    clearTimeout(this.timers.get(id));
    this.timers.delete(id);
    if (!document.isDirty) {
      this.forget(id);
      return;
    }
    if (isFirst && this.parts.bases.baseOf(id)?.facts?.form) {
      // The thread can then start during the pause.
      void prepareValidation();
    }
    const timer = setTimeout(() => {
      this.timers.delete(id);
      this.check(document).catch(error => this.parts.log.error('Checking an edited object', error));
    }, typingPause);
    this.timers.set(id, timer);
  }

  private forget(id: string): void {
    clearTimeout(this.timers.get(id));
    this.timers.delete(id);
    this.stored.delete(id);
  }

  private async check(document: vscode.TextDocument): Promise<void> {
    const { atRest, bases, connections, problems } = this.parts;
    const { uri, version } = document;
    const id = uri.toString();
    const target = findTarget(uri);
    const base = bases.baseOf(id);
    const etcdPrefixes = etcdPrefixesOf(connections, uri.authority);
    const isObject =
      (base?.facts?.form ?? target?.entry) !== undefined ||
      (base?.revision === 0n && target && isObjectKey(target.key, etcdPrefixes));
    const text = document.getText();
    if (!target || !base || !isObject || text.length > maxChecked || this.running.has(id)) {
      return;
    }
    this.running.add(id);
    try {
      const stored = await this.storedValue(id, target, base);
      const isCurrent = () => document.version === version && document.isDirty && !document.isClosed;
      if (stored && isCurrent()) {
        const { isConflict } = stored;
        const { form, layers } = base.facts ?? {};
        const content = bytesFromText(text);
        const edited = { target, content, entry: target.entry, form, layers, isFromEditor: true, isConflict };
        const review = async (value: Uint8Array) => {
          const { connectionId, key } = target;
          const source = {
            atRest,
            reader: readerIfAvailable(connections.find(connectionId)),
            connectionId,
            etcdPrefixes,
          };
          const write = { key, value, before: stored.value && { value: stored.value } };
          const remarks = isCurrent() ? (await reviewWrites(source, [write], { origin: 'draft' })).remarks : [];
          return remarkDiagnostics(remarks, target.entry ? undefined : text);
        };
        const found = await encodeUnrecorded(edited, stored.value, etcdPrefixes, { toEncoding }).then(
          review,
          problemsOf,
        );
        if (isCurrent()) {
          problems.show(uri, found);
        }
      }
    } finally {
      this.running.delete(id);
      if (document.version !== version && document.isDirty) {
        this.look(document);
      }
    }
  }

  /** Returns undefined if there is no connection. */
  private async storedValue(
    id: string,
    { connectionId, key }: KeyTarget,
    { revision, facts, textValue, value }: BaseRevision,
  ): Promise<StoredValue | undefined> {
    const shown = textValue ?? value;
    if (facts?.secretValues === 'hidden' && shown) {
      // The placeholders stand for the values of the base. A save merges what others have changed since.
      return { value: (await this.parts.atRest.open({ connectionId, key }, shown)).plaintext, isConflict: false };
    }
    const kept = this.stored.get(id);
    if (kept?.revision === revision) {
      return kept;
    }
    const reader = this.parts.connections.find(connectionId)?.source?.wholeReader;
    if (!reader) {
      return undefined;
    }
    const current = revision === 0n ? undefined : await readKey(reader, key);
    const opened = current && (await this.parts.atRest.open({ connectionId, key }, current.value));
    const found = { revision, value: opened?.plaintext, isConflict: (current?.modRevision ?? 0n) !== revision };
    this.stored.set(id, found);
    return found;
  }
}

/** Returns why a text cannot be encoded. */
function problemsOf(error: unknown): readonly vscode.Diagnostic[] {
  if (isEditError(error)) {
    const found = editDiagnostics(error.problems);
    const note = l10n.t('The rules of the API server are checked after you correct this.');
    return [
      ...found,
      ...found.slice(0, 1).map(({ range }) => new vscode.Diagnostic(range, note, vscode.DiagnosticSeverity.Hint)),
    ];
  }
  throwUnless(error, 'edit.invalid', 'key.notFound');
  return error.facts.line === undefined ? [] : [entryDiagnostic(error.facts)];
}

/** Returns the problem of an entry that is no longer in its format. */
function entryDiagnostic(facts: ErrorFacts): vscode.Diagnostic {
  const start = new vscode.Position(Number(facts.line) - 1, Number(facts.column) - 1);
  const sentence = facts.reason === 'badJson' ? l10n.t('This is not valid JSON.') : brokenSentence(facts);
  const diagnostic = new vscode.Diagnostic(new vscode.Range(start, start.translate(0, 1)), sentence);
  diagnostic.code = String(facts.reason);
  diagnostic.source = keyScheme;
  return diagnostic;
}

/**
 * Returns the diagnostics for a text that cannot be stored. A parser can report the same problem twice, so duplicates
 * are removed.
 */
export function editDiagnostics(problems: readonly EditProblem[]): readonly vscode.Diagnostic[] {
  const places = problems.map(({ code, line, column }) => `${code} ${line}:${column}`);
  return problems.filter((_, index) => places.indexOf(places[index] ?? '') === index).map(diagnosticOf);
}

function diagnosticOf(problem: EditProblem): vscode.Diagnostic {
  const { code, line, column, endLine, endColumn } = problem;
  const range = new vscode.Range(line - 1, column - 1, endLine - 1, endColumn - 1);
  const diagnostic = new vscode.Diagnostic(range, editProblemSentence(problem));
  diagnostic.code = code;
  diagnostic.source = keyScheme;
  return diagnostic;
}

/** The refusals that are about a field itself, not about its value. */
const ofNames: readonly string[] = ['unknownField', 'forbidden', 'onlyWith'];

/**
 * Converts remarks to diagnostics. None is an error, because the user can still save the text.
 * @param text Undefined for the document of a single entry, which does not contain the fields.
 */
function remarkDiagnostics(remarks: readonly Remark[], text: string | undefined): readonly vscode.Diagnostic[] {
  const fields = new ObjectText(remarks.length > 0 ? (text ?? '') : '');
  return remarks.map(({ level, code, path, sentence }) => {
    const { line, start, end } = fields.placeOf(path, { prefersName: ofNames.includes(code) });
    const { Information, Warning } = vscode.DiagnosticSeverity;
    const severity = level === 'unchecked' ? Information : Warning;
    const diagnostic = new vscode.Diagnostic(new vscode.Range(line, start, line, end), sentence, severity);
    diagnostic.code = code;
    diagnostic.source = level === 'unusual' || code === 'scalarType' ? 'etcdscope' : kubernetesSource;
    return diagnostic;
  });
}
