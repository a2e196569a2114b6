import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { ShapeType } from '#core/base/shape';
import { collectMembers } from '#core/health/collectMembers';
import type { ClusterFacts } from '#core/health/healthFacts';
import { hasUnhealthyMember } from '#core/health/judgeMembers';
import { thresholdsWith } from '#core/health/thresholds';
import { buildTable } from '#report/buildTable';
import type { NoteView } from '#report/membersView';
import type { ReportFinding, ReportView } from '#report/reportView';
import { withoutPeriod } from '#report/sentences';
import { goodIfSeen } from '#report/verdict';
import type { Capability } from '../../capability';
import { inOrderOfNames } from '../../memberFacts';
import { thresholdsInput } from '../checks/healthCapability';
import { type ClusterView, clusterView } from './dashboardView';
import { statusJson } from './statusJson';

interface Members {
  readonly name: string;
  readonly facts: ClusterFacts;
  readonly view: ClusterView;
}

/** Shows the members once. The dashboard in VS Code refreshes the same view, and adds charts. */
export const membersCapability: Capability<'cluster', ShapeType<typeof thresholdsInput>, Members> = {
  title: l10n.t('Show Members'),
  description: l10n.t('Lists the members with their roles, sizes and alarms, and says how many can fail.'),
  needs: 'cluster',
  effect: 'reads',
  input: thresholdsInput,
  run: async ({ configuration, store }, { thresholds = {} }, { signal }) => {
    const answered = await collectMembers(store, { signal, isLinearizableEnough: true, isCompared: true });
    const facts = { ...answered, members: inOrderOfNames(answered.members) };
    const connections = { all: [{ configuration }] };
    const view = clusterView(facts, {}, { connections, now: facts.takenAt, thresholds: thresholdsWith(thresholds) });
    return { name: configuration.name, facts, view };
  },
  report: members => ({ ...membersReport(members), hasFailed: hasUnhealthyMember(members.facts) }),
  formats: [
    {
      ending: 'json',
      description: l10n.t('the answers of the members, as etcdctl endpoint status prints them'),
      write: ({ facts }) => statusJson(facts),
    },
  ],
};

function membersReport({ name, view: { facts, quorum, problem = '', members, tiles } }: Members): ReportView {
  const { level = 'warning', sentence = l10n.t('The quorum is unknown.'), detail = problem } = quorum ?? {};
  const finding = (title: string, note: NoteView): ReportFinding => ({
    level: note.level,
    title,
    items: [],
    paragraphs: [{ text: [note.text] }],
    commands: [],
  });
  const findings = [
    ...(quorum?.notes ?? []).map(note => finding(l10n.t('Quorum'), note)),
    ...members.flatMap(member => member.notes.map(note => finding(member.name, note))),
  ];
  const table = {
    keepsRows: true,
    ...buildTable(members, [
      { title: l10n.t('Member'), cell: member => member.name },
      { title: 'ID', cell: member => member.id },
      { title: l10n.t('State'), cell: member => (member.reach === 'reachable' ? member.roleText : member.reachText) },
      { title: l10n.t('Version'), cell: member => member.facts.version.text },
      { title: l10n.t('Size'), cell: member => member.facts.size.text, isNumber: true },
      { title: l10n.t('Quota'), cell: member => member.facts.quota.text },
      { title: l10n.t('Lag'), cell: member => member.facts.lag.text, isNumber: true },
      { title: l10n.t('Endpoint'), cell: member => member.endpoints[0] ?? '' },
    ]),
  };
  // The dashboard shows a full database as a red bar. A table has no bars, so the verdict reports it.
  const [fullest] = ['bad', 'warning'].flatMap(each => members.filter(member => member.facts.quota.level === each));
  return {
    title: l10n.t('Members'),
    facts: [name, ...facts],
    verdict:
      fullest && (level === 'good' || (level !== 'bad' && fullest.facts.quota.level === 'bad'))
        ? {
            level: fullest.facts.quota.level === 'bad' ? 'bad' : 'warning',
            sentence: l10n.t('The database of {0} is at {1}', fullest.name, fullest.facts.quota.text),
            detail: l10n.t('At its quota, the cluster refuses writes. {0}.', withoutPeriod(sentence)),
          }
        : goodIfSeen(
            level === 'good',
            { sentence, detail },
            { level: level === 'good' ? 'information' : level, sentence, detail },
          ),
    sections: presentItems([
      { title: l10n.t('Members'), table },
      tiles.length !== 0 && {
        title: l10n.t('Overview'),
        items: tiles.map(tile => [{ strong: tile.label }, `: ${tile.value} (${tile.detail})`]),
      },
      findings.length !== 0 && { title: l10n.t('Notes'), findings },
    ]),
    actions: [],
  };
}
