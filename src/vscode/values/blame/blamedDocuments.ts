import { LRUCache } from 'lru-cache';
import type * as vscode from 'vscode';
import { decrypting } from '#capabilities/encryption/shared/decrypting';
import type { BlameHistory } from '#capabilities/history/shared/blameTexts';
import {
  type KeyStates,
  lastChangeOf,
  readKeyStates,
  type StateOptions,
  type WrittenState,
} from '#capabilities/history/shared/keyStates';
import type { Source } from '#capabilities/source';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { hasCode } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import { fieldAt, type JsonValue } from '#core/formats/json';
import { valueOfTextNode } from '#core/formats/textNode';
import { hasPlaceholder } from '#core/kubernetes/placeholders';
import { fieldHistory, hasStoredValue, storedPathOf } from '#core/values/fieldHistory';
import { type FieldLine, fieldLines } from '#core/values/fieldLines';
import { readNodesInThread } from '#core/values/textThread';
import { findAuditLog } from '../../shared/connections/auditLogSettings';
import { otherFiles } from '../../shared/connections/connectedSource';
import type { Services } from '../../shared/services';
import { targetFromUri } from '../../shared/targets/keyUri';
import type { DocumentStates } from '../documentStates';
import { onDidCloseEditors } from '../openDocuments';

/** What is known about a line of a document. */
export interface BlamedLine {
  readonly field: FieldLine;
  /** The history of the stored field; undefined if the field exists only in the edited text. */
  readonly timeline: BlameHistory | undefined;
  /** False if the text differs from the stored field. */
  readonly isSaved: boolean;
}

export interface ParsedFields {
  readonly language: 'yaml' | 'json';
  readonly object: JsonValue;
  readonly lines: ReadonlyMap<number, FieldLine>;
}

interface Reading {
  /** Changes when the document shows a different state of its key. */
  readonly baseRevision: string;
  readonly ended: AbortController;
  brief?: Promise<KeyStates | undefined>;
  whole?: Promise<KeyStates | undefined>;
  /** The result of `whole`, or else that of the previous reading. */
  known?: KeyStates | undefined;
  isWhole?: boolean;
  hasFailed?: boolean;
  /** The result of `brief`, or else that of the previous reading. */
  last?: WrittenState | undefined;
}

/**
 * The maximum number of cached documents, which can take a few megabytes each. It exceeds the number of visible
 * editors.
 */
const maxDocuments = 32;

/**
 * Reads the history of documents when it is first needed, and keeps it until their keys or the open files change. Never
 * connects.
 */
export class BlamedDocuments implements Disposable {
  private readonly disposables = new DisposableStore();
  private readonly readings = new LRUCache<string, Reading>({ max: maxDocuments });
  private readonly parsed = new WeakMap<
    vscode.TextDocument,
    { version: number; fields: Promise<ParsedFields | undefined> }
  >();
  private readonly changes = this.disposables.add(new Emitter<void>());
  private readonly reads = this.disposables.add(new Emitter<void>());

  readonly onDidChange = this.changes.event;
  readonly onDidRead = this.reads.event;

  constructor(
    private readonly services: Services,
    private readonly bases: DocumentStates,
  ) {
    const { atRest, connections } = services;
    for (const event of [connections.onDidChangeState, connections.onDidChangeList, atRest.onDidChange]) {
      this.disposables.add(
        event(() => {
          this.forget(...this.readings.keys());
          this.changes.fire();
        }),
      );
    }
    this.disposables.add(
      connections.onDidChangeCondition(() =>
        this.forget(...[...this.readings].filter(([, { hasFailed }]) => hasFailed).map(([id]) => id)),
      ),
    );
    this.disposables.add(bases.onDidChange(() => this.changes.fire()));
    // The history is dropped when its document closes, because it can contain decrypted values.
    this.disposables.add(onDidCloseEditors(uri => this.forget(uri.toString())));
  }

  dispose(): void {
    this.forget(...this.readings.keys());
    this.disposables.dispose();
  }

  /** Returns the last write of a key, which takes two requests. Undefined if it cannot be read now. */
  async lastWrite(uri: vscode.Uri): Promise<KeyStates | undefined> {
    const reading = this.readingOf(uri);
    if (reading) {
      reading.brief ??= this.read(uri, reading, true).then(found => {
        reading.last = lastChangeOf(found?.states);
        this.reads.fire();
        return found;
      });
    }
    return reading?.brief;
  }

  /**
   * Starts reading the last write. Until {@link onDidRead} fires, it returns the previous result, so that the lens does
   * not disappear and move the text.
   */
  knownLastWrite(uri: vscode.Uri): WrittenState | undefined {
    void this.lastWrite(uri);
    return this.readingOf(uri)?.last;
  }

  /** Returns the history of a key from all open sources; undefined if it cannot be read now. */
  async history(uri: vscode.Uri): Promise<KeyStates | undefined> {
    const reading = this.readingOf(uri);
    if (reading) {
      reading.whole ??= this.read(uri, reading, false).then(found => {
        Object.assign(reading, { known: found, isWhole: true });
        return found;
      });
    }
    return reading?.whole;
  }

  hasHistory(uri: vscode.Uri): boolean {
    return this.readingOf(uri)?.isWhole === true;
  }

  hidesValues(uri: vscode.Uri): boolean {
    return this.bases.shownBy(uri.toString())?.facts?.secretValues === 'hidden';
  }

  /** Returns undefined for a document without fields, and while its text is not valid. */
  fields(document: vscode.TextDocument): Promise<ParsedFields | undefined> {
    const language = this.bases.shownBy(document.uri.toString())?.facts?.language;
    if ((language !== 'yaml' && language !== 'json') || targetFromUri(document.uri).entry) {
      return Promise.resolve(undefined);
    }
    const { version } = document;
    const known = this.parsed.get(document);
    const fields = known?.version === version ? known.fields : parse(document.getText(), language);
    this.parsed.set(document, { version, fields });
    return fields;
  }

  private readingOf(uri: vscode.Uri): Reading | undefined {
    const id = uri.toString();
    const { revision = 0n, generation, valueDigest } = this.bases.shownBy(id) ?? {};
    if (revision === 0n) {
      return undefined;
    }
    const baseRevision = [revision, generation, valueDigest].join();
    const last = this.readings.get(id);
    if (last?.baseRevision === baseRevision) {
      return last;
    }
    last?.ended.abort();
    const reading = { baseRevision, ended: new AbortController(), known: last?.known, last: last?.last };
    this.readings.set(id, reading);
    return reading;
  }

  private forget(...ids: readonly string[]): void {
    for (const id of ids) {
      this.readings.get(id)?.ended.abort();
      this.readings.delete(id);
    }
  }

  private async read(uri: vscode.Uri, reading: Reading, isBrief: boolean): Promise<KeyStates | undefined> {
    const { ended, known } = reading;
    try {
      return await readStatesOfUri(this.services, uri, { signal: ended.signal, isBrief, earlier: known?.states });
    } catch (error) {
      reading.hasFailed = true;
      // The error is only logged, because the document itself reports an outage.
      if (!hasCode(error, 'cancelled')) {
        this.services.log.error('Reading the history of a document', error);
      }
      return undefined;
    }
  }
}

/** Reads the states of a document's key. Returns undefined if its connection is not connected. */
async function readStatesOfUri(
  services: Pick<Services, 'connections' | 'atRest'>,
  uri: vscode.Uri,
  options: Pick<StateOptions, 'signal' | 'isBrief' | 'earlier'>,
): Promise<KeyStates | undefined> {
  const { connections } = services;
  const { connectionId, key, revision } = targetFromUri(uri);
  const own = connections.find(connectionId)?.source;
  if (!own) {
    return undefined;
  }
  const files = options.isBrief ? [] : otherFiles(connections, connectionId);
  // Each connection has its own keys, and its own limit of calls to plugins.
  const decrypts = new Map(
    [own, ...files].map(each => [each, decrypting(services, each.configuration.id, options.signal)]),
  );
  const decrypt = async (source: Source, keyValue: KeyValue) => decrypts.get(source)?.(keyValue);
  const auditLog = options.isBrief ? undefined : await findAuditLog(connectionId, options.signal);
  return readKeyStates(own, key, { ...options, revision, files, decrypt, auditLog });
}

async function parse(text: string, language: 'yaml' | 'json'): Promise<ParsedFields | undefined> {
  const root = await readNodesInThread(text, language);
  return root && { language, object: valueOfTextNode(root), lines: fieldLines(text, root) };
}

export function blameLine(
  { states }: KeyStates,
  { object, lines }: ParsedFields,
  line: number,
): BlamedLine | undefined {
  const [newest] = states;
  const field = lines.get(line);
  if (newest?.fields === undefined || !field || isManagedFields(field)) {
    return undefined;
  }
  const path = storedPathOf(newest, object, field.path);
  const inText = fieldAt(object, field.path);
  const stored = path && fieldAt(newest.fields, path);
  const isHidden = typeof inText === 'string' && hasPlaceholder(inText);
  const isSaved = isHidden ? stored !== undefined : hasStoredValue(inText, stored);
  return { field, timeline: path && fieldHistory(states, path), isSaved };
}

/** Returns true for managedFields, for which no blame is shown. */
function isManagedFields({ path: [first, second] }: FieldLine): boolean {
  return first === 'metadata' && second === 'managedFields';
}
