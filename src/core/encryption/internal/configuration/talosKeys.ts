/**
 * Reads the keys in the files of Talos. Source: siderolabs/talos v1.3 to v1.15,
 * internal/app/machined/pkg/controllers/k8s/internal/k8stemplates/apiserver.go, and in pkg/machinery/config the files
 * generate/kubernetes.go, generate/secrets/secrets.go and types/k8s/etcd_encryption.go.
 */
import { isMap, isScalar, type YAMLMap } from 'yaml';
import { type EncryptionConfiguration, EncryptionKey, type EncryptionProvider } from '../../encryptionConfiguration';
import { localProviders } from '../../localProviders';
import type { ConfigurationProblems, NodeReader } from './configurationNode';
import { ConfigurationReader } from './configurationReader';
import { readEntries } from './readEntries';
import { readSecret } from './readProviders';

/** In the order in which Talos writes the providers: the first one that has a secret encrypts. */
const talosKeys = [
  { field: 'secretboxencryptionsecret', kind: 'secretbox', name: 'key2' },
  { field: 'aescbcencryptionsecret', kind: 'aescbc', name: 'key1' },
] as const;

/** Returns true for the main document of a machine configuration. */
export function isMachineConfiguration(map: YAMLMap): boolean {
  return map.get('version') === 'v1alpha1' && map.has('machine');
}

/**
 * Returns the configuration that Talos makes of a document; undefined if the document has no keys of Talos.
 * @throws {ConfigurationError}
 */
export function readTalosKeys(
  map: YAMLMap,
  nodes: () => NodeReader,
  problems: ConfigurationProblems,
): EncryptionConfiguration | undefined {
  // Since 1.14, a machine configuration can have a whole EncryptionConfiguration.
  if (map.get('kind') === 'KubeEtcdEncryptionConfig' && map.has('config')) {
    return readEntries(nodes().readWhole(map.get('config', true)), problems, false);
  }
  const ofMachine = readProviders(findField(map, 'cluster'), nodes, problems);
  if (ofMachine.length > 0) {
    return { entries: [{ resources: ['secrets'], providers: [...ofMachine, { kind: 'identity' }] }] };
  }
  // What Talos generates from a bundle has no `identity` since 1.14, so plaintext must not count as readable.
  const ofBundle = readProviders(findField(map, 'secrets'), nodes, problems);
  return ofBundle.length > 0 ? { entries: [{ resources: ['secrets'], providers: ofBundle }] } : undefined;
}

function readProviders(
  section: unknown,
  nodes: () => NodeReader,
  problems: ConfigurationProblems,
): readonly EncryptionProvider[] {
  const providers = talosKeys.flatMap(({ field, kind, name }): EncryptionProvider[] => {
    const value = isMap(section) ? findField(section, field) : undefined;
    if (value === undefined) {
      return [];
    }
    const node = nodes().readWhole(value);
    const reader = new ConfigurationReader(problems);
    // Talos ignores an empty secret.
    const secret = reader.text(node) ? readSecret(reader, node, node, localProviders[kind].keyLengths) : undefined;
    return secret ? [{ kind, keys: [new EncryptionKey(name, secret)] }] : [];
  });
  problems.throwIfAny();
  return providers;
}

/** The machine configuration, the bundle in YAML and the bundle in JSON each capitalize the same names differently. */
function findField(map: YAMLMap, name: string): unknown {
  return map.items.find(({ key }) => isScalar(key) && key.source?.toLowerCase() === name)?.value ?? undefined;
}
