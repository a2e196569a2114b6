import { isAbsolute } from 'node:path';
import * as l10n from '@vscode/l10n';
import type { KmsProvider } from '#core/encryption/encryptionConfiguration';
import { shortened } from '#report/messageText';
import { askChoice, askText, iconChoice } from './quickInputs';
import { acceptedValue } from './stepSequence';

export type KmsPlugins = Readonly<Record<string, string>>;

/** Returns the path of a socket, without the scheme that an EncryptionConfiguration has before it. */
export function socketPath(endpoint: string): string {
  return endpoint.replace(/^unix:(?:\/\/)?/i, '');
}

/**
 * Asks whether a plugin from a configuration may be called, and at which socket. Returns undefined if not: no plugin is
 * called without the user's consent.
 */
export async function askWhetherToCall(title: string, { name, endpoint }: KmsProvider): Promise<string | undefined> {
  const path = socketPath(endpoint);
  const answer = acceptedValue(
    await askChoice<'here' | 'elsewhere' | 'not'>({
      title,
      placeholder: l10n.t(
        "The configuration uses the KMS plugin '{0}'. Its values can only be decrypted by calling it.",
        name,
      ),
      choices: [
        iconChoice('here', l10n.t('Use {0}', shortened(path)), 'plug'),
        iconChoice('elsewhere', l10n.t('Use a Different Socket…'), 'edit'),
        iconChoice('not', l10n.t('Do Not Use It'), 'circle-slash'),
      ],
    }),
  );
  if (answer === undefined || answer === 'not') {
    return undefined;
  }
  return answer === 'here' ? path : (await askSocket(title, name, path)) || undefined;
}

/**
 * Asks for the socket of a plugin. Returns an empty string for no socket, and undefined if the user closed the input.
 */
export async function askSocket(title: string, name: string, path: string): Promise<string | undefined> {
  const answer = await askText({
    title,
    value: path,
    prompt: l10n.t(
      "The Unix socket of the KMS v2 plugin '{0}' on this machine. Leave empty to disable the plugin.",
      name,
    ),
    placeholder: '/run/kms/plugin.sock',
    validate: text => {
      const trimmed = socketPath(text.trim());
      return trimmed === '' || isAbsolute(trimmed) || trimmed.startsWith('~/')
        ? undefined
        : l10n.t('Enter the full path, such as /run/kms/plugin.sock.');
    },
  });
  const accepted = acceptedValue(answer);
  return accepted === undefined ? undefined : socketPath(accepted.trim());
}

/** Asks which plugin is meant: one with a known name, or any other by its name. */
export async function askPluginName(title: string, names: readonly string[]): Promise<string | undefined> {
  const other = iconChoice('', l10n.t('Another Plugin…'), 'edit');
  if (names.length > 0) {
    const known = names.map(name => iconChoice(name, shortened(name), 'plug'));
    const placeholder = l10n.t('Choose a KMS v2 plugin');
    const chosen = acceptedValue(await askChoice<string>({ title, placeholder, choices: [...known, other] }));
    if (chosen !== other.value) {
      return chosen;
    }
  }
  const answer = await askText({
    title,
    prompt: l10n.t('The name of the plugin, as in the EncryptionConfiguration'),
    validate: text => (text.trim() === '' ? l10n.t('Enter a name.') : undefined),
  });
  return acceptedValue(answer)?.trim();
}

/**
 * Returns the plugins after changing the socket of one, or removing it if the socket is empty. Undefined if no plugin
 * remains.
 */
export function withPlugin(plugins: KmsPlugins | undefined, name: string, socket: string): KmsPlugins | undefined {
  const others = Object.entries(plugins ?? {}).filter(([known]) => known !== name);
  const all = socket === '' ? others : [...others, [name, socket] as const];
  return all.length === 0 ? undefined : Object.fromEntries(all);
}
