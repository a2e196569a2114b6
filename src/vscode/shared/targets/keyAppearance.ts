import type { ObjectDetails } from '#capabilities/keys/shared/objectDetails';
import { textFromBytes } from '#core/base/bytes';
import {
  describeRegistryKey,
  type EtcdPrefixes,
  type ObjectClass,
  registryDirectoryName,
} from '#core/kubernetes/registryPath';

/** How a tree item shows the meaning of its key in Kubernetes. Icons are names of codicons. */
export interface KeyAppearance {
  readonly icon: string;
  /** A name from Kubernetes, never a sentence; absent if the key itself shows it, or if nothing is known. */
  readonly note?: string;
  /** The id of a theme color, for icons that show more than the type of the key. */
  readonly color?: string;
}

const iconsOfKeys: Readonly<Record<ObjectClass, string>> = {
  pod: 'package',
  workload: 'layers',
  job: 'run-all',
  secret: 'key',
  configMap: 'settings',
  service: 'globe',
  node: 'server',
  namespace: 'symbol-namespace',
  storage: 'archive',
  access: 'shield',
  event: 'bell',
  lease: 'watch',
  policy: 'law',
  definition: 'symbol-structure',
  customResource: 'extensions',
  other: 'symbol-object',
};

/** The icon of keys outside of Kubernetes, whose type is unknown. */
const iconOfAnyKey = 'symbol-key';

/**
 * The icon of a directory. Not `folder`: if an item has a `resourceUri`, as marked items do, VS Code replaces that icon
 * with the one of the file icon theme, and the default theme has none.
 */
const iconOfDirectory = 'file-directory';

/**
 * Returns the icon and note of a directory. That of a resource has the icon of its objects. The note is the name that
 * kubectl uses, such as "nodes" for `minions`.
 */
export function appearanceOfDirectory(prefix: Uint8Array, etcdPrefixes: EtcdPrefixes): KeyAppearance {
  const described = describeRegistryKey(prefix, etcdPrefixes);
  const isResource = described?.resource && described.namespace === undefined && described.name === undefined;
  const note = registryDirectoryName(prefix, etcdPrefixes);
  return {
    icon: isResource && described.what !== 'other' ? iconsOfKeys[described.what] : iconOfDirectory,
    ...(note !== undefined && { note }),
  };
}

/** Returns the icon of a directory that is named after its resource, whichever namespace it is for. */
export function appearanceOfResource(prefix: Uint8Array, etcdPrefixes: EtcdPrefixes): KeyAppearance {
  return { icon: iconsOfKeys[describeRegistryKey(prefix, etcdPrefixes)?.what ?? 'other'] };
}

/**
 * Returns the icon and note of a key. The note contains the resource and namespace: "secrets · kube-system". After the
 * value was read, a lock means that it is encrypted, and an open lock means that a Secret is not.
 */
export function appearanceOfKey(key: Uint8Array, etcdPrefixes: EtcdPrefixes, details?: ObjectDetails): KeyAppearance {
  // A key that ends with a slash is not an object, even under a registry prefix.
  const described = textFromBytes(key)?.endsWith('/') ? undefined : describeRegistryKey(key, etcdPrefixes);
  if (described?.name === undefined) {
    return { icon: details?.hasLease ? iconsOfKeys.lease : iconOfAnyKey };
  }
  const { resource, group, namespace, what } = described;
  const resourceName = group === undefined ? resource : `${resource}.${group}`;
  const note = namespace === undefined ? resourceName : `${resourceName} · ${namespace}`;
  if (details?.isCorrupted) {
    return { icon: 'warning', note, color: 'list.errorForeground' };
  }
  if (details?.health === 'bad' || details?.health === 'warning') {
    return {
      icon: iconsOfKeys[what],
      note,
      color: details.health === 'bad' ? 'list.errorForeground' : 'list.warningForeground',
    };
  }
  if (details?.encryptedBy !== undefined) {
    return { icon: 'lock', note, color: 'descriptionForeground' };
  }
  return details?.isPlaintextSecret
    ? { icon: 'unlock', note, color: 'list.errorForeground' }
    : { icon: iconsOfKeys[what], note };
}
