import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { makeCertificates } from '../etcd';
import { filesOfCase } from '../troubleCases';
import type { SshServer } from './sshServer';

/**
 * Gives the host the files of a kubeadm node whose member was removed. Its certificate file and a log also have a
 * private key.
 */
export async function placeTroubledNode({ root }: SshServer): Promise<void> {
  const files = await filesOfCase('case-32');
  const { server } = makeCertificates();
  const placed = {
    'etc/kubernetes/manifests/etcd.yaml': files['cp-2/etcd.yaml'],
    'etc/kubernetes/pki/etcd/server.crt': server.key + server.certificate,
    'var/log/etcd/etcd.log': server.key,
    ...Object.fromEntries(
      [0, 1, 2].map(run => [`var/log/pods/kube-system_etcd-cp-2_0a1b/etcd/${run}.log`, files[`cp-2/${run}.log`]]),
    ),
  };
  for (const [path, content = ''] of Object.entries(placed)) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), content);
  }
}
