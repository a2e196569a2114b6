import { getOrCreate } from '../../base/collections';
import { EtcdscopeError } from '../../base/errors';
import type { DecodedValue } from '../decodedValue';
import { objectAt, textAt } from '../json';
import { writeYaml } from '../render/writeYaml';
import { isHelmConfigMap } from '../secrets/secretContent';
import { addressNotes } from './cleanedFields';
import { type Manifest, madeNamespaces, manifestOf, type OmissionReason } from './manifestOf';
import { placeOfKind } from './manifestOrder';

/** The maximum number of characters of all manifests together. A cluster with 50,000 objects has about 100 million. */
const maxCharacters = 256 * 1024 * 1024;

/**
 * The maximum size of all annotations of an object, in bytes (k8s.io/apimachinery, pkg/api/validation,
 * TotalAnnotationSizeLimitB). `kubectl apply` writes the whole manifest into one, unless the server merges.
 */
const maxAnnotations = 256 * 1024;

const placeOfSecrets = placeOfKind('v1', 'Secret');

/** Collects manifests, and returns them in the order in which they must be applied. */
export class ManifestList {
  /** The documents by the place of their kind, each in the order in which it was added. */
  private readonly documents = new Map<number, string[]>();
  private readonly omissions = new Map<OmissionReason, number>();
  /** The namespaces of the objects, and those that are in the list themselves. */
  private readonly used = new Set<string>();
  private readonly defined = new Set<string>();
  private readonly claimed = new Set<string>();
  private readonly readdressed: string[] = [];
  private characters = 0;
  private added = 0;
  private hasDefinitions = false;
  private hasLarge = false;

  /** The number of manifests. */
  get count(): number {
    return this.added;
  }

  /** The number of Secrets among them, with the ConfigMaps that contain a Helm release. */
  get secrets(): number {
    return this.documents.get(placeOfSecrets)?.length ?? 0;
  }

  /** The number of values that have no manifest, by the reason. */
  get omitted(): ReadonlyMap<OmissionReason, number> {
    return this.omissions;
  }

  /** True if there are definitions of custom resources: kubectl knows these kinds only when it is run again. */
  get definesKinds(): boolean {
    return this.hasDefinitions;
  }

  /** True if an object is too large for the annotation that `kubectl apply` adds without `--server-side`. */
  get isLarge(): boolean {
    return this.hasLarge;
  }

  /**
   * The names of the namespaces that objects of the list need, but that are not in it, and that not every cluster has.
   */
  get namespaces(): readonly string[] {
    return [...this.used].filter(name => !this.defined.has(name) && !madeNamespaces.has(name)).sort();
  }

  /** The names of the volumes that claims of the list were bound to. */
  get volumes(): readonly string[] {
    return [...this.claimed];
  }

  /** The names of the Services for which Kubernetes chooses a new cluster IP or new node ports. */
  get servicesWithNewAddresses(): readonly string[] {
    return this.readdressed;
  }

  /** @throws EtcdscopeError `message.tooLarge` if all manifests together would be too large for one file. */
  add(key: Uint8Array, value: DecodedValue): void {
    const manifest = manifestOf(key, value);
    if ('omitted' in manifest) {
      this.omit(manifest.omitted, 1);
      return;
    }
    const document = documentOf(manifest);
    this.characters += document.length;
    if (this.characters > maxCharacters) {
      throw new EtcdscopeError('message.tooLarge', { limit: maxCharacters });
    }
    const place = isHelmConfigMap(value.object) ? placeOfSecrets : placeOfKind(manifest.apiVersion, manifest.kind);
    getOrCreate(this.documents, place, () => []).push(document);
    const { name, namespace } = objectAt(manifest.object, 'metadata');
    if (manifest.kind === 'Namespace' && typeof name === 'string') {
      this.defined.add(name);
    } else if (typeof namespace === 'string') {
      this.used.add(namespace);
    }
    const volume = manifest.kind === 'PersistentVolumeClaim' && textAt(manifest.object, 'spec', 'volumeName');
    if (volume) {
      this.claimed.add(volume);
    }
    if (
      manifest.kind === 'Service' &&
      manifest.apiVersion === 'v1' &&
      addressNotes(objectAt(value.object), manifest.object).length > 0
    ) {
      this.readdressed.push(String(name));
    }
    this.added++;
    this.hasLarge ||= document.length > maxAnnotations;
    this.hasDefinitions ||= manifest.kind === 'CustomResourceDefinition';
  }

  /** Counts objects that have no manifest. */
  omit(reason: OmissionReason, count: number): void {
    if (count > 0) {
      this.omissions.set(reason, (this.omissions.get(reason) ?? 0) + count);
    }
  }

  /** Returns the manifests as one YAML stream. Each begins with `---`. */
  text({ withoutSecrets = false } = {}): string {
    return [...this.documents]
      .filter(([place]) => !withoutSecrets || place !== placeOfSecrets)
      .sort(([one], [other]) => one - other)
      .flatMap(([, documents]) => documents)
      .join('');
  }
}

function documentOf({ object, notes }: Manifest): string {
  return `---\n${notes.map(note => `# ${note}\n`).join('')}${writeYaml(object)}`;
}
