import {
  type AtRestState,
  type AuditView,
  atRestStates,
  type FindingAction,
  type FindingView,
  type GroupView,
  type ResourceView,
  type Segment,
} from '../../src/report/auditView';
import { type BarPart, bar } from '../ui/bar';
import { button } from '../ui/controls';
import { element } from '../ui/element';
import { formatNumber, l10n } from '../ui/l10n';
import { findingCard, findingList, folded, section, verdictCard } from '../ui/reportParts';
import { classOfState, stateNames } from './objects';

export interface AuditActions {
  readonly copy: (text: string) => void;
  readonly act: (action: FindingAction) => void;
  /** Shows only objects with this state in the table. */
  readonly showInTable: (state: AtRestState) => void;
}

/** Draws the verdict, resources, findings and breakdowns, the most important first. */
export function drawReport(view: AuditView, actions: AuditActions): readonly HTMLElement[] {
  if (view.phase === 'running') {
    return [];
  }
  return [
    ...drawVerdict(view, actions),
    ...drawResources(view.resources),
    ...drawFindings(view, actions),
    ...drawBreakdowns(view),
  ];
}

function drawVerdict({ verdict }: AuditView, actions: AuditActions): readonly HTMLElement[] {
  return verdict ? [verdictCard({ ...verdict, buttons: actionButtons(verdict.actions ?? [], actions) })] : [];
}

/** The most severe first. */
const statesBySeverity = [...atRestStates].reverse();

/** Returns the parts of a bar, one for each state. */
function partsOf(count: (state: AtRestState) => number): readonly BarPart[] {
  return statesBySeverity
    .map(state => ({ label: stateNames[state], count: count(state), look: classOfState(state) }))
    .filter(part => part.count > 0);
}

function drawResources(resources: readonly ResourceView[]): readonly HTMLElement[] {
  if (resources.length === 0) {
    return [];
  }
  const drawn = resources.map(({ name, total, segments }) => {
    const countOf = (state: AtRestState) =>
      segments.filter(segment => segment.state === state).reduce((sum, { count }) => sum + count, 0);
    return element(
      'div',
      { class: 'resource' },
      element(
        'div',
        { class: 'resource-heading' },
        element('h3', { text: name }),
        element('span', { class: 'muted number', text: l10n.t('{0} objects', total) }),
      ),
      bar(partsOf(countOf), name),
      drawSegments(segments, name),
    );
  });
  return [section(l10n.t('Resources'), ...drawn)];
}

/** Returns a table that names what the bar shows, with each provider and key. */
function drawSegments(segments: readonly Segment[], name: string): HTMLElement {
  const rows = statesBySeverity
    .flatMap(state => segments.filter(segment => segment.state === state))
    .map(({ state, label, count }) =>
      element(
        'tr',
        {},
        element(
          'td',
          {},
          element('span', { class: `swatch ${classOfState(state)}`, attributes: { 'aria-hidden': true } }),
          stateNames[state],
        ),
        element('td', { class: 'muted', text: state === 'plaintext' || state === 'plain' ? '' : label }),
        element('td', { class: 'number', text: formatNumber(count) }),
      ),
    );
  return element('table', { class: 'segments', attributes: { 'aria-label': name } }, ...rows);
}

function drawFindings(view: AuditView, actions: AuditActions): readonly HTMLElement[] {
  if (view.phase !== 'done') {
    return [];
  }
  const list = (findings: readonly FindingView[]) =>
    findingList(findings.map(finding => drawFinding(finding, actions)));
  const problems = view.findings.filter(({ level }) => level !== 'information');
  const notes = view.findings.filter(({ level }) => level === 'information');
  const summary = notes.length === 1 ? l10n.t('1 note') : l10n.t('{0} notes', notes.length);
  return [
    section(
      l10n.t('Findings'),
      problems.length === 0
        ? element('p', { class: 'muted', text: l10n.t('Nothing was found that needs attention.') })
        : list(problems),
      ...(notes.length === 0 ? [] : [folded(summary, list(notes))]),
    ),
  ];
}

const actionNames: Readonly<Record<FindingAction, string>> = {
  createConfiguration: l10n.t('Create Configuration…'),
  chooseConfiguration: l10n.t('Set Configuration…'),
  decryptAll: l10n.t('Decrypt All'),
  auditFiles: l10n.t('Audit a Snapshot'),
  includeLog: l10n.t('Include a Write-Ahead Log…'),
};

function actionButtons(
  offered: readonly FindingAction[],
  { act, showInTable }: AuditActions,
  state?: AtRestState,
): readonly HTMLElement[] {
  return [
    ...offered.map(action => button({ label: actionNames[action], onClick: () => act(action) })),
    ...(state ? [button({ label: l10n.t('Show in Table'), onClick: () => showInTable(state) })] : []),
  ];
}

function drawFinding(finding: FindingView, actions: AuditActions): HTMLElement {
  const { level, title, explanation, objects, commands } = finding;
  return findingCard({
    level,
    title,
    content: [...(objects === undefined ? [] : [objects]), explanation].map(text => element('p', { text })),
    commands,
    copy: actions.copy,
    buttons: actionButtons(finding.actions, actions, finding.state),
  });
}

function drawBreakdowns({ namespaces, types }: AuditView): readonly HTMLElement[] {
  const columns = [
    ...(namespaces.length === 0 ? [] : [drawGroups(l10n.t('Namespaces'), namespaces)]),
    ...(types.length === 0 ? [] : [drawGroups(l10n.t('Types of Readable Secrets'), types)]),
  ];
  return columns.length === 0 ? [] : [element('div', { class: 'columns' }, ...columns)];
}

function drawGroups(title: string, groups: readonly GroupView[]): HTMLElement {
  const rows = groups.map(group => {
    const name = group.name === '' ? l10n.t('(no namespace)') : group.name;
    return element(
      'div',
      { class: 'group', role: 'listitem' },
      element('span', { text: name, title: name }),
      bar(
        partsOf(state => group.counts[state]),
        name,
      ),
      element('span', { text: formatNumber(group.total) }),
    );
  });
  const attributes = { tabindex: 0, 'aria-label': title };
  return section(title, element('div', { class: 'groups', role: 'list', attributes }, ...rows));
}
