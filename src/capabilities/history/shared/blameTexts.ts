/** Describes the history of a field, without claiming more than the sources prove. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import type { AuditUser } from '#core/kubernetes/auditLog';
import type { FieldOwner } from '#core/kubernetes/fieldOwners';
import type { FieldHistory, FieldPeriod } from '#core/values/fieldHistory';
import { userWords } from '#report/changeWords';
import { durationText, nameText } from '#report/messageText';
import { revisionText } from '#report/revisionText';
import { unusedFileNotes } from '../joinFiles';
import type { KeyStates, WrittenState } from './keyStates';

export type BlameHistory = FieldHistory<WrittenState>;

/** Who gave a field one of its values, and when. It has no secrets. */
export interface FieldWrite {
  /** Absent if the field was not set, and if its value is secret or too long. */
  readonly value: string | undefined;
  readonly isSet: boolean;
  /**
   * True if a source has the write itself. Otherwise, it was at `revision` or earlier, `writers` are the managers of
   * the field, and `time` is the latest possible one.
   */
  readonly isExact: boolean;
  readonly revision: bigint;
  readonly isEstimate: boolean;
  /** Who wrote the value; empty if that is unknown. */
  readonly writers: readonly string[];
  /** The managers of the field after the write. */
  readonly managers: readonly string[];
  /** See {@link FieldOwner.isLikely}. */
  readonly isLikely: boolean;
  readonly time: RevisionTimeSpan | undefined;
  readonly user?: AuditUser;
  /** The name of the cluster or file that has the value. */
  readonly source: string;
}

/** Returns one write for each value that a field has had, newest first. */
export function fieldWrites({ periods }: BlameHistory): readonly FieldWrite[] {
  return periods.map((period, index) => {
    const { first, path, shown, owners } = period;
    // The oldest period does not prove a change: the state before it can be one that cannot be decrypted.
    const isChange = first.replaced === 'next' && index < periods.length - 1;
    // An object that was restored has the managers of the writes before its deletion.
    const isDated = first.isRestored || first.writer !== undefined || owners.length === 0;
    const isExact = isChange || (first.replaced === 'nothing' && isDated);
    // A webhook or a default has set a field that its writer does not own.
    const isSetByOthers =
      isChange &&
      typeof first.writer === 'object' &&
      path !== undefined &&
      owners.every(({ isLikely }) => isLikely) &&
      path[0] !== 'metadata';
    return {
      value: shown,
      isSet: path !== undefined,
      isExact,
      managers: namesOf(owners.filter(({ isLikely }) => !isLikely)),
      revision: first.keyValue.modRevision,
      isEstimate: first.isEstimate,
      source: first.source.configuration.name,
      ...(isExact
        ? {
            writers: writersOf(first),
            isLikely: isSetByOthers,
            time: first.time,
            ...(first.user && { user: first.user }),
          }
        : { writers: namesOf(owners), isLikely: owners.some(({ isLikely }) => isLikely), time: latestTime(period) }),
    };
  });
}

function writersOf({ writer }: WrittenState): readonly string[] {
  return writer === undefined
    ? []
    : [writer === 'thisWindow' ? l10n.t('etcdscope (this window)') : nameText(writer.name)];
}

const maxNames = 3;

function namesOf(owners: readonly FieldOwner[]): readonly string[] {
  const names = [...new Set(owners.map(({ manager }) => nameText(manager.name)))];
  return names.length > maxNames ? [...names.slice(0, maxNames), '…'] : names;
}

/**
 * Returns the latest time at which the value can have been set. A write removes a field from all managers but the
 * writer, so the earliest time of its managers is that limit.
 */
function latestTime({ owners, first }: FieldPeriod<WrittenState>): RevisionTimeSpan | undefined {
  const times = [...owners.map(({ time, isLikely }) => (isLikely ? undefined : time)), first.time?.to];
  const time = Math.min(...times.filter(each => each !== undefined));
  return Number.isFinite(time) ? { from: time, to: time } : undefined;
}

export function whoText({ writers, managers, isLikely, user }: FieldWrite): string {
  const names = writers.join(' + ');
  if (user) {
    return [userWords(user), ...writers].join(', ');
  }
  if (names === '') {
    return managers.length === 0
      ? l10n.t('unknown writer')
      : l10n.t('unknown writer (manager: {0})', managers.join(' + '));
  }
  return isLikely ? l10n.t('probably {0}', names) : names;
}

/**
 * Returns when a write took place.
 * @param timeText Formats a time: {@link agoText} in VS Code, `utcSpanText` in reports that are exported.
 */
export function whenText(write: FieldWrite, timeText: (time: RevisionTimeSpan) => string): string {
  const when = write.time
    ? timeText(write.time)
    : l10n.t('revision {0}', revisionText(write.revision, write.isEstimate));
  return write.isExact ? when : l10n.t('{0} or earlier', when);
}

/** Returns "3 hours ago", or "between 5 minutes and 3 hours ago" if the time is not known more exactly. */
export function agoText({ from, to }: RevisionTimeSpan): string {
  const least = Date.now() - to;
  const max = Date.now() - from;
  if (least < -60_000) {
    return l10n.t('{0} in the future', durationText(-least));
  }
  if (max < 60_000) {
    return l10n.t('just now');
  }
  return durationText(least) === durationText(max) || max - least < max / 4
    ? l10n.t('{0} ago', durationText(least))
    : l10n.t('between {0} and {1} ago', durationText(least), durationText(max));
}

export function valueText({ value, isSet }: FieldWrite, { isSecret }: Pick<BlameHistory, 'isSecret'>): string {
  return value ?? describeAbsentValue(isSet, isSecret);
}

function describeAbsentValue(isSet: boolean, isSecret: boolean): string {
  if (!isSet) {
    return l10n.t('(not set)');
  }
  return isSecret ? l10n.t('(hidden)') : l10n.t('(not shown)');
}

/** Returns a text such as "kubectl-edit, 3 hours ago · was 2". */
export function lineText(write: FieldWrite, former: FieldWrite | undefined): string {
  const was =
    former?.value !== undefined
      ? l10n.t('was {0}', former.value)
      : former && (former.isSet ? l10n.t('changed') : l10n.t('added'));
  return presentItems([`${whoText(write)}, ${whenText(write, agoText)}`, was || undefined]).join(' · ');
}

/** Returns a text such as "Changed 3 minutes ago by kubectl-edit". */
export function lastWriteText(state: WrittenState): string {
  const [writer] = writersOf(state);
  const { lastRecorded } = state;
  if (!writer && (state.replaced === 'unknown' || !state.time) && lastRecorded) {
    const { manager, time } = lastRecorded;
    const names = { when: agoText({ from: time, to: time }), writer: nameText(manager.name) };
    return manager.subresource === 'status'
      ? l10n.t('Status changed {when}', names)
      : l10n.t('Last recorded change {when} by {writer}', names);
  }
  const when = state.time
    ? agoText(state.time)
    : l10n.t('at revision {0}', revisionText(state.keyValue.modRevision, state.isEstimate));
  if (state.isStatus) {
    return l10n.t('Status changed {when}', { when });
  }
  if (state.replaced === 'nothing') {
    return writer ? l10n.t('Created {when} by {writer}', { when, writer }) : l10n.t('Created {when}', { when });
  }
  return writer ? l10n.t('Changed {when} by {writer}', { when, writer }) : l10n.t('Changed {when}', { when });
}

/** Returns notes on what managedFields and the history say about the current value, and on where they disagree. */
export function fieldNotes(timeline: BlameHistory): readonly string[] {
  const { owners, periods, isLeaf } = timeline;
  const [write] = fieldWrites(timeline);
  const [{ first }] = periods;
  const managers = namesOf(owners).join(' + ');
  const { writer } = first;
  if (!isLeaf || !write) {
    return [];
  }
  if (owners.length === 0) {
    return first.decoded?.kind === undefined
      ? [l10n.t('etcd does not record who writes a key.')]
      : [l10n.t('No manager owns this field in managedFields.')];
  }
  if (!write.isExact) {
    return [
      write.isLikely
        ? l10n.t(
            '{0} owns the object around this field: it has set that as a whole, as for a selector, or an admission plugin has added the field.',
            managers,
          )
        : l10n.t(
            'According to managedFields, {0} owns this field. Its time is the last change of any of its fields.',
            managers,
          ),
    ];
  }
  if (typeof writer === 'object' && owners.some(({ manager }) => manager.name === writer.name)) {
    return [l10n.t('According to managedFields, {0} owns this field.', managers)];
  }
  return [
    writer === undefined
      ? l10n.t(
          'According to managedFields, {0} owns this field, but the write that set this value left no trace there. That happens with direct writes to etcd, restores, repeated scaling, and two writes within one second.',
          managers,
        )
      : l10n.t('The sources disagree: managedFields name {0}, but {1} wrote this value.', managers, whoText(write)),
  ];
}

/** Returns the sentences that say which revisions of a key are missing. */
export function historyNotes(found: KeyStates): readonly string[] {
  const { states, isCut } = found;
  const oldest = states.at(-1);
  const notes = [
    oldest?.replaced === 'unknown' &&
      !isCut &&
      l10n.t(
        'Writes before revision {0} are no longer available. A snapshot or a write-ahead log may contain them.',
        revisionText(oldest.keyValue.modRevision, oldest.isEstimate),
      ),
    oldest?.replaced === 'unknown' &&
      oldest.keyValue.version > 2n &&
      l10n.t(
        'The key had been written {0} times by then. A value that was changed and restored appears with its original writer and time.',
        String(oldest.keyValue.version),
      ),
    states.some(state => state !== oldest && state.replaced === 'unknown') &&
      l10n.t('Some writes between the sources are missing, so there may have been more values.'),
  ];
  return [...historyGaps(found), ...presentItems(notes)];
}

/** Returns why states that a source has were not used. */
export function historyGaps({ states, isCut, ...unused }: KeyStates): readonly string[] {
  const oldest = states.at(-1);
  const notes = [
    oldest?.replaced === 'unknown' &&
      isCut &&
      l10n.t('Writes before revision {0} were not read.', revisionText(oldest.keyValue.modRevision, oldest.isEstimate)),
    states.some(({ fields }) => fields === undefined) &&
      l10n.t('An earlier value cannot be decrypted or decoded. Nothing is known from before it.'),
    ...unusedFileNotes(unused),
  ];
  return notes.filter(note => note !== false);
}
