/** Reads a static Pod as the kubelet does. */

import { type JsonValue, listAt, textAt } from '../../kubernetes/json';
import { readYamlDocument } from '../../kubernetes/parseStoredYaml';
import type { Evidence } from '../evidence';

export interface StaticPod {
  /** Absent if the file is not valid. */
  readonly pod?: JsonValue;
  /** The line at which it stops being valid YAML. */
  readonly syntaxError?: Evidence;
}

/** Characters. A manifest of kubeadm has 2,500, and parsing takes long. */
export const maxManifest = 32 * 1024;

export function readManifest(file: string, text: string): StaticPod {
  // The probe hides values line by line, which breaks a list or a map in brackets that spans lines.
  if (text.length > maxManifest || /[[{]$/m.test(text)) {
    return {};
  }
  try {
    const { document } = readYamlDocument(text, { uniqueKeys: false }) ?? {};
    const [error] = document?.errors ?? [];
    if (!error) {
      return { pod: document?.toJS({ maxAliasCount: 0 }) };
    }
    const line = text.slice(0, error.pos[0]).split('\n').length;
    return { syntaxError: { file, line, text: text.split('\n')[line - 1]?.trim() ?? '', time: 0 } };
  } catch {
    // The kubelet accepts aliases and deep nesting, so they are no error.
    return {};
  }
}

/** Returns the path on the node for one in the first container; undefined if no volume of the node has it. */
export function findHostPath({ pod }: StaticPod, path: string): string | undefined {
  const [container] = listAt(pod, 'spec', 'containers');
  const [mount] = listAt(container, 'volumeMounts')
    .map(each => ({ name: textAt(each, 'name'), folder: textAt(each, 'mountPath')?.replace(/\/$/, '') ?? '' }))
    .filter(({ folder }) => folder !== '' && `${path}/`.startsWith(`${folder}/`))
    .sort((a, b) => b.folder.length - a.folder.length);
  const volume = mount && listAt(pod, 'spec', 'volumes').find(each => textAt(each, 'name') === mount.name);
  const source = textAt(volume, 'hostPath', 'path')?.replace(/\/$/, '');
  return source && source + path.slice(mount?.folder.length);
}
