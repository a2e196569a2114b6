import type * as vscode from 'vscode';
import type { Reference } from '#core/kubernetes/references';
import {
  type FieldPlace,
  type LocatedReferences,
  maxReferenceTextLength,
  placeAt,
  referencesAt,
} from '#core/kubernetes/referencesInText';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { findReferencesInThread } from '#core/values/textThread';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import type { Services } from '../../shared/services';
import type { DocumentTarget } from '../../shared/targets/keyUri';
import { findTarget } from '../fileSystem/fileOfKey';

/** The references at a position in a document. */
export interface PointedReferences {
  readonly target: DocumentTarget;
  readonly place: FieldPlace;
  /** Contains at least one reference. */
  readonly references: readonly Reference[];
}

interface ParsedDocument {
  readonly version: number;
  readonly located: Promise<LocatedReferences | undefined>;
}

/**
 * Returns true for languages that can contain references. Other documents show bytes or plain text, and are not parsed.
 */
const isReadable = (languageId: string) => /yaml|json|compose|workflow/.test(languageId);

/** The latest parsed version of each document, kept for as long as VS Code keeps the document. */
const parsed = new WeakMap<vscode.TextDocument, ParsedDocument>();

/** Returns the references at a position, as far as the text can be parsed; undefined if there are none. */
export async function referencesAtPosition(
  { connections }: Pick<Services, 'connections'>,
  document: vscode.TextDocument,
  position: vscode.Position,
): Promise<PointedReferences | undefined> {
  const target = findTarget(document.uri);
  if (!target || target.entry || !isReadable(document.languageId)) {
    return undefined;
  }
  const offset = document.offsetAt(position);
  const located = await parse(document, target, etcdPrefixesOf(connections, target.connectionId));
  const place = located && placeAt(located, offset);
  const meant = place ? referencesAt(located.references, place) : [];
  return place && meant.length > 0 ? { target, place, references: meant } : undefined;
}

/** Parses each version only once, because every mouse movement requests the references again. */
export function parse(
  document: vscode.TextDocument,
  { key }: DocumentTarget,
  etcdPrefixes: EtcdPrefixes,
): Promise<LocatedReferences | undefined> {
  const { version } = document;
  const known = parsed.get(document);
  if (known?.version === version) {
    return known.located;
  }
  const text = document.getText();
  const located =
    text.length > maxReferenceTextLength ? Promise.resolve(undefined) : findReferencesInThread(text, key, etcdPrefixes);
  parsed.set(document, { version, located });
  return located;
}
