import * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import type { Disposable } from '#core/base/disposable';
import { EtcdscopeError } from '#core/base/errors';
import { keyFromPath, maxDocumentKey, pathFromKey } from '#core/keyspace/keyPath';
import type { ShownDataEntry } from '#core/kubernetes/dataEntries';
import { keyScheme } from '#manifest/ids';
import type { KeyTarget } from './keyTarget';

/** Formats that show a value in addition to the document that can be edited. */
export const documentFormats = ['yaml', 'json', 'hex', 'structure'] as const;
export type DocumentFormat = (typeof documentFormats)[number];

export interface DocumentOptions {
  /** The revision at which to show the key; absent for the current one. */
  readonly revision?: bigint | undefined;
  /** Absent for the default format of the value, the only one that can be edited. */
  readonly format?: DocumentFormat | undefined;
  /** Present for the document of one entry of a Secret or a ConfigMap. */
  readonly entry?: ShownDataEntry | undefined;
  /** True for the text that a command copies or saves at the user's request. It has no placeholders, and no editor. */
  readonly isExport?: boolean | undefined;
}

/** Maximum length in characters. A byte has at most three in a path; the rest is for markers of empty segments. */
const maxPath = 4 * maxDocumentKey;

/** The document of a key. */
export interface DocumentTarget extends KeyTarget, DocumentOptions {}

/**
 * Returns the URI of a key's document. Each key has one document that can be edited: the authority is the connection's
 * id, and the path is the key's canonical path (core/keyspace/keyText.ts). A query makes the document read-only:
 * `revision=N` for the key at a revision, `format=F` for a different format of its value, in this order. Instead of a
 * format, `text=NAME` and `bytes=NAME` are for one entry of a Secret or a ConfigMap, which can be edited, and
 * `export` is for a command that reads the value.
 * @throws EtcdscopeError `key.tooLong` for a key of more than {@link maxDocumentKey} bytes.
 */
export function uriFromKey({ connectionId, key }: KeyTarget, options: DocumentOptions = {}): vscode.Uri {
  if (key.length > maxDocumentKey) {
    throw new EtcdscopeError('key.tooLong', { bytes: key.length, maxBytes: maxDocumentKey });
  }
  return vscode.Uri.from({
    scheme: keyScheme,
    authority: connectionId,
    path: pathFromKey(key),
    query: queryFromOptions(options),
  });
}

/**
 * Returns the target of a URI.
 * @throws EtcdscopeError `key.invalid` for any URI that {@link uriFromKey} does not return.
 */
export function targetFromUri(uri: vscode.Uri): DocumentTarget {
  const { scheme, authority: connectionId, path, query, fragment } = uri;
  const options = optionsFromQuery(query);
  if (
    scheme !== keyScheme ||
    connectionId === '' ||
    fragment !== '' ||
    queryFromOptions(options) !== query ||
    path.length > maxPath
  ) {
    throw new EtcdscopeError('key.invalid', { path });
  }
  return { connectionId, key: keyFromPath(path), ...options };
}

/** Returns the entry of a Secret or a ConfigMap that a document shows. */
export function entryOfUri({ query }: vscode.Uri): ShownDataEntry | undefined {
  return optionsFromQuery(query).entry;
}

/** See {@link DocumentOptions.isExport}. */
export function isExportUri({ query }: vscode.Uri): boolean {
  return optionsFromQuery(query).isExport === true;
}

function queryFromOptions({ revision, format, entry, isExport }: DocumentOptions): string {
  const parameters = presentItems([
    revision !== undefined && `revision=${revision}`,
    format !== undefined && `format=${format}`,
    entry && !format && `${entry.isBinary ? 'bytes' : 'text'}=${entry.name}`,
    isExport && !entry && !format && 'export',
  ]);
  return parameters.join('&');
}

/** Reads the options in a query. The query is valid only if the same query can be created from them. */
function optionsFromQuery(query: string): DocumentOptions {
  const [, revision] = /^revision=([1-9]\d{0,18})(?:&|$)/.exec(query) ?? [];
  const format = documentFormats.find(name => query.endsWith(`format=${name}`));
  const [, form, name] = /(text|bytes)=([\w.-]{1,253})$/.exec(query) ?? [];
  return {
    ...(name && { entry: { name, isBinary: form === 'bytes' } }),
    ...(revision !== undefined && { revision: BigInt(revision) }),
    ...(format !== undefined && { format }),
    ...(/(?:^|&)export$/.test(query) && { isExport: true }),
  };
}

/** Scheme of the empty documents that a diff shows for the side on which a key does not exist. */
const missingScheme = 'etcd-missing';

export function registerMissingDocuments(): Disposable {
  return vscode.workspace.registerTextDocumentContentProvider(missingScheme, { provideTextDocumentContent: () => '' });
}

export function missingUri({ connectionId, key }: KeyTarget): vscode.Uri {
  return vscode.Uri.from({ scheme: missingScheme, authority: connectionId, path: pathFromKey(key) });
}
