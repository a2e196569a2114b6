/** The options of a repair, and its actions in words. A diagnosis uses both to offer one. */

import * as l10n from '@vscode/l10n';
import { shellWord } from '#core/base/shellQuoting';
import type { Machine } from '#core/repair/machines';
import type { RepairAction } from '#core/repair/nextAction';
import { isNameOf, isOnNode, labelPeer, type MemberOnNode } from '#core/repair/observedCluster';
import { shortened } from '#report/messageText';

export interface RepairRequest {
  readonly gone: readonly string[];
  readonly replace: readonly string[];
  /** The path of a backup. */
  readonly from?: string | undefined;
  readonly undo?: boolean | undefined;
  readonly abandon?: boolean | undefined;
}

/** Returns the command that plans a repair on the machines that were reached. */
export function writeRepairCommand(
  machines: readonly Pick<Machine, 'profile'>[],
  request: Partial<RepairRequest>,
): string {
  const { gone = [], replace = [], from, undo, abandon } = request;
  const words = [
    'etcdscope repair',
    ...machines.map(({ profile: { sshHost } }) => sshHost && `--ssh ${shellWord(sshHost)}`),
    gone.length > 0 && `--gone ${shellWord(gone.join())}`,
    replace.length > 0 && `--replace ${shellWord(replace.join())}`,
    from !== undefined && `--from ${shellWord(from)}`,
    undo && '--undo',
    abandon && '--abandon',
  ];
  return words.filter(Boolean).join(' ');
}

export function listNames(names: readonly string[]): string {
  return names.map(shortened).sort().join(', ');
}

/** A diagnosis names members, and a plan names machines, so both are given if they differ. */
function labelMachine(member: MemberOnNode): string {
  const { host } = member.node.setup;
  const isClear = member.name === '' || isNameOf(host, { name: member.name, peerUrl: '' });
  return isClear ? host : l10n.t('{0} (member {1})', host, member.name);
}

/** Returns what an action does, without a period. */
export function describeAction({ kind, targets, gone, continues }: RepairAction): string {
  if (continues) {
    const { plan } = continues;
    return l10n.t('Finish the interrupted repair of {0}', listNames([...plan.targets, ...plan.gone.map(labelPeer)]));
  }
  const names = listNames(targets.filter(isOnNode).map(labelMachine));
  switch (kind) {
    case 'replace':
      return l10n.t('Replace the data of {0} with a copy from the other members', names);
    case 'remove':
      return l10n.t('Remove {0} from the cluster', listNames(gone.map(labelPeer)));
    case 'survivors':
      return l10n.t('Start {0} as a new cluster, from the newest data that is left', names);
    case 'restore':
      return l10n.t('Restore the backup on {0}', names);
    case 'certificates':
      return l10n.t('Renew the certificates of {0}', names);
    case 'space':
      return l10n.t('Free space on {0}', names);
  }
}
