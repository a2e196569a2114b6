/**
 * Finds ready-made programs of Kubernetes, or fetches them into the cache. Compiling them would take a quarter of an
 * hour.
 */
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { cachedDirectory } from '../cache';
import { run } from '../processes';
import { UnavailableError } from '../unavailableError';
import { buildKubernetes } from './buildKubernetes';

const version = '1.34.3';
const programs = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;

export type KubernetesProgram = (typeof programs)[number];

/** The releases whose API servers the tests run. The controllers and the scheduler are always those of the older one. */
export type KubernetesRelease = '1.34' | '1.38';

/** The release of the API server where a test asks for none. `ETCDSCOPE_KUBERNETES` chooses it for a whole suite. */
export const releaseUnderTest: KubernetesRelease = process.env.ETCDSCOPE_KUBERNETES === '1.38' ? '1.38' : '1.34';

/** @throws {UnavailableError} */
export async function findApiServer(release: KubernetesRelease = releaseUnderTest): Promise<string> {
  const folder = release === '1.34' ? await findKubernetes() : await buildKubernetes(release);
  return join(folder, 'kube-apiserver');
}

/** @throws {UnavailableError} */
export async function findKubectl(release: KubernetesRelease = releaseUnderTest): Promise<string> {
  const folder = release === '1.34' ? await findNodePrograms() : await buildKubernetes(release);
  return join(folder, 'kubectl');
}

/**
 * Returns the folder with the programs of a control plane: `KUBERNETES_BIN`, or conda-forge's package
 * `kubernetes-server`.
 * @throws {UnavailableError} if they cannot be fetched.
 */
export async function findKubernetes(): Promise<string> {
  return (
    process.env.KUBERNETES_BIN ||
    (await cachedDirectory(`kubernetes-${version}`, folder => fetchPrograms(folder, ['server'], programs)))
  );
}

/** As {@link findKubernetes}, with the programs that set up and run a node. */
export function findNodePrograms(): Promise<string> {
  return cachedDirectory(`kubernetes-node-${version}`, folder =>
    fetchPrograms(folder, ['server', 'client', 'node'], [...programs, 'kubeadm', 'kubectl', 'kubelet']),
  );
}

async function fetchPrograms(folder: string, parts: readonly string[], wanted: readonly string[]): Promise<void> {
  const prefix = join(folder, 'environment');
  const packages = join(folder, 'packages');
  const args = [
    'create',
    '--yes',
    '--prefix',
    prefix,
    '--channel',
    'conda-forge',
    ...parts.map(part => `kubernetes-${part}=${version}`),
  ];
  try {
    await run('micromamba', args, { environment: { ...process.env, CONDA_PKGS_DIRS: packages }, isEchoed: true });
  } catch (cause) {
    const advice = 'install micromamba, or set KUBERNETES_BIN to the folder of kube-apiserver';
    throw new UnavailableError(`Kubernetes ${version} could not be fetched from conda-forge: ${advice}`, { cause });
  }
  for (const program of wanted) {
    await rename(join(prefix, 'bin', program), join(folder, program));
  }
  await rm(prefix, { recursive: true });
  await rm(packages, { recursive: true, force: true });
}
