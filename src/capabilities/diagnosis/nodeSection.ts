/** What the members have answered, and what was found on their nodes. */

import * as l10n from '@vscode/l10n';
import type { Cluster } from '../../core/diagnosis/clusterPicture';
import type { Member } from '../../core/diagnosis/knownMember';
import { distributions } from '../../core/nodes/distributions';
import { bytesText, nameText, numberText } from '../../report/messageText';
import type { ReportSection } from '../../report/reportView';

export function nodeSection({ members }: Cluster): ReportSection | false {
  const rows = members
    .filter(({ node, answer, silence, refusal }) => node ?? answer ?? silence ?? refusal)
    .map(member => {
      const { name, answer, node } = member;
      return [
        nameText(name),
        stateText(member),
        answer?.clusterId,
        answer && numberText(answer.revision),
        node?.distribution && distributions[node.distribution].label,
        node?.freeBytes === undefined ? undefined : bytesText(node.freeBytes),
      ].map(text => [text ?? '']);
    });
  const head = [
    l10n.t('Member'),
    l10n.t('State'),
    l10n.t('Cluster ID'),
    l10n.t('Revision'),
    l10n.t('Distribution'),
    l10n.t('Free disk space'),
  ];
  return (
    rows.length > 0 && {
      title: l10n.t('Members Now'),
      table: { head: head.map(text => [text]), rows, numbers: [3, 5] },
    }
  );
}

function stateText({ answer, node, silence }: Member): string {
  if (answer) {
    return [answer.hasLeader ? l10n.t('has a leader') : l10n.t('no leader'), ...answer.alarms].join(', ');
  }
  if (node?.isRunning === undefined) {
    return silence ? l10n.t('machine unreachable') : l10n.t('no answer');
  }
  return node.isRunning ? l10n.t('running, no answer') : l10n.t('not running');
}

/** Returns the same as data. */
export function nodeData({ answer, node }: Member): object {
  return {
    answer: answer && {
      clusterId: answer.clusterId,
      hasLeader: answer.hasLeader,
      revision: answer.revision,
      alarms: answer.alarms,
    },
    node: node && {
      distribution: node.distribution,
      launcher: node.launcher,
      manifests: node.manifests,
      isRunning: node.isRunning,
      dataDirectory: node.dataDirectory,
      freeBytes: node.freeBytes,
      addresses: node.addresses,
      tools: node.tools,
    },
  };
}
