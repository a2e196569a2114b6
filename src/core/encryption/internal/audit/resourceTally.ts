import { emptyBytes, startsWithBytes } from '../../../base/bytes';
import { BoundedMap, getOrCreate } from '../../../base/collections';
import type { KeyValue } from '../../../base/keyValue';
import { textAt } from '../../../formats/json';
import { isResourceName } from '../../../kubernetes/registryObjects';
import { isEncryptedAtRest, isReadableAtRest, looksLikeStoredObject } from '../../../values/atRestLabel';
import { corruptedAt, looksCutOff } from '../../../values/corruptedValue';
import { decodeValue } from '../../../values/decodeValue';
import {
  type AtRestProvider,
  type AuditedObject,
  type NamespaceCount,
  otherEntriesName,
  type ResourceAudit,
  type SecretTypeCount,
  type UnreadableReason,
} from '../../auditReport';
import {
  type EncryptionConfiguration,
  type GroupResource,
  providersOf,
  type ResourceKey,
} from '../../encryptionConfiguration';
import { keysOfResource, type ResourceKeys } from '../../keyCandidates';
import { isKnownFormat, type ReadEnvelope, readEnvelope } from '../../parseAtRest';
import type { OpenResult } from '../envelope/ciphers';
import { ClassTally, isMerelyStale, type Judgement, type Verification } from './classTally';

export interface TallySettings {
  readonly configuration?: EncryptionConfiguration;
  readonly verify: Verification;
  /** The IDs of the keys with which the plugins currently encrypt, by plugin name. */
  readonly keyIds?: ReadonlyMap<string, string>;
  /** The key names of the configuration. */
  readonly keyNames: readonly Uint8Array[];
}

/** The maximum number of examples per finding. */
const maxExamples = 20;
const maxForeignClasses = 100;
const maxNamespaces = 20_000;
const maxSecretTypes = 500;
/** One for each API server that has the resource. */
const maxDirectories = 10_000;

/** The type consists of a DNS name, a slash and a name. Longer strings are truncated. */
const maxTypeCharacters = 320;

/** The findings for which an object can be an example. */
export type ExampleKind = 'plaintext' | 'stale' | 'earlierKeyId' | 'unknownProvider' | UnreadableReason;

type Counts<T> = { -readonly [Name in keyof T]: T[Name] };

/** Counts the objects of one resource. */
export class ResourceTally {
  total = 0;
  plaintext = 0;
  /** Objects that are readable without a key, including corrupted ones. */
  readable = 0;
  /** The prefixes of the objects' keys, without namespace and name: `/registry/secrets/`. */
  readonly directories: Uint8Array[] = [];
  private readonly classes = new Map<string, ClassTally>();
  /**
   * The number of classes whose key is not in the configuration. It is limited because anyone who writes values can
   * choose the names in them.
   */
  private foreignClasses = 0;
  readonly examples = new Map<ExampleKind, AuditedObject[]>();
  readonly counts = new Map<ExampleKind, number>();
  readonly keys: ResourceKeys | undefined;
  private readonly namespaces = new BoundedMap<Counts<Required<NamespaceCount>>>(
    maxNamespaces,
    namespace => ({
      namespace,
      total: 0,
      plaintext: 0,
      stale: 0,
      merelyStale: 0,
      unreadable: 0,
      unreadablePlaintext: 0,
    }),
    otherEntriesName,
  );
  private readonly secretTypes = new BoundedMap<Counts<SecretTypeCount>>(
    maxSecretTypes,
    type => ({ type, total: 0, plaintext: 0 }),
    otherEntriesName,
  );

  /** @param resource absent for keys that belong to no API server. A configuration does not apply to them. */
  constructor(
    readonly name: string,
    readonly resource: GroupResource | undefined,
    private readonly settings: TallySettings,
  ) {
    const { configuration } = settings;
    this.keys = configuration && resource && keysOfResource(configuration, resource);
  }

  /**
   * @param isWanted whether to return a description of the object.
   * @param opened the result of decrypting through a plugin, if that was tried.
   */
  add(
    keyValue: KeyValue,
    described: ResourceKey | undefined,
    { isWanted, opened }: { readonly isWanted: boolean; readonly opened: OpenResult | undefined },
  ): AuditedObject | undefined {
    this.noteDirectory(keyValue.key, described);
    const { keyNames, verify } = this.settings;
    // A value with only a label is not protected, so it does not count as encrypted.
    const isReadable = isReadableAtRest(keyValue.value);
    const envelope = isReadable ? undefined : readEnvelope(keyValue.value, keyNames);
    this.readable += isReadable ? 1 : 0;
    const judgement = this.classOf(envelope, keyValue.value).add(keyValue, envelope, { verify, opened });
    const isSecret = described?.resource === 'secrets' && described.group === '';
    const { plaintext } = judgement;
    const secretType = isSecret && plaintext ? secretTypeOf(plaintext) : undefined;
    const seen: Seen = { keyValue, described, envelope, judgement, secretType };
    this.count(seen);
    return isWanted ? this.describe(seen) : undefined;
  }

  report(): ResourceAudit {
    const { configuration } = this.settings;
    const hasKeys = this.keys !== undefined;
    const coveredBy = configuration && this.resource && providersOf(configuration, this.resource)?.matchedBy;
    const secretTypes = this.secretTypes.values();
    const tallies = this.tallies();
    return {
      resource: this.name,
      total: this.total,
      byProvider: tallies.map(tally => tally.report(hasKeys)).toSorted((a, b) => b.count - a.count),
      namespaces: this.namespaces
        .values()
        .map(({ stale, merelyStale, unreadable, unreadablePlaintext, ...counts }) => ({
          ...counts,
          ...(hasKeys && { stale, merelyStale }),
          ...((hasKeys || unreadable > 0) && { unreadable }),
          ...(unreadablePlaintext > 0 && { unreadablePlaintext }),
        })),
      ...(secretTypes.length > 0 && { secretTypes: secretTypes.map(each => ({ ...each })) }),
      ...(coveredBy !== undefined && { coveredBy }),
    };
  }

  tallies(): readonly ClassTally[] {
    return [...this.classes.values()];
  }

  private noteDirectory(key: Uint8Array, described: ResourceKey | undefined): void {
    // Keys come in order, so the last directory is the likeliest.
    if (this.directories.length === maxDirectories || this.directories.findLast(known => startsWithBytes(key, known))) {
      return;
    }
    const { namespace, name } = described ?? {};
    if (name !== undefined) {
      const path = namespace === undefined ? name : `${namespace}/${name}`;
      this.directories.push(new Uint8Array(key.subarray(0, key.length - Buffer.byteLength(path))));
    }
  }

  private classOf(envelope: ReadEnvelope | undefined, example: Uint8Array): ClassTally {
    const { provider = this.providerOfBare(example), version, keyName } = envelope?.names ?? {};
    const name = envelope ? `${provider} ${version} ${keyName}` : provider;
    const known = this.classes.get(name);
    if (known) {
      return known;
    }
    const made = new ClassTally(
      { provider, ...(envelope && { version, keyName }) },
      example,
      this.keys,
      envelope && this.keyIdOf(envelope),
    );
    const isForeign = envelope !== undefined && made.candidates.length === 0;
    if (isForeign && this.foreignClasses === maxForeignClasses) {
      return getOrCreate(
        this.classes,
        otherEntriesName,
        () => new ClassTally({ provider: otherEntriesName }, example, this.keys),
      );
    }
    this.foreignClasses += isForeign ? 1 : 0;
    this.classes.set(name, made);
    return made;
  }

  /**
   * Returns the provider of an unencrypted value. Data that cannot be decoded as an object counts as corrupted, not as
   * plaintext. API servers also read what they do not write, such as JSON with spaces, and other programs can have keys
   * below their prefixes.
   */
  private providerOfBare(value: Uint8Array): AtRestProvider {
    const isSound =
      !isResourceName(this.name) ||
      isEncryptedAtRest(value) ||
      (looksLikeStoredObject(value) && !looksCutOff(value)) ||
      corruptedAt(decodeValue(emptyBytes, value)) === undefined;
    return isSound ? 'plaintext' : 'corrupted';
  }

  /** Returns the ID of the key with which the plugin of such a value currently encrypts. */
  private keyIdOf(envelope: ReadEnvelope): string | undefined {
    const { provider, version, keyName } = envelope.names;
    return provider === 'kms' && version === 'v2' && keyName !== undefined
      ? this.settings.keyIds?.get(keyName)
      : undefined;
  }

  private count(seen: Seen): void {
    const { described, envelope, judgement, secretType } = seen;
    const { isStale, isUnderEarlierKey, unreadable } = judgement;
    this.total++;
    const counts = this.namespaces.get(described?.namespace ?? '');
    counts.total++;
    if (unreadable === 'corrupted') {
      // Counts neither as encrypted nor as plaintext.
    } else if (!envelope) {
      this.plaintext++;
      counts.plaintext++;
      if (unreadable !== 'notEncrypted') {
        this.addExample('plaintext', seen);
      }
    } else if (envelope.names.provider !== '' && !isKnownFormat(envelope.names)) {
      this.addExample('unknownProvider', seen);
    }
    counts.stale += isStale ? 1 : 0;
    if (envelope && isMerelyStale(judgement)) {
      counts.merelyStale++;
      this.addExample(isUnderEarlierKey ? 'earlierKeyId' : 'stale', seen);
    }
    if (unreadable) {
      counts.unreadable++;
      counts.unreadablePlaintext += envelope || unreadable === 'corrupted' ? 0 : 1;
      this.addExample(unreadable, seen);
    }
    if (secretType !== undefined) {
      const type = this.secretTypes.get(secretType);
      type.total++;
      type.plaintext += envelope ? 0 : 1;
    }
  }

  private addExample(kind: ExampleKind, seen: Seen): void {
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
    const examples = getOrCreate(this.examples, kind, () => []);
    if (examples.length < maxExamples) {
      examples.push(this.describe(seen));
    }
  }

  private describe({ keyValue, described, envelope, judgement, secretType }: Seen): AuditedObject {
    const { key, value, modRevision } = keyValue;
    const { isStale, unreadable } = judgement;
    const ofBare = unreadable === 'corrupted' ? 'corrupted' : 'plaintext';
    const { provider = ofBare, version, keyName } = envelope?.names ?? {};
    const keyId = envelope?.body.encryptedObject?.keyId;
    return {
      // Copied, because it can be a view of the memory of a whole page.
      key: new Uint8Array(key),
      resource: this.name,
      ...(described?.namespace !== undefined && { namespace: described.namespace }),
      ...(described?.name !== undefined && { name: described.name }),
      provider,
      ...(envelope && { version, keyName }),
      ...(keyId !== undefined && { keyId }),
      ...(secretType !== undefined && { secretType }),
      size: value.length,
      modRevision,
      ...(isStale !== undefined && { isStale }),
      ...(unreadable && { unreadable }),
    };
  }
}

/** An object with its assessment. */
interface Seen {
  readonly keyValue: KeyValue;
  readonly described: ResourceKey | undefined;
  readonly envelope: ReadEnvelope | undefined;
  readonly judgement: Judgement;
  readonly secretType: string | undefined;
}

/**
 * Returns the `type` of a Secret from its plaintext value. The etcd key is not needed, because the value contains its
 * kind.
 */
function secretTypeOf(value: Uint8Array): string | undefined {
  return textAt(decodeValue(emptyBytes, value).object, 'type')?.slice(0, maxTypeCharacters);
}
