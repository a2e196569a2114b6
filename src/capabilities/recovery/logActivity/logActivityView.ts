import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { groupBy, presentItems } from '#core/base/collections';
import { shellWord } from '#core/base/shellQuoting';
import { keyText } from '#core/keyspace/keyText';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import { buildTable } from '#report/buildTable';
import { counted } from '#report/foundObjects';
import { firstNames, nameText, numberText, numberTexts } from '#report/messageText';
import { prose, type ReportSection, type ReportView } from '#report/reportView';
import { revisionText } from '#report/revisionText';
import { goodIfSeen } from '#report/verdict';
import { beforeThisSections } from '../../backups/shared/earlierMoment';
import { keyWord } from '../../commandText';
import { utcSpanText, utcTimeText } from '../../timeSpanTexts';
import type { DeletionRequest } from './deletionRequest';
import type { LogActivity, LostKey } from './logActivity';

/** The result of `wal`. */
export interface LogActivityContent {
  readonly name: string;
  readonly timeline: LogActivity;
  /** See `estimatesText`. */
  readonly estimates?: string | undefined;
  /** True if the file lacks keys from before it begins, so that their deletion can be unknown. */
  readonly isPartial: boolean;
  /** Says which writes at the end of a log are not shown; absent if there are none. */
  readonly unconfirmed?: { readonly text: string; readonly hasDeletion: boolean };
  /** What the file cannot show, in sentences. */
  readonly limits: readonly string[];
  /** For deleted namespaces and definitions. */
  readonly requests?: readonly DeletionRequest[];
  /** See `filesOf`; absent for the database of kine. */
  readonly files?: readonly string[] | undefined;
}

/** The maximum number of namespaces in the headline, and with commands. */
const maxNamespaces = 3;

/** Maximum number of rows of the table. */
export const maxGroups = 50;

/** Keys that were deleted together: those of a namespace, or of a directory. */
interface LostGroup {
  readonly name: string;
  readonly keys: readonly LostKey[];
}

/** Returns the deleted namespaces, those with most keys first. */
export function deletedNamespaces(lost: readonly LostKey[]): readonly LostKey[] {
  const byNamespace = groupBy(lost, ({ namespace }) => namespace);
  const sizeOf = ({ namespace }: LostKey) => byNamespace.get(namespace)?.length ?? 0;
  return lost.filter(({ isNamespace }) => isNamespace).sort((a, b) => sizeOf(b) - sizeOf(a));
}

/**
 * Returns the last revision before any of some keys was deleted at which no such request was pending: Kubernetes would
 * complete it.
 */
function revisionBefore(keys: readonly LostKey[], requests: readonly DeletionRequest[] = []): bigint {
  const first = keys.reduce((least, { revision }) => (revision < least ? revision : least), keys[0]?.revision ?? 1n);
  return requests
    .toSorted((a, b) => Number(b.revision - a.revision))
    .reduce((at, { revision, removedAt }) => (revision <= at && at < removedAt ? revision - 1n : at), first - 1n);
}

/** Returns the groups of some deleted keys, the largest first. */
function groupsOf(lost: readonly LostKey[]): readonly LostGroup[] {
  const groups = groupBy(lost, each => `${each.namespace !== undefined} ${groupName(each)}`);
  return [...groups.values()]
    .map(keys => ({ name: groupName(keys[0] as LostKey), keys }))
    .sort((a, b) => b.keys.length - a.keys.length);
}

function groupName({ namespace, what }: LostKey): string {
  if (namespace !== undefined) {
    return nameText(namespace);
  }
  return typeof what === 'string' ? l10n.t('(not in a namespace)') : keyText(what) || l10n.t('(no directory)');
}

/** Returns the report: all deletions, each with the revision before it. */
export function logActivityView(content: LogActivityContent): ReportView {
  const { lost, known, expired, hasEstimates, hasObjects } = content.timeline;
  const groups = groupsOf(lost);
  const requestOf = (keys: readonly LostKey[]) =>
    content.requests?.find(request => keys.some(({ key }) => equalBytes(key, request.key)));
  // A Pod that a rollout has replaced an hour earlier must not take the whole cluster back by an hour.
  const lostTogether = (keys: readonly LostKey[]) => {
    const request = requestOf(keys.filter(({ isNamespace }) => isNamespace));
    const chosen = keys.filter(({ revision, what }) =>
      request ? revision >= request.revision : what !== 'pods' && what !== 'replicasets.apps',
    );
    return chosen.length > 0 ? chosen : keys;
  };
  const rows = groups.slice(0, maxGroups).map(({ name, keys }) => {
    const sorted = lostTogether(keys).toSorted((a, b) => Number(a.revision - b.revision));
    return { name, keys, sorted };
  });
  const counts = numberTexts({ shown: rows.length, count: groups.length });
  const deleted: ReportSection = {
    title: l10n.t('Deleted and Not Created Again'),
    text: groups.length > rows.length ? [l10n.t('The largest {shown} of {count}:', counts)] : [],
    table: buildTable(rows, [
      {
        title: hasObjects ? l10n.t('Namespace or directory') : l10n.t('Directory'),
        cell: ({ name }) => [{ code: name }],
      },
      { title: l10n.t('Keys'), cell: ({ keys }) => numberText(keys.length), isNumber: true },
      {
        title: l10n.t('Revision before'),
        cell: ({ sorted }) => revisionText(revisionBefore(sorted, content.requests), sorted[0]?.isEstimate ?? false),
        isNumber: true,
      },
      { title: l10n.t('Time'), cell: ({ sorted }) => utcSpanText(timeOf(sorted, known)), isDetail: true },
      { title: l10n.t('What'), cell: ({ keys }) => contentsOf(keys), isShown: hasObjects },
    ]),
  };
  const namespaces = groups.flatMap(({ keys }) => (keys.some(({ isNamespace }) => isNamespace) ? [keys] : []));
  const commands = namespaces.slice(0, maxNamespaces).flatMap(keys => {
    const { key, namespace = '' } = keys.find(({ isNamespace }) => isNamespace) as LostKey;
    const request = requestOf(keys);
    // As for `restore`, what was deleted before the namespace stays deleted.
    const at = request ? request.revision - 1n : revisionBefore(keys);
    return [
      `etcdscope manifests --namespace=${shellWord(namespace)} --at=${at} --include-secrets SOURCE`,
      `etcdscope restore ${keyWord(key)} --from=FILE CLUSTER`,
    ];
  });
  const advice = l10n.t(
    'The first command prints the objects for kubectl apply, the second one writes them directly to etcd. SOURCE is --wal or --snapshot as for this report, FILE is each of these files, and CLUSTER is --endpoints or --connection.',
  );
  const requested = namespaces.slice(0, maxNamespaces).flatMap(keys => {
    const { time } = requestOf(keys) ?? {};
    const name = nameText(keys[0]?.namespace ?? '');
    return time === undefined ? [] : [l10n.t("The deletion of '{0}' was requested at {1}.", name, utcTimeText(time))];
  });
  const moments = groups
    .toSorted((a, b) => Number(namespaces.includes(b.keys)) - Number(namespaces.includes(a.keys)))
    .slice(0, maxNamespaces)
    .map(({ name, keys }) => ({
      name: l10n.t('The deletions in {0}', name),
      revision: revisionBefore(lostTogether(keys), content.requests),
    }))
    .filter(({ revision }, index, all) => all.findIndex(each => each.revision === revision) === index);
  const who = requested.length > 0 ? [l10n.t('Only the audit log of the API server records by whom.')] : [];
  const verdict = decideVerdict(content);
  const notice = [content.unconfirmed?.text, content.estimates].filter(Boolean).join(' ');
  const omitted = presentItems([expired > 0 && describeExpired(content.timeline), ...content.limits]);
  const [from = '', to = ''] = [content.timeline.from, content.timeline.to].map(each =>
    revisionText(each, hasEstimates),
  );
  const oldest = known[0];
  const newest = known.at(-1);
  return {
    title: l10n.t('Deleted'),
    facts: presentItems([
      content.name,
      oldest && newest && oldest !== newest && utcSpanText({ from: oldest.time, to: newest.time }),
      l10n.t('revisions {from} to {to}', { from, to }),
    ]),
    ...(notice && { notice: [notice] }),
    verdict: { ...verdict, detail: [...requested, ...who, verdict.detail].join(' ') },
    sections: presentItems([
      rows.length > 0 && deleted,
      commands.length > 0 && { title: l10n.t('To Restore a Namespace'), text: [advice], commands },
      ...beforeThisSections({}, content.files ?? [], content.files ? moments : []),
      omitted.length > 0 && { title: l10n.t('What Is Not Shown'), items: omitted.map(prose) },
    ]),
    actions: [],
  };
}

function describeExpired({ expired, hasObjects }: LogActivity): string {
  const count = numberText(expired);
  return hasObjects
    ? l10n.t('Deleted Events, Leases and locks, and keys that can have gone with their leases: {count}.', { count })
    : l10n.t('Deleted locks, and keys that can have gone with their leases: {count}.', { count });
}

function decideVerdict({
  timeline: { lost, known },
  isPartial,
  unconfirmed,
}: LogActivityContent): ReportView['verdict'] {
  const doubt = l10n.t(
    'The log lacks keys that were last written before it begins. If many were deleted at once, it does not show which.',
  );
  const rest = l10n.t('Everything that was deleted in this file exists again, or is short-lived by design.');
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
  const total = counted(lost.length, l10n.t('1 key was deleted and not created again'), count =>
    l10n.t('{0} keys were deleted and not created again', count),
  );
  const namespaces = deletedNamespaces(lost);
  const [first] = namespaces;
  if (!first) {
    return { level: 'information', sentence: total, detail: '' };
  }
  const time = timeOf([first], known);
  const when = time ? utcSpanText(time) : l10n.t('revision {0}', revisionText(first.revision, first.isEstimate));
  const names = firstNames(namespaces, maxNamespaces, ({ namespace = '' }) => `'${nameText(namespace)}'`);
  const sentence = counted(namespaces.length, l10n.t('Namespace {0} was deleted ({1})', names, when), count =>
    l10n.t('{count} namespaces were deleted: {names}', { count, names }),
  );
  return { level: 'warning', sentence, detail: `${total}.` };
}

/** Returns the known times around some deletions, which are in the order of their revisions. */
function timeOf(keys: readonly LostKey[], known: LogActivity['known']): RevisionTimeSpan | undefined {
  const first = keys[0]?.revision ?? 1n;
  const last = keys.at(-1)?.revision ?? 1n;
  const from = known.findLast(each => each.revision < first);
  const to = known.find(each => each.revision >= last);
  return from && to && { from: from.time, to: to.time };
}

/** Maximum number of resources that a row names. */
const maxKinds = 6;

/** Returns the resources with their numbers, such as "configmaps 5, secrets 3". */
function contentsOf(keys: readonly LostKey[]): string {
  const resources = keys.map(({ what }) => what).filter(what => typeof what === 'string');
  const sorted = [...groupBy(resources, what => what)].sort(([, a], [, b]) => b.length - a.length);
  return firstNames(sorted, maxKinds, ([what, own]) => `${nameText(what)} ${own.length}`);
}
