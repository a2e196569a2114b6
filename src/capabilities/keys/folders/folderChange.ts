/** Plans what makes a prefix as its folder is. */

import * as l10n from '@vscode/l10n';
import { groupBy, presentItems } from '#core/base/collections';
import { namesOf, quoted } from '#report/keyInput';
import { firstTexts, keysText, shortened } from '#report/messageText';
import { type ClusterChange, refusedChange } from '../../clusterChange';
import { optionName } from '../../commandText';
import { keyWrites, type WritingOptions, type WritingTexts } from '../keyWrites';
import type { ChangedCluster } from '../shared/changedCluster';
import { type Drift, type DriftedKey, describeProblem, listDriftNotes } from './folderDrift';

export interface FolderOptions extends Pick<WritingOptions, 'signal' | 'progress' | 'skipValidation' | 'typeOf'> {
  /** True to delete the keys that have no file. */
  readonly prune?: boolean | undefined;
}

/**
 * @param chosen The rows that a person has chosen. By default, all of the drift is written.
 * @throws EtcdscopeError whatever reading throws.
 */
export async function folderChange(
  cluster: ChangedCluster,
  drift: Drift,
  { prune, ...options }: FolderOptions,
  chosen: readonly DriftedKey[] = drift.keys,
): Promise<ClusterChange> {
  const { folder, prefix } = drift;
  const extra = chosen.filter(({ value }) => !value);
  const slips = options.skipValidation ? [] : presentItems(chosen.map(({ slip }) => slip));
  const wrongFolder = describeWrongFolder(drift, prune === true && extra.length > 0);
  if (wrongFolder || slips.length > 0) {
    return refusedChange(l10n.t('Nothing was written.'), wrongFolder, ...firstTexts(slips, maxSlips));
  }
  const notes = presentItems([
    ...listDriftNotes(drift),
    !prune &&
      extra.length > 0 &&
      l10n.t(
        'Kept, although they have no file: {0}. To delete them, add {1}.',
        namesOf(extra.map(({ key }) => key)),
        optionName('prune'),
      ),
  ]);
  const refused = groupBy(chosen, ({ problem }) => problem);
  const omitted = [...refused].flatMap(([problem, keys]) => {
    const names = keys.map(({ key }) => quoted(key)).join(', ');
    return problem ? [`${l10n.t('⚠ NOT WRITTEN: {0}.', names)} ${describeProblem(problem)}`] : [];
  });
  const desired = chosen
    .filter(({ value, problem }) => !problem && (value || prune))
    .map(({ key, value, before }) => ({ key, value, basedOn: { state: before } }));
  const texts: WritingTexts = {
    source: l10n.t('From: {0}, for {1}', shortened(folder.path), quoted(prefix)),
    question: keys => l10n.t('Change {0} in {1}?', keys, shortened(cluster.configuration.name)),
    confirmLabel: l10n.t('Apply'),
    task: l10n.t('Applying the folder'),
    done: (keys, all) => l10n.t('Changed {0} of {1}.', keys, all),
    nothing: () =>
      [l10n.t('There is nothing to write. Already as in the folder: {0}.', keysText(drift.same)), ...notes].join(' '),
    notes,
    omitted,
  };
  return keyWrites(cluster, desired, texts, { ...options, secrets: 'named' });
}

/** The maximum number of files whose errors are named. */
const maxSlips = 10;

/** Returns why a folder cannot be meant; undefined if it can. */
function describeWrongFolder({ folder, prefix, keys, same }: Drift, deletes: boolean): string | undefined {
  const path = shortened(folder.path);
  if (folder.files.size === 0) {
    return l10n.t('{0} has no keys. To delete all keys of a prefix, use delete.', path);
  }
  if (deletes && folder.marker.partial) {
    return l10n.t(
      '{0} is from an export of only some keys, so it cannot say which keys to delete. Export the whole prefix.',
      path,
    );
  }
  if (deletes && same === 0 && !keys.some(({ before, value }) => before && value)) {
    return l10n.t(
      '{0} has none of the keys of {1}, so it seems to be the wrong folder. To replace all these keys, delete them first.',
      path,
      quoted(prefix),
    );
  }
  return undefined;
}
