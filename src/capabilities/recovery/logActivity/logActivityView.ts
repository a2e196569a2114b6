import * as l10n from '@vscode/l10n';
import { equalBytes } from '../../../core/base/bytes';
import { keyText } from '../../../core/keyspace/keyText';
import { firstNames, nameText, numberText, textLanguage } from '../../../report/messageText';
import { prose, type ReportTimeline, type ReportView } from '../../../report/reportView';
import { revisionText } from '../../../report/revisionText';
import { dateTimeText, timeText } from '../../../report/timeText';
import { goodIfSeen } from '../../../report/verdict';
import { beforeThisAction } from '../../backups/rebuild/earlierMoment';
import type { DeletionRequest } from './deletionRequest';
import { type LogActivity, type LostKey, lostIn, type Period, type RevisionSpan } from './logActivity';

/** What the tab of a file shows. */
export interface LogActivityContent {
  readonly name: string;
  readonly timeline: LogActivity;
  /** The selected periods, by their index, both included. */
  readonly selected: readonly [from: number, to: number];
  /** True if the file lacks keys from before it begins, so that their deletion can be unknown. */
  readonly isPartial: boolean;
  /** Says which writes at the end of a log are not shown; absent if there are none. */
  readonly unconfirmed?: { readonly text: string; readonly hasDeletion: boolean };
  /** What the file cannot show, in sentences. */
  readonly limits: readonly string[];
  /** For the deleted namespaces with most keys. */
  readonly requests?: readonly DeletionRequest[];
  /** See `filesOf`; absent for the database of kine. */
  readonly files?: readonly string[] | undefined;
}

export const logActivityActions = { browse: 'browse', deleted: 'deleted', group: 'group ' } as const;

/** Maximum number of namespaces in the headline. */
const maxNamedNamespaces = 3;

/** Maximum number of rows of the table. */
export const maxGroups = 50;

/** Keys that were deleted together: those of a namespace, or of a directory. */
export interface LostGroup {
  readonly name: string;
  readonly keys: readonly LostKey[];
}

/**
 * Returns the periods to select at first: all in which keys of a deleted namespace were deleted, or those around most deletions. Kubernetes
 * deletes Pods, claims and the namespace itself up to minutes after the other objects.
 */
export function firstSelection({ periods, lost }: LogActivity): readonly [from: number, to: number] {
  const [deleted] = deletedNamespaces(lost);
  const most = Math.max(0, ...periods.map(({ deletions }) => deletions));
  const ofNamespace = deleted ? lost.filter(({ namespace }) => namespace === deleted.namespace) : [];
  const isIncluded = ({ from, to, deletions }: Period) =>
    deleted ? lostIn(ofNamespace, { from, to }).length > 0 : most > 0 && deletions === most;
  let [from, to] = deleted
    ? [periods.findIndex(isIncluded), periods.findLastIndex(isIncluded)]
    : [periods.findLastIndex(isIncluded), periods.findLastIndex(isIncluded)];
  if (from < 0) {
    return [0, periods.length - 1];
  }
  // An accident can take longer than one period, and rarely comes alone.
  const continues = (index: number) => (periods[index]?.deletions ?? 0) > 0;
  while (continues(from - 1)) {
    from--;
  }
  while (continues(to + 1)) {
    to++;
  }
  return [from, to];
}

/** Returns the deleted namespaces, those with most keys first. */
export function deletedNamespaces(lost: readonly LostKey[]): readonly LostKey[] {
  const keys = new Map<string | undefined, number>();
  for (const { namespace } of lost) {
    keys.set(namespace, (keys.get(namespace) ?? 0) + 1);
  }
  return lost
    .filter(({ isNamespace }) => isNamespace)
    .sort((a, b) => (keys.get(b.namespace) ?? 0) - (keys.get(a.namespace) ?? 0));
}

export function selectedSpan({ timeline: { periods }, selected: [from, to] }: LogActivityContent): RevisionSpan {
  return { from: periods[from]?.from ?? 1n, to: periods[to]?.to ?? 1n };
}

/**
 * Returns the revision that shows what existed before the selected periods. Before the first period, nothing can be read, so that
 * this is its first revision.
 */
export function browsedRevision({ timeline: { periods }, selected: [from] }: LogActivityContent): bigint {
  const first = periods[from]?.from ?? 1n;
  return from === 0 ? first : first - 1n;
}

/** Returns the last revision before any of some keys was deleted, or was marked for deletion. */
export function revisionBefore(keys: readonly LostKey[], requests: readonly DeletionRequest[] = []): bigint {
  const marked = requests.filter(request => keys.some(({ key }) => equalBytes(key, request.key)));
  return (
    [...marked, ...keys].reduce(
      (first, { revision }) => (revision < first ? revision : first),
      keys[0]?.revision ?? 1n,
    ) - 1n
  );
}

/** Returns the groups of some deleted keys, the largest first. */
export function groupsOf(lost: readonly LostKey[]): readonly LostGroup[] {
  const groups = new Map<string, { readonly name: string; readonly keys: LostKey[] }>();
  for (const each of lost) {
    const { namespace, what } = each;
    const name =
      namespace !== undefined
        ? nameText(namespace)
        : typeof what === 'string'
          ? l10n.t('(not in a namespace)')
          : keyText(what) || l10n.t('(no directory)');
    const id = `${namespace !== undefined} ${name}`;
    const group = groups.get(id) ?? { name, keys: [] };
    group.keys.push(each);
    groups.set(id, group);
  }
  return [...groups.values()].sort((a, b) => b.keys.length - a.keys.length);
}

export function logActivityView(content: LogActivityContent): ReportView {
  const { name, timeline, selected, limits } = content;
  const { periods, lost, expired } = timeline;
  const texts = new Moments(timeline);
  const [from, to] = selected;
  const found = lostIn(lost, selectedSpan(content));
  const all = groupsOf(found);
  const groups = all.slice(0, maxGroups);
  const number = (value: number | bigint) => value.toLocaleString(textLanguage);
  const [start, end] = [texts.start(from), texts.end(to)];
  const notices = noticesOf(content);
  return {
    title: l10n.t('Timeline'),
    facts: [
      name,
      ...(timeline.length === undefined ? [] : [l10n.t('{from} to {to}', { from: texts.first, to: texts.last })]),
      l10n.t('revisions {from} to {to}', texts.revisions),
    ],
    ...(notices.length > 0 && { notice: [notices.join(' ')] }),
    verdict: verdict(content, texts, number),
    sections: [
      {
        title: timeline.length === undefined ? l10n.t('Writes by Revision') : l10n.t('Writes Over Time'),
        text: longestOf(timeline).map(index =>
          l10n.t('Times are approximate. The longest period is from {start} to {end}.', {
            start: texts.start(index),
            end: texts.end(index),
          }),
        ),
        timeline: {
          periods: periods.map(({ writes, deletions }, index) => ({
            start: texts.start(index),
            end: texts.end(index),
            writes,
            deletions,
          })),
          selected,
          marks: marksOf(timeline),
        },
      },
      {
        title: l10n.t('Deleted From {start} to {end}', { start, end }),
        text: [
          ...texts.estimate(selectedSpan(content)),
          ...(groups.length === 0 ? [l10n.t('Nothing was deleted in this time that does not exist again.')] : []),
          ...(all.length > groups.length
            ? [
                l10n.t('The largest {shown} of {count}:', {
                  shown: numberText(groups.length),
                  count: number(all.length),
                }),
              ]
            : []),
        ],
        ...(groups.length > 0 && {
          table: {
            head: [[l10n.t('Namespace or directory')], [l10n.t('What')], [l10n.t('Keys')]],
            rows: groups.map(({ name: group, keys }) => [[{ code: group }], [contentsOf(keys)], [number(keys.length)]]),
            numbers: [2],
            rowActions: groups.map(({ name: group }, index) => ({
              id: `${logActivityActions.group}${index}`,
              label: l10n.t('Show the deleted keys of {group}', { group }),
            })),
          },
        }),
      },
      ...(expired > 0 || limits.length > 0
        ? [
            {
              title: l10n.t('What Is Not Shown'),
              items: [
                ...(expired > 0
                  ? [l10n.t('Deleted Events, leases and other keys that expire: {count}.', { count: number(expired) })]
                  : []),
                ...limits,
              ].map(prose),
            },
          ]
        : []),
    ],
    actions: [
      ...(found.length > 0 && content.files ? [beforeThisAction()] : []),
      { id: logActivityActions.browse, label: l10n.t('Browse at {moment}', { moment: texts.browsed(content) }) },
      ...(found.length > 0
        ? [
            {
              id: logActivityActions.deleted,
              label: l10n.t('Show Deleted Keys ({count})', { count: number(found.length) }),
              isPrimary: true,
            },
          ]
        : []),
    ],
  };
}

/** Names the deleted namespaces of the headline at their bars. */
function marksOf({ periods, lost }: LogActivity): ReportTimeline['marks'] {
  return deletedNamespaces(lost)
    .slice(0, maxNamedNamespaces)
    .map(({ namespace = '', revision }) => ({
      period: periods.findIndex(({ from, to }) => revision >= from && revision <= to),
      label: l10n.t('namespace {name}', { name: nameText(namespace) }),
    }))
    .filter(({ period }) => period >= 0);
}

/** Returns what matters for everything else in the report. */
function noticesOf({ timeline, unconfirmed }: LogActivityContent): readonly string[] {
  const { length, periods } = timeline;
  // With times, only the first and the last revision are displayed.
  const displayed = length === undefined ? periods : [...periods.slice(0, 1), ...periods.slice(-1)];
  const estimates = periods.every(({ isEstimate }) => isEstimate)
    ? l10n.t(
        'All revisions are estimates and can be far too low: the log lacks its beginning, and does not say with which one it continues.',
      )
    : displayed.some(({ isEstimate }) => isEstimate)
      ? l10n.t('Revisions with ≈ are estimates, because the log lacks its beginning.')
      : undefined;
  return [
    ...(unconfirmed ? [unconfirmed.text] : []),
    ...(estimates === undefined
      ? []
      : [
          estimates,
          l10n.t(
            'For exact ones, open a snapshot of the cluster or the log of another member, then open this log again.',
          ),
        ]),
  ];
}

/** Returns the index of the longest period, if it is much longer than usual. */
function longestOf({ periods, length = 0 }: LogActivity): readonly number[] {
  const durations = periods.map(({ time }) => (time ? time.to - time.from : 0));
  const longest = Math.max(0, ...durations);
  return longest > 2 * length ? [durations.indexOf(longest)] : [];
}

function verdict(
  { timeline: { lost, periods }, isPartial, unconfirmed }: LogActivityContent,
  texts: Moments,

  number: (value: number) => string,
): ReportView['verdict'] {
  const whole = { from: texts.first, to: texts.last };
  const doubt = l10n.t(
    'The log lacks keys that were last written before it begins. If many were deleted at once, it does not show which.',
  );
  const rest = l10n.t('Everything that was deleted from {from} to {to} exists again, or expires by design.', whole);
  if (lost.length === 0 && unconfirmed?.hasDeletion) {
    return {
      level: 'warning',
      sentence: l10n.t('The last deletion in the log may not have been committed'),
      detail: isPartial ? doubt : rest,
    };
  }
  if (lost.length === 0) {
    return goodIfSeen(
      !isPartial,
      { sentence: l10n.t('No keys are missing'), detail: rest },
      { level: 'information', sentence: l10n.t('No deletions were found, but there can be some'), detail: doubt },
    );
  }
  const detail = l10n.t('Deleted from {from} to {to}, and not created again: {count}.', {
    ...whole,
    count: number(lost.length),
  });
  const namespaces = deletedNamespaces(lost);
  const [namespace] = namespaces;
  if (namespace) {
    const names = firstNames(namespaces, maxNamedNamespaces, key =>
      l10n.t("'{name}' {when}", { name: nameText(key.namespace ?? ''), when: texts.of(key) }),
    );
    return {
      level: 'warning',
      sentence:
        namespaces.length === 1
          ? l10n.t("Namespace '{name}' was deleted {when}", {
              name: nameText(namespace.namespace ?? ''),
              when: texts.of(namespace),
            })
          : l10n.t('{count} namespaces were deleted: {names}', { count: numberText(namespaces.length), names }),
      detail,
    };
  }
  const most = Math.max(...periods.map(({ deletions }) => deletions));
  const index = periods.findLastIndex(({ deletions }) => deletions === most);
  return {
    level: 'information',
    sentence: l10n.t('Most deletions: {count} from {from} to {to}', {
      count: number(most),
      from: texts.start(index),
      to: texts.end(index),
    }),
    detail,
  };
}

/** Maximum number of resources that a row names. */
const maxKinds = 6;

/** Returns the resources with their numbers, such as "configmaps 5, secrets 3". */
export function contentsOf(keys: readonly LostKey[]): string {
  const counts = new Map<string, number>();
  for (const { what } of keys) {
    if (typeof what === 'string') {
      counts.set(what, (counts.get(what) ?? 0) + 1);
    }
  }
  const sorted = [...counts].sort(([, a], [, b]) => b - a);
  return firstNames(sorted, maxKinds, ([what, count]) => `${nameText(what)} ${count}`);
}

function dayOf(time: number | undefined): string {
  return time === undefined ? '' : new Date(time).toDateString();
}

/** Names points of the timeline: by their time if enough times are known, or by their revision. */
class Moments {
  /** True if the periods are of different days. */
  private readonly needsDate: boolean;
  private readonly hasTimes: boolean;

  constructor(private readonly timeline: LogActivity) {
    const { known, length } = timeline;
    this.hasTimes = length !== undefined;
    this.needsDate = dayOf(known[0]?.time) !== dayOf(known.at(-1)?.time);
  }

  start(index: number): string {
    const { periods, known } = this.timeline;
    const { time, from = 0n, isEstimate = false } = periods[index] ?? {};
    // The revisions before the first known time have no beginning, and those after the last one no end.
    const start = time?.from ?? (index > 0 ? known.at(-1)?.time : undefined);
    return !this.hasTimes
      ? this.revision(from, isEstimate)
      : start === undefined
        ? l10n.t('earlier')
        : this.momentText(start);
  }

  end(index: number): string {
    const { periods, known } = this.timeline;
    const { time, to = 0n, isEstimate = false } = periods[index] ?? {};
    const end = time?.to ?? (index === 0 ? known[0]?.time : undefined);
    return !this.hasTimes ? this.revision(to, isEstimate) : end === undefined ? l10n.t('later') : this.momentText(end);
  }

  /** Names the revision that a content lets browse: a period begins at the time of the revision before it. */
  browsed(content: LogActivityContent): string {
    const [from] = content.selected;
    const { isEstimate = false } = this.timeline.periods[from] ?? {};
    return this.hasTimes && from > 0 ? this.start(from) : this.revision(browsedRevision(content), isEstimate);
  }

  /** Returns when a key was deleted, such as "at 06:31" or "between 06:31 and 06:35". */
  of({ revision, isEstimate }: LostKey): string {
    return this.hasTimes
      ? this.between({ from: revision, to: revision }, time => this.momentText(time))
      : l10n.t('at {time}', { time: this.revision(revision, isEstimate) });
  }

  /** Returns a sentence about the time of some revisions, if the timeline does not show times and any is known. */
  estimate(span: RevisionSpan): readonly string[] {
    const when = this.hasTimes ? '' : this.between(span, time => dateTimeText(time, textLanguage));
    return when === ''
      ? []
      : [l10n.t('etcd does not store times. According to this file, these changes were made {when}.', { when })];
  }

  /** The first and the last revision. */
  get revisions(): { readonly from: string; readonly to: string } {
    const [first, last] = [this.timeline.periods[0], this.timeline.periods.at(-1)];
    return {
      from: revisionText(first?.from ?? 1n, first?.isEstimate ?? false),
      to: revisionText(last?.to ?? 1n, last?.isEstimate ?? false),
    };
  }

  /** Returns the first known time, with its date unless that is today. */
  get first(): string {
    const [known] = this.timeline.known;
    return !this.hasTimes || !known
      ? this.start(0)
      : this.needsDate || dayOf(known.time) === dayOf(Date.now())
        ? this.momentText(known.time)
        : this.dated(known.time);
  }

  /** Returns the last known time. */
  get last(): string {
    const { known, periods } = this.timeline;
    const last = known.at(-1);
    return this.hasTimes && last ? this.momentText(last.time) : this.end(periods.length - 1);
  }

  /** Returns the known times around some revisions; empty if there is none. */
  private between({ from, to }: RevisionSpan, textOf: (time: number) => string): string {
    const { known } = this.timeline;
    const [after, before] = [known.findLast(each => each.revision < from), known.find(each => each.revision >= to)];
    const [start, end] = [after && textOf(after.time), before && textOf(before.time)];
    if (start !== undefined && end !== undefined) {
      return start === end ? l10n.t('at {time}', { time: start }) : l10n.t('between {start} and {end}', { start, end });
    }
    return start !== undefined
      ? l10n.t('after {time}', { time: start })
      : end !== undefined
        ? l10n.t('before {time}', { time: end })
        : '';
  }

  private momentText(time: number): string {
    return this.needsDate ? this.dated(time) : this.time(time);
  }

  private dated(time: number): string {
    return `${new Date(time).toLocaleDateString(textLanguage, { dateStyle: 'medium' })}, ${this.time(time)}`;
  }

  private time(time: number): string {
    return timeText(time, textLanguage, (this.timeline.length ?? 0) < 60_000 ? 'seconds' : 'minutes');
  }

  private revision(revision: bigint, isEstimate: boolean): string {
    return l10n.t('revision {revision}', { revision: revisionText(revision, isEstimate) });
  }
}
