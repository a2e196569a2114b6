/** What the members have answered, and what was found on their nodes. */

import * as l10n from '@vscode/l10n';
import type { Cluster } from '../../core/diagnosis/clusterPicture';
import type { Member } from '../../core/diagnosis/knownMember';
import { distributions } from '../../core/nodes/distributions';
import { buildTable } from '../../report/buildTable';
import { bytesText, nameText, numberText } from '../../report/messageText';
import type { ReportSection } from '../../report/reportView';

export function nodeSection({ members }: Cluster): ReportSection | false {
  const asked = members.filter(({ node, answer, silence, refusal }) => node ?? answer ?? silence ?? refusal);
  const table = buildTable(asked, [
    { title: l10n.t('Member'), cell: ({ name }) => nameText(name) },
    { title: l10n.t('State'), cell: stateText },
    { title: l10n.t('Cluster ID'), cell: ({ answer }) => answer?.clusterId ?? '' },
    { title: l10n.t('Revision'), cell: ({ answer }) => (answer ? numberText(answer.revision) : ''), isNumber: true },
    {
      title: l10n.t('Distribution'),
      cell: ({ node }) => (node?.distribution ? distributions[node.distribution].label : ''),
    },
    {
      title: l10n.t('Free disk space'),
      cell: ({ node }) => (node?.freeBytes === undefined ? '' : bytesText(node.freeBytes)),
      isNumber: true,
    },
  ]);
  return asked.length > 0 && { title: l10n.t('Members Now'), table };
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
