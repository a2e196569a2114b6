import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { Limiter } from '#core/base/concurrency';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { SecretRequest } from '#sources/openConnection';
import type { SecretKind } from '#sources/openedConnection';
import { type PasswordQuestion, permitPassword } from '#sources/permitPassword';
import { confirmDanger } from '../dialogs/confirmation';
import { showInformationMessage, showInputBox } from '../dialogs/dialogs';
import type { ConnectionSecrets } from './connectionSecrets';

/**
 * VS Code shows one input box at a time and closes the previous one, so connections that open at the same time ask one
 * after the other.
 */
const onePrompt = new Limiter(1);

/** Asks for a secret. Returns undefined if the user closes the input box. An abort closes it as well. */
export function askSecret(
  configuration: ConnectionConfiguration,
  request: SecretRequest,
  signal: AbortSignal,
): Promise<string | undefined> {
  return askHidden(wording(configuration, request), signal);
}

/** Like {@link askSecret}, with any wording. */
export function askHidden(options: vscode.InputBoxOptions, signal: AbortSignal): Promise<string | undefined> {
  return onePrompt.run(async () => {
    const source = new vscode.CancellationTokenSource();
    const cancel = () => source.cancel();
    signal.addEventListener('abort', cancel, { once: true });
    try {
      return await showInputBox({ ...options, password: true }, source.token);
    } finally {
      signal.removeEventListener('abort', cancel);
      source.dispose();
    }
  }, signal);
}

/**
 * Offers to save a secret that was just accepted, unless the user never wants to save any. It is kept for this window
 * in any case.
 */
export async function offerToStore(
  secrets: Pick<ConnectionSecrets, 'get'>,
  store: ConnectionSecrets['store'],
  configuration: ConnectionConfiguration,
  kind: SecretKind,
  secret: string,
): Promise<void> {
  if ((await secrets.get(configuration, 'neverSave')) !== undefined) {
    return;
  }
  const { name } = configuration;
  const save = l10n.t('Save');
  const never = l10n.t('Never Save');
  const question =
    kind === 'password'
      ? l10n.t("Save the password of '{0}' in the secret storage of VS Code?", name)
      : l10n.t("Save the passphrase of '{0}' in the secret storage of VS Code?", name);
  const answer = await showInformationMessage(question, save, l10n.t('Ask Again in the Next Window'), never);
  if (answer === save) {
    await store(configuration, kind, secret);
  } else if (answer === never) {
    await store(configuration, 'neverSave', 'true');
  }
}

/**
 * Asks before the password of a connection is sent over a network without TLS. If the user allows it, this is not asked
 * again as long as the connection has the same endpoints and user.
 */
export async function confirmUnencrypted(
  secrets: Pick<ConnectionSecrets, 'get'>,
  store: ConnectionSecrets['store'],
  configuration: ConnectionConfiguration,
  mayAsk: boolean,
): Promise<boolean> {
  const isGiven = async () => (await secrets.get(configuration, 'consent')) !== undefined;
  const askAndStore = async (question: PasswordQuestion) => {
    const isConfirmed = await askToSendPassword(question);
    if (isConfirmed) {
      await store(configuration, 'consent', 'given');
    }
    return isConfirmed;
  };
  const ask = mayAsk ? askAndStore : undefined;
  const { answer } = await permitPassword(configuration, configuration.username ?? '', { isGiven, ask });
  return answer === 'permitted';
}

export function askToSendPassword(question: PasswordQuestion): Promise<boolean> {
  return confirmDanger({ ...question, confirmLabel: l10n.t('Send Password') });
}

function wording(
  { name, username, tls }: ConnectionConfiguration,
  { kind, wasRefused }: SecretRequest,
): vscode.InputBoxOptions {
  if (kind === 'password') {
    const user = username ?? '';
    const prompt = wasRefused
      ? l10n.t("'{0}' does not accept this password for user {1}. Enter another one.", name, user)
      : l10n.t('Password of user {0}', user);
    return { title: l10n.t("Password for '{0}'", name), prompt: prompt };
  }
  const file = tls?.keyFile ?? '';
  const prompt = wasRefused
    ? l10n.t('This passphrase does not decrypt {0}. Enter another one.', file)
    : l10n.t('Passphrase of {0}', file);
  return { title: l10n.t("Passphrase for '{0}'", name), prompt: prompt };
}
