import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { lastWriteText } from '#capabilities/history/shared/blameTexts';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { commands } from '#manifest/commands';
import { keyScheme, settings } from '#manifest/ids';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import { withoutIcons } from '../../shared/dialogs/inertText';
import type { Services } from '../../shared/services';
import { onDidChangeSettings, showsBlame } from '../../shared/settings';
import { targetFromUri } from '../../shared/targets/keyUri';
import type { DocumentStates } from '../documentStates';
import { registerLenses } from '../marks/registerLenses';
import { findOpenDocument } from '../openDocuments';
import { BlamedDocuments } from './blamedDocuments';
import { blameHover, compareField, restoreField } from './blameHover';
import { BlameMarks } from './blameMarks';

/** The commands of blame, by their names. */
export type Blame = Disposable &
  Record<'showBlame' | 'compareField' | 'restoreField', (given: readonly unknown[]) => Promise<void>>;

/** The interval at which ages are redrawn, in milliseconds. Redrawing sends no request. */
const ageInterval = 30_000;

/** Shows who changed documents and their fields: in a code lens, at the end of lines, and in hovers. */
export function createBlame(services: Services, bases: DocumentStates): Blame {
  const disposables = new DisposableStore();
  const documents = disposables.add(new BlamedDocuments(services, bases));
  const marks = disposables.add(new BlameMarks(documents, services.log));
  const lenses = disposables.add(new vscode.EventEmitter<void>());
  const redraw = () => {
    lenses.fire();
    marks.redraw();
  };
  const timer = setInterval(redraw, ageInterval);
  disposables.addAll(
    { dispose: () => clearInterval(timer) },
    documents.onDidChange(redraw),
    onDidChangeSettings([settings.blame], redraw),
    // If the key has changed since the text was read, other lenses report that instead.
    registerLenses([lenses.event, documents.onDidRead], ({ uri }) =>
      showsBlame() && !bases.detectExternalChange(uri.toString()) ? lensOf(documents, uri) : [],
    ),
    vscode.languages.registerHoverProvider(
      { scheme: keyScheme },
      {
        provideHover: (document, position) =>
          showsBlame() || marks.isWhole(document)
            ? blameHover(documents, document, position, marks.isWhole(document))
            : undefined,
      },
    ),
  );
  return {
    showBlame: async ([uri]) => {
      const document =
        uri instanceof vscode.Uri ? findOpenDocument(uri.toString()) : vscode.window.activeTextEditor?.document;
      if (document?.uri.scheme === keyScheme) {
        await marks.toggle(document);
      } else {
        void showInformationMessage(l10n.t('Open a key first. Blame shows who changed each of its fields.'));
      }
    },
    compareField: link => compareField(documents, link),
    restoreField: link => restoreField(documents, link),
    dispose: () => disposables.dispose(),
  };
}

/**
 * Returns the lens without waiting for the cluster. VS Code shows no lens until all providers have answered, not even
 * the one that reports an outage.
 */
function lensOf(documents: BlamedDocuments, uri: vscode.Uri): vscode.CodeLens[] {
  const state = documents.knownLastWrite(uri);
  if (!state) {
    return [];
  }
  const { connectionId, key } = targetFromUri(uri);
  return [
    new vscode.CodeLens(new vscode.Range(0, 0, 0, 0), {
      title: `${withoutIcons(lastWriteText(state))} · ${l10n.t('History')}`,
      command: commands.showHistory,
      arguments: [{ connectionId, key }],
    }),
  ];
}
