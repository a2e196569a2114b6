/** What only the tab of an audit has: buttons, bars, the list of all objects, and the states without a result. */
import * as l10n from '@vscode/l10n';
import type { AuditProgress } from '#core/encryption/auditEncryption';
import { numberText, textLanguage } from '#report/messageText';
import type { ReportAction, ReportSection, ReportState, ReportView } from '#report/reportView';
import { dateTimeText } from '#report/timeText';
import type { Verdict } from '#report/verdict';
import type { AuditRows } from './auditRows';
import {
  type AtRestState,
  type AuditView,
  atRestStates,
  type FindingAction,
  type FindingView,
  type GroupView,
  type SavedVerdict,
} from './auditView';

/** `openObject` and `showRawBytes` are pressed with a row of the list. */
export interface AuditButton {
  readonly id: FindingAction | 'stop' | 'chooseResources' | 'openObject' | 'showRawBytes' | 'again' | 'export';
}

type View = ReportView<AuditButton>;
type Section = ReportSection<AuditButton>;
type Action = ReportAction<AuditButton>;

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

/** An audit without a result. `restored` is the tab of an earlier window. */
export type UnfinishedAudit =
  | { readonly phase: 'restored'; readonly previous: SavedVerdict | undefined }
  | { readonly phase: 'running'; readonly progress?: AuditProgress }
  | { readonly phase: 'stopped' }
  | { readonly phase: 'failed'; readonly reason: string };

export interface AuditSubject {
  /** That of the connection. */
  readonly name: string;
  readonly configurationFile: string | undefined;
  /** What was read so far. */
  readonly rows: AuditRows;
}

export function unfinishedView(audit: UnfinishedAudit, { name, configurationFile, rows }: AuditSubject): View {
  const view = { ...tabHeader(name, [], configurationFile), verdict: unfinishedVerdict(audit) };
  if (audit.phase !== 'running') {
    return { ...view, sections: listSections(rows), actions: topButtons([]) };
  }
  const { audited = 0, total = 0 } = audit.progress ?? {};
  const progress =
    total === 0
      ? { text: view.verdict.sentence }
      : { share: Math.min(1, audited / total), text: l10n.t('{0} of {1}', numberText(audited), numberText(total)) };
  return { ...view, progress, sections: [], actions: [{ id: 'stop', label: l10n.t('Stop') }] };
}

function unfinishedVerdict(audit: UnfinishedAudit): Verdict {
  switch (audit.phase) {
    case 'restored':
      return earlierVerdict(audit.previous);
    case 'running':
      return { level: 'information', sentence: l10n.t('Reading…'), detail: '' };
    case 'stopped': {
      const detail = l10n.t('Partial results are listed below. They are not a verdict.');
      return { level: 'information', sentence: l10n.t('The audit was stopped.'), detail };
    }
    case 'failed':
      return { level: 'warning', sentence: audit.reason, detail: l10n.t('The audit has no result.') };
  }
}

/**
 * Returns the verdict that a restored tab shows until the audit runs again. It can be outdated, so it is never good.
 */
export function earlierVerdict(verdict: SavedVerdict | undefined): Verdict {
  const detail = l10n.t(
    'The details were not kept when the window reloaded. Run the audit again to see them and the current state.',
  );
  if (!verdict) {
    return { level: 'information', sentence: l10n.t('This audit has no result.'), detail };
  }
  const { level, sentence, at } = verdict;
  return {
    level: level === 'good' ? 'information' : level,
    sentence: l10n.t('Result of {time}: {sentence}', { time: dateTimeText(at, textLanguage), sentence }),
    detail,
  };
}

/** A tab shows its first fact beside the title. */
export function tabHeader(
  name: string,
  facts: readonly string[],
  configurationFile: string | undefined,
): Pick<View, 'title' | 'facts'> {
  const compared = configurationFile === undefined ? [] : [l10n.t('compared with {0}', configurationFile)];
  return { title: l10n.t('Encryption at Rest'), facts: [name, ...facts, ...compared] };
}

export function resultButtons(view: AuditView): Pick<View, 'verdictActions' | 'actions'> {
  const top = topButtons([{ id: 'export', label: l10n.t('Export…') }]);
  return {
    verdictActions: view.verdict.actions?.map(labeledButton),
    actions: top.filter(({ id }) => !isAtVerdict(id, view)),
  };
}

export function findingButtons({ actions }: FindingView, view: AuditView): readonly Action[] {
  return actions.filter(id => !isAtVerdict(id, view)).map(labeledButton);
}

/** If the verdict already has the button for the configuration, it is not repeated elsewhere. */
function isAtVerdict(id: Action['id'], { verdict }: AuditView): boolean {
  return id === 'chooseConfiguration' && verdict.actions?.includes(id) === true;
}

function topButtons(more: readonly Action[]): readonly Action[] {
  return [
    { id: 'chooseResources', label: l10n.t('Resources…') },
    { id: 'chooseConfiguration', label: l10n.t('Configuration…') },
    ...more,
    { id: 'again', label: l10n.t('Audit Again'), isRefresh: true },
  ];
}

function labeledButton(id: FindingAction): Action {
  return { id, label: actionLabels[id] };
}

export function resourceBars({ resources }: Pick<AuditView, 'resources'>): readonly Section[] {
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
  return shares.length === 0 ? [] : [{ title: l10n.t('Resources'), shares }];
}

export function listSections({ listed, omitted }: Pick<AuditRows, 'listed' | 'omitted'>): readonly Section[] {
  const section: Section = {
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
      openAction: { id: 'openObject' },
      rowActions: [{ id: 'showRawBytes', label: l10n.t('Show Raw Bytes at Rest'), icon: 'bytes' }],
    },
  };
  return listed === 0 ? [] : [section];
}

export function groupBars({ namespaces, types }: AuditView): readonly Section[] {
  return [
    ...groupSections(l10n.t('Namespaces'), namespaces),
    ...groupSections(l10n.t('Types of Readable Secrets'), types),
  ];
}

function groupSections(title: string, groups: readonly GroupView[]): readonly Section[] {
  const shares = groups.map(({ name, counts }) => ({
    name: name || l10n.t('(no namespace)'),
    parts: bySeverity.filter(state => counts[state] > 0).map(state => ({ ...states[state], count: counts[state] })),
  }));
  return shares.length === 0 ? [] : [{ title, shares }];
}
