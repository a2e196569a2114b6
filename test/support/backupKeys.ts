import { createHash } from 'node:crypto';

/** Returns a provider whose keys have secrets that follow from their names, and from `salt`. */
export function providerWith(kind: 'aescbc' | 'aesgcm', names: readonly string[], salt = ''): object {
  const keys = names.map(name => ({ name, secret: createHash('sha256').update(`${salt}${name}`).digest('base64') }));
  return { [kind]: { keys } };
}

export const identityProvider = { identity: {} };

/** Returns the text of an EncryptionConfiguration. */
export function configurationWith(providers: readonly object[], resources: readonly string[] = ['secrets']): string {
  return JSON.stringify({
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources: [{ resources, providers }],
  });
}
