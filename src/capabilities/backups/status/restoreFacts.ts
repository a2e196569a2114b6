/**
 * What decides whether an intact snapshot is a useful backup. People get it from `snapshot check`, which agents cannot
 * run, so an agent gets it with the status.
 */

import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { throwIfUnexpected } from '#core/base/errors';
import { estimateBackupTime } from '#core/snapshot/backupRows';
import { durationText, firstNames, shortened } from '#report/messageText';
import { timeOfRevision } from '../../revisionTimes';
import type { SnapshotSource } from '../../source';
import { chooseBackupTime, describeBasis } from '../check/ageBasis';
import { describePlaintextNeed, readSnapshotNeeds } from '../restoreGuide/snapshotNeeds';

const maxNamed = 20;

/**
 * Returns sentences about the age of a snapshot and the encryption keys that it requires. Reads all of its values.
 * @throws EtcdscopeError `cancelled`.
 */
export async function describeRestoreFacts(
  source: SnapshotSource,
  signal: AbortSignal | undefined,
): Promise<readonly string[]> {
  return [await describeAge(source, signal), await describeRequiredKeys(source, signal)];
}

async function describeAge(
  { reader, file, configuration }: SnapshotSource,
  signal: AbortSignal | undefined,
): Promise<string> {
  const path = configuration.file?.path ?? file.path;
  const ofContent = (await timeOfRevision(reader, file.revision, { signal }))?.from;
  const modifiedAt = (await stat(path).catch(() => undefined))?.mtimeMs;
  const name = basename(path);
  const found = chooseBackupTime(ofContent, name, estimateBackupTime({ name, modifiedAt }));
  if (!found) {
    return l10n.t('Its age is unknown.');
  }
  if (found.time > Date.now()) {
    return l10n.t('Its time is in the future, so its age is unknown. Check the clocks.');
  }
  const age = durationText(Math.max(Date.now() - found.time, 1000));
  return found.basis === 'date'
    ? l10n.t('It is at least {age} old, by the date of its file. A copy renews that date.', { age })
    : l10n.t('It is {age} old, {basis}.', { age, basis: describeBasis(found) });
}

async function describeRequiredKeys({ reader }: SnapshotSource, signal: AbortSignal | undefined): Promise<string> {
  const needs = await readSnapshotNeeds(reader, signal).catch(error => void throwIfUnexpected(error, 'cancelled'));
  if (!needs) {
    return l10n.t('Its values could not all be read, so it is unknown which encryption keys it requires.');
  }
  const names = firstNames(needs.keyNames, maxNamed, shortened);
  const keys = names
    ? l10n.t('A restore requires these encryption keys: {0}. Whether you still have them was not checked.', names)
    : l10n.t('No encrypted values were found in it.');
  return presentItems([keys, describePlaintextNeed(needs)]).join(' ');
}
