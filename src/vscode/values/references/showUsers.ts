/** "Who Uses This?": a code lens and Find All References. Both read all objects, so they run only on request. */

import * as l10n from '@vscode/l10n';
import { LRUCache } from 'lru-cache';
import * as vscode from 'vscode';
import { momentText } from '#capabilities/timeSpanTexts';
import { isObjectKey } from '#capabilities/values/shared/documentFormat';
import type { Disposable } from '#core/base/disposable';
import { hasCode } from '#core/base/errors';
import { isShortLived } from '#core/kubernetes/registryObjects';
import { commands } from '#manifest/commands';
import { keyScheme } from '#manifest/ids';
import { numberText } from '#report/messageText';
import { registerCommand, showError } from '../../shared/commandRegistry';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import { signalOf } from '../../shared/dialogs/dialogs';
import { withoutIcons } from '../../shared/dialogs/inertText';
import type { Services } from '../../shared/services';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { uriFromKey } from '../../shared/targets/keyUri';
import { findTarget } from '../fileSystem/fileOfKey';
import { registerLenses } from '../marks/registerLenses';
import { referencesAtPosition } from './documentReferences';
import { type FoundUsers, findUsers } from './findUsers';

/** Maximum number of objects whose last result is kept. */
const maxKept = 50;

export function showUsers(services: Services): Disposable {
  const results = new LRUCache<string, Omit<FoundUsers, 'locations'>>({ max: maxKept });
  const changes = new vscode.EventEmitter<void>();
  const search = async (target: KeyTarget, signal?: AbortSignal) => {
    const { locations, ...result } = await findUsers(services, target, signal);
    // The result is not updated, and "no references" invites a deletion.
    const text = `${result.text} · ${l10n.t('as of {0}', momentText(Date.now()))}`;
    results.set(uriFromKey(target, { revision: target.revision }).toString(), { ...result, text });
    changes.fire();
    return locations;
  };
  const start = new vscode.Position(0, 0);
  return vscode.Disposable.from(
    changes,
    vscode.workspace.onDidCloseTextDocument(({ uri }) => results.delete(uri.toString())),
    registerCommand(services, commands.showUsers, async uri => {
      const target = uri instanceof vscode.Uri ? findTarget(uri) : undefined;
      const locations = target ? await search(target) : [];
      if (locations.length > 0) {
        await vscode.commands.executeCommand('editor.action.showReferences', uri, start, locations);
      }
    }),
    vscode.languages.registerReferenceProvider(
      { scheme: keyScheme },
      {
        provideReferences: async (document, position, _context, token) => {
          const own = findTarget(document.uri);
          const [pointed, ...others] = (await referencesAtPosition(services, document, position))?.references ?? [];
          // If the cursor is on the name of a different object, the search is for that object.
          const key = (others.length === 0 && !pointed?.isGuess && pointed?.keys[0]) || own?.key;
          try {
            return own && key && isObjectKey(key, etcdPrefixesOf(services.connections, document.uri.authority))
              ? await search({ ...own, key }, signalOf(token))
              : undefined;
          } catch (error) {
            // The error is shown here, because VS Code would only say that there are no references.
            if (!hasCode(error, 'cancelled')) {
              services.log.error('Searching for references', error);
              showError(services, error);
            }
            return undefined;
          }
        },
      },
    ),
    registerLenses([changes.event], ({ uri }) => {
      const etcdPrefixes = etcdPrefixesOf(services.connections, uri.authority);
      const key = uri.query === '' ? findTarget(uri)?.key : undefined;
      return key && isObjectKey(key, etcdPrefixes) && !isShortLived(key, etcdPrefixes)
        ? [new vscode.CodeLens(new vscode.Range(start, start), lensOf(uri, results.get(uri.toString())))]
        : [];
    }),
  );
}

function lensOf(uri: vscode.Uri, found: Omit<FoundUsers, 'locations'> | undefined): vscode.Command {
  return {
    title: found ? withoutIcons(found.text) : l10n.t('Who Uses This?'),
    tooltip: found
      ? l10n.t(
          'References by name at revision {0}, without selectors. Click to search again.',
          numberText(found.revision),
        )
      : l10n.t('Reads all objects of the cluster to find those that refer to this one by name'),
    command: commands.showUsers,
    arguments: [uri],
  };
}
