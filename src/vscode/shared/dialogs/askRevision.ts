import * as l10n from '@vscode/l10n';
import { historyStart, withTime } from '#capabilities/history/shared/historyStart';
import { parseRevision, parseTime, type ResolvedRevision, resolveRevision } from '#capabilities/resolveRevision';
import { timesSince } from '#capabilities/revisionTimes';
import { momentText } from '#capabilities/timeSpanTexts';
import { hasCode, throwUnless } from '#core/base/errors';
import { errorSentence } from '#report/errors/errorSentences';
import { numberText, shortened } from '#report/messageText';
import { connectedSource } from '../connections/connectedSource';
import type { Connections } from '../connections/connection';
import { showInformationMessage, showInputBox, withCancellableProgress } from './dialogs';

/** The maximum time to find out how far the history goes back, in milliseconds. */
const maxWait = 1500;

/** Milliseconds between the requested time and that of a revision which are not worth mentioning. */
const maxDistance = 60_000;

/** Any key can be used to check if a revision is readable. Requesting a single key costs the server almost nothing. */
const anyKey = Uint8Array.of(0);

/**
 * Asks for a revision of a connection that can be read, or for a time. Connects first if necessary. Returns undefined
 * if the user closes the question.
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
    const time = parseTime(text);
    if (time !== undefined) {
      return timeProblem(time, timed);
    }
    const revision = parseRevision(text);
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
  const time = parseTime(typed);
  if (time === undefined) {
    return parseRevision(typed);
  }
  try {
    const found = await findingRevision(signal => resolveRevision(reader, typed, signal));
    const problem = await revisionProblem(found.revision);
    if (problem === undefined) {
      reportDistance(found, time);
      return found.revision;
    }
    void showInformationMessage(problem);
  } catch (error) {
    throwUnless(error, 'input.badTime');
    void showInformationMessage(errorSentence(error, connections));
  }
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

/** Returns why no revision can be found for a time, which is in milliseconds since 1970. */
export function timeProblem(time: number, timed: number | undefined): string | undefined {
  if (timed === undefined) {
    return l10n.t('The times of revisions are unknown here. Enter a revision.');
  }
  return time < timed ? l10n.t('The times of revisions are known since {0}.', momentText(timed)) : undefined;
}

/** Shows progress while the revision of a time is searched, which can require many reads. */
export function findingRevision<Result>(search: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
  const title = l10n.t('Finding the revision of that time');
  return withCancellableProgress(title, (_report, signal) => search(signal));
}

/**
 * Says so if the revision that was found is clearly older than requested, for example because there was no connection
 * in between.
 */
function reportDistance({ revision, time }: ResolvedRevision, requested: number): void {
  if (time !== undefined && requested - time > maxDistance) {
    void showInformationMessage(
      l10n.t(
        'The last revision that is known from before that time is {0}, from {1}.',
        numberText(revision),
        momentText(time),
      ),
    );
  }
}
