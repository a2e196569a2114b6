/** What the prefix of a table means, and what its rows are called. */
import * as l10n from '@vscode/l10n';
import { bytesFromText, latin1FromBytes } from '#core/base/bytes';
import { kindOfResource } from '#core/kubernetes/objectKinds';
import { describeRegistryKey, type EtcdPrefixes, type RegistryKey } from '#core/kubernetes/registryPath';
import { shortenedKey } from '#report/keyInput';
import { keysText, nameText, numberText } from '#report/messageText';

/** The objects of one resource, in one namespace or in all. */
export interface ObjectsPlace {
  readonly described: RegistryKey;
  /** That of the resource, without the namespace. */
  readonly directory: Uint8Array;
  readonly namespace: string | undefined;
}

/** Returns undefined if the prefix is not the directory of a resource, or of one of its namespaces. */
export function findObjectsPlace(prefix: Uint8Array, etcdPrefixes: EtcdPrefixes): ObjectsPlace | undefined {
  const described = latin1FromBytes(prefix).endsWith('/') ? describeRegistryKey(prefix, etcdPrefixes) : undefined;
  if (!described?.resource || described.what === 'other') {
    return undefined;
  }
  // The directory of a namespace of a custom resource looks like an object without a namespace.
  const { namespace = described.what === 'customResource' ? described.name : undefined, name = namespace } = described;
  if (name !== namespace || (described.namespace !== undefined && described.name !== undefined)) {
    return undefined;
  }
  const directory = namespace === undefined ? prefix : prefix.subarray(0, -bytesFromText(`${namespace}/`).length);
  return { described, directory, namespace };
}

/** Returns `ConfigMaps` for `configmaps`. A custom resource only gets a capital letter. */
export function kindsText({ described }: ObjectsPlace): string {
  const { resource } = described;
  const kind = findKind(described) ?? resource.charAt(0).toUpperCase();
  // The plural can change the last letter of the kind.
  const stem = resource.startsWith(kind.toLowerCase()) ? kind : kind.slice(0, -1);
  return nameText(stem + resource.slice(stem.length));
}

function findKind({ resource, what }: RegistryKey): string | undefined {
  return what === 'customResource' ? undefined : kindOfResource(resource);
}

export function prefixText(prefix: Uint8Array): string {
  return prefix.length === 0 ? l10n.t('All keys') : shortenedKey(prefix);
}

/** Returns `Pods · shop`, `Nodes`, or a prefix. */
export function tableTitle(prefix: Uint8Array, etcdPrefixes: EtcdPrefixes): string {
  const place = findObjectsPlace(prefix, etcdPrefixes);
  if (!place) {
    return prefixText(prefix);
  }
  return place.namespace === undefined ? kindsText(place) : `${kindsText(place)} · ${nameText(place.namespace)}`;
}

/** Returns `13 Pods`, `1 Pod`, or `13 keys` without a place. */
export function rowsText(count: number, place: ObjectsPlace | undefined): string {
  if (!place) {
    return keysText(count);
  }
  if (count !== 1) {
    return `${numberText(count)} ${kindsText(place)}`;
  }
  const kind = findKind(place.described);
  return kind === undefined ? l10n.t('1 object') : `1 ${kind}`;
}
