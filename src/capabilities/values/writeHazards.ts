/** The part of a review that finds what a write does to the rest of a Kubernetes cluster. */

import * as l10n from '@vscode/l10n';
import { bytesFromText, emptyBytes, equalBytes } from '#core/base/bytes';
import { getOrCreate } from '#core/base/collections';
import { Limiter } from '#core/base/concurrency';
import type { CallOptions } from '#core/base/keyValue';
import { type JsonObject, listAt, objectAt, objectsAt, textAt } from '#core/formats/json';
import { keyText } from '#core/keyspace/keyText';
import { hasLostLastFinalizer } from '#core/kubernetes/finalizers';
import { kindOfResource } from '#core/kubernetes/objectKinds';
import { placeOfStoredKey, type StoredPlace } from '#core/kubernetes/registryObjects';
import { addressesOfService, type ServiceAddress } from '#core/kubernetes/serviceAddresses';
import { type AddressConflict, findAddressConflicts } from '#core/restoration/addressConflicts';
import type { ReturningObject } from '#core/restoration/returningObject';
import { withCurrentStates } from '#core/writes/changePlan';
import { whatItDependsOn } from '#core/writes/objectLinks';
import { isReadByApiServer } from '#core/writes/runningApiServers';
import { namesOf, quoted } from '#report/keyInput';
import { lacksVersion, readDefinition } from './clusterObjects';
import { CompressionHazards } from './compressionHazards';
import { EncryptionHazards } from './encryptionHazards';
import { type Hazard, type HazardTarget, unlessDenied } from './hazard';
import { LossHazards } from './lossHazards';
import type { OpenedWrite } from './openedWrite';
import { breaksList, isKubernetesObject } from './shared/documentFormat';
import type { Remark } from './shared/remark';
import { VersionHazards } from './versionHazards';

const definitionsAtOnce = 8;

/** The fields at which an editor shows hazards. */
const hazardFields: Partial<Record<Hazard['code'], string>> = {
  takenAddress: 'spec',
  uncheckedAddress: 'spec',
  unknownVersion: 'apiVersion',
};

/** Keeps only what can be compared with the cluster again right before the writes are made. */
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
  private readonly losses: LossHazards;
  private readonly compression: CompressionHazards;

  constructor(private readonly target: HazardTarget) {
    this.encryption = target.origin === 'draft' ? undefined : new EncryptionHazards(target);
    this.losses = new LossHazards(target);
    this.compression = new CompressionHazards(target);
    this.builtInVersions = new VersionHazards(
      target.reader,
      async (key, value) => (await target.open(key, value)).plaintext,
    );
  }

  /**
   * Returns the hazards for the cluster as it is now.
   * @throws whatever the reader throws, except for missing permissions.
   */
  async find(options: CallOptions): Promise<readonly Remark[]> {
    const found = await Promise.all([
      this.encryption?.find(options) ?? [],
      this.losses.find(options),
      this.compression.find(options),
      this.checkVersions(),
      this.builtInVersions.find(options),
      this.checkDecoding(options),
      this.checkAddresses(options),
      this.checkParents(options),
    ]);
    const { unfinished: keys } = this;
    const finalizers: Hazard = { code: 'lastFinalizer', isBlocking: false, keys, sentence: lastFinalizerText(keys) };
    return [...found.flat(), finalizers].filter(hazard => hazard.keys.length > 0).map(toRemark);
  }

  async add(write: OpenedWrite): Promise<void> {
    const { key, value, protection, decoded, isNew, before } = write;
    const { etcdPrefixes } = this.target.reader;
    const isUnchanged = before !== undefined && equalBytes(before.value, value);
    const isLocked = protection?.kind === 'locked';
    if (!isUnchanged && !isLocked && breaksList(key, decoded, etcdPrefixes)) {
      this.undecodable.push(key);
      return;
    }
    const isObject = isLocked || isKubernetesObject(decoded);
    const place = isObject ? placeOfStoredKey(key, etcdPrefixes) : undefined;
    if (!place) {
      return;
    }
    await this.encryption?.add(write, place);
    if (isUnchanged) {
      return;
    }
    this.written.add(keyText(key));
    for (const parent of isNew ? Object.values(whatItDependsOn(place)) : []) {
      getOrCreate(this.children, keyText(parent), () => ({ key: parent, prefix: place.prefix, keys: [] })).keys.push(
        key,
      );
    }
    this.compression.add(write);
    if (!isLocked) {
      await this.addObject(write, place);
    }
  }

  private async addObject({ key, decoded, isNew, before }: OpenedWrite, place: StoredPlace): Promise<void> {
    this.addVersion(key, place, decoded.apiVersion);
    if (place.described.what !== 'customResource' && kindOfResource(place.described.resource) === decoded.kind) {
      await this.builtInVersions.add(key, decoded, before?.value);
    }
    const object = objectAt(decoded.object);
    const former = objectAt(before?.decoded.object);
    this.losses.add(key, place, object, former);
    if (decoded.kind === 'Service' && decoded.apiVersion === 'v1') {
      this.addService({ key, place, exists: !isNew, facts: addressesOfService(object) }, addressesOfService(former));
    }
    if (decoded.kind === 'CustomResourceDefinition') {
      this.addDefinition(key, object, former);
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
      { code: 'lostVersion', isBlocking: true, keys: this.losingVersions, sentence: losing },
    ];
  }

  private async checkDecoding(options: CallOptions): Promise<readonly Hazard[]> {
    const { undecodable: keys } = this;
    const { reader, origin } = this.target;
    // An application can keep its own values below `/registry`, and must be able to copy and restore them.
    const isRead =
      origin === 'edited' ||
      origin === 'draft' ||
      (await isReadByApiServer(
        reader,
        keys.map(key => ({ key })),
        options,
      ));
    const sentence = l10n.t(
      'The API server cannot decode {0}, and cannot list a resource while it has such a value. Controllers and kubectl then fail for all of its objects.',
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
      plaintextOf: async (key: Uint8Array, value: Uint8Array) => (await this.target.open(key, value)).plaintext,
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

function toRemark({ code, isBlocking, keys, sentence }: Hazard): Remark {
  const objection = code === 'undecodable' ? code : 'refused';
  const path = [hazardFields[code] ?? 'metadata'];
  return { level: isBlocking ? objection : 'warning', code, keys, path, sentence, isHazard: true };
}

function lastFinalizerText(keys: readonly Uint8Array[]): string {
  return l10n.t(
    'No finalizer is left, but {0} stays Terminating. Run kubectl delete once more to remove it.',
    namesOf(keys),
  );
}
