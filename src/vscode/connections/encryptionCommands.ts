/** The commands that give a connection the keys to its encrypted values. */

import * as l10n from '@vscode/l10n';
import { type KeyFile, readKeyFile } from '#capabilities/encryption/shared/readConfiguration';
import { isRecord } from '#core/base/collections';
import type { KmsProvider } from '#core/encryption/encryptionConfiguration';
import { askConfigurationFile } from '../shared/atRest/askConfigurationFile';
import type { Connection } from '../shared/connections/connection';
import type { SnapshotKeys } from '../shared/connections/snapshot/snapshotList';
import { chosenConnection } from './connectionCommands';
import type { ConnectionFeatureServices } from './connectionServices';
import { askPluginName, askSocket, askWhetherToCall, socketPath, withPlugin } from './kmsPluginQuestions';

/** Asks for the EncryptionConfiguration of a connection, and for the sockets of the KMS plugins in it. */
export async function setEncryptionConfiguration(services: ConnectionFeatureServices, target: unknown): Promise<void> {
  const title = l10n.t('Set EncryptionConfiguration');
  const connection = await chosenConnection(services, target, { title });
  if (!connection) {
    return;
  }
  const { encryptionConfigurationFile: current, kmsPlugins: before } = connection.configuration;
  const answer = await askConfigurationFile({
    title,
    placeHolder: l10n.t('Choose the EncryptionConfiguration of the API server to decrypt and encrypt values'),
    files: [current],
    ...(current !== undefined && { without: { description: l10n.t('encrypted values are not decrypted') } }),
  });
  if (!answer) {
    return;
  }
  const { file } = answer;
  let kmsPlugins = before;
  for (const provider of file === undefined ? [] : pluginsOf(await readKeyFile(file))) {
    if (kmsPlugins?.[provider.name] === undefined) {
      const socket = await askWhetherToCall(title, provider);
      kmsPlugins = socket === undefined ? kmsPlugins : withPlugin(kmsPlugins, provider.name, socket);
    }
  }
  await setKeys(services, connection, { encryptionConfigurationFile: file, kmsPlugins });
}

/** Asks for the socket of a KMS v2 plugin: the one that the target names, or one from the configuration. */
export async function setKmsPlugin(services: ConnectionFeatureServices, target: unknown): Promise<void> {
  const title = l10n.t('Set KMS Plugin');
  const connection = await chosenConnection(services, target, { title });
  if (!connection) {
    return;
  }
  const { encryptionConfigurationFile: file, kmsPlugins } = connection.configuration;
  const named = file === undefined ? [] : pluginsOf(await readKeyFile(file));
  const names = [...new Set([...named.map(({ name }) => name), ...Object.keys(kmsPlugins ?? {})])];
  const name = pluginIn(target) ?? (await askPluginName(title, names));
  const endpoint = named.find(provider => provider.name === name)?.endpoint ?? '';
  const socket = name && (await askSocket(title, name, kmsPlugins?.[name] ?? socketPath(endpoint)));
  if (name && socket !== undefined) {
    await setKeys(services, connection, { kmsPlugins: withPlugin(kmsPlugins, name, socket) });
  }
}

/** Saves the keys of a cluster in its settings. The keys of a snapshot are kept while it is in the view. */
async function setKeys(
  { connectionSettings, openSnapshots }: ConnectionFeatureServices,
  { configuration: { id, file } }: Connection,
  keys: SnapshotKeys,
): Promise<void> {
  if (file) {
    await openSnapshots.setKeys(id, keys);
  } else {
    await connectionSettings.update(id, keys);
  }
}

/** Returns the KMS v2 plugins of a configuration, without duplicates. */
function pluginsOf(file: KeyFile): readonly KmsProvider[] {
  const entries = file.kind === 'token' ? [] : file.configuration.entries;
  const providers = entries.flatMap(({ providers }) => providers);
  const plugins = providers.filter(provider => provider.kind === 'kms').filter(({ version }) => version === 'v2');
  return [...new Map(plugins.map(provider => [provider.name, provider])).values()];
}

/**
 * Returns the plugin that a command's argument names. The argument is checked, because any extension can call the
 * command.
 */
function pluginIn(target: unknown): string | undefined {
  const plugin = isRecord(target) ? target.plugin : undefined;
  return typeof plugin === 'string' && plugin !== '' ? plugin : undefined;
}
