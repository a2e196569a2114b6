/** The stages of a key rollout, and the EncryptionConfiguration for each of them. */

import { configurationText, withFirstKey } from './createEncryptionConfiguration';
import type { ConfigurationEntry, EncryptionConfiguration, EncryptionProvider } from './encryptionConfiguration';
import { isLocalProvider, providerHasKey } from './encryptionConfiguration';

/**
 * What a file means for a new key (kubernetes.io, "Encrypting Confidential Data at Rest": rotate a decryption key).
 * `read`: API servers can decrypt with it, but do not use it yet. `write`: they encrypt with it. `only`: they have no
 * other key, and cannot read plaintext.
 */
export type RolloutStage = 'read' | 'write' | 'only';

/**
 * Returns the names that a key has in the entries of a file. A plugin has a name of its own in each entry, because an
 * API server refuses two with the same name, but everywhere the same socket.
 */
export function namesOfRolloutKey({ entries }: EncryptionConfiguration, keyName: string): readonly string[] {
  const plugins = entries.flatMap(({ providers }) => providers.filter(provider => provider.kind === 'kms'));
  const named = plugins.find(({ name }) => name === keyName);
  const same = plugins.filter(({ endpoint }) => endpoint === named?.endpoint).map(({ name }) => name);
  return [...new Set([keyName, ...same])];
}

/**
 * Returns the stage that a file is for: the earliest of the entries that have the key.
 * @returns undefined if no entry has it.
 */
export function rolloutStage(configuration: EncryptionConfiguration, keyName: string): RolloutStage | undefined {
  const names = namesOfRolloutKey(configuration, keyName);
  const stages = configuration.entries.flatMap(entry => stageOfEntry(entry, names) ?? []);
  return (['read', 'write', 'only'] as const).find(stage => stages.includes(stage));
}

/**
 * Returns the file for the stage after `read` or `write`, including its secrets. The file for `only` makes all objects
 * unreadable that are not encrypted with the key. Entries without the key are not changed, but no longer apply to
 * resources that also have the key.
 */
export function nextRolloutFile(configuration: EncryptionConfiguration, keyName: string): string {
  const names = namesOfRolloutKey(configuration, keyName);
  if (rolloutStage(configuration, keyName) === 'read') {
    return configurationText(names.reduce((changed, name) => withFirstKey(changed, { keyName: name }), configuration));
  }
  const isRotated = (entry: ConfigurationEntry) => stageOfEntry(entry, names) !== undefined;
  const rotated = new Set(configuration.entries.filter(isRotated).flatMap(({ resources }) => resources));
  // An API server joins the providers of all entries that name a resource.
  const entries = configuration.entries.flatMap((entry): readonly ConfigurationEntry[] => {
    if (isRotated(entry)) {
      return [{ ...entry, providers: entry.providers.slice(0, 1).map(firstKey) }];
    }
    const resources = entry.resources.filter(resource => !rotated.has(resource));
    return resources.length === 0 ? [] : [{ ...entry, resources }];
  });
  return configurationText({ entries });
}

function stageOfEntry({ providers }: ConfigurationEntry, names: readonly string[]): RolloutStage | undefined {
  const hasNew = (provider: EncryptionProvider) => names.some(name => providerHasKey(provider, name));
  const [first, ...others] = providers;
  if (!first || !providers.some(hasNew)) {
    return undefined;
  }
  if (!hasNew(firstKey(first))) {
    return 'read';
  }
  return others.length > 0 || (isLocalProvider(first) && first.keys.length > 1) ? 'write' : 'only';
}

function firstKey(provider: EncryptionProvider): EncryptionProvider {
  return isLocalProvider(provider) ? { ...provider, keys: provider.keys.slice(0, 1) } : provider;
}
