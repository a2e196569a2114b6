import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { brokenSentence, editProblemSentence } from '#capabilities/values/index';
import { type EtcdscopeError, hasCode } from '#core/base/errors';
import { type EditError, isEditError } from '#core/formats/editError';
import { commands } from '#manifest/commands';
import { errorSentence } from '#report/errors/errorSentences';
import { shortened } from '#report/messageText';
import { showError } from '../../shared/commandRegistry';
import type { Connections } from '../../shared/connections/connection';
import { showErrorMessage, showInformationMessage } from '../../shared/dialogs/dialogs';
import { withoutLinks } from '../../shared/dialogs/inertText';
import { openLastValue } from '../../shared/values/openLastValue';
import { findOpenDocument, hasEditor } from '../openDocuments';
import { findTarget } from './fileOfKey';

/**
 * Converts an error to one of VS Code's file system errors, whose code determines how VS Code handles it. VS Code shows
 * the message itself and renders links in it. Links are removed, because the message can contain keys, fields and
 * responses of a server.
 */
export function fileSystemError(
  error: unknown,
  uri: vscode.Uri,
  connections: Pick<Connections, 'all'>,
): vscode.FileSystemError {
  if (error instanceof vscode.FileSystemError) {
    return error;
  }
  if (hasCode(error, 'key.notFound')) {
    return vscode.FileSystemError.FileNotFound(uri);
  }
  const sentence = withoutLinks(
    isEditError(error)
      ? objectSentence(error)
      : (hasCode(error, 'edit.invalid') && editSentence(error)) ||
          (hasCode(error, 'key.conflict') && error.facts.reason === 'notReplaced' && conflictSentence(error)) ||
          (hasCode(error, 'key.conflict') && error.facts.reason === 'busy' && busySentence()) ||
          errorSentence(error, connections),
  );
  const isRefused =
    hasCode(error, 'store.readOnly', 'store.protectionUnknown', 'auth.permissionDenied') ||
    (hasCode(error, 'edit.invalid') && error.facts.reason === 'notEditable');
  return isRefused ? vscode.FileSystemError.NoPermissions(sentence) : vscode.FileSystemError.Unavailable(sentence);
}

/** Describes the first problem. The Problems view lists the others. */
function objectSentence({ problems, line, column }: EditError): string {
  const [first] = problems;
  const sentence = first ? editProblemSentence(first) : '';
  const place = { line: String(line), column: String(column), sentence };
  return problems.length > 1
    ? l10n.t(
        'Line {line}, column {column}: {sentence} {more} more in Problems. Nothing was written; your text is still in the editor.',
        { ...place, more: String(problems.length - 1) },
      )
    : l10n.t('Line {line}, column {column}: {sentence} Nothing was written; your text is still in the editor.', place);
}

/**
 * Explains a save that the user cancelled. VS Code reports every failed save, and an extension can neither prevent that
 * nor close the notification: it remains until the document is saved or reverted (microsoft/vscode,
 * textFileSaveErrorHandler.ts). So the message does not mention a revision, which could be outdated by then.
 */
function conflictSentence({ facts }: EtcdscopeError): string {
  const key = shortened(String(facts.key));
  return facts.actual === 0n
    ? l10n.t("Your changes are not saved: '{0}' was deleted since you opened it. To create it again, save.", key)
    : l10n.t(
        "Your changes are not saved: '{0}' was changed since you opened it. To compare, reload or overwrite, save again.",
        key,
      );
}

function busySentence(): string {
  return l10n.t(
    'Nothing was written: other clients changed the key during every attempt. Your text is still in the editor; save again.',
  );
}

function editSentence({ facts }: EtcdscopeError): string | undefined {
  switch (facts.reason) {
    case 'notEditable':
      return l10n.t('Nothing was written: only text, JSON and Kubernetes objects can be edited.');
    case 'notText':
      return l10n.t(
        'Only UTF-8 text without control characters can be saved. Nothing was written; your text is still in the editor.',
      );
    case 'badJson':
      return l10n.t(
        'The value was JSON and no longer is: see line {0}, column {1}. Nothing was written; your text is still in the editor.',
        String(facts.line),
        String(facts.column),
      );
    case 'brokenText':
      return l10n.t('{0} Nothing was written; your text is still in the editor.', brokenSentence(facts));
    case 'notInEncoding':
      return l10n.t(
        'The text has characters that its encoding lacks. Nothing was written; your text is still in the editor.',
      );
    case 'notRecognized':
      return l10n.t(
        'Nothing was written: as base64, this text could not be distinguished from an ordinary word. To edit the stored value itself, run "etcd: Open As…" and choose As Stored.',
      );
    default:
      return undefined;
  }
}

/** Connections for which a message with a Connect button is open. */
const offered = new Set<string>();

/**
 * Explains why a document cannot be read if an editor is waiting for it, and offers to connect if that can help. VS
 * Code's editor does not show the reason: it reports "an unexpected error" and offers to try again.
 */
export async function explainUnreadable(
  connections: Connections,
  uri: vscode.Uri,
  { code, message }: vscode.FileSystemError,
): Promise<void> {
  const id = uri.toString();
  if (!hasEditor(id) || findOpenDocument(id)) {
    return;
  }
  if (code === 'FileNotFound') {
    return replaceWithLastValue(connections, uri).catch(error =>
      hasCode(error, 'cancelled') ? undefined : showError({ connections }, error),
    );
  }
  const connectionId = uri.authority;
  const state = connections.find(connectionId)?.state.kind;
  if (state === undefined || state === 'connected') {
    void showErrorMessage(message);
  } else if (!offered.has(connectionId)) {
    offered.add(connectionId);
    const connect = l10n.t('Connect');
    const show = state === 'failed' ? showErrorMessage : showInformationMessage;
    const answer = await show(message, connect);
    offered.delete(connectionId);
    if (answer === connect && (await vscode.commands.executeCommand(commands.connect, { connectionId }))) {
      await vscode.commands.executeCommand('vscode.open', uri);
    }
  }
}

/** A key can be deleted while a list still shows it. VS Code's editor then only offers to create a file. */
async function replaceWithLastValue(connections: Connections, uri: vscode.Uri): Promise<void> {
  const target = uri.query === '' && findTarget(uri);
  const isFailed = ({ input, isDirty }: vscode.Tab) =>
    !isDirty && input instanceof vscode.TabInputText && input.uri.toString() === uri.toString();
  const tab = vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs).find(isFailed);
  if (target && tab) {
    const options = { viewColumn: tab.group.viewColumn, preview: tab.isPreview, preserveFocus: true };
    await vscode.window.tabGroups.close(tab, true);
    await openLastValue(connections, target, options);
  }
}
