/** How to copy the write-ahead log from the node of a member. */

import { bytesFromText } from '../../../core/base/bytes';
import { type CallOptions, prefixRange } from '../../../core/base/keyValue';
import type { EtcdStore } from '../../../core/etcd';
import { collectMembers } from '../../../core/health/members/collectMembers';
import { shellWord } from '../../../report/etcdctlCommand';

/** What etcd runs in. Each has its own data directory. */
type EtcdHome = 'kubeadm' | 'openShift' | 'k3s' | 'rke2' | 'other';

export interface LogCopy {
  /** Packs the log on the node, and writes the archive to this machine. */
  readonly command: string;
  /**
   * Milliseconds that the log reaches back at the average rate of writes. Absent if the members do not report it, or have not filled a
   * log since they started: a few minutes say nothing about the hours before.
   */
  readonly reach?: number;
}

/** Keys that only one of them has. */
const traces: readonly (readonly [EtcdHome, string])[] = [
  ['openShift', '/kubernetes.io/'],
  ['rke2', '/registry/helm.cattle.io/helmcharts/kube-system/rke2'],
  ['k3s', '/registry/k3s.cattle.io/'],
  ['kubeadm', '/registry/configmaps/kube-system/kubeadm-config'],
];

const directories: Readonly<Record<EtcdHome, string>> = {
  kubeadm: '/var/lib/etcd',
  openShift: '/var/lib/etcd',
  k3s: '/var/lib/rancher/k3s/server/db/etcd',
  rke2: '/var/lib/rancher/rke2/server/db/etcd',
  other: 'DATA_DIRECTORY',
};

/** The bytes that a log has at least: etcd keeps five files of 64 MB (`--max-wals`), of which the last is not full. */
const keptBytes = 4 * 64_000_000;

/** @param host The host of ssh, if the connection has one. Defaults to the name of a member. */
export async function describeLogCopy(store: EtcdStore, options: CallOptions = {}, host?: string): Promise<LogCopy> {
  const ranges = traces.map(([, prefix]) => ({ ...prefixRange(bytesFromText(prefix)), countOnly: true }));
  const counts = await store.ranges(ranges, options).catch(() => []);
  const home = traces[counts.findIndex(({ count }) => count > 0)]?.[0] ?? 'other';
  const { members } = await collectMembers(store, options);
  const rates = members.flatMap(({ metrics: { value } }) =>
    value?.walWritten !== undefined &&
    value.walWritten >= keptBytes &&
    value.startedAt !== undefined &&
    value.readAt > value.startedAt
      ? [value.walWritten / (value.readAt - value.startedAt)]
      : [],
  );
  const name = members.find(member => member.name)?.name;
  return { command: copyCommand(home, name, host), ...(rates.length > 0 && { reach: keptBytes / Math.max(...rates) }) };
}

/**
 * The images of etcd have no `tar`, so the command runs on the host. `tar` ends with code 1 if etcd writes in the meantime, which does no
 * harm.
 */
function copyCommand(home: EtcdHome, member: string | undefined, host: string | undefined): string {
  // k3s and RKE2 add a suffix to the name of the node.
  const node = home === 'k3s' || home === 'rke2' ? member?.replace(/-[0-9a-f]{8}$/, '') : member;
  const pack = `tar -C ${directories[home]} -cz --exclude='*.tmp' member/snap member/wal`;
  // Anything else could be an option of ssh. The names of members are free text, and `default` is that of a member without one.
  const target = node !== undefined && node !== 'default' && /^[a-z0-9][a-z0-9.-]*$/i.test(node) ? node : 'NODE';
  if (host !== undefined) {
    return `ssh ${shellWord(`ssh://${host}`)} "sudo ${pack}" > member.tgz`;
  }
  return home === 'openShift'
    ? `oc debug node/${target} -- chroot /host ${pack} > member.tgz`
    : `ssh ${target} "sudo ${pack}" > member.tgz`;
}
