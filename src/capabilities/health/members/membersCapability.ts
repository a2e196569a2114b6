import * as l10n from '@vscode/l10n';
import type { ShapeType } from '../../../core/base/shape';
import type { ClusterFacts } from '../../../core/health/healthFacts';
import { collectMembers } from '../../../core/health/members/collectMembers';
import { thresholdsWith } from '../../../core/health/thresholds';
import type { NoteView } from '../../../report/membersView';
import type { ReportFinding, ReportView } from '../../../report/reportView';
import { withoutPeriod } from '../../../report/sentences';
import { goodIfSeen } from '../../../report/verdict';
import type { Capability } from '../../capability';
import { thresholdsInput } from '../checks/healthCapability';
import { type ClusterView, clusterView } from './dashboardView';
import { inOrderOfNames } from './memberFacts';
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
  report: membersReport,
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
  const head = [
    l10n.t('Member'),
    'ID',
    l10n.t('State'),
    l10n.t('Version'),
    l10n.t('Size'),
    l10n.t('Quota'),
    l10n.t('Lag'),
    l10n.t('Endpoint'),
  ];
  const rows = members.map(({ name: member, id, reach, roleText, reachText, facts: figures, endpoints }) => [
    member,
    id,
    reach === 'reachable' ? roleText : reachText,
    ...[figures.version, figures.size, figures.quota, figures.lag].map(({ text }) => text),
    endpoints[0] ?? '',
  ]);
  // The dashboard shows a full database as a red bar. A table has no bars, so the verdict reports it.
  const [fullest] = ['bad', 'warning'].flatMap(each => members.filter(member => member.facts.quota.level === each));
  const cells = (row: readonly string[]) => row.map(text => [text]);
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
    sections: [
      { title: l10n.t('Members'), table: { head: cells(head), rows: rows.map(cells), numbers: [4, 6] } },
      ...(tiles.length === 0
        ? []
        : [
            {
              title: l10n.t('Overview'),
              items: tiles.map(tile => [{ strong: tile.label }, `: ${tile.value} (${tile.detail})`]),
            },
          ]),
      ...(findings.length === 0 ? [] : [{ title: l10n.t('Notes'), findings }]),
    ],
    actions: [],
  };
}
