import * as vscode from 'vscode';
import { isObjectKey } from '#capabilities/values/shared/documentFormat';
import type { Disposable } from '#core/base/disposable';
import { keyScheme, kubernetesSource } from '#manifest/ids';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import type { Services } from '../../shared/services';
import type { DocumentStates } from '../documentStates';
import { findTarget } from '../fileSystem/fileOfKey';
import { type ObjectDocument, provideCompletion, provideFieldHover, provideQuickFixes } from './fieldProviders';

/** Registers completion, hovers and quick fixes for the documents of objects. */
export function assistEditing(services: Services, bases: DocumentStates): Disposable {
  const objectOf = (document: vscode.TextDocument): ObjectDocument | undefined => {
    const target = findTarget(document.uri);
    const { kind, keyValue, language } = bases.shownBy(document.uri.toString())?.facts ?? {};
    const isObject =
      kind !== undefined ||
      (target && !keyValue && isObjectKey(target.key, etcdPrefixesOf(services.connections, document.uri.authority)));
    return target && !target.entry && isObject && (language === 'yaml' || language === 'json')
      ? { services, document, target }
      : undefined;
  };
  const selector = { scheme: keyScheme };
  return vscode.Disposable.from(
    vscode.languages.registerCompletionItemProvider(selector, {
      provideCompletionItems: (document, position) => {
        const shown = objectOf(document);
        return shown && provideCompletion(shown, position);
      },
    }),
    vscode.languages.registerHoverProvider(selector, {
      provideHover: (document, position) => {
        const shown = objectOf(document);
        return shown && provideFieldHover(shown, position);
      },
    }),
    vscode.languages.registerCodeActionsProvider(
      selector,
      {
        provideCodeActions: (document, _range, { diagnostics }) => {
          const own = diagnostics.filter(({ source }) => source === keyScheme || source === kubernetesSource);
          const shown = own.length > 0 ? objectOf(document) : undefined;
          return shown && provideQuickFixes(shown, own);
        },
      },
      { providedCodeActionKinds: [vscode.CodeActionKind.QuickFix] },
    ),
  );
}
