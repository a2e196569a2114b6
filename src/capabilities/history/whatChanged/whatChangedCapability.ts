import * as l10n from '@vscode/l10n';
import { emptyBytes } from '#core/base/bytes';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import type { ShapeType } from '#core/base/shape';
import { sshHosts } from '#core/connections/connectionConfiguration';
import { differenceHistory } from '#core/inspection/differenceHistory';
import { countKeys } from '#core/keyspace/countKeys';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { currentRevision } from '#core/keyspace/readKey';
import { hasWriteHistory } from '#core/keyspace/writeHistory';
import { isStoppedController } from '#core/why/alarmingChanges';
import type { TimelineOptions } from '#core/why/changeTimeline';
import { whatChanged } from '#core/why/whatChanged';
import { prefixFromInput } from '#report/keyInput';
import { wildcardInTextNote } from '#report/wildcardTexts';
import { filesOf } from '../../backups/shared/earlierMoment';
import { type Capability, field, inputOf, jsonFormat, type RunContext } from '../../capability';
import { isNamed } from '../../keyContent';
import { findKeyEnds } from '../../keyEnds';
import { knownRegistries, lacksNamespace } from '../../knownRegistries';
import { limitField } from '../../listed';
import { describeLogCopy } from '../../logCopy';
import { earlierStateFields, namespaceFields, prefixOption } from '../../nameFields';
import { readUnnamedFields } from '../../noteUnnamedFields';
import { countFromFileEnd, parseRevision, parseTime, resolveRevision } from '../../resolveRevision';
import { timeOfRevision } from '../../revisionTimes';
import type { Source } from '../../source';
import { sourceFacts } from '../../sourceFacts';
import { sourceGaps } from '../../sourceGaps';
import { auditGaps } from '../auditUsers';
import { timelineReport } from './timelineTab';
import {
  gapTexts,
  keepFirstLines,
  maxLines,
  type Timeline,
  type TimelineButton,
  uncheckedTexts,
} from './whatChangedView';

const input = inputOf({
  ...earlierStateFields(),
  until: field.text(l10n.t('The last revision or time to include.')),
  prefix: prefixOption(),
  namespace: field.text(l10n.t('Only what has changed or affected this Kubernetes namespace.')),
  allNamespaces: namespaceFields().allNamespaces,
  resource: field.text(l10n.t('Only lines with writes of this resource, such as deployments.')),
  writer: field.text(l10n.t('Only changes whose field manager or user contains this text, such as kubectl.')),
  all: field.flag(l10n.t('Also lists the changes that left no recorded trouble.')),
  limit: limitField(l10n.t('The maximum number of lines, of which at most 200 are listed. Default: about 10.')),
});

export type TimelineInput = ShapeType<typeof input>;

export const whatChangedCapability: Capability<'keyspace', TimelineInput, Timeline, TimelineButton> = {
  title: l10n.t('What Changed'),
  description: l10n.t(
    'Finds what is or was unhealthy in a span of time, and the changes that can have caused it, each with its writer and its key.',
  ),
  needs: 'keyspace',
  effect: 'reads',
  usesAuditLog: true,
  input,
  run: (source, given, context) => readTimeline(source, given, context),
  report: timelineReport,
  keepFirst: keepFirstLines,
  formats: [jsonFormat(l10n.t('the lines, with their first writes'), timelineJson)],
};

/** Returns the fields of a timeline in JSON. A line has a `revision` only if that is the revision of its write. */
function timelineJson(timeline: Timeline): object {
  const lines = timeline.lines.map(({ revision, ...line }) =>
    line.cause.isRecorded || timeline.isDifference ? { ...line, readableAt: revision } : { ...line, revision },
  );
  return { ...timeline, lines };
}

/** Returns the input with the full name of a type in place of a short one. */
async function withFullResource(source: Source, input: TimelineInput, { signal }: RunContext): Promise<TimelineInput> {
  const { resource } = input;
  const meaning = resource ? await (await import('../../search')).meaningOfQuery(source, resource, { signal }) : {};
  return { ...input, resource: meaning.full ?? resource };
}

async function lacksResource(source: Source, type: string, { signal }: RunContext): Promise<boolean> {
  const { resourceDirectories } = await import('../../search');
  return sourceGaps(source).length === 0 && (await resourceDirectories(source.reader, type, { signal })).length === 0;
}

/** @param about The object that the question is about, if there is one. */
export async function readTimeline(
  source: Source,
  { limit, all, ...given }: TimelineInput,
  context: RunContext,
  about: Pick<TimelineOptions, 'focus' | 'readsAllNamespaces'> = {},
): Promise<Timeline> {
  const { signal, progress, conceal, openSource, auditLog } = context;
  const { from, prefix = '', ...asked } = await withFullResource(source, given, context);
  const earlier = from === undefined ? undefined : await openSource?.(from);
  const own = source.store ?? source.reader;
  const history = earlier ? differenceHistory(earlier.reader, source.reader) : own;
  if (!hasWriteHistory(history) || (from !== undefined && !earlier)) {
    throw new EtcdscopeError('input.noEarlierState');
  }
  const registries = await knownRegistries(source.reader);
  const start = await resolveStart(
    source,
    earlier,
    earlier ? asked.since : await countFromFileEnd(source, asked.since, context),
    context,
  );
  const { since, sinceTime, earlierTime } = start;
  const timeline = await whatChanged(history, {
    ...asked,
    since,
    until: await resolveBound(source.reader, await countFromFileEnd(source, asked.until, context), signal),
    signal,
    progress,
    ...about,
    auditLog,
    findKeyEnds: deletions => findKeyEnds([source], deletions, { signal }),
    sinceTime,
    earlierTime: earlierTime?.from,
    prefix: prefixFromInput(prefix),
    includes: key => !prefix || isNamed(context, key),
    // A prefix also stands for what the user may read.
    registries: prefix === '' && !source.readable?.knownParts ? registries : [],
    limit: limit && Math.min(limit, maxLines),
    isUnfolded: all,
    lacksKeys: sourceGaps(source).length > 0,
    conceal: conceal?.compared,
  });
  if (!earlier && timeline.since > timeline.until) {
    // An empty timeline would be an all-clear. A read says which of the revisions is compacted or not reached.
    await Promise.all(
      [timeline.since, timeline.until].map(revision => countKeys(source.reader, emptyBytes, { revision })),
    );
    throw new EtcdscopeError('input.badTime', { reason: 'reversed' });
  }
  context.completeness?.listsWritesSince(source, timeline.since + 1n);
  // A cluster that is younger than the span has no earlier history.
  const isSinceUnknown = start.isSinceUnknown && timeline.since > 1n;
  const { namespace, resource, writer } = asked;
  // A silent controller manager is listed under every filter.
  const isEmpty = timeline.problems.length === 0 && timeline.lines.every(({ cause }) => isStoppedController(cause));
  if (isEmpty && writer?.includes('*')) {
    context.warn?.(wildcardInTextNote(writer));
  }
  const [ssh] = sshHosts(source.configuration);
  const startsLate = since === undefined && !earlier && timeline.since > 1n;
  const lacksHistory =
    startsLate || isSinceUnknown || timeline.gap !== undefined || timeline.recordedSince !== undefined;
  const result = {
    logCopy:
      ssh && source.store && lacksHistory ? (await describeLogCopy(source.store, { signal }, ssh)).command : undefined,
    ...timeline,
    // With a prefix, the times that objects record are not searched.
    gap: timeline.gap ?? (prefix !== '' && startsLate && !isSinceUnknown ? ('compacted' as const) : undefined),
    source: sourceFacts(source, timeline.until),
    files: filesOf(source.configuration),
    earlier: earlier && sourceFacts(earlier, timeline.since),
    filters: [prefix, namespace, resource, writer].flatMap(text => text || []),
    writer,
    isSinceUnknown,
    omitsRecords: (startsLate && registries.some(each => prefix.startsWith(each))) || undefined,
    sinceTime,
    isUnfolded: all,
    ...(await findUnknownFilters(source, asked, isEmpty, context)),
    hasAuditLog: auditLog !== undefined,
  };
  // Without a start, the answer is about whatever can still be known.
  context.completeness?.omit(
    ...gapTexts(
      asked.since ? result : { ...result, recordedSince: undefined, gap: isEmpty ? result.gap : timeline.gap },
    ),
    ...uncheckedTexts(result),
    ...auditGaps(context),
  );
  if (isEmpty && timeline.routineKinds.unread > 0) {
    context.completeness?.omit(l10n.t('Some writes could not be checked, because their former values are unknown.'));
  }
  const described = timeline.lines.map(({ cause, revision }) => ({ key: cause.key, revision }));
  await readUnnamedFields(source, described, context);
  return result;
}

async function resolveBound(
  reader: KeyspaceReader,
  text: string | undefined,
  signal: AbortSignal | undefined,
): Promise<bigint | undefined> {
  return text ? (await resolveRevision(reader, text, signal)).revision : undefined;
}

/** Returns the revision and the time at which the span begins, as far as they are known. */
async function resolveStart(
  source: Source,
  earlier: Source | undefined,
  text: string | undefined,
  { signal, auditLog }: RunContext,
) {
  let isSinceUnknown = false;
  const since = await resolveBound((earlier ?? source).reader, text, signal).catch((error: unknown) => {
    // Kubernetes compacts every five minutes. If the time is before the compaction, the remaining history is used.
    isSinceUnknown = !earlier && hasCode(error, 'input.badTime') && !error.facts.reason && !error.facts.newest;
    return isSinceUnknown ? undefined : Promise.reject(error);
  });
  const sinceTime = text && parseRevision(text) === undefined ? parseTime(text) : undefined;
  const earlierTime =
    earlier &&
    auditLog &&
    (await timeOfRevision(earlier.reader, since ?? (await currentRevision(earlier.reader, { signal })), { signal }));
  return { since, isSinceUnknown, sinceTime, earlierTime };
}

async function findUnknownFilters(
  source: Source,
  { namespace, resource }: Pick<TimelineInput, 'namespace' | 'resource'>,
  isEmpty: boolean,
  context: RunContext,
): Promise<Pick<Timeline, 'unknownNamespace' | 'unknownResource'>> {
  return {
    unknownNamespace: namespace && isEmpty && (await lacksNamespace(source, namespace)) ? namespace : undefined,
    unknownResource: resource && isEmpty && (await lacksResource(source, resource, context)) ? resource : undefined,
  };
}
