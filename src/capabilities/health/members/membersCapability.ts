import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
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
import { field, inputOf, inTerminal, type RunContext } from '../../capability';
import { inOrderOfNames, memberIdText } from '../../memberFacts';
import { refuseOptions } from '../../refuseOptions';
import type { ClusterSource } from '../../source';
import { thresholdsField } from '../checks/healthCapability';
import { type ClusterView, clusterView } from './dashboardView';
import { createEtcdctlView, etcdctlViewNames, formatEtcdctlView } from './etcdctlViews';
import { statusJson } from './statusJson';

interface Members {
  readonly name: string;
  readonly facts: ClusterFacts;
  readonly view: ClusterView;
}

const input = inputOf({
  thresholds: thresholdsField,
  view: inTerminal(
    field.choice(l10n.t('With -o etcdctl or etcdctl-json: the command of etcdctl to print as.'), ...etcdctlViewNames),
  ),
});
type Input = ShapeType<typeof input>;

function asEtcdctl(format: 'text' | 'json') {
  return async function* ({ store }: ClusterSource, input: Input, context: RunContext) {
    refuseOptions(input, ['thresholds'], l10n.t('The output of etcdctl'));
    const { view = 'member-list' } = input;
    const facts = await collectMembers(store, { signal: context.signal, isLinearizableEnough: true });
    const shown = createEtcdctlView(view, facts);
    yield formatEtcdctlView(shown, format);
    if (shown.problem) {
      context.completeness?.omit(shown.problem);
    }
  };
}

/** Shows the members once. The dashboard in VS Code refreshes the same view, and adds charts. */
export const membersCapability: Capability<'cluster', Input, Members> = {
  title: l10n.t('Show Members'),
  description: l10n.t('Lists the members with their roles, sizes and alarms, and says how many can fail.'),
  needs: 'cluster',
  effect: 'reads',
  input,
  run: async ({ configuration, store }, { thresholds = {}, view: asked }, { signal }) => {
    if (asked) {
      throw new EtcdscopeError('input.badOption', { reason: 'conflict', name: l10n.t('A report'), found: '--view' });
    }
    const answered = await collectMembers(store, { signal, isLinearizableEnough: true, isCompared: true });
    const facts = { ...answered, members: inOrderOfNames(answered.members) };
    const connections = { all: [{ configuration }] };
    const view = clusterView(facts, {}, { connections, now: facts.takenAt, thresholds: thresholdsWith(thresholds) });
    return { name: configuration.name, facts, view };
  },
  report: members => ({ ...membersReport(members), hasFailed: hasUnhealthyMember(members.facts) }),
  streams: { etcdctl: asEtcdctl('text'), 'etcdctl-json': asEtcdctl('json') },
  formats: [
    {
      ending: 'json',
      description: l10n.t('the answers of the members, as etcdctl endpoint status prints them'),
      write: ({ facts }) => statusJson(facts),
    },
  ],
};

function membersReport({ name, facts: cluster, view }: Members): ReportView {
  const { facts, quorum, problem = '', members, tiles } = view;
  const peerUrls = new Map(cluster.members.map(({ id, peerUrls }) => [memberIdText(id), peerUrls.join()]));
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
      { title: l10n.t('Peer URL'), cell: member => peerUrls.get(member.id) ?? '' },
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
