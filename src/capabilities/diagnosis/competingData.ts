/** Members that have different data, while no majority shows which is right. Only a person can decide that. */

import * as l10n from '@vscode/l10n';
import { groupBy } from '#core/base/collections';
import { shellWord } from '#core/base/shellQuoting';
import type { DiagnosedCluster } from '#core/diagnosis/diagnosedCluster';
import type { KnownMember } from '#core/diagnosis/knownMember';

/** Returns the members that answer, grouped by their data. */
export function listSides({ members }: DiagnosedCluster): readonly (readonly KnownMember[])[] {
  const identify = ({ answer }: KnownMember) => `${answer?.clusterId} ${answer?.members.length} ${answer?.hash?.hash}`;
  const answering = members.filter(({ answer }) => answer);
  return [...groupBy(answering, identify).values()];
}

/** Returns the commands that save the data of each side, and compare it. */
export function writeComparison(cluster: DiagnosedCluster): readonly string[] {
  const nameFile = (index: number) => `side-${index + 1}.db`;
  const saving = listSides(cluster).map((side, index) => {
    const member = side.find(({ node }) => node) ?? side[0];
    const host = member?.node ? member.node.sshHost : 'NODE';
    // Without --member, each command would save the data of the leader.
    const words = ['etcdscope snapshot save', nameFile(index), '--member', shellWord(member?.answer?.id ?? '')];
    return [...words, ...(host ? ['--ssh', shellWord(host)] : [])].join(' ');
  });
  const comparing = saving
    .slice(1)
    .map((_, index) => `etcdscope diff ${nameFile(0)} --snapshot ${nameFile(index + 1)}`);
  return [...saving, ...comparing];
}

export function adviseOnCompetingData(): string {
  return l10n.t(
    'Start each member that still has its data. If that decides nothing, save a snapshot of each side, compare them, and restore the right one with etcdscope repair --from.',
  );
}
