/** Where etcd and etcdscope keep their files on a node. */

import type { Program } from './internal/distributions/distribution';
import type { NodeSetup } from './nodeSetup';

/** What etcdscope keeps on a node is below this folder, which only root can read. */
export const nodeFolder = '/var/lib/etcdscope';

export function findWorkFolder({ name }: NodeSetup, run: string): string {
  return `${nodeFolder}/${run}-${name
    .toLowerCase()
    .replaceAll(/[^\w.-]/g, '_')
    .slice(0, 100)}`;
}

export const nodeSnapshotFile = '"$work/snapshot.db"';

export const createWorkFolder = '(umask 077 && mkdir -p "$work/bin")';

/** Where kubeadm, and most units of etcd, keep the data. */
export const usualDataDirectory = '/var/lib/etcd';

export function findServerFolder(program: Program): string {
  return `/var/lib/rancher/${program}/server`;
}

/** A shell that changes a node holds a lock on this file. The kernel releases it when the shell ends. */
export const nodeLockFile = `${nodeFolder}/lock`;
/** The time in which the last step of a run that was killed has ended. */
export const nodeLockSeconds = 30;
