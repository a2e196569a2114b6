import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { Fact } from '#core/health/fact';
import type { HealthFacts, MemberFacts } from '#core/health/healthFacts';
import { memberSpaceOf } from '#core/health/memberSpace';
import { buildTable, type TableColumn } from '#report/buildTable';
import { problemText } from '#report/errors/problemText';
import { bytesText, numberText, textLanguage } from '#report/messageText';
import type { Prose, ReportSection } from '#report/reportView';
import { dateTimeText } from '#report/timeText';
import { readTimeText, roundTripText } from '../../memberFacts';
import type { HealthResult } from './healthOutcome';
import { byName, type Wording } from './healthView';
import { shareText } from './texts/measureText';

type Figure = (member: MemberFacts, facts: HealthFacts) => Prose[number] | undefined;

/** Shown if a member did not report a value. */
const nothing = '–';

/** The maximum number of names in one line. */
const maxNamed = 10;

/** Returns names as code, with commas between them. */
export function codes(names: readonly string[]): Prose {
  return names.slice(0, maxNamed).flatMap((name, index) => presentItems([index !== 0 && ', ', { code: name }]));
}

/** Returns the name of a member, or its id if it has not started yet. */
function nameOf({ name, id }: Pick<MemberFacts, 'name' | 'id'>): string {
  return name || id.toString(16);
}

/** Returns the names of the members that are not reachable. */
export function absentMembers({ members }: HealthFacts): readonly string[] {
  return members.filter(({ endpoint }) => endpoint === undefined).map(nameOf);
}

/**
 * Returns the facts of the members as a table, one column per member. etcdctl shows only some of them, in three tables.
 */
export function memberSection({ facts }: HealthResult, wording: Wording): ReportSection {
  const title = l10n.t('Members');
  const members = facts.members.toSorted(byName);
  if (members.length === 0) {
    return { title, ...lastMembers(facts) };
  }
  const rows = figures(wording)
    .map(([name, figure]) => ({ name, read: (member: MemberFacts) => figure(member, facts) ?? nothing }))
    .filter(({ read }) => members.some(member => read(member) !== nothing));
  const table = buildTable(rows, [
    { title: l10n.t('Member'), cell: ({ name }) => name },
    ...members.map(
      (member): TableColumn<(typeof rows)[number]> => ({ title: nameOf(member), cell: ({ read }) => [read(member)] }),
    ),
  ]);
  return { title, ...unmatched(facts, wording), table };
}

/** Returns the members that the cluster had when one of them was last reachable. */
function lastMembers({ lastMemberList = [] }: HealthFacts): Omit<ReportSection, 'title'> {
  return lastMemberList.length === 0
    ? { text: [l10n.t('No member is reachable, so the list of members is unknown.')] }
    : {
        text: [l10n.t('No member is reachable. When one was last reachable, these were the members:')],
        items: lastMemberList
          .slice(0, maxNamed)
          .map(member => codes([nameOf(member), ...member.clientUrls.slice(0, 1)])),
      };
}

/** Returns the endpoints of the connection that lead to no member. */
function unmatched({ unmatchedEndpoints }: HealthFacts, wording: Wording): Omit<ReportSection, 'title'> {
  return unmatchedEndpoints.length === 0
    ? {}
    : {
        text: [l10n.t('No member answers at these endpoints of this connection:')],
        items: unmatchedEndpoints.map(({ url, answeredBy }) => {
          const why = answeredBy?.problem && summaryOf(answeredBy, wording);
          return presentItems([{ code: url }, why !== undefined && ` · ${why}`]);
        }),
      };
}

/** Returns the rows of the table. */
function figures(wording: Wording): readonly (readonly [string, Figure])[] {
  const status =
    (figure: (status: NonNullable<MemberFacts['status']['value']>) => Prose[number] | undefined): Figure =>
    ({ status: { value } }) =>
      value === undefined ? undefined : figure(value);
  const metrics =
    (figure: (metrics: NonNullable<MemberFacts['metrics']['value']>) => string | undefined): Figure =>
    ({ metrics: { value } }) =>
      value === undefined ? undefined : figure(value);
  const time = ({ value }: Fact<number>, member: MemberFacts) =>
    value === undefined ? undefined : readTimeText(value, member);
  return [
    [l10n.t('Reachable'), member => (member.status.problem ? summaryOf(member.status, wording) : l10n.t('yes'))],
    [l10n.t('Role'), ({ role }) => role && roleText(role)],
    [l10n.t('Version'), status(({ version }) => version)],
    [l10n.t('Address'), ({ endpoint, clientUrls }) => code(endpoint ?? clientUrls[0])],
    [l10n.t('Member ID'), ({ id }) => ({ code: id.toString(16) })],
    [l10n.t('Round trip from here'), roundTripText],
    [l10n.t('Linearizable read'), member => time(member.linearizableRead, member)],
    [l10n.t('Serializable read'), member => time(member.serializableRead, member)],
    [l10n.t('Raft term'), status(({ raftTerm }) => numberText(raftTerm))],
    [l10n.t('Raft index'), status(({ raftIndex }) => numberText(raftIndex))],
    [l10n.t('Applied index'), status(({ raftAppliedIndex }) => numberText(raftAppliedIndex))],
    [l10n.t('Database'), status(({ databaseSize }) => bytesText(Number(databaseSize)))],
    [
      l10n.t('In use'),
      status(({ databaseSize, databaseSizeInUse }) =>
        databaseSize === 0n
          ? undefined
          : `${bytesText(Number(databaseSizeInUse))} (${shareText(Number(databaseSizeInUse) / Number(databaseSize))})`,
      ),
    ],
    [l10n.t('Quota'), quotaOf],
    [l10n.t('Keys'), metrics(({ keys }) => keys?.toLocaleString(textLanguage))],
    [l10n.t('Watchers'), metrics(({ watchers }) => watchers?.toLocaleString(textLanguage))],
    [l10n.t('Running since'), metrics(({ startedAt }) => (startedAt === undefined ? undefined : dateText(startedAt)))],
    [l10n.t('Alarms'), ({ alarms }) => alarms.map(({ type }) => type).join(', ') || undefined],
    [l10n.t('Errors'), status(({ errors }) => errors.slice(0, 5).join(', ') || undefined)],
    [l10n.t('Certificate expires'), ({ certificate }) => certificate?.value && dateText(certificate.value.validTo)],
    [l10n.t('Hash'), ({ hash }) => hash?.value && { code: hash.value.hash.toString(16).padStart(8, '0') }],
    [l10n.t('Storage version'), status(({ storageVersion }) => code(storageVersion))],
    // If a member is not reachable, the first row contains the reason.
    [l10n.t('Metrics'), member => (member.endpoint === undefined ? undefined : summaryOf(member.metrics, wording))],
  ];
}

function quotaOf(member: MemberFacts): string | undefined {
  const { quota, quotaSource } = memberSpaceOf(member);
  return quota && quotaSource === 'reported' ? bytesText(quota) : undefined;
}

function roleText(role: NonNullable<MemberFacts['role']>): Prose[number] {
  const texts = {
    leader: { strong: l10n.t('leader') },
    follower: l10n.t('follower'),
    learner: l10n.t('learner'),
  } as const;
  return texts[role];
}

function code(text: string | undefined): Prose[number] | undefined {
  return text === undefined ? undefined : { code: text };
}

function dateText(milliseconds: number): string {
  const date = new Date(milliseconds);
  return Number.isNaN(date.getTime()) ? nothing : dateTimeText(date, textLanguage);
}

function summaryOf({ problem }: Fact<unknown>, wording: Wording): string | undefined {
  return problem && problemText(problem, wording).summary;
}
