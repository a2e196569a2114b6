/** Reads a static Pod as the kubelet does. */
import { childOf, fieldAt, type JsonValue, listAt, numberAt, textAt } from '../formats/json';
import { readYamlDocument } from '../formats/yamlDocument';
import type { Evidence } from './evidence';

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

/** Returns the volume of the first container that has a path. */
export function findMount({ pod }: StaticPod, path: string) {
  return listAt(pod, 'spec', 'containers', 0, 'volumeMounts')
    .map(each => ({
      name: textAt(each, 'name'),
      folder: textAt(each, 'mountPath')?.replace(/\/$/, '') ?? '',
      isReadOnly: childOf(each, 'readOnly') === true,
    }))
    .filter(({ folder }) => folder !== '' && `${path}/`.startsWith(`${folder}/`))
    .sort((a, b) => b.folder.length - a.folder.length)[0];
}

/** Returns the path on the node for one in the first container; undefined if no volume of the node has it. */
export function findStaticPodHostPath(manifest: StaticPod, path: string): string | undefined {
  const mount = findMount(manifest, path);
  const volume = mount && listAt(manifest.pod, 'spec', 'volumes').find(each => textAt(each, 'name') === mount.name);
  const source = textAt(volume, 'hostPath', 'path')?.replace(/\/$/, '');
  return source && source + path.slice(mount?.folder.length);
}

/** Returns the addresses at which the kubelet decides whether to restart the only container. */
export function listProbeAddresses({ pod }: StaticPod): readonly { readonly host?: string; readonly port: number }[] {
  const [container, sidecar] = listAt(pod, 'spec', 'containers');
  return (sidecar ? [] : ['livenessProbe', 'startupProbe']).flatMap(probe => {
    const port = fieldAt(container, [probe, 'httpGet', 'port']);
    const named = listAt(container, 'ports').find(each => port !== undefined && textAt(each, 'name') === port);
    const number = typeof port === 'number' ? port : numberAt(named, 'containerPort');
    return number === undefined ? [] : { host: textAt(container, probe, 'httpGet', 'host'), port: number };
  });
}

/** Returns the memory limit of the first container as it is written, such as `512Mi`. */
export function findMemoryLimit({ pod }: StaticPod): string | undefined {
  return textAt(listAt(pod, 'spec', 'containers')[0], 'resources', 'limits', 'memory');
}
