import * as l10n from '@vscode/l10n';
import { getOrCreate } from '#core/base/collections';
import { hasCode } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import type { ProviderCheck } from '#core/encryption/keyCandidates';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { StoredPlace } from '#core/kubernetes/registryObjects';
import { namesOf } from '#report/keyInput';
import { shortened } from '#report/messageText';
import type { Encryption, OpenedValue, Protection } from '../encryption/shared/atRestValues';
import {
  findResourceDirectory,
  isEncryptionInUse,
  plaintextProvider,
  sampleEncryptedNeighbors,
} from '../encryption/shared/encryptionInUse';
import { type Hazard, unlessDenied } from './hazard';

/** Values of one resource that are encrypted alike. */
interface Group {
  readonly encryption: Encryption;
  readonly resource: string;
  /**
   * What the given configuration says. `current`: it would write them so. `unproven`: there is none, or it has them
   * under an earlier key.
   */
  readonly state: 'unreadable' | 'current' | 'unproven';
  readonly keys: Uint8Array[];
}

/** Each searches a resource for an encryption key. Further keys count as unused. */
const maxSearches = 20;

/**
 * Finds values that an API server cannot read because of their encryption. It then cannot list their resource at all.
 */
export class EncryptionHazards {
  private readonly groups = new Map<string, Group>();

  /** @param hasProvider Undefined without a configuration. */
  constructor(
    private readonly reader: KeyspaceReader,
    private readonly hasProvider: ProviderCheck | undefined,
    private readonly open: (key: Uint8Array, value: Uint8Array) => Promise<OpenedValue>,
  ) {}

  add({ key, value }: Pick<KeyValue, 'key' | 'value'>, place: StoredPlace, protection: Protection | undefined): void {
    const { resource } = place.described;
    const isUnreadable = this.isUnreadable({ key, value }, protection);
    if (!isUnreadable && !protection && resource !== 'secrets') {
      return;
    }
    const readable = protection?.kind === 'opened' && !protection.isStale ? 'current' : 'unproven';
    const state = isUnreadable ? 'unreadable' : readable;
    const encryption = protection ?? plaintextProvider;
    const name = JSON.stringify([place.prefix, resource, encryption.provider, encryption.keyName, state]);
    getOrCreate(this.groups, name, (): Group => ({ encryption, resource, state, keys: [] })).keys.push(key);
  }

  /** @throws whatever the reader throws, except for missing permissions. */
  async find(): Promise<readonly Hazard[]> {
    const hazards: Hazard[] = [];
    for (const [index, group] of [...this.groups.values()].entries()) {
      const { state, keys } = group;
      if (state === 'unreadable') {
        hazards.push({ code: 'undecryptable', isBlocking: true, keys, sentence: unreadableText(group) });
      } else if (index < maxSearches ? await this.isUnused(group) : state === 'unproven') {
        hazards.push({
          code: 'unusedKey',
          isBlocking: (await this.isContradicted(group)) || (await this.cannotDecryptStored(keys)),
          keys,
          sentence: unusedText(group),
        });
      } else if (index < maxSearches && (await this.hasOtherSecret(group))) {
        hazards.push({ code: 'undecryptable', isBlocking: true, keys, sentence: otherSecretText(group) });
      }
    }
    return hazards;
  }

  /**
   * Returns true if nothing shows that the API servers can read the values, while the resource has stored objects that
   * show what is in use. That includes plaintext, because the last file of a key rollout has no identity provider.
   */
  private async isContradicted({ encryption, state, keys }: Group): Promise<boolean> {
    const directory = findResourceDirectory(keys[0] as Uint8Array, this.reader.etcdPrefixes);
    // With a configuration that lacks the identity provider, plaintext would be `unreadable`.
    const isPermittedPlaintext = encryption === plaintextProvider && this.hasProvider !== undefined;
    if (!directory || isPermittedPlaintext || state !== 'unproven') {
      return false;
    }
    const stored = await unlessDenied(this.reader.range({ ...prefixRange(directory), countOnly: true }));
    return (stored?.count ?? 0) > 0;
  }

  /** Returns true if stored objects use a key with the same name, but a different secret. Many clusters have a `key1`. */
  private async hasOtherSecret({ encryption, keys }: Group): Promise<boolean> {
    return encryption !== plaintextProvider && this.cannotDecryptStored(keys, encryption);
  }

  /**
   * Returns true if the given configuration decrypts none of a few stored objects. It is then that of a backup or of a
   * different cluster, and says nothing about what the API servers can read.
   */
  private async cannotDecryptStored(keys: readonly Uint8Array[], encryption?: Encryption): Promise<boolean> {
    if (!this.hasProvider) {
      return false;
    }
    const stored = (await unlessDenied(sampleEncryptedNeighbors(this.reader, keys, encryption))) ?? [];
    for (const { key, value } of stored) {
      const { protection } = await this.open(key, value);
      if (!this.isUnreadable({ key, value }, protection)) {
        return false;
      }
    }
    return stored.length > 0;
  }

  private isUnreadable({ key, value }: Pick<KeyValue, 'key' | 'value'>, protection: Protection | undefined): boolean {
    return (
      this.hasProvider?.(key, value) === false ||
      (protection?.kind === 'locked' && isDecryptionFailure(protection.error))
    );
  }

  /**
   * Only the stored objects show what the API servers have: the given configuration can be an old one that reads a
   * backup.
   */
  private async isUnused({ encryption, state, keys }: Group): Promise<boolean> {
    const isInUse = async (wanted?: Encryption) =>
      (await unlessDenied(isEncryptionInUse(this.reader, keys[0] as Uint8Array, wanted))) === true;
    if (await isInUse(encryption)) {
      return false;
    }
    const isExpected = state === 'current' || encryption === plaintextProvider;
    return !isExpected || isInUse();
  }
}

/**
 * Returns true if the keys of a configuration were tried in vain. A plugin that does not answer here can still answer
 * an API server.
 */
export function isDecryptionFailure(error: unknown): boolean {
  return hasCode(
    error,
    'encryption.keyMissing',
    'encryption.decryptionFailed',
    'encryption.malformed',
    'encryption.unknownProvider',
  );
}

function namesFor({ encryption, resource, keys }: Group) {
  return { keys: namesOf(keys), name: shortened(encryption.keyName), resource: shortened(resource) };
}

function unreadableText(group: Group): string {
  return group.encryption === plaintextProvider
    ? l10n.t(
        '{keys} would be plaintext, and the EncryptionConfiguration has no identity provider for {resource}. The API server could no longer list them in any namespace. Create the object with kubectl or with etcdscope put, which encrypt it.',
        namesFor(group),
      )
    : l10n.t(
        "The EncryptionConfiguration cannot decrypt {keys}, encrypted with the key '{name}'. The API server could no longer list {resource} in any namespace. All API servers must have that key for {resource}, and the value must be intact and under its original name.",
        namesFor(group),
      );
}

function otherSecretText(group: Group): string {
  return l10n.t(
    "The stored {resource} are encrypted with a key that is also named '{name}', but the given EncryptionConfiguration cannot decrypt them. It seems to belong to a different cluster. With {keys}, the API server could no longer list {resource} in any namespace.",
    namesFor(group),
  );
}

function unusedText(group: Group): string {
  return group.encryption === plaintextProvider
    ? l10n.t(
        '{keys} is plaintext, but the stored {resource} are encrypted. If the API servers have no identity provider, they can no longer list {resource} in any namespace. Create the object with kubectl instead, which encrypts it.',
        namesFor(group),
      )
    : l10n.t(
        "No stored object was found that uses the encryption key '{name}' of {keys}. If the API servers do not have it, they can no longer list {resource} in any namespace. Check their current EncryptionConfiguration.",
        namesFor(group),
      );
}
