/**
 * The audit as a document that can be read on its own. It answers what an auditor asks: what was audited, when and how,
 * how sure the result is, and who can read the objects.
 */
import * as l10n from '@vscode/l10n';
import type { AuditReport, PolicyRule } from '#core/encryption/auditReport';
import { keyText } from '#core/keyspace/keyText';
import { maxPastKeys } from '#core/keyspace/pastValues';
import { buildTable } from '#report/buildTable';
import { numberText, numberTexts, textLanguage } from '#report/messageText';
import type { Prose, ReportFinding, ReportSection, ReportView } from '#report/reportView';
import { dateTimeText } from '#report/timeText';
import type { Medium } from '../../capability';
import { atRestText } from './atRestState';
import type { AuditRow } from './auditRows';
import {
  type AuditButton,
  findingButtons,
  groupBars,
  listSections,
  resourceBars,
  resultButtons,
  tabHeader,
} from './auditTabView';
import { proofOf } from './auditVerdict';
import type { AtRestState, AuditFigure, AuditView, FindingView, GroupView, SavedVerdict } from './auditView';

/** Where, when and with what an audit was made. */
export interface AuditRecord {
  readonly connection: string;
  /** The endpoints of the cluster, or the path of the snapshot file. */
  readonly source: readonly string[];
  readonly isSnapshot: boolean;
  /** True if a snapshot of the cluster was saved for the audit. */
  readonly isFreshCopy?: boolean;
  /** In hexadecimal, as etcdctl prints it. Absent for a file, or if no member has reported it. */
  readonly clusterId?: string;
  /** The prefixes that were read. */
  readonly prefixes: readonly Uint8Array[];
  readonly startedAt: Date;
  readonly endedAt: Date;
  /** The name and version of the extension. */
  readonly tool: string;
  /** The user and the machine. */
  readonly author: string;
  /** Bytes of a snapshot file. */
  readonly fileSize?: number;
  readonly configuration?: {
    readonly path: string;
    /** A SHA-256 digest of everything in the configuration except the keys themselves. */
    readonly digest: string;
  };
  /** The result of the audit before this one. */
  readonly previous?: SavedVerdict;
}

/**
 * `violatedEarlier`: by older revisions, which whoever has the database can read. `unproven`: not everything could be
 * checked.
 */
export type AuditOutcome = 'met' | 'violated' | 'violatedEarlier' | 'unproven';

export interface AuditedCluster {
  readonly record: AuditRecord;
  readonly outcome: AuditOutcome;
  readonly view: AuditView;
  readonly report: AuditReport;
  readonly rows: readonly AuditRow[];
  /** The number of objects beyond the maximum number of rows. */
  readonly omitted: number;
}

/** The maximum number of objects that the document names. The CSV export has all of them. */
const maxNamed = 5_000;

const statesToFix: readonly AtRestState[] = ['unreadable', 'plaintext', 'stale'];

/** Returns the report of an audit, problems first. A tab also gets bars and the list of all objects. */
export function auditDocument(audit: AuditedCluster, medium?: Medium): ReportView<AuditButton> {
  const { view, record } = audit;
  const [findings, ...notes] = findingSections(view);
  const result = { ...resultSection(audit), isFolded: true };
  const details = [
    ...notes,
    ...policySections(audit),
    ...objectSections(audit),
    ...earlierSections(audit),
    ...groupSections(view),
    ...changeSections(audit),
    subjectSection(audit),
    methodSection(audit),
    proofSection(audit),
    readerSection(audit),
  ].map(section => ({ ...section, isFolded: true, isOptional: true }));
  const report = {
    title: l10n.t('Encryption at Rest: {name}', { name: record.connection }),
    facts: auditFacts(audit),
    verdict: view.verdict,
    sections: [findings, result, ...details],
    actions: [],
  };
  if (medium !== 'tab') {
    return report;
  }
  const list = listSections({ listed: audit.rows.length, omitted: audit.omitted });
  return {
    ...report,
    ...tabHeader(record.connection, report.facts, record.configuration?.path),
    ...resultButtons(view),
    takenAt: record.endedAt.getTime(),
    sections: [...resourceBars(view), findings, ...list, ...groupBars(view), result, ...details],
  };
}

function auditFacts({ record: { startedAt, endedAt }, report, outcome }: AuditedCluster): readonly string[] {
  const revision = numberText(report.revision);
  const milliseconds = endedAt.getTime() - startedAt.getTime();
  const facts = [
    report.moves === 0
      ? l10n.t('revision {0}', revision)
      : l10n.t('up to revision {0}: earlier ones were compacted during the audit', revision),
    dateTimeText(endedAt, textLanguage),
    milliseconds < 1000
      ? l10n.t('{0} ms', numberText(milliseconds))
      : l10n.t('{0} s', (milliseconds / 1000).toFixed(1)),
  ];
  return [...facts, outcomeText(outcome, report)];
}

function outcomeText(outcome: AuditOutcome, { unreadable = 0 }: AuditReport): string {
  if (outcome === 'unproven' && unreadable > 0) {
    return l10n.t('The policy could not be confirmed: there are objects that cannot be read.');
  }
  return {
    met: l10n.t('The policy is met.'),
    violated: l10n.t('The policy is not met.'),
    violatedEarlier: l10n.t('The policy is not met: older revisions can still be read in plaintext.'),
    unproven: l10n.t('No violation was found, but not everything could be checked.'),
  }[outcome];
}

function subjectSection({ record, report }: AuditedCluster): ReportSection {
  const { connection, source, isSnapshot, clusterId, prefixes, startedAt, endedAt, tool, configuration } = record;
  const { revision, earlier } = report;
  const since = earlier?.compactRevision?.toString();
  const all: readonly (readonly [name: string, value: string | undefined])[] = [
    [l10n.t('Connection'), connection],
    [isSnapshot ? l10n.t('Snapshot file') : l10n.t('Endpoints'), source.join(', ')],
    [l10n.t('File size in bytes'), record.fileSize?.toString()],
    [l10n.t('Cluster ID'), clusterId],
    [l10n.t('Keys'), prefixes.map(keyText).join(', ')],
    [l10n.t('Revision'), String(revision)],
    [l10n.t('Older revisions'), since && l10n.t('since {revision}', { revision: since })],
    [l10n.t('Started'), startedAt.toISOString()],
    [l10n.t('Ended'), endedAt.toISOString()],
    ['EncryptionConfiguration', configuration?.path ?? l10n.t('none')],
    [l10n.t('Its fingerprint without the keys, for comparison with other reports'), configuration?.digest],
    [l10n.t('Made with'), tool],
    [l10n.t('Made by'), record.author],
  ];
  const rows = all.flatMap(([name, value]) => (value === undefined ? [] : [[[name], [value]]]));
  return { title: l10n.t('What Was Audited'), table: { rows } };
}

/** Returns a list of the sentences that apply. */
function listSection(title: string, sentences: readonly (string | false | undefined)[]): ReportSection {
  return { title, items: sentences.flatMap(sentence => (sentence ? [[sentence]] : [])) };
}

function methodSection({ record, report }: AuditedCluster): ReportSection {
  const { decrypted, encrypted } = proofOf(report);
  return listSection(l10n.t('How It Was Audited'), [
    describeReadMethod(record),
    l10n.t(
      'A value that an API server has encrypted begins with the name of its provider and its key. Every other value counts as plaintext.',
    ),
    record.configuration &&
      l10n.t(
        'To prove that a name is not just a label, values were decrypted with the keys of the EncryptionConfiguration: {decrypted} of {encrypted}.',
        numberTexts({ decrypted, encrypted }),
      ),
  ]);
}

function describeReadMethod(record: AuditedCluster['record']): string {
  if (record.isSnapshot) {
    return l10n.t('Every value was read from the file, without etcd and without an API server.');
  }
  return record.isFreshCopy
    ? l10n.t(
        'Every value was read from a snapshot of one member, which was saved for this audit and deleted afterwards. It includes older revisions and free pages of the database.',
      )
    : l10n.t('Every value was read from etcd itself, not through an API server, which would decrypt it.');
}

function resultSection({ view }: AuditedCluster): ReportSection {
  const rows = view.resources.flatMap(({ name, segments }) => segments.map(segment => ({ ...segment, name })));
  const title = l10n.t('Result by Resource');
  if (rows.length === 0) {
    return { title, text: [l10n.t('The audited resources have no objects.')] };
  }
  const table = buildTable(rows, [
    { title: l10n.t('Resource'), cell: ({ name }) => name },
    { title: l10n.t('At rest'), cell: ({ label }) => label },
    { title: l10n.t('State'), cell: ({ state }) => stateText(state) },
    { title: l10n.t('Objects'), cell: ({ count }) => String(count), isNumber: true },
  ]);
  return { title, table };
}

function policySections({ report: { policy } }: AuditedCluster): readonly ReportSection[] {
  if (!policy) {
    return [];
  }
  const table = buildTable(policy.rules, [
    { title: l10n.t('Resource'), cell: ({ resource }) => resource },
    {
      title: l10n.t('Permitted'),
      cell: ({ providers }) => (providers.length === 0 ? l10n.t('any provider') : providers.join(', ')),
    },
    { title: l10n.t('Objects'), cell: ({ total }) => String(total), isNumber: true },
    { title: l10n.t('Violations'), cell: ({ violations }) => String(violations), isNumber: true },
    {
      title: l10n.t('Result'),
      cell: describeRuleResult,
    },
  ]);
  return [{ title: l10n.t('Policy'), table }];
}

function describeRuleResult({ violations, isKnown, isComplete, unproven }: PolicyRule): string {
  if (violations > 0) {
    return l10n.t('violated');
  }
  if (!isKnown) {
    return l10n.t('matches no resource');
  }
  return isComplete && unproven === 0 ? l10n.t('met') : l10n.t('not checked completely');
}

function stateText(state: AtRestState): string {
  return {
    encrypted: l10n.t('encrypted'),
    labelled: l10n.t('labeled as encrypted'),
    stale: l10n.t('encrypted with an old key'),
    unreadable: l10n.t('unreadable'),
    plaintext: l10n.t('plaintext'),
    plain: l10n.t('not encrypted, as configured'),
  }[state];
}

/** Compares the figures with those of the last audit of this connection. */
function changeSections({ record, report }: AuditedCluster): readonly ReportSection[] {
  const { previous } = record;
  if (!previous) {
    return [];
  }
  const title = l10n.t('Since the Last Audit');
  const before = new Map((previous.figures ?? []).map(([resource, atRest, count]) => [`${resource} ${atRest}`, count]));
  // A resource that was not audited then has nothing to compare with.
  const known = new Set((previous.figures ?? []).map(([resource]) => resource));
  const figures = figuresOf(report).filter(([resource]) => known.has(resource));
  const now = new Set(figures.map(([resource, atRest]) => `${resource} ${atRest}`));
  const audited = new Set(report.resources.map(({ resource }) => resource));
  const gone = (previous.figures ?? [])
    .filter(([resource, atRest]) => audited.has(resource) && !now.has(`${resource} ${atRest}`))
    .map(([resource, atRest]): AuditFigure => [resource, atRest, 0]);
  const rows = [...figures, ...gone]
    .map(([resource, atRest, count]) => ({
      resource,
      atRest,
      count,
      countBefore: before.get(`${resource} ${atRest}`) ?? 0,
    }))
    .filter(({ count, countBefore }) => count !== countBefore);
  const time = new Date(previous.at).toISOString();
  const isOtherConfiguration = previous.configurationDigest !== record.configuration?.digest;
  const text: Prose = [
    l10n.t('Result of {time}: {sentence}', { time, sentence: previous.sentence }),
    ...(isOtherConfiguration
      ? [' ', l10n.t('It was compared with a different EncryptionConfiguration, or with none.')]
      : []),
    ...(known.size > 0 && rows.length === 0
      ? [
          ' ',
          l10n.t(
            'The numbers of objects per provider and key are the same. The objects themselves can be different ones.',
          ),
        ]
      : []),
  ];
  const table = buildTable(rows, [
    { title: l10n.t('Resource'), cell: ({ resource }) => resource },
    { title: l10n.t('At rest'), cell: ({ atRest }) => atRest },
    { title: l10n.t('Before'), cell: ({ countBefore }) => String(countBefore), isNumber: true },
    { title: l10n.t('Now'), cell: ({ count }) => String(count), isNumber: true },
  ]);
  return rows.length === 0 ? [{ title, text }] : [{ title, text, table }];
}

/** Returns the number of objects by resource, provider and key, for comparison with the next audit. */
export function figuresOf({ resources }: Pick<AuditReport, 'resources'>): readonly AuditFigure[] {
  return resources.flatMap(({ resource, byProvider }) =>
    byProvider.map((each): AuditFigure => [resource, atRestText(each) || each.provider, each.count]),
  );
}

/** Returns the problems, then the notes if there are any. */
function findingSections(view: AuditView): readonly [ReportSection<AuditButton>, ...ReportSection<AuditButton>[]] {
  const findings = view.findings.map(finding => reportFinding(finding, view));
  const problems = findings.filter(({ level }) => level !== 'information');
  const notes = findings.filter(({ level }) => level === 'information');
  const title = l10n.t('Findings');
  const main =
    problems.length > 0
      ? { title, findings: problems }
      : { title, text: [l10n.t('Nothing was found that needs attention.')] };
  return notes.length > 0 ? [main, { title: l10n.t('Notes'), findings: notes }] : [main];
}

function reportFinding(finding: FindingView, view: AuditView): ReportFinding<AuditButton> {
  const { level, title, explanation, objects, commands, state } = finding;
  const [action, ...nextActions] = findingButtons(finding, view);
  return {
    level,
    title,
    items: objects === undefined ? [] : [[objects]],
    paragraphs: [{ text: [explanation] }],
    commands,
    action,
    nextActions,
    listedState: state,
  };
}

/** Says what the result does not prove, and why: an auditor must not take a gap for a success. */
function proofSection({ record, report }: AuditedCluster): ReportSection {
  const { earlier, isIncomplete, moves, logged } = report;
  const { decrypted, encrypted } = proofOf(report);
  const undecrypted = record.configuration
    ? l10n.t('{count} encrypted objects were not decrypted: only their label was checked.', {
        count: numberText(encrypted - decrypted),
      })
    : l10n.t('No object was decrypted, because no EncryptionConfiguration was given: only labels were checked.');
  return listSection(l10n.t('What This Does Not Prove'), [
    encrypted > decrypted && undecrypted,
    isIncomplete && l10n.t('The snapshot or write-ahead log is incomplete: objects can be missing.'),
    moves > 0 &&
      l10n.t('The audited revision was compacted in the meantime, so the result combines several revisions.'),
    (earlier === undefined || earlier.problem !== undefined || earlier.isConfirmed === false) &&
      l10n.t('Older revisions were not checked completely. They can have plaintext until the next compaction.'),
    !earlier?.includesFreePages &&
      l10n.t(
        'Free pages of the database files can have plaintext until the next defragmentation. etcd does not return them.',
      ),
    record.configuration &&
      l10n.t('The EncryptionConfiguration was read from a file. Check that the API servers run with the same one.'),
    logged && !logged.isComplete && l10n.t('A part of the write-ahead log could not be read.'),
    (record.isFreshCopy || logged) &&
      l10n.t('The files of the other members were not read. Each member has its own free pages and write-ahead log.'),
    logged
      ? l10n.t('Other files were not read: other snapshots, backups, and copies of the disks.')
      : l10n.t('Other files were not read: write-ahead logs, other snapshots, backups, and copies of the disks.'),
    l10n.t('Other resources than the ones listed above were not read.'),
  ]);
}

function readerSection({ report }: AuditedCluster): ReportSection {
  const earlier = (report.earlier?.resources ?? []).reduce((sum, { revisions, freed }) => sum + revisions + freed, 0);
  const providers = new Set(report.resources.flatMap(({ byProvider }) => byProvider.map(({ provider }) => provider)));
  const isLocal = ['aescbc', 'aesgcm', 'secretbox'].some(provider => providers.has(provider));
  return listSection(l10n.t('Who Can Read the Objects'), [
    l10n.t('Everyone who may read them through the API server, encrypted or not.'),
    l10n.t('Plaintext: everyone with access to etcd, to its data directories, or to a snapshot or backup.'),
    earlier > 0 &&
      l10n.t(
        'The {count} older revisions in plaintext: the same people, although the objects are encrypted or deleted now. Replace these passwords and keys.',
        { count: numberText(earlier) },
      ),
    isLocal &&
      l10n.t(
        'Encrypted with aescbc, aesgcm or secretbox: everyone with such access who can also read the EncryptionConfiguration, a file on each node of the control plane.',
      ),
    providers.has('kms') &&
      l10n.t('Encrypted with kms: everyone with such access who may also use the key in the key management service.'),
  ]);
}

function objectSections({ rows, omitted }: AuditedCluster): readonly ReportSection[] {
  return statesToFix.flatMap(state => {
    const found = rows.filter(row => row.state === state);
    const title = l10n.t('Objects: {state}', { state: stateText(state) });
    const named = found.slice(0, maxNamed).map((row): Prose => [{ code: keyText(row.key) }]);
    const more = found.length > maxNamed || omitted > 0 ? [[l10n.t('More objects are in the CSV export.')]] : [];
    const contentName = l10n.t('the list of all {state} objects ({count})', {
      state: stateText(state),
      count: numberText(found.length),
    });
    return found.length === 0 ? [] : [{ title, contentName, items: [...named, ...more] }];
  });
}

/** Names the objects that are encrypted or deleted now, but have older revisions in plaintext. */
function earlierSections({ rows, report }: AuditedCluster): readonly ReportSection[] {
  const { keys = [], resources = [] } = report.earlier ?? {};
  if (resources.length === 0) {
    return [];
  }
  const current = new Set(
    rows.filter(({ state }) => state === 'plaintext' || state === 'plain').map(({ key }) => keyText(key)),
  );
  const names = keys.map(keyText).filter(name => !current.has(name));
  const more = keys.length < maxPastKeys ? [] : [[l10n.t('There can be more: the list is limited.')]];
  const title = l10n.t('Objects: encrypted or deleted now, with older revisions in plaintext');
  return names.length === 0 ? [] : [{ title, items: [...names.map((name): Prose => [{ code: name }]), ...more] }];
}

const groupColumns: readonly { readonly state: string; readonly countOf: (group: GroupView) => number }[] = [
  { state: l10n.t('Plaintext'), countOf: ({ counts }) => counts.plaintext + counts.plain },
  { state: l10n.t('Stale key'), countOf: ({ counts }) => counts.stale },
  { state: l10n.t('Unreadable'), countOf: ({ counts }) => counts.unreadable },
];

function groupSections({ namespaces, types }: AuditView): readonly ReportSection[] {
  const section = (title: string, name: string, groups: readonly GroupView[]): readonly ReportSection[] => {
    const table = buildTable(groups, [
      { title: name, cell: group => group.name },
      { title: l10n.t('Objects'), cell: group => String(group.total), isNumber: true },
      ...groupColumns.map(({ state, countOf }) => ({
        title: state,
        cell: (group: GroupView) => String(countOf(group)),
        isNumber: true,
        // A column of zeros would suggest that this was checked, even without a configuration.
        isShown: groups.some(group => countOf(group) > 0),
      })),
    ]);
    return groups.length === 0 ? [] : [{ title, table }];
  };
  return [
    ...section(l10n.t('By Namespace'), l10n.t('Namespace'), namespaces),
    ...section(l10n.t('By Type, Where It Could Be Read'), l10n.t('Type'), types),
  ];
}
