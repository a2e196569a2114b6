import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { keyFromInput, prefixProblem } from '#report/keyInput';
import { canWriteKey, readWritePermissions } from '../shared/connections/writePermissions';
import type { Services } from '../shared/services';

/** Milliseconds without typing before the store is searched for the key. */
const typingPause = 200;

export type NameProblem = vscode.InputBoxValidationMessage | undefined;

/**
 * Returns the validation of an input box for a key to write, as the user types it.
 * @param check looks the key up in the store. If that fails, the write checks it again.
 */
export function keyNameValidation(
  { connections, log }: Pick<Services, 'connections' | 'log'>,
  connectionId: string,
  check: (key: Uint8Array) => Promise<NameProblem>,
): (text: string) => Promise<NameProblem> {
  let latest = '';
  return async text => {
    latest = text;
    const message = text === '' ? l10n.t('A key has at least one byte.') : prefixProblem(text);
    if (message !== undefined) {
      return nameError(message);
    }
    await sleep(typingPause);
    if (latest !== text) {
      return undefined;
    }
    try {
      const key = keyFromInput(text);
      const connection = connections.find(connectionId);
      await readWritePermissions(connection);
      return canWriteKey(connection, key)
        ? await check(key)
        : nameError(l10n.t('You have no write permission for this key.'));
    } catch (error) {
      log.error('Looking a new key up', error);
      return undefined;
    }
  };
}

export function nameError(message: string): NameProblem {
  return { message, severity: vscode.InputBoxValidationSeverity.Error };
}
