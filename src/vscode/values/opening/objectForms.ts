import * as l10n from '@vscode/l10n';
import { LRUCache } from 'lru-cache';
import * as vscode from 'vscode';
import type { ObjectForm } from '#capabilities/values/shared/documentFormat';
import { EtcdscopeError } from '#core/base/errors';
import { keyScheme } from '#manifest/ids';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import { isExportUri } from '../../shared/targets/keyUri';
import { objectSettings } from '../../shared/values/objectSettings';
import { revealedValues } from '../../shared/values/revealedValues';
import { findOpenDocument, openDocuments } from '../openDocuments';

/** Maximum number of documents, which are all open. One that is evicted uses the settings again. */
const maxDocuments = 200;

export type ChosenForm = Partial<Omit<ObjectForm, 'language' | 'placeholderKey'>>;

/**
 * Determines in which form documents show values: that of the settings, unless the user chose to show or hide the
 * managedFields of a document, or to edit its bytes. This choice belongs to the window and not to the URI, so that a
 * key has a single document that can be edited. The form is kept with the text (Edition), and a save uses it.
 */
export class ObjectForms {
  /** By the URI of the key's own document. */
  private readonly chosen = new LRUCache<string, ChosenForm>({ max: maxDocuments });

  /** @param placeholderKey See `createPlaceholder`. */
  constructor(readonly placeholderKey: Uint8Array) {}

  formOf(uri: vscode.Uri): ObjectForm {
    const usual = objectSettings();
    const { hideManagedFields = usual.hideManagedFields, ...chosen } = this.chosen.get(idOf(uri)) ?? {};
    const placeholderKey = revealedValues.has(uri) || isExportUri(uri) ? undefined : this.placeholderKey;
    return { language: usual.language, hideManagedFields, ...chosen, placeholderKey };
  }

  choose(uri: vscode.Uri, form: ChosenForm): void {
    this.chosen.set(idOf(uri), form);
  }

  forget(uri: vscode.Uri): void {
    this.chosen.delete(idOf(uri));
  }
}

/**
 * Returns the same ID for earlier revisions and other formats of a key, because they are compared with its document.
 */
function idOf(uri: vscode.Uri): string {
  return uri.with({ query: '' }).toString();
}

/** Shows or hides the managedFields in a document, which is that of an editor's title or the active one. */
export function toggleManagedFields(
  parts: FormParts,
  uri: unknown = vscode.window.activeTextEditor?.document.uri,
): void {
  if (!(uri instanceof vscode.Uri) || uri.scheme !== keyScheme) {
    throw new EtcdscopeError('key.invalid');
  }
  chooseForm(parts, uri, { hideManagedFields: !parts.forms.formOf(uri).hideManagedFields });
}

/**
 * Shows a document in another form. Returns false for a document with unsaved changes, which remains the same, because
 * it would have to be reloaded.
 */
export function chooseForm({ forms, fileSystem }: FormParts, uri: vscode.Uri, form: ChosenForm): boolean {
  if (findOpenDocument(idOf(uri))?.isDirty) {
    void showInformationMessage(l10n.t('Save or revert your changes first: the document must be read again.'));
    return false;
  }
  forms.choose(uri, form);
  fileSystem.reload(openDocuments().filter(document => idOf(document.uri) === idOf(uri)));
  return true;
}

export interface FormParts {
  readonly forms: ObjectForms;
  /** Makes VS Code read documents again. */
  readonly fileSystem: { reload(files: readonly { readonly uri: vscode.Uri }[]): void };
}
