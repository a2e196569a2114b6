/** Whether a backup is recent enough. */

import * as l10n from '@vscode/l10n';
import { type BackupRow, findNamedSpan } from '#core/snapshot/backupRows';
import { durationText } from '#report/messageText';
import { chooseBackupTime, describeBasis } from './ageBasis';
import type { BackupCheck, Examination } from './backupAccess';

/** Milliseconds by which the clocks of two machines can differ. */
export const clockTolerance = 5 * 60_000;

const id = 'age';

/** @param maxAge Milliseconds. */
export function judgeAgeOfFile(row: BackupRow, { time, checks }: Examination, maxAge: number): BackupCheck {
  const found = chooseBackupTime(time, row.name, row.time);
  const judged = found && judgeAge(found.time, maxAge, describeBasis(found));
  if (judged && (found.basis === 'content' || judged.level !== 'good' || isRecentByName(row, maxAge))) {
    return judged;
  }
  const byCluster = checks.find(check => check.id === id);
  if (byCluster) {
    return byCluster;
  }
  const sentence =
    row.time === undefined
      ? l10n.t('Neither a pipe nor this content has a time. Check a file that has the time in its name.')
      : l10n.t(
          'Only the date of its file says that it is recent, and a copy renews that date. Save backups with the time in UTC in their names, such as etcd-20270102T023000Z.db.',
        );
  return { id, level: 'unknown', sentence };
}

/** Returns true if the time in a name is within the limit, and exact enough for it. */
export function isRecentByName({ name, time = 0 }: Pick<BackupRow, 'name' | 'time'>, maxAge: number): boolean {
  const span = findNamedSpan(name, time);
  return span !== undefined && span.length <= maxAge && Date.now() - span.end <= maxAge;
}

/** @param basis Where the time is from, as a part of a sentence. */
export function judgeAge(time: number, maxAge: number, basis: string): BackupCheck {
  const age = Date.now() - time;
  if (age < -clockTolerance) {
    return {
      id,
      level: -age > maxAge ? 'bad' : 'unknown',
      sentence: l10n.t('Its time is in the future, so its age is unknown. Check the clocks.'),
    };
  }
  const texts = { age: durationText(Math.max(age, 1000)), basis, limit: durationText(maxAge) };
  return {
    id,
    level: age > maxAge ? 'bad' : 'good',
    sentence: l10n.t('It is {age} old, {basis}. The limit is {limit}.', texts),
  };
}
