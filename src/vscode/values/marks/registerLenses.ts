import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import type { Event } from '#core/base/emitter';
import { keyScheme } from '#manifest/ids';

/** Provides code lenses for the documents of keys. VS Code requests them again after each of the events. */
export function registerLenses(
  events: readonly Event<unknown>[],
  provideCodeLenses: (document: vscode.TextDocument) => vscode.CodeLens[],
): Disposable {
  const changes = new vscode.EventEmitter<void>();
  const provider = { onDidChangeCodeLenses: changes.event, provideCodeLenses };
  return vscode.Disposable.from(
    ...events.map(event => event(() => changes.fire())),
    vscode.languages.registerCodeLensProvider({ scheme: keyScheme }, provider),
    changes,
  );
}
