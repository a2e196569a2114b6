import { stat } from 'node:fs/promises';
import { isAbsolute, join } from 'node:path';
import { parse } from 'yaml';
import { readRegularFile } from '../../../core/base/regularFile';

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
  const candidates: FoundConfiguration[] = [
    ...(named === undefined ? [] : [{ file: named, source: 'manifest' as const }]),
    ...usualFiles.map(file => ({ file: join(root, file), source: 'folder' as const })),
  ];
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
    const text = (await readRegularFile(join(root, manifest), maxManifestBytes)).toString('utf8');
    const pod: unknown = parse(text, { maxAliasCount: 100 });
    const file = flagOf(pod);
    return file === undefined || !isAbsolute(file) ? undefined : join(root, onHost(pod, file));
  } catch {
    // The file is missing, not readable for this user, or not YAML. There is nothing to offer.
    return undefined;
  }
}

/** Returns the value of `--flag=file` or `--flag file` in command or args. */
function flagOf(pod: unknown): string | undefined {
  for (const container of listIn(pod, 'spec', 'containers')) {
    const words = [...listIn(container, 'command'), ...listIn(container, 'args')].map(String);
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
function onHost(pod: unknown, path: string): string {
  const volumes = new Map(listIn(pod, 'spec', 'volumes').map(volume => [textIn(volume, 'name'), volume]));
  const mounts = listIn(pod, 'spec', 'containers')
    .flatMap(container => listIn(container, 'volumeMounts'))
    .flatMap(mount => {
      const inside = textIn(mount, 'mountPath')?.replace(/\/$/, '');
      const outside = textIn(field(volumes.get(textIn(mount, 'name')), 'hostPath'), 'path');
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

function field(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>)[name] : undefined;
}

function textIn(value: unknown, name: string): string | undefined {
  const found = field(value, name);
  return typeof found === 'string' ? found : undefined;
}

function listIn(value: unknown, ...path: readonly string[]): readonly unknown[] {
  const found = path.reduce(field, value);
  return Array.isArray(found) ? found : [];
}
