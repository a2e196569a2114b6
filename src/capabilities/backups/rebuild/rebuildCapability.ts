import * as l10n from '@vscode/l10n';
import type { ShapeType } from '#core/base/shape';
import { isRebuildCertain } from '#core/rebuild/rebuildAccount';
import { rebuildSnapshot } from '#core/rebuild/rebuildSnapshot';
import { keyFromInput, prefixFromInput } from '#report/keyInput';
import { wildcardInTextNote } from '#report/wildcardTexts';
import { argument, type Capability, field, inputOf, jsonFormat } from '../../capability';
import { parseRevision, parseTime, type ResolvedRevision, resolveRevision } from '../../resolveRevision';
import type { SurvivingFiles } from '../../source';
import { findUsersFrom, listFaults } from './backupFaults';
import { type RebuildButton, type Rebuilt, rebuildView } from './rebuildView';

const input = inputOf({
  file: argument(field.file(l10n.t('The snapshot to write. Without it, the report only says what it would have.'))),
  at: field.text(l10n.t('The last revision or time to include: 1469, 30m, 02:40 or 2026-12-24T02:40:00Z.')),
  withoutHistory: field.flag(l10n.t('Keeps only the last value of each key.')),
  without: field.texts(l10n.t('Leaves out the keys with this prefix, such as /registry/events/, and all history.')),
  include: field.texts(l10n.t('Includes the keys with this prefix although they may have been deleted.')),
  bumpRevision: field.count(
    l10n.t('Raises the revision by this much and drops the history, for restores that cannot.'),
  ),
  overwrite: field.flag(l10n.t('Replace an existing file, after the new one is verified.')),
});

export const rebuildCapability: Capability<'survivingFiles', ShapeType<typeof input>, Rebuilt, RebuildButton> = {
  title: l10n.t('Rebuild Snapshot'),
  description: l10n.t(
    'Experimental. Writes a snapshot from what is left of a member and its backups, also for an earlier moment.',
  ),
  needs: 'survivingFiles',
  effect: 'writesFile',
  input,
  run: async (all, given, { signal, progress, warn }) => {
    for (const prefix of [...(given.without ?? []), ...(given.include ?? [])].filter(each => each.includes('*'))) {
      warn?.(wildcardInTextNote(prefix));
    }
    const survivingFiles = await narrowToMoment(all, given.at);
    const moment = given.at === undefined ? undefined : await resolveMoment(survivingFiles, given.at, signal);
    const faults = await listFaults(survivingFiles.sources, signal);
    const account = await rebuildSnapshot(survivingFiles.sources, {
      path: given.file,
      replacesFile: given.overwrite,
      revision: moment?.revision,
      bump: BigInt(given.bumpRevision ?? 0),
      isWithoutHistory: given.withoutHistory,
      // An empty prefix, as from a variable that is not set, would leave out every key.
      without: given.without?.map(keyFromInput),
      include: given.include?.map(prefixFromInput),
      signal,
      onProgress: progress,
    });
    const newest = Math.max(...all.sources.map(({ chain }) => Number(chain?.revision ?? 0)));
    const usersFrom = account.usersFrom ?? findUsersFrom(survivingFiles.sources, account);
    return {
      path: given.file,
      knownAt: moment?.time,
      sources: survivingFiles.sources.map(({ name }) => name),
      ...account,
      usersFrom,
      faults,
      unreadUpTo: newest > account.lastRevision ? newest : undefined,
      isCertain: isRebuildCertain({ ...account, usersFrom }) && faults.length === 0,
    };
  },
  report: rebuildView,
  fails: result => !result.isCertain,
  formats: [jsonFormat(l10n.t('the account, with the keys that are not certain'))],
};

function narrowToMoment(files: SurvivingFiles, text: string | undefined): SurvivingFiles | Promise<SurvivingFiles> {
  const revision = parseRevision(text ?? '');
  if (revision !== undefined) {
    return files.upTo({ revision });
  }
  const time = parseTime(text ?? '');
  return time === undefined ? files : files.upTo({ time });
}

async function resolveMoment(
  survivingFiles: SurvivingFiles,
  text: string,
  signal: AbortSignal | undefined,
): Promise<ResolvedRevision> {
  const revision = parseRevision(text);
  if (revision !== undefined) {
    return { revision };
  }
  const history = await survivingFiles.openHistory();
  try {
    return await resolveRevision(history.reader, text, signal);
  } finally {
    await history.close();
  }
}
