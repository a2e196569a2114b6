/**
 * Explains once that VS Code's chat reads editors. An extension cannot exclude its documents from the chat: VS Code
 * adds the selection of an editor to the next prompt, and often the whole file (vscode, chatImplicitContext.ts).
 */
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { rawBytesScheme } from '#manifest/ids';
import { showWarningMessage } from '../../shared/dialogs/dialogs';
import type { OnceNotice } from '../onceNotice';
import { secretLanguages } from '../opening/documentLanguage';
import { implicitContext, placesThatReadEditors } from './chatContext';

/** Shows the explanation when a document with secrets opens while the chat reads editors. */
export function explainChat(notice: OnceNotice, onFailed: (error: unknown) => void): Disposable {
  const look = (document: vscode.TextDocument) => {
    if (notice.isNeeded && hasSecrets(document) && readingPlaces().length > 0) {
      explain(notice).catch(onFailed);
    }
  };
  // VS Code also reports a document as opened when its language changes.
  const listener = vscode.workspace.onDidOpenTextDocument(look);
  vscode.workspace.textDocuments.forEach(look);
  return listener;
}

function hasSecrets({ languageId, uri }: vscode.TextDocument): boolean {
  return (
    languageId === secretLanguages.yaml ||
    languageId === secretLanguages.json ||
    (uri.scheme === rawBytesScheme && uri.query.includes('/secrets/'))
  );
}

function readingPlaces(): readonly string[] {
  return placesThatReadEditors(vscode.workspace.getConfiguration());
}

async function explain(notice: OnceNotice): Promise<void> {
  // Not after the answer: other documents can open before the user has read the message.
  await notice.given();
  const turnOff = l10n.t('Turn Off Automatic Context');
  const answer = await showWarningMessage(
    l10n.t("VS Code's chat can add text from your editors to prompts, including the values of Secrets."),
    turnOff,
  );
  if (answer === turnOff) {
    const never = Object.fromEntries(readingPlaces().map(place => [place, 'never']));
    await vscode.workspace.getConfiguration().update(implicitContext, never, vscode.ConfigurationTarget.Global);
  }
}
