import * as l10n from '@vscode/l10n';
import { historyStart, momentText, withTime } from '../../capabilities/history/historyStart';
import { type RevisionOfTime, revisionAgo, timesSince } from '../../capabilities/history/revisionTimes';
import { timeBefore } from '../../capabilities/history/timeBefore';
import { hasCode } from '../../core/base/errors';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { errorSentence } from '../../report/errors/errorSentences';
import { shortened } from '../../report/messageText';
import { numberText } from '../../report/numberText';
import { connectedSource } from '../connections/connectedSource';
import type { Connections } from '../connections/connection';
import { showInformationMessage, showInputBox } from '../dialogs/dialogs';
import { withCancellableProgress } from '../dialogs/progress';

/** The maximum time to find out how far the history goes back, in milliseconds. */
const maxWait = 1500;

/** Milliseconds between the requested time and that of a revision which are not worth mentioning. */
const maxDistance = 60_000;

/** Any key can be used to check if a revision is readable. Requesting a single key costs the server almost nothing. */
const anyKey = Uint8Array.of(0);

/**
 * Asks for a revision of a connection that can be read, or for a time. Connects first if necessary. Returns undefined if the user closes
 * the question.
 * @param title The name of the command.
 */
export async function askRevision(
  connections: Connections,
  connectionId: string,
  title: string,
): Promise<bigint | undefined> {
  const { configuration, reader, readable } = await connectedSource(connections, connectionId);
  const parts = await readable?.parts();
  // etcd denies a request for a key that the user cannot read.
  const key = parts?.[0]?.key ?? anyKey;
  const { revision: current } = await reader.range({ key, countOnly: true });
  const isSnapshot = configuration.file !== undefined;
  // On a slow connection, the question does not wait for these.
  const options = { signal: AbortSignal.timeout(maxWait) };
  const [oldest, timed] = await Promise.all([
    historyStart(reader, key, current, options).catch(() => ''),
    timesSince(reader, options),
  ]);
  const currentText = isSnapshot ? await withTime(reader, current) : numberText(current);
  const problemOf = async (text: string): Promise<string | undefined> => {
    const ago = timeBefore(text, new Date());
    if (ago !== undefined) {
      return timeProblem(ago, timed);
    }
    const revision = revisionFrom(text);
    if (revision === undefined) {
      return timed === undefined
        ? l10n.t('Enter a revision.')
        : l10n.t('Enter a revision, or a time such as "20 minutes ago" or "02:40".');
    }
    return revisionProblem(revision);
  };
  const revisionProblem = async (revision: bigint): Promise<string | undefined> => {
    try {
      await reader.range({ key, countOnly: true, revision });
      return undefined;
    } catch (error) {
      if (hasCode(error, 'revision.compacted')) {
        return l10n.t('Revision {0} was compacted and can no longer be read.', numberText(revision));
      }
      return hasCode(error, 'revision.future')
        ? l10n.t('The current revision is {0}.', numberText(current))
        : errorSentence(error, connections);
    }
  };
  const typed = await showInputBox({
    title: `${title}: ${shortened(configuration.name)}`,
    prompt: promptOf(oldest, currentText, timed),
    validateInput: text => (text === '' ? undefined : problemOf(text)),
  });
  if (!typed || (await problemOf(typed)) !== undefined) {
    return undefined;
  }
  const milliseconds = timeBefore(typed, new Date());
  if (milliseconds === undefined) {
    return revisionFrom(typed);
  }
  const found = await findRevision(reader, milliseconds);
  const problem = found ? await revisionProblem(found.revision) : l10n.t('The revision of that time is unknown.');
  if (found && problem === undefined) {
    reportDistance(found, milliseconds);
    return found.revision;
  }
  void showInformationMessage(problem ?? '');
  return askRevision(connections, connectionId, title);
}

/** @param timed See `timesSince`. Without any known time, the question does not offer one. */
function promptOf(oldest: string, current: string, timed: number | undefined): string {
  const revisions = oldest
    ? l10n.t('A revision from {0} to {1}', oldest, current)
    : l10n.t('Any revision since the last compaction, up to {0}', current);
  if (timed === undefined) {
    return revisions;
  }
  return timed === 0
    ? l10n.t('{0}, or a time such as "20 minutes ago" or "02:40"', revisions)
    : l10n.t('{0}, or a time since {1}, such as "2 minutes ago"', revisions, momentText(timed));
}

/** Returns why no revision can be found for a time. */
export function timeProblem(ago: number, timed: number | undefined): string | undefined {
  if (timed === undefined) {
    return l10n.t('The times of revisions are unknown here. Enter a revision.');
  }
  return Date.now() - ago < timed
    ? l10n.t('The times of revisions are known since {0}.', momentText(timed))
    : undefined;
}

/** Finds the revision of some milliseconds ago, with progress because it can require many reads. */
export function findRevision(reader: KeyspaceReader, milliseconds: number): Promise<RevisionOfTime | undefined> {
  const title = l10n.t('Finding the revision of that time');
  return withCancellableProgress(title, undefined, (_report, signal) => revisionAgo(reader, milliseconds, signal));
}

/** Says so if the revision that was found is clearly older than requested, for example because there was no connection in between. */
function reportDistance({ revision, time }: RevisionOfTime, milliseconds: number): void {
  if (Date.now() - milliseconds - time > maxDistance) {
    void showInformationMessage(
      l10n.t(
        'The last revision that is known from before that time is {0}, from {1}.',
        numberText(revision),
        momentText(time),
      ),
    );
  }
}

/** Returns the revision that a text contains; undefined if it is not valid. etcd revisions are signed 64-bit integers. */
function revisionFrom(text: string): bigint | undefined {
  return /^[1-9]\d{0,17}$/.test(text.trim()) ? BigInt(text.trim()) : undefined;
}
