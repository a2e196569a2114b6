import * as l10n from '@vscode/l10n';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import type { WriteAheadLog } from '#core/wal/writeAheadLog';
import { quoted } from '#report/keyInput';
import { numberText } from '#report/messageText';
import { revisionText } from '#report/revisionText';
import { describeLeftOut } from '../../leftOutParts';
import type { FileSource } from '../../source';

/**
 * Says which writes at the end of a log are missing: those of which it does not say whether they were committed.
 * Somebody may be searching for exactly these.
 */
export function unconfirmedText({ report: { unconfirmed } }: WriteAheadLog): string | undefined {
  if (!unconfirmed) {
    return undefined;
  }
  const { count, newest } = unconfirmed;
  const what = describeUnconfirmedWrite(newest);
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

function describeUnconfirmedWrite(newest: NonNullable<WriteAheadLog['report']['unconfirmed']>['newest']): string {
  const key = quoted(newest.key);
  if (!newest.isDeletion) {
    return l10n.t('a new value of {0}', key);
  }
  return newest.isFirstOfSeveral
    ? l10n.t('the deletion of several keys from {0} on', key)
    : l10n.t('the deletion of {0}', key);
}

/** Returns a sentence for each reason why a log shows less than its files should have. */
export function problemsOf(log: WriteAheadLog): readonly string[] {
  return [unconfirmedText(log), ...fileProblemsOf(log)].filter(text => text !== undefined);
}

/** Returns the reasons that are in the files. */
export function fileProblemsOf({ report: { gaps, problems, chain } }: WriteAheadLog): readonly string[] {
  const { corruptedDatabases, corruptedFiles, foreignDatabases, newerDatabases, omittedFiles } = problems;
  return [
    ...(chain ? describeLeftOut(chain) : []),
    problems.lastDoubtfulRevision !== undefined &&
      l10n.t(
        'The log also has requests that etcd has denied, and does not prove the outcome of each request. Up to revision {0}, writes and deletions with ≈ may never have happened.',
        numberText(problems.lastDoubtfulRevision),
      ),
    corruptedDatabases > 0 &&
      l10n.t(
        'A database of the member is corrupted, as after a copy while etcd wrote to it: keys can be missing, and others are estimates. Save a snapshot of the cluster, then copy the log again, and open the snapshot before the log.',
      ),
    newerDatabases > 0 &&
      l10n.t(
        'A database is newer than the log and was not used. Either the log was copied first, or its end is missing or corrupted, or the database is of a different cluster. Copy the database first, then the log.',
      ),
    corruptedFiles > 0 &&
      l10n.t(
        'A file of the log is corrupted: changes are missing. Use the log of a different member, or copy it again.',
      ),
    omittedFiles > 0 &&
      l10n.t('A file of the log is missing. What was written before it is not shown. Copy the whole folder again.'),
    gaps.length > 0 &&
      corruptedFiles === 0 &&
      l10n.t('The member was behind its cluster for a while. What was written until then is not shown.'),
    foreignDatabases > 0 &&
      l10n.t(
        'A snapshot or database that does not fit the log was not used: it is corrupted, of a different cluster, or from before this one was restored.',
      ),
  ].filter(sentence => sentence !== false);
}

/** Returns why revisions of a file are estimates; undefined if none is. */
export function estimatesText(file: SnapshotStore | WriteAheadLog): string | undefined {
  if ('report' in file && file.report.firstRevision === 1n && file.report.problems.lastDoubtfulRevision !== undefined) {
    return l10n.t('Revisions with ≈ are estimates, because it is unknown whether etcd has refused an earlier request.');
  }
  const reason = file.hasEstimates(file.revision)
    ? l10n.t('Revisions with ≈ are estimates and can be far too low, because the log lacks its beginning.')
    : l10n.t('Revisions with ≈ are estimates, because the log lacks its beginning.');
  return file.hasEstimates(file.compactRevision, file.revision)
    ? `${reason} ${l10n.t('For exact ones, open a snapshot of the cluster or the log of another member, then open this log again.')}`
    : undefined;
}

/** Returns what the file cannot show, which the user needs to know if a key seems to be missing. */
export function limitsOf(file: FileSource['file']): readonly string[] {
  const first = revisionText(file.compactRevision, file.hasEstimates(file.compactRevision));
  const log = 'report' in file ? file : undefined;
  return [
    ...(log ? fileProblemsOf(log) : []),
    file.compactRevision > 1n && l10n.t('Everything from before revision {0}.', first),
    log?.isIncomplete
      ? l10n.t(
          'Keys that were last written before the log begins, unless the log names them. To add them, open an older snapshot or the log of another member, then open this log again.',
        )
      : file.completeSince > 0n &&
        l10n.t(
          'Before revision {0}: keys that expired or were deleted together with others.',
          numberText(file.completeSince),
        ),
    log &&
      log.report.likely > 0 &&
      l10n.t('The exact revisions of {0} changes: they are estimates.', numberText(log.report.likely)),
  ].filter(sentence => typeof sentence === 'string');
}
