import * as l10n from '@vscode/l10n';
import type { MemberFinding } from '#core/health/checkResult';
import type { CheckId, CheckOf } from '#core/health/healthReport';
import { assumeSetup } from '#core/nodes/distributions';
import { writeStepCommands } from '#core/nodes/nodeScript';
import type { System } from '#core/nodes/nodeSetup';
import type { CertificateRole } from '#core/nodes/nodeStep';
import { patient } from '#report/etcdctlCommand';
import type { Cluster } from './checkText';

/** Returns the members with a warning or a critical finding. */
export function failing<Id extends CheckId>({ members = [] }: CheckOf<Id>): readonly MemberFinding[] {
  return members.filter(({ status }) => status === 'warning' || status === 'critical');
}

/**
 * Returns commands that show the health of the members as reported by etcd and, in case etcd does not respond, by the
 * system that runs it.
 */
export function inspectMembers({ etcdctl, addresses, hasKubernetes }: Cluster): readonly string[] {
  // Not `--cluster`, which needs a quorum to list the members.
  const health = etcdctl(['endpoint', 'health', '-w', 'table'], addresses.join(','));
  return [health, ...inspectProcesses(hasKubernetes)];
}

/**
 * Returns commands that show the state and the log of etcd on the machine where it runs.
 * @param hasKubernetes Undefined if unknown: then there are commands for both cases.
 */
export function inspectProcesses(hasKubernetes: boolean | undefined): readonly string[] {
  const show = (system: System) => writeStepCommands({ kind: 'showState', node: assumeSetup(system) }) ?? [];
  const pod = show('kubeadm');
  const service = show('systemd');
  if (hasKubernetes !== undefined) {
    return hasKubernetes ? pod : service;
  }
  return [
    `# ${l10n.t('If etcd runs as a static pod of Kubernetes:')}`,
    ...pod,
    `# ${l10n.t('If etcd runs as a systemd service:')}`,
    ...service,
  ];
}

export function renewWithKubeadm(role: CertificateRole): readonly string[] {
  const renewal = writeStepCommands({ kind: 'renewCertificates', node: assumeSetup('kubeadm'), role }) ?? [];
  return ['kubeadm certs check-expiration', ...renewal];
}

/** Defragments a database. */
export const defragment = [patient, 'defrag'];

/**
 * Returns one defragmentation command per affected member, with the leader last, because a defragmentation blocks the
 * member.
 */
export function defragmentOneByOne(
  concerned: readonly Pick<MemberFinding, 'memberId' | 'endpoint'>[],
  { etcdctl, leader }: Cluster,
): readonly string[] {
  return concerned
    .filter(({ endpoint }) => endpoint !== undefined)
    .toSorted((a, b) => Number(a.memberId === leader) - Number(b.memberId === leader))
    .map(({ endpoint }) => etcdctl(defragment, endpoint));
}
