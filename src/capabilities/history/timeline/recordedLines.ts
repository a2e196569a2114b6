/**
 * What the objects of Kubernetes still record about the time before a compaction: the times in `managedFields`,
 * creation times and earlier ReplicaSets. Kubernetes compacts every five minutes, so this is most of the last hour.
 */
import * as l10n from '@vscode/l10n';
import type { HistoryWrite } from '#core/keyspace/writeHistory';
import type { TimelineCause } from '#core/why/changeTimeline';
import { changeWords, userWords } from '#report/changeWords';
import { firstNames, nameText } from '#report/messageText';
import type { RunContext } from '../../capability';
import type { Source } from '../../source';
import { readTimeline } from '../whatChanged/whatChangedCapability';
import { maxLines } from '../whatChanged/whatChangedView';

/** A change whose write was compacted. It has neither a revision nor values. */
export interface RecordedLine {
  readonly key: Uint8Array;
  readonly action: HistoryWrite['action'];
  /** Milliseconds since 1970. */
  readonly time: number;
  /** Empty if it is unknown. */
  readonly writer: string;
  readonly summary: string;
}

const actions: Readonly<Partial<Record<TimelineCause['action'], RecordedLine['action']>>> = {
  created: 'created',
  changed: 'changed',
  restarted: 'changed',
  deleted: 'deleted',
};

/**
 * Returns the recorded changes of the hour before the history begins, newest first.
 * @throws EtcdscopeError what the source throws; `cancelled`.
 */
export async function readRecordedLines(source: Source, context: RunContext): Promise<readonly RecordedLine[]> {
  const { completeness: _, named: _named, ...reading } = context;
  const { lines } = await readTimeline(source, { all: true, limit: maxLines }, reading);
  return lines
    .flatMap(({ cause, time }) => {
      const action = actions[cause.action];
      return cause.isRecorded && action && time !== undefined
        ? { key: cause.key, action, time, writer: describeWriter(cause), summary: describeCause(cause) }
        : [];
    })
    .sort((a, b) => b.time - a.time);
}

function describeWriter({ user, writer, managers = [] }: TimelineCause): string {
  const manager = writer === undefined ? firstNames(managers, 3, nameText) : nameText(writer);
  return [user && userWords(user), manager].filter(Boolean).join(', ');
}

function describeCause({ action, fields, omittedFields: omitted = 0, isVague, existsAgain }: TimelineCause): string {
  switch (action) {
    case 'created':
      return l10n.t('created');
    case 'restarted':
      return l10n.t('restarted');
    case 'deleted':
      return existsAgain ? l10n.t('deletion requested; it exists now') : l10n.t('deleted');
    default:
      if (isVague && fields.length + omitted > 1) {
        // A manager records one time for all of its fields.
        const paths = firstNames(fields, 3, ({ path }) => path);
        return l10n.t('changed at least one of its fields, such as {0}', paths);
      }
      return fields.length > 0 ? changeWords({ change: { what: 'fields', fields, omitted } }) : l10n.t('changed');
  }
}
