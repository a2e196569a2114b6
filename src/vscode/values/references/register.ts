import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../../core/base/disposable';
import { keyScheme } from '../../../manifest/ids';
import type { Services } from '../../shared/services';

/** Registers what follows the references between objects. Its code loads with the first document of a key. */
export function register(services: Services): Disposable {
  const disposables = new DisposableStore();
  // The YAML parser and the rules load with the first hover or definition.
  const load = () => import('./referenceProviders');
  disposables.add(
    vscode.languages.registerDefinitionProvider(
      { scheme: keyScheme },
      {
        provideDefinition: async (document, position, token) =>
          (await load()).provideDefinition(services, document, position, token),
      },
    ),
  );
  disposables.add(
    vscode.languages.registerHoverProvider(
      { scheme: keyScheme },
      {
        provideHover: async (document, position, token) =>
          (await load()).provideHover(services, document, position, token),
      },
    ),
  );
  let isFollowing = false;
  const look = ({ uri }: vscode.TextDocument) => {
    if (uri.scheme === keyScheme && !isFollowing) {
      isFollowing = true;
      import('./followReferences').then(
        ({ followReferences }) => disposables.add(followReferences(services)),
        error => services.log.error('Loading references', error),
      );
    }
  };
  disposables.add(vscode.workspace.onDidOpenTextDocument(look));
  vscode.workspace.textDocuments.forEach(look);
  return disposables;
}
