/** Real kubeadm nodes, each in its own namespaces. The head of nodes.sh describes them. */

import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { cachedDirectory } from '../cache';
import { findNodePrograms } from '../controlPlane/findKubernetes';
import { findEtcd } from '../etcd/findEtcd';
import { run } from '../processes';
import { repositoryRoot } from '../repositoryRoot';
import { UnavailableError } from '../unavailableError';

const script = join(repositoryRoot, 'test/support/nodes/nodes.sh');
const sizes = [1, 3] as const;

export type NodeName = 'desk' | 'cp1' | 'cp2' | 'cp3';

export interface Nodes {
  /** The folder that is /share on every node. It has this build as `etcdscope`, and etcd 3.5. */
  readonly share: string;
  /** Runs a script of bash as root, and returns its output. It stops at the first error. */
  on(node: NodeName, commands: string): Promise<string>;
  /** Cuts the power. */
  turnOff(...nodes: readonly NodeName[]): Promise<void>;
  /** Boots a cluster as kubeadm has left it, and waits until kubectl works. */
  reset(size: (typeof sizes)[number]): Promise<void>;
  stop(): Promise<void>;
}

/**
 * Returns the folder with the disks of new clusters, and builds them if the cache has none.
 * @throws {UnavailableError} if this machine cannot run nodes.
 */
export async function buildNodes(): Promise<string> {
  await run('sh', [
    '-ec',
    'unshare -m -n -p -f true; for tool in mmdebstrap cc ip go; do command -v $tool; done',
  ]).catch(cause => {
    throw new UnavailableError(
      'real nodes require Linux, root with the right to create namespaces, mmdebstrap, cc, ip and go',
      { cause },
    );
  });
  const kubernetes = await findNodePrograms();
  const { etcd, version } = await findEtcd('3.6');
  // The certificates on the disks expire, so the month is a part of the name.
  const parts = [await readFile(script), basename(kubernetes), version, new Date().toISOString().slice(0, 7)];
  const digest = createHash('sha256').update(parts.join()).digest('hex').slice(0, 12);
  return cachedDirectory(`nodes-${digest}`, async folder => {
    const variables = { K8S_BIN: kubernetes, ETCD_BIN: dirname(etcd), GOBIN: folder, CRICTL: join(folder, 'crictl') };
    const options = { environment: { ...process.env, ...variables }, isEchoed: true };
    await run('go', ['install', 'sigs.k8s.io/cri-tools/cmd/crictl@v1.34.0'], options);
    await run(script, ['build', folder], options);
    for (const size of sizes) {
      try {
        await run(script, ['start', folder, String(size)], options);
      } finally {
        await run(script, ['stop', folder]);
      }
      await run('cp', ['-a', join(folder, 'nodes'), join(folder, `disks-${size}`)]);
    }
    await rm(join(folder, 'nodes'), { recursive: true });
  });
}

/** No node runs before the first `reset`. @throws {UnavailableError} */
export async function startNodes(): Promise<Nodes> {
  const built = await buildNodes();
  const folder = await mkdtemp(join(tmpdir(), 'etcdscope-kubeadm-'));
  const share = join(folder, 'share');
  await symlink(join(built, 'base'), join(folder, 'base'));
  await fillShare(share);
  // The nodes end when the input of this shell does, which also happens if this process is killed.
  const guard = spawn('sh', ['-c', 'cat; "$0" stop "$1" && rm -rf --one-file-system "$1"', script, folder], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  const on: Nodes['on'] = (node, commands) => run(script, ['exec', folder, node, 'bash', '-ec', commands]);
  const turnOff: Nodes['turnOff'] = async (...nodes) => void (await run(script, ['stop', folder, ...nodes]));
  return {
    share,
    on,
    turnOff,
    reset: async size => {
      await turnOff();
      await rm(join(folder, 'nodes'), { recursive: true, force: true });
      await run('cp', ['-a', '--reflink=auto', join(built, `disks-${size}`), join(folder, 'nodes')]);
      await run(script, ['start', folder, String(size)]);
      await on('cp1', 'timeout 240 sh -c "until kubectl get --raw /readyz --request-timeout=5s; do sleep 2; done"');
    },
    stop: async () => {
      guard.stdin.end();
      await once(guard, 'exit');
    },
  };
}

async function fillShare(share: string): Promise<void> {
  await mkdir(share);
  const dist = join(repositoryRoot, 'dist');
  const isBundled = (path: string) =>
    !/^\/(?:tests|release|command-line)\b|\.(?:vsix|map)$/.test(path.slice(dist.length));
  await cp(dist, join(share, 'dist'), { recursive: true, filter: isBundled });
  await cp(join(repositoryRoot, 'proto'), join(share, 'proto'), { recursive: true });
  const { etcd } = await findEtcd('3.5');
  const { etcdctl, etcdutl = '' } = await findEtcd('3.6');
  for (const [name, path] of Object.entries({ node: process.execPath, etcd, etcdctl, etcdutl })) {
    await cp(path, join(share, name), { dereference: true });
  }
  await writeFile(join(share, 'etcdscope'), '#!/bin/sh\nexec /share/node /share/dist/etcdscope.mjs "$@"\n', {
    mode: 0o755,
  });
}
