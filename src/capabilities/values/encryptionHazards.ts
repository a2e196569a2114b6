import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { digestOfValue } from '#core/base/checksums';
import { getOrCreate } from '#core/base/collections';
import { Limiter } from '#core/base/concurrency';
import { hasCode } from '#core/base/errors';
import type { CallOptions, KeyValue } from '#core/base/keyValue';
import type { ProviderCheck } from '#core/encryption/keyCandidates';
import { keyText } from '#core/keyspace/keyText';
import { findResourceDirectory, type StoredPlace } from '#core/kubernetes/registryObjects';
import { isReadByApiServer } from '#core/writes/runningApiServers';
import { namesOf } from '#report/keyInput';
import { shortened } from '#report/messageText';
import type { Encryption, Protection } from '../encryption/shared/atRestValues';
import { isStoredWith, plaintextProvider } from '../encryption/shared/encryptionInUse';
import { type EncryptionEvidence, readEvidence, readPastValues } from './encryptionEvidence';
import { type Hazard, type HazardTarget, unlessDenied } from './hazard';
import type { OpenedWrite } from './openedWrite';

/** Values of one resource that are encrypted alike. */
interface Group {
  readonly encryption: Encryption;
  readonly registry: string;
  readonly resource: string;
  readonly directory: Uint8Array;
  /**
   * What the given configuration says. `current`: it would write them so. `readable`: it accepts them. `unproven`:
   * there is none, or its plugin does not answer.
   */
  readonly state: 'unreadable' | 'current' | 'readable' | 'unproven';
  readonly keys: Uint8Array[];
  /** Of encrypted values that are `unproven`. */
  readonly digests: string[];
  /** True if the cluster has a value of the group already, so that it has the key of the group too. */
  isOwn: boolean;
}

/** Each searches a resource for an encryption key. Further keys count as unused. */
const maxSearches = 20;
const groupsAtOnce = 16;

/**
 * Finds values that an API server cannot read because of their encryption. It then cannot list their resource at all.
 */
export class EncryptionHazards {
  private readonly groups = new Map<string, Group>();
  private configuration: Promise<ProviderCheck | undefined> | undefined;

  constructor(private readonly target: HazardTarget) {}

  async add({ key, value, protection, before }: OpenedWrite, place: StoredPlace): Promise<void> {
    const directory = findResourceDirectory(key, this.target.reader.etcdPrefixes);
    if (!directory) {
      return;
    }
    const encryption = protection ?? plaintextProvider;
    const state = await this.judge({ key, value }, protection);
    const group = getOrCreate(
      this.groups,
      JSON.stringify([keyText(directory), encryption.provider, encryption.keyName, state]),
      (): Group => {
        const { prefix: registry, described } = place;
        return {
          encryption,
          registry,
          resource: described.resource,
          directory,
          state,
          keys: [],
          digests: [],
          isOwn: false,
        };
      },
    );
    if (before && equalBytes(before.value, value)) {
      group.isOwn = true;
      return;
    }
    const isAsBefore = before && isStoredWith(before.value, encryption) && before.protection?.kind !== 'locked';
    if (isAsBefore && state !== 'unreadable' && protection?.kind !== 'locked') {
      return;
    }
    group.keys.push(key);
    if (protection && state === 'unproven') {
      group.digests.push(digestOfValue(value));
    }
  }

  /** @throws whatever the reader throws, except for missing permissions. */
  async find(options: CallOptions): Promise<readonly Hazard[]> {
    const groups = [...this.groups.values()].filter(({ keys }) => keys.length > 0);
    const unsearched = new Set(groups.filter(({ encryption }) => encryption !== plaintextProvider).slice(maxSearches));
    const limiter = new Limiter(groupsAtOnce);
    const checks = groups.map(group => limiter.run(() => this.check(group, unsearched.has(group), options)));
    return (await Promise.all(checks)).filter(hazard => hazard !== undefined);
  }

  private async check(group: Group, isUnsearched: boolean, options: CallOptions): Promise<Hazard | undefined> {
    const { encryption, resource, state, keys } = group;
    if (state === 'unreadable') {
      return { code: 'undecryptable', isBlocking: true, keys, sentence: unreadableText(group) };
    }
    const isPlaintext = encryption === plaintextProvider;
    const request = { ...group, ...options, usesHistory: !isPlaintext || resource === 'secrets' };
    const evidence = isUnsearched ? undefined : await unlessDenied(readEvidence(this.target.reader, request));
    if (!evidence) {
      const isExpected = isPlaintext || state === 'current';
      return isExpected
        ? undefined
        : { code: 'unusedKey', isBlocking: isUnsearched, keys, sentence: unusedText(group) };
    }
    return isPlaintext ? this.checkPlaintext(group, evidence, options) : this.checkEncrypted(group, evidence, options);
  }

  /** The last file of a key rollout has no identity provider, so plaintext is not always readable. */
  private async checkPlaintext(
    group: Group,
    evidence: EncryptionEvidence,
    options: CallOptions,
  ): Promise<Hazard | undefined> {
    const { keys, state } = group;
    if ((await evidence.find(plaintextProvider)).length > 0) {
      return undefined;
    }
    const encrypted = await evidence.find();
    if (encrypted.length > 0) {
      const isBlocking = state === 'unproven' || (await this.decryptsNone(encrypted, group));
      return { code: 'unusedKey', isBlocking, keys, sentence: plaintextText(group, evidence) };
    }
    if (evidence.source === 'unknown' && state === 'unproven' && (await this.hasApiServer(group, options))) {
      return { code: 'unprovenKey', isBlocking: true, keys, sentence: compactedText(group) };
    }
    return undefined;
  }

  /** The given configuration can be an old one that reads a backup, or that of a different cluster. */
  private async checkEncrypted(
    group: Group,
    evidence: EncryptionEvidence,
    options: CallOptions,
  ): Promise<Hazard | undefined> {
    const { keys, state } = group;
    const alike = await evidence.find(group.encryption);
    if (alike.length > 0) {
      // Many clusters have a `key1`.
      if (await this.decryptsNone(alike, group)) {
        return { code: 'undecryptable', isBlocking: true, keys, sentence: otherSecretText(group) };
      }
      const isUnproven = state === 'unproven' && !(await this.isOfThisCluster(group, options));
      return isUnproven ? { code: 'unprovenKey', isBlocking: true, keys, sentence: unprovenText(group) } : undefined;
    }
    const others = await evidence.find();
    if (state === 'current' && others.length === 0) {
      return undefined;
    }
    const hasObjects = evidence.source !== 'none' && evidence.source !== 'unknown';
    const isBlocking =
      state === 'current'
        ? await this.decryptsNone(others, group)
        : hasObjects || (await this.hasApiServer(group, options));
    return { code: 'unusedKey', isBlocking, keys, sentence: unusedText(group) };
  }

  /** Returns true if the cluster itself has stored one of the encrypted values. */
  private async isOfThisCluster({ isOwn, directory, digests }: Group, options: CallOptions): Promise<boolean> {
    if (isOwn || this.target.origin === 'former') {
      return true;
    }
    const past = await unlessDenied(readPastValues(this.target.reader, directory, options));
    return digests.some(digest => past?.digests.has(digest));
  }

  private hasApiServer({ keys }: Group, options: CallOptions): Promise<boolean> {
    return isReadByApiServer(
      this.target.reader,
      keys.map(key => ({ key })),
      options,
    );
  }

  /** Returns true if a configuration is given, and decrypts none of some objects of the cluster. */
  private async decryptsNone(found: readonly Pick<KeyValue, 'key' | 'value'>[], { keys }: Group): Promise<boolean> {
    // A single write can be the repair of a value that no key decrypts.
    const [only, other] = keys;
    const samples =
      only && !other && this.target.origin === 'edited' ? found.filter(({ key }) => !equalBytes(key, only)) : found;
    for (const { key, value } of samples) {
      const { protection } = await this.target.open(key, value);
      if ((await this.judge({ key, value }, protection)) !== 'unreadable') {
        return false;
      }
    }
    return samples.length > 0;
  }

  private async judge(
    { key, value }: Pick<KeyValue, 'key' | 'value'>,
    protection: Protection | undefined,
  ): Promise<Group['state']> {
    const { atRest, connectionId } = this.target;
    this.configuration ??= atRest.providerCheck?.(connectionId);
    const isAccepted = (await this.configuration)?.(key, value);
    if (isAccepted === false || (protection?.kind === 'locked' && isDecryptionFailure(protection.error))) {
      return 'unreadable';
    }
    if (protection?.kind === 'opened') {
      return protection.isStale ? 'readable' : 'current';
    }
    return isAccepted && !protection ? 'readable' : 'unproven';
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

function plaintextText(group: Group, { source }: EncryptionEvidence): string {
  const names = namesFor(group);
  let fact = l10n.t('{keys} is plaintext, but the stored {resource} are encrypted.', names);
  if (source === 'deleted') {
    fact = l10n.t('{keys} is plaintext, but the {resource} that were deleted were encrypted.', names);
  } else if (source === 'wildcard') {
    fact = l10n.t('{keys} is plaintext, but even the namespaces are encrypted.', names);
  }
  return `${fact} ${plaintextAdvice(group)}`;
}

function compactedText(group: Group): string {
  const fact = l10n.t(
    '{keys} is plaintext, and it is unknown whether this cluster encrypts {resource}: none are stored, and none were found in the history.',
    namesFor(group),
  );
  return `${fact} ${plaintextAdvice(group)}`;
}

function plaintextAdvice(group: Group): string {
  return l10n.t(
    'If the API servers have no identity provider, they can no longer list {resource} in any namespace. Create the object with kubectl instead, or give etcdscope the EncryptionConfiguration of the API servers.',
    namesFor(group),
  );
}

function unprovenText(group: Group): string {
  return l10n.t(
    "{keys} is encrypted with a key named '{name}'. This cluster has a key with that name, but it may be a different one, and the API server could then no longer list {resource} in any namespace. To check that, give etcdscope the EncryptionConfiguration of this cluster.",
    namesFor(group),
  );
}

function unusedText(group: Group): string {
  return l10n.t(
    "No stored object was found that uses the encryption key '{name}' of {keys}. If the API servers do not have it, they can no longer list {resource} in any namespace. Check their current EncryptionConfiguration.",
    namesFor(group),
  );
}
