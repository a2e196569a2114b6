import * as l10n from '@vscode/l10n';
import type { WriteAheadLog } from '../../../core/snapshot';
import { quoted } from '../../../report/keyInput';
import { numberText } from '../../../report/messageText';

/**
 * Says which writes at the end of a log are missing: those of which it does not say whether they were committed. Somebody may be searching
 * for exactly these.
 */
export function unconfirmedText({ report: { unconfirmed } }: WriteAheadLog): string | undefined {
  if (!unconfirmed) {
    return undefined;
  }
  const { count, newest } = unconfirmed;
  const key = quoted(newest.key);
  const what = !newest.isDeletion
    ? l10n.t('a new value of {0}', key)
    : newest.isFirstOfSeveral
      ? l10n.t('the deletion of several keys from {0} on', key)
      : l10n.t('the deletion of {0}', key);
  const sentence =
    count === 1
      ? l10n.t('The last write in this log is not shown, because it may not have been committed: {0}.', what)
      : l10n.t(
          'The last {0} writes in this log are not shown, because they may not have been committed. Among them: {1}.',
          numberText(count),
          what,
        );
  const advice = l10n.t(
    'The log records a commit only with the next write. Check the key in the cluster, or copy the log again later.',
  );
  return `${sentence} ${advice}`;
}

/** Returns a sentence for each reason why a log shows less than its files should have. */
export function problemsOf(log: WriteAheadLog): readonly string[] {
  const unconfirmed = unconfirmedText(log);
  return [...(unconfirmed === undefined ? [] : [unconfirmed]), ...fileProblemsOf(log)];
}

/** Returns the reasons that are in the files. */
export function fileProblemsOf({ report: { gaps, problems } }: WriteAheadLog): readonly string[] {
  const { corruptedDatabases, corruptedFiles, foreignDatabases, newerDatabases, omittedFiles } = problems;
  return [
    ...(corruptedDatabases > 0
      ? [
          l10n.t(
            'A database of the member is corrupted, as after a copy while etcd wrote to it: keys can be missing, and others are estimates. Save a snapshot of the cluster, then copy the log again, and open the snapshot before the log.',
          ),
        ]
      : []),
    ...(newerDatabases > 0
      ? [
          l10n.t(
            'A database is newer than the log and was not used. Either the log was copied first, or its end is missing or corrupted, or the database is of a different cluster. Copy the database first, then the log.',
          ),
        ]
      : []),
    ...(corruptedFiles > 0
      ? [
          l10n.t(
            'A file of the log is corrupted: changes are missing. Use the log of a different member, or copy it again.',
          ),
        ]
      : []),
    ...(omittedFiles > 0
      ? [l10n.t('A file of the log is missing. What was written before it is not shown. Copy the whole folder again.')]
      : []),
    ...(gaps.length > 0 && corruptedFiles === 0
      ? [l10n.t('The member was behind its cluster for a while. What was written until then is not shown.')]
      : []),
    ...(foreignDatabases > 0
      ? [
          l10n.t(
            'A snapshot or database that does not fit the log was not used: it is corrupted, of a different cluster, or from before this one was restored.',
          ),
        ]
      : []),
  ];
}
