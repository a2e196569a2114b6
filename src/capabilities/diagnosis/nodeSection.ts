/** What the members have answered, and what was found on their nodes. */

import * as l10n from '@vscode/l10n';
import type { Diagnosis } from '#core/diagnosis/diagnose';
import type { KnownMember } from '#core/diagnosis/knownMember';
import type { MemberState } from '#core/health/memberState';
import { distributions } from '#core/nodes/distributions';
import { buildTable } from '#report/buildTable';
import { describeMemberState } from '#report/memberStateText';
import { bytesText, nameText, numberText } from '#report/messageText';
import type { ReportSection } from '#report/reportView';

export function nodeSection({ cluster: { members, main }, states }: Diagnosis): ReportSection | false {
  const isAsked = ({ node, answer, silence, refusal }: KnownMember) => node ?? answer ?? silence ?? refusal;
  const asked = members.filter(member => isAsked(member) || (main && states.has(member)));
  const table = buildTable(asked, [
    { title: l10n.t('Member'), cell: ({ name }) => nameText(name) },
    { title: l10n.t('State'), cell: member => stateText(member, states.get(member)) },
    { title: l10n.t('Cluster ID'), cell: ({ answer, position }) => (answer ?? position)?.clusterId ?? '' },
    { title: l10n.t('Revision'), cell: revisionText, isNumber: true },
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

function revisionText({ answer, position }: KnownMember): string {
  if (answer) {
    return numberText(answer.revision);
  }
  return position?.revision === undefined ? '' : l10n.t('{0} in its files', numberText(position.revision));
}

function stateText({ answer, node, silence }: KnownMember, state: MemberState | undefined): string {
  if (!answer && !node && silence) {
    return l10n.t('machine unreachable');
  }
  if (node?.isRunning && (state?.kind === 'silent' || state?.kind === 'notAsked')) {
    return l10n.t('running, no answer');
  }
  // All members report each alarm. CORRUPT is about one of them, whose state shows it.
  const alarms = answer?.alarms.filter(alarm => alarm !== 'CORRUPT') ?? [];
  return [describeMemberState(state ?? { kind: 'notAsked' }), ...alarms].join(', ');
}

/** Returns the same as data. */
export function nodeData({ answer, node, position }: KnownMember): object {
  return {
    stored: position,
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
