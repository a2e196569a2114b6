import * as vscode from 'vscode';
import { keyScheme } from '#manifest/ids';
import type { Services } from '../services';
import { type ConnectionTarget, isKeyTarget } from './keyTarget';
import { type DocumentTarget, targetFromUri } from './keyUri';

/**
 * Returns the target of a command from the Command Palette: the selected item of the etcd view, otherwise the key of
 * the active editor.
 */
export function selectedTarget({ selection }: Pick<Services, 'selection'>): ConnectionTarget | undefined {
  return selection.targets()[0] ?? givenTarget(undefined);
}

/**
 * Returns the key that a command was called for: that of a tree item, or that of an editor's title, which passes its
 * URI. The Command Palette passes nothing, which means the key of the active editor. Returns undefined if there is no
 * key.
 */
export function givenTarget(given: unknown): DocumentTarget | undefined {
  if (isKeyTarget(given)) {
    return given;
  }
  const uri = given instanceof vscode.Uri ? given : vscode.window.activeTextEditor?.document.uri;
  return uri?.scheme === keyScheme ? targetFromUri(uri) : undefined;
}
