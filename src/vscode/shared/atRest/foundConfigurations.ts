import { stat } from 'node:fs/promises';
import { isAbsolute, join } from 'node:path';
import { parse } from 'yaml';
import { presentItems } from '#core/base/collections';
import { readTextFile } from '#core/base/textFile';
import { type JsonValue, listAt, textAt } from '#core/formats/json';

export interface FoundConfiguration {
  readonly file: string;
  /** `manifest` if the API server's static pod names the file, `folder` if it is in one of the usual locations. */
  readonly source: 'manifest' | 'folder';
}

/**
 * The API server's static pod with kubeadm, and the locations from Kubernetes' own instructions (kubernetes.io,
 * "Encrypting Confidential Data at Rest").
 */
const manifest = 'etc/kubernetes/manifests/kube-apiserver.yaml';
const usualFiles = [
  'etc/kubernetes/enc/enc.yaml',
  'etc/kubernetes/enc/encryption-config.yaml',
  'etc/kubernetes/enc/encryption.yaml',
  'etc/kubernetes/encryption-config.yaml',
  'etc/kubernetes/pki/encryption-config.yaml',
  // k3s and RKE2 (docs.k3s.io, "Secrets Encryption").
  'var/lib/rancher/k3s/server/cred/encryption-config.json',
  'var/lib/rancher/rke2/server/cred/encryption-config.json',
];

const flag = '--encryption-provider-config';

/** Maximum size in bytes. A static pod has a few thousand. */
const maxManifestBytes = 256 * 1024;

/**
 * Finds files on this machine from which an API server reads its EncryptionConfiguration. Never throws: files that
 * cannot be read are omitted. Only checks that the configurations exist, without reading them.
 */
export async function findConfigurations(root = '/'): Promise<readonly FoundConfiguration[]> {
  const named = await fileNamedByManifest(root);
  const candidates: FoundConfiguration[] = presentItems([
    named !== undefined && { file: named, source: 'manifest' as const },
    ...usualFiles.map(file => ({ file: join(root, file), source: 'folder' as const })),
  ]);
  const found: FoundConfiguration[] = [];
  for (const candidate of candidates) {
    if (!found.some(({ file }) => file === candidate.file) && (await isFile(candidate.file))) {
      found.push(candidate);
    }
  }
  return found;
}

/** Returns the path that the API server's static pod names, translated from the pod's mount to the host. */
async function fileNamedByManifest(root: string): Promise<string | undefined> {
  try {
    const text = await readTextFile(join(root, manifest), maxManifestBytes);
    const pod: JsonValue = parse(text, { maxAliasCount: 100 });
    const file = flagOf(pod);
    return file === undefined || !isAbsolute(file) ? undefined : join(root, onHost(pod, file));
  } catch {
    // The file is missing, not readable for this user, or not YAML. There is nothing to offer.
    return undefined;
  }
}

/** Returns the value of `--flag=file` or `--flag file` in command or args. */
function flagOf(pod: JsonValue): string | undefined {
  for (const container of listAt(pod, 'spec', 'containers')) {
    const words = [...listAt(container, 'command'), ...listAt(container, 'args')].map(String);
    for (const [index, word] of words.entries()) {
      if (word.startsWith(`${flag}=`)) {
        return word.slice(flag.length + 1);
      }
      if (word === flag) {
        return words[index + 1];
      }
    }
  }
  return undefined;
}

/** Translates a path of the container to the host, by the longest hostPath mount above it. */
function onHost(pod: JsonValue, path: string): string {
  const volumes = new Map(listAt(pod, 'spec', 'volumes').map(volume => [textAt(volume, 'name'), volume]));
  const mounts = listAt(pod, 'spec', 'containers')
    .flatMap(container => listAt(container, 'volumeMounts'))
    .flatMap(mount => {
      const inside = textAt(mount, 'mountPath')?.replace(/\/$/, '');
      const outside = textAt(volumes.get(textAt(mount, 'name')), 'hostPath', 'path');
      return inside !== undefined && outside !== undefined ? [{ inside, outside }] : [];
    })
    .filter(({ inside }) => path === inside || path.startsWith(`${inside}/`))
    .sort((a, b) => b.inside.length - a.inside.length);
  const [mount] = mounts;
  return mount ? mount.outside + path.slice(mount.inside.length) : path;
}

async function isFile(path: string): Promise<boolean> {
  try {
    return (await stat(path)).isFile();
  } catch {
    return false;
  }
}
