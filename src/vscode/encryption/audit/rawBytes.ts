import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { DisposableOwner } from '#core/base/disposable';
import { EtcdscopeError } from '#core/base/errors';
import { keyFromPath, pathFromKey } from '#core/keyspace/keyPath';
import { binaryLanguage, rawBytesScheme } from '#manifest/ids';
import { shortenedKey } from '#report/keyInput';
import { atRevision } from '#report/messageText';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import { withoutLinks } from '../../shared/dialogs/inertText';
import type { Services } from '../../shared/services';
import { givenTarget } from '../../shared/targets/commandTarget';
import { isKeyTarget, type KeyTarget } from '../../shared/targets/keyTarget';
import { revealedValues } from '../../shared/values/revealedValues';
import { decorateRawBytes, provideRawBytes, provideRawBytesLenses } from './rawBytesDocument';

/** Shows the value of a key as etcd stores it, with a description of each part. */
export class RawBytes extends DisposableOwner {
  /** @param changed Makes VS Code read a document again. */
  constructor(
    private readonly services: Services,
    private readonly changed: (uri: vscode.Uri) => void,
  ) {
    super();
    const decorate = () => {
      const shown = vscode.window.visibleTextEditors.filter(({ document }) => document.uri.scheme === rawBytesScheme);
      if (shown.length > 0) {
        decorateRawBytes(shown, this.disposables);
      }
    };
    this.disposables.addAll(
      vscode.window.onDidChangeVisibleTextEditors(decorate),
      vscode.languages.registerCodeLensProvider(
        { scheme: rawBytesScheme },
        { provideCodeLenses: provideRawBytesLenses },
      ),
      revealedValues.onDidChange(uris => {
        for (const uri of uris.filter(({ scheme }) => scheme === rawBytesScheme)) {
          changed(uri);
        }
      }),
      vscode.workspace.onDidOpenTextDocument(document => {
        if (document.uri.scheme === rawBytesScheme && document.languageId !== binaryLanguage) {
          vscode.languages
            .setTextDocumentLanguage(document, binaryLanguage)
            .then(undefined, error => services.log.error('Setting the language of raw bytes', error));
        }
      }),
      vscode.workspace.onDidChangeTextDocument(({ document }) => {
        if (document.uri.scheme === rawBytesScheme) {
          decorate();
        }
      }),
    );
  }

  provide(uri: vscode.Uri, token: vscode.CancellationToken): Promise<string> {
    return provideRawBytes(this.services, targetOfRawBytes(uri), uri, token);
  }

  /** Shows the stored bytes of a key: that of a row, or that of the active editor. */
  async show(target: unknown): Promise<void> {
    const key = isKeyTarget(target) ? target : givenTarget(undefined);
    if (key === undefined) {
      void showInformationMessage(l10n.t('Open a key first to show its raw bytes.'));
      return;
    }
    const uri = rawBytesUri(key);
    // A document that is still open is read again, to show the current bytes.
    this.changed(uri);
    await vscode.window.showTextDocument(uri, { preview: true });
  }
}

/**
 * Returns the URI of a document. Its tab title is `NAME (raw bytes)` or `NAME @ REVISION (raw bytes)`. The query
 * contains the complete key.
 */
export function rawBytesUri({ connectionId, key, revision }: KeyTarget): vscode.Uri {
  const name = withoutLinks(shortenedKey(key)).split('/').at(-1);
  const title = revision === undefined ? name || '/' : atRevision(name || '/', revision);
  const path = `/${l10n.t('{0} (raw bytes)', title)}`;
  return vscode.Uri.from({
    scheme: rawBytesScheme,
    authority: connectionId,
    path,
    query: pathFromKey(key),
    fragment: revision === undefined ? '' : `revision=${revision}`,
  });
}

/**
 * Returns the key of a document.
 * @throws EtcdscopeError `key.invalid` for any URI that {@link rawBytesUri} does not return.
 */
export function targetOfRawBytes({ scheme, authority, query, fragment }: vscode.Uri): KeyTarget {
  const [, revision] = /^revision=([1-9]\d{0,18})$/.exec(fragment) ?? [];
  if (scheme !== rawBytesScheme || authority === '' || (fragment !== '' && revision === undefined)) {
    throw new EtcdscopeError('key.invalid', { path: query });
  }
  return {
    connectionId: authority,
    key: keyFromPath(query),
    ...(revision !== undefined && { revision: BigInt(revision) }),
  };
}
