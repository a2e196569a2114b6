/**
 * What a write does to the rest of a Kubernetes cluster. Save, put, restore, import, copy, move, replace and Undo all
 * ask this.
 */

import * as l10n from '@vscode/l10n';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { getOrCreate } from '#core/base/collections';
import { Limiter } from '#core/base/concurrency';
import { throwIfAborted } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import type { CallOptions } from '#core/base/keyValue';
import type { ProviderCheck } from '#core/encryption/keyCandidates';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { decodeValue } from '#core/kubernetes/decodeValue';
import { hasLostLastFinalizer } from '#core/kubernetes/finalizers';
import { isBeingDeleted, type JsonObject, listAt, objectAt, objectsAt, textAt } from '#core/kubernetes/json';
import { kindOfResource } from '#core/kubernetes/objectKinds';
import { placeOfStoredKey, type StoredPlace } from '#core/kubernetes/registryObjects';
import { addressesOfService, type ServiceAddress } from '#core/kubernetes/serviceAddresses';
import { validateInThread } from '#core/kubernetes/textThread';
import { type AddressConflict, findAddressConflicts } from '#core/writes/addressConflicts';
import { withCurrentStates } from '#core/writes/changePlan';
import { whatItDependsOn } from '#core/writes/objectLinks';
import type { ReturningObject } from '#core/writes/returningObject';
import { isReadByApiServer } from '#core/writes/runningApiServers';
import { namesOf, quoted } from '#report/keyInput';
import type { AtRest, OpenedValue } from '../../encryption/shared/atRestValues';
import { lacksVersion, readDefinition } from '../clusterObjects';
import { EncryptionHazards } from '../encryptionHazards';
import { type Hazard, unlessDenied } from '../hazard';
import { VersionHazards } from '../versionHazards';
import { breaksList } from './documentFormat';

export interface HazardTarget {
  readonly reader: KeyspaceReader;
  readonly atRest: Pick<AtRest, 'open' | 'providerCheck'>;
  /** True if the values are still to be encrypted, so that their plaintext is no hazard. */
  readonly isSealedLater?: boolean;
  readonly connectionId: string;
}

/** Its values can be encrypted. */
export interface CheckedWrite {
  readonly key: Uint8Array;
  /** Absent for a deletion, which has its own question. */
  readonly value?: Uint8Array | undefined;
  /** Absent for a new key. */
  readonly before?: { readonly value: Uint8Array } | undefined;
}

export type CheckedWrites = Iterable<CheckedWrite> | AsyncIterable<CheckedWrite>;

const maxPluginCalls = 1000;
const definitionsAtOnce = 8;

/**
 * The API server itself acts on these, and relies on their being valid: that of Kubernetes 1.34.3 crashed otherwise.
 */
const kindsOfApiServer: ReadonlySet<unknown> = new Set(['APIService', 'FlowSchema', 'PriorityLevelConfiguration']);

/**
 * Reads the values of some writes once, and keeps only what can be compared with the cluster again right before they
 * are made.
 */
export class WriteHazards {
  private readonly written = new Set<string>();
  /** The custom resources, by their definition and version. */
  private readonly versions = new Map<
    string,
    { readonly definition: string; readonly apiVersion: string | undefined; readonly keys: Uint8Array[] }
  >();
  /** The group and the versions of the written definitions, by their keys. */
  private readonly definitions = new Map<string, JsonObject>();
  private readonly losingVersions: Uint8Array[] = [];
  private readonly undecodable: Uint8Array[] = [];
  private readonly compressed: Uint8Array[] = [];
  private readonly invalid: Uint8Array[] = [];
  private readonly services: ReturningObject<readonly ServiceAddress[]>[] = [];
  private readonly children = new Map<
    string,
    { readonly key: Uint8Array; readonly prefix: string; readonly keys: Uint8Array[] }
  >();
  /** The first written Service with each address, and the later ones. */
  private readonly holders = new Map<string, Uint8Array>();
  private readonly duplicates: AddressConflict[] = [];
  private readonly unfinished: Uint8Array[] = [];
  private readonly encryption: EncryptionHazards | undefined;
  private readonly builtInVersions: VersionHazards;
  private readonly budget = { pluginCalls: maxPluginCalls };

  private constructor(
    private readonly target: HazardTarget,
    hasProvider: ProviderCheck | undefined,
  ) {
    this.encryption = target.isSealedLater
      ? undefined
      : new EncryptionHazards(target.reader, hasProvider, (key, value) => this.open(key, value));
    this.builtInVersions = new VersionHazards(
      target.reader,
      async (key, value) => (await this.open(key, value)).plaintext,
    );
  }

  /** @throws EtcdscopeError `cancelled`, and whatever reading the writes throws. */
  static async read(target: HazardTarget, writes: CheckedWrites, { signal }: CallOptions = {}): Promise<WriteHazards> {
    const { atRest, connectionId, isSealedLater } = target;
    const hasProvider = isSealedLater ? undefined : await atRest.providerCheck?.(connectionId);
    const hazards = new WriteHazards(target, hasProvider);
    for await (const write of writes) {
      throwIfAborted(signal);
      await yieldIfDue();
      await hazards.add(write);
    }
    return hazards;
  }

  /**
   * Returns the hazards for the cluster as it is now.
   * @throws whatever the reader throws, except for missing permissions.
   */
  async find(options: CallOptions = {}): Promise<readonly Hazard[]> {
    const found = await Promise.all([
      this.encryption?.find() ?? [],
      this.checkVersions(),
      this.builtInVersions.find(options),
      this.checkDecoding(options),
      this.checkAddresses(options),
      this.checkParents(options),
    ]);
    const { unfinished: keys } = this;
    const finalizers: Hazard = { code: 'lastFinalizer', isBlocking: false, keys, sentence: lastFinalizerText(keys) };
    const invalid: Hazard = {
      code: 'invalid',
      isBlocking: true,
      keys: this.invalid,
      sentence: invalidText(this.invalid),
    };
    const compressed: Hazard = {
      code: 'compressed',
      isBlocking: false,
      keys: this.compressed,
      sentence: compressedText(this.compressed),
    };
    return [...found.flat(), invalid, compressed, finalizers].filter(hazard => hazard.keys.length > 0);
  }

  private async add({ key, value, before }: CheckedWrite): Promise<void> {
    const { etcdPrefixes } = this.target.reader;
    const place = value && placeOfStoredKey(key, etcdPrefixes);
    if (!value || !place) {
      return;
    }
    this.written.add(keyText(key));
    for (const parent of before ? [] : Object.values(whatItDependsOn(place))) {
      getOrCreate(this.children, keyText(parent), () => ({ key: parent, prefix: place.prefix, keys: [] })).keys.push(
        key,
      );
    }
    const { plaintext, protection } = await this.open(key, value);
    this.encryption?.add({ key, value }, place, protection);
    if (protection?.kind === 'locked') {
      return;
    }
    const decoded = decodeValue(key, plaintext);
    if (decoded.format === 'kubernetes-compressed') {
      this.compressed.push(key);
      return;
    }
    if (breaksList(key, decoded, etcdPrefixes)) {
      this.undecodable.push(key);
      return;
    }
    this.addVersion(key, place, decoded.apiVersion);
    if (place.described.what !== 'customResource' && kindOfResource(place.described.resource) === decoded.kind) {
      await this.builtInVersions.add(key, decoded, before?.value);
    }
    const object = objectAt(decoded.object);
    const isService = decoded.kind === 'Service' && decoded.apiVersion === 'v1';
    const isDefinition = decoded.kind === 'CustomResourceDefinition';
    const mustBeValid = place.described.what !== 'customResource' && kindsOfApiServer.has(decoded.kind);
    const needsFormer = before && (isService || isDefinition || mustBeValid || isBeingDeleted(decoded.object));
    const former = needsFormer ? objectAt(decodeValue(key, (await this.open(key, before.value)).plaintext).object) : {};
    if (isService) {
      this.addService(
        { key, place, exists: before !== undefined, facts: addressesOfService(object) },
        addressesOfService(former),
      );
    }
    if (isDefinition) {
      this.addDefinition(key, object, former);
    }
    if (mustBeValid && (await isInvalid(object, before && former))) {
      this.invalid.push(key);
    }
    if (hasLostLastFinalizer(former, object)) {
      this.unfinished.push(key);
    }
  }

  /** Only new addresses are checked, so that a Service that already shares one can still be changed. */
  private addService(service: ReturningObject<readonly ServiceAddress[]>, held: readonly ServiceAddress[]): void {
    const { key, place, facts } = service;
    const added = facts.filter(({ text }) => !held.some(each => each.text === text));
    this.services.push({ ...service, facts: added });
    for (const address of added.length > 0 ? facts : []) {
      const holder = getOrCreate(this.holders, `${place.prefix} ${address.text}`, () => key);
      if (holder !== key) {
        this.duplicates.push(
          added.includes(address) ? { key, address, holder } : { key: holder, address, holder: key },
        );
      }
    }
  }

  private open(key: Uint8Array, value: Uint8Array): Promise<OpenedValue> {
    const { atRest, connectionId } = this.target;
    return atRest.open({ connectionId, key }, value, { budget: this.budget });
  }

  private addDefinition(key: Uint8Array, object: JsonObject, former: JsonObject): void {
    const versions = objectsAt(object, 'spec', 'versions').map(({ name = '' }) => ({ name }));
    this.definitions.set(keyText(key), { spec: { group: textAt(object, 'spec', 'group') ?? null, versions } });
    if (listAt(former, 'status', 'storedVersions').some(stored => !versions.some(({ name }) => name === stored))) {
      this.losingVersions.push(key);
    }
  }

  private addVersion(key: Uint8Array, place: StoredPlace, apiVersion: string | undefined): void {
    const definition = keyText(whatItDependsOn(place).definition ?? emptyBytes);
    if (definition !== '') {
      getOrCreate(this.versions, `${definition} ${apiVersion}`, () => ({ definition, apiVersion, keys: [] })).keys.push(
        key,
      );
    }
  }

  private async checkVersions(): Promise<readonly Hazard[]> {
    const limiter = new Limiter(definitionsAtOnce);
    const checks = [...this.versions.values()].map(async ({ definition, apiVersion, keys }) => {
      const object = { connectionId: this.target.connectionId, key: keys[0] as Uint8Array };
      const defined =
        this.definitions.get(definition) ?? (await limiter.run(() => readDefinition(this.target, object)));
      return lacksVersion(defined, apiVersion) ? keys : [];
    });
    const keys = (await Promise.all(checks)).flat();
    const sentence = l10n.t(
      'The definition of {0} does not have its apiVersion, so the API server could no longer list the resource. Add that version to the definition first.',
      namesOf(keys),
    );
    const losing = l10n.t(
      '{0} would lose a version in which objects can still be stored, so the API server could no longer list them. Migrate them, and remove the version from status.storedVersions first.',
      namesOf(this.losingVersions),
    );
    return [
      { code: 'undecodable', isBlocking: true, keys, sentence },
      { code: 'undecodable', isBlocking: true, keys: this.losingVersions, sentence: losing },
    ];
  }

  private async checkDecoding(options: CallOptions): Promise<readonly Hazard[]> {
    const { undecodable: keys } = this;
    const isRead = await isReadByApiServer(
      this.target.reader,
      keys.map(key => ({ key })),
      options,
    );
    const sentence = l10n.t(
      'The API server cannot decode {0}, and cannot list a resource while it has such a value.',
      namesOf(keys),
    );
    return isRead ? [{ code: 'undecodable', isBlocking: true, keys, sentence }] : [];
  }

  /**
   * Deleting either of two Services with the same address releases it for a third one (seen with Kubernetes 1.34.3).
   */
  private async checkAddresses(options: CallOptions): Promise<readonly Hazard[]> {
    const { reader } = this.target;
    const codec = {
      plaintextOf: async (key: Uint8Array, value: Uint8Array) => (await this.open(key, value)).plaintext,
    };
    const changed = this.services.filter(({ facts }) => facts.length > 0);
    const keys = changed.map(({ key }) => key);
    const { conflicts: withStored = [], isComplete = false } =
      (await unlessDenied(findAddressConflicts({ reader, codec }, changed, new Set(keys.map(keyText)), options))) ?? {};
    const conflicts = [...withStored, ...this.duplicates];
    const [first] = conflicts;
    if (first) {
      const taken = [...new Set(conflicts.map(({ key }) => key))];
      const names = { keys: namesOf(taken), address: first.address.text, holder: quoted(first.holder) };
      const sentence = l10n.t(
        'Another Service has an address or a node port of {keys}: {holder} has {address}. To get a free one, create the Service with kubectl, without clusterIP and nodePort.',
        names,
      );
      return [{ code: 'takenAddress', isBlocking: true, keys: taken, sentence }];
    }
    const sentence = l10n.t(
      'Not all Services could be read, so another one can have an address of {0}.',
      namesOf(keys),
    );
    return isComplete ? [] : [{ code: 'uncheckedAddress', isBlocking: false, keys, sentence }];
  }

  private async checkParents({ signal }: CallOptions): Promise<readonly Hazard[]> {
    const parents = [...this.children.values()].filter(({ key }) => !this.written.has(keyText(key)));
    // Each API server creates this namespace. Without it, the namespaces are elsewhere, as for Events or the objects of
    // OpenShift.
    const landmark = (prefix: string) => ({ key: bytesFromText(`${prefix}/namespaces/kube-system`) });
    const wanted = [...parents, ...Array.from(new Set(parents.map(({ prefix }) => prefix)), landmark)];
    const readExisting = async () => {
      const existing = new Set<string>();
      for await (const [{ key }, state] of withCurrentStates(this.target.reader, wanted, { signal, keysOnly: true })) {
        if (state) {
          existing.add(keyText(key));
        }
      }
      return existing;
    };
    const existing = await unlessDenied(readExisting());
    const missing = parents.filter(
      ({ key, prefix }) => existing?.has(keyText(landmark(prefix).key)) && !existing.has(keyText(key)),
    );
    const keys = [...new Set(missing.flatMap(parent => parent.keys))];
    const names = { keys: namesOf(keys), parents: namesOf(missing.map(({ key }) => key)) };
    const sentence = l10n.t(
      'The namespace or the definition of {keys} does not exist. Create or restore it first: {parents}.',
      names,
    );
    return [{ code: 'missingParent', isBlocking: true, keys, sentence }];
  }
}

async function isInvalid(object: JsonObject, stored: JsonObject | undefined): Promise<boolean> {
  const { refusals } = await validateInThread(object, stored);
  return refusals.length > 0;
}

function compressedText(keys: readonly Uint8Array[]): string {
  return l10n.t(
    'An API server has compressed {0}. etcdscope cannot read that format yet, so it copies the bytes without checking them. Only an API server that supports compressed storage can read them.',
    namesOf(keys),
  );
}

function invalidText(keys: readonly Uint8Array[]): string {
  return l10n.t(
    'The API server would refuse {0}. It acts on such objects itself, and can crash on one that is not valid. Apply it with kubectl instead.',
    namesOf(keys),
  );
}

function lastFinalizerText(keys: readonly Uint8Array[]): string {
  return l10n.t(
    'No finalizer is left, but {0} stays Terminating. Run kubectl delete once more to remove it.',
    namesOf(keys),
  );
}
