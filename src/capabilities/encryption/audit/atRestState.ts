import * as l10n from '@vscode/l10n';
import { getOrCreate } from '#core/base/collections';
import type { AuditedObject } from '#core/encryption/auditReport';
import { type EncryptionConfiguration, encryptsResource } from '#core/encryption/encryptionConfiguration';
import { nameText, numberText, shortened } from '#report/messageText';
import type { AtRestState } from './auditView';

/**
 * Returns true if plaintext objects of the resource are a problem: always for Secrets, for other resources if the
 * configuration encrypts them.
 */
export type IsExpected = (resource: string) => boolean;

export function expectationOf(configuration: EncryptionConfiguration | undefined): IsExpected {
  const known = new Map<string, boolean>();
  return resource =>
    getOrCreate(known, resource, () => resource === 'secrets' || encryptsResource(configuration, resource));
}

export function stateOf(
  object: AuditedObject,
  { isExpected, hasConfiguration }: { readonly isExpected: IsExpected; readonly hasConfiguration: boolean },
): AtRestState {
  if (object.unreadable !== undefined) {
    return 'unreadable';
  }
  if (object.provider === plaintext) {
    return isExpected(object.resource) ? 'plaintext' : 'plain';
  }
  return object.isStale ? 'stale' : encryptedState(hasConfiguration);
}

/**
 * Returns the state of an encrypted object. Without a configuration nothing can be decrypted, so only its label is
 * known.
 */
export function encryptedState(hasConfiguration: boolean): AtRestState {
  return hasConfiguration ? 'encrypted' : 'labelled';
}

/** The provider name of objects that are not encrypted. */
export const plaintext = 'plaintext';

export function isEncrypted({ provider }: Pick<AuditedObject, 'provider'>): boolean {
  return provider !== plaintext && provider !== 'corrupted';
}

/** Returns a text such as `aescbc v1 · key-a`; empty for objects that are not encrypted. */
export function atRestText({
  provider,
  version,
  keyName,
}: Pick<AuditedObject, 'provider' | 'version' | 'keyName'>): string {
  if (provider === plaintext) {
    return '';
  }
  const scheme = [provider, version].filter(Boolean).join(' ');
  return [scheme, keyName && nameText(keyName)].filter(Boolean).join(' · ');
}

/**
 * Returns a text such as `1 Secret`, `12 ConfigMaps` or `3 objects of widgets.example.com`; without a resource,
 * `3 objects`.
 */
export function countText(count: number, resource: string | undefined): string {
  const isOne = count === 1;
  switch (resource) {
    case undefined:
      return isOne ? l10n.t('1 object') : l10n.t('{count} objects', { count: numberText(count) });
    case 'secrets':
      return isOne ? l10n.t('1 Secret') : l10n.t('{count} Secrets', { count: numberText(count) });
    case 'configmaps':
      return isOne ? l10n.t('1 ConfigMap') : l10n.t('{count} ConfigMaps', { count: numberText(count) });
    default: {
      const name = shortened(resource);
      return isOne
        ? l10n.t('1 object of {name}', { name })
        : l10n.t('{count} objects of {name}', { count: numberText(count), name });
    }
  }
}

/** Returns `Secrets`, `ConfigMaps`, or the resource name as kubectl prints it. */
export function resourceText(resource: string | undefined): string {
  switch (resource) {
    case undefined:
      return l10n.t('objects');
    case 'secrets':
      return l10n.t('Secrets');
    case 'configmaps':
      return l10n.t('ConfigMaps');
    default:
      return shortened(resource);
  }
}
