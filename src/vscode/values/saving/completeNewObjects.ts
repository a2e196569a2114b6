import * as vscode from 'vscode';
import { isObjectKey, type ObjectForm } from '#capabilities/values/shared/documentFormat';
import { encodeDocument } from '#capabilities/values/shared/encodeDocument';
import { bytesFromText } from '#core/base/bytes';
import type { Disposable } from '#core/base/disposable';
import { throwUnless } from '#core/base/errors';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { renderInThread } from '#core/values/textThread';
import { type Connections, etcdPrefixesOf } from '../../shared/connections/connection';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import type { DocumentStates } from '../documentStates';
import { findTarget } from '../fileSystem/fileOfKey';
import { isKeyDocument } from '../openDocuments';
import type { ObjectForms } from '../opening/objectForms';

/** Maximum number of characters. VS Code waits 1.5 s for all extensions that change a text before it is saved. */
const maxCompleted = 64 * 1024;

/**
 * Completes the text of a new Kubernetes object before VS Code saves it, so that the editor shows exactly what is
 * written. A user who continues to type while the document is saved would otherwise remove with the next save what the
 * first one added, such as the selector of a Job.
 */
export function completeNewObjects(
  connections: Connections,
  bases: Pick<DocumentStates, 'baseOf'>,
  forms: Pick<ObjectForms, 'formOf'>,
): Disposable {
  return vscode.workspace.onWillSaveTextDocument(event => {
    const { document, reason } = event;
    const target = isKeyDocument(document) ? findTarget(document.uri) : undefined;
    const etcdPrefixes = etcdPrefixesOf(connections, document.uri.authority);
    const isNew =
      target && isObjectKey(target.key, etcdPrefixes) && bases.baseOf(document.uri.toString())?.revision === 0n;
    if (isNew && reason === vscode.TextDocumentSaveReason.Manual) {
      event.waitUntil(completion(document, target, forms.formOf(document.uri), etcdPrefixes));
    }
  });
}

async function completion(
  document: vscode.TextDocument,
  target: KeyTarget,
  form: ObjectForm,
  etcdPrefixes: EtcdPrefixes,
): Promise<readonly vscode.TextEdit[]> {
  const text = document.getText();
  if (text.length > maxCompleted) {
    return [];
  }
  try {
    const value = await encodeDocument({ target, content: bytesFromText(text) }, undefined, etcdPrefixes);
    const completed = await renderInThread(decodeValue(target.key, value), form.language, form);
    const range = new vscode.Range(document.positionAt(0), document.positionAt(text.length));
    return completed === text ? [] : [vscode.TextEdit.replace(range, completed)];
  } catch (error) {
    // The save reports what is wrong with the text.
    throwUnless(error, 'edit.invalid');
    return [];
  }
}
