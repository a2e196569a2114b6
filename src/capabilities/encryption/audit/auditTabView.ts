/** The tab of the audit: the sections of the exported document, with problems first, plus buttons and the list of all objects. */

import * as l10n from '@vscode/l10n';
import type { Button } from '../../../report/buttons';
import { numberText } from '../../../report/messageText';
import {
  againAction,
  exportAction,
  type ReportAction,
  type ReportSection,
  type ReportState,
  type ReportView,
} from '../../../report/reportView';
import { type AuditedCluster, auditSections, reportFinding } from './auditDocument';
import type { AuditRows } from './auditRows';
import { type AtRestState, atRestStates, type FindingAction, type FindingView, type GroupView } from './auditView';

export type AuditAction =
  | FindingAction
  | 'stop'
  | 'chooseResources'
  | 'openRow'
  | 'showRawBytes'
  | typeof againAction
  | typeof exportAction;

const actionLabels: Readonly<Record<FindingAction, string>> = {
  createConfiguration: l10n.t('Create Configuration…'),
  chooseConfiguration: l10n.t('Set Configuration…'),
  decryptAll: l10n.t('Decrypt All'),
  auditFiles: l10n.t('Audit a Snapshot'),
  includeLog: l10n.t('Include a Write-Ahead Log…'),
};

const states: Readonly<Record<AtRestState, ReportState>> = {
  encrypted: { label: l10n.t('Encrypted'), tone: 'good' },
  // This state is not green, because a label does not prove that the value is encrypted.
  labelled: { label: l10n.t('Labeled as encrypted'), tone: 'information' },
  stale: { label: l10n.t('Stale key'), tone: 'warning' },
  unreadable: { label: l10n.t('Unreadable'), tone: 'broken' },
  plaintext: { label: l10n.t('Plaintext'), tone: 'bad' },
  plain: { label: l10n.t('Not encrypted'), tone: 'neutral' },
};

const bySeverity = atRestStates.toReversed();
const title = l10n.t('Encryption at Rest');

export function runningView(facts: readonly string[], { done, total } = { done: 0, total: 0 }): ReportView<Button> {
  const sentence = l10n.t('Reading…');
  return {
    title,
    facts,
    progress:
      total === 0
        ? { text: sentence }
        : { share: Math.min(1, done / total), text: l10n.t('{0} of {1}', numberText(done), numberText(total)) },
    verdict: { level: 'information', sentence, detail: '' },
    sections: [],
    actions: [{ id: 'stop', label: l10n.t('Stop') }],
  };
}

/** Returns the view of an audit that was stopped, has failed, or was made in an earlier window. */
export function unfinishedView(
  facts: readonly string[],
  verdict: ReportView['verdict'],
  rows?: AuditRows,
): ReportView<Button> {
  return { title, facts, verdict, sections: rows ? listSections(rows) : [], actions: buttons([]) };
}

export function finishedView(facts: readonly string[], audit: AuditedCluster): ReportView<Button> {
  const { verdict, resources, findings, namespaces, types } = audit.view;
  const { subject, method, policy, changes, proof, readers } = auditSections(audit);
  const shares = resources.map(({ name, segments }) => ({
    name,
    parts: bySeverity
      .flatMap(state => segments.filter(each => each.state === state))
      .map(({ state, label, count }) => ({
        ...states[state],
        count,
        detail: state === 'plaintext' || state === 'plain' ? '' : label,
      })),
  }));
  // If the verdict already has the button for the configuration, it is not repeated elsewhere.
  const isOffered = (id: string) => id === 'chooseConfiguration' && verdict.actions?.includes(id) === true;
  return {
    title,
    facts,
    verdict,
    verdictActions: verdict.actions?.map(buttonOf),
    sections: [
      ...(shares.length === 0 ? [] : [{ title: l10n.t('Resources'), shares }]),
      ...policy,
      ...findingSections(findings.map(each => ({ ...each, actions: each.actions.filter(id => !isOffered(id)) }))),
      ...listSections({ listed: audit.rows.length, omitted: audit.omitted }),
      ...groupSections(l10n.t('Namespaces'), namespaces),
      ...groupSections(l10n.t('Types of Readable Secrets'), types),
      ...[...changes, subject, method, proof, readers].map(section => ({ ...section, isFolded: true })),
    ],
    actions: buttons([{ id: exportAction, label: l10n.t('Export…') }]).filter(({ id }) => !isOffered(id)),
  };
}

function buttons(more: readonly ReportAction<Button>[]): readonly ReportAction<Button>[] {
  return [
    { id: 'chooseResources', label: l10n.t('Resources…') },
    { id: 'chooseConfiguration', label: l10n.t('Configuration…') },
    ...more,
    { id: againAction, label: l10n.t('Audit Again'), isRefresh: true },
  ];
}

function buttonOf(id: FindingAction): ReportAction<Button> {
  return { id, label: actionLabels[id] };
}

function findingSections(views: readonly FindingView[]): readonly ReportSection<Button>[] {
  const findings = views.map(view => {
    const [action, ...nextActions] = view.actions.map(buttonOf);
    return { ...reportFinding(view), action, nextActions, listedState: view.state };
  });
  const problems = findings.filter(({ level }) => level !== 'information');
  const notes = findings.filter(({ level }) => level === 'information');
  const summary = notes.length === 1 ? l10n.t('1 note') : l10n.t('{0} notes', numberText(notes.length));
  return [
    {
      title: l10n.t('Findings'),
      ...(problems.length === 0
        ? { text: [l10n.t('Nothing was found that needs attention.')] }
        : { findings: problems }),
    },
    ...(notes.length === 0 ? [] : [{ title: summary, isFolded: true, findings: notes }]),
  ];
}

function listSections({ listed, omitted }: Pick<AuditRows, 'listed' | 'omitted'>): readonly ReportSection<Button>[] {
  const section: ReportSection<Button> = {
    title: l10n.t('Objects'),
    ...(omitted > 0 && {
      text: [l10n.t('{0} further objects are counted above but not listed.', numberText(omitted))],
    }),
    list: {
      count: listed,
      filterLabel: l10n.t('Filter by name, namespace, key or type'),
      stateLabel: l10n.t('At Rest'),
      states,
      columns: [
        { id: 'namespace', label: l10n.t('Namespace'), minWidth: 100, weight: 1.2 },
        { id: 'name', label: l10n.t('Name'), minWidth: 100, weight: 2, beside: 'atRest' },
        { id: 'atRest', label: l10n.t('Provider and Key'), minWidth: 150, weight: 2, from: 720 },
        { id: 'type', label: l10n.t('Type'), minWidth: 120, weight: 2, from: 900 },
        { id: 'resource', label: l10n.t('Resource'), minWidth: 80, weight: 1, from: 1000 },
      ],
      openAction: { id: 'openRow' },
      rowActions: [{ id: 'showRawBytes', label: l10n.t('Show Raw Bytes at Rest'), icon: 'bytes' }],
    },
  };
  return listed === 0 ? [] : [section];
}

function groupSections(title: string, groups: readonly GroupView[]): readonly ReportSection<Button>[] {
  const shares = groups.map(({ name, counts }) => ({
    name: name || l10n.t('(no namespace)'),
    parts: bySeverity.filter(state => counts[state] > 0).map(state => ({ ...states[state], count: counts[state] })),
  }));
  return shares.length === 0 ? [] : [{ title, shares }];
}
