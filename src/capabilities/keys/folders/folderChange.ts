/** Plans what makes a prefix as its folder is. */

import * as l10n from '@vscode/l10n';
import { compareBytes } from '#core/base/bytes';
import { groupBy, presentItems } from '#core/base/collections';
import { yieldIfDue } from '#core/base/eventLoop';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { hasSecret } from '#core/values/concealValue';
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
  const refused = chosen.filter(({ problem }) => problem);
  // A refused key can be the new name of a deleted one, whose secret only the cluster has.
  const spared = prune && refused.length > 0 ? extra : [];
  const deleted = prune && refused.length === 0 ? extra : [];
  const desired = [...chosen.filter(({ value, problem }) => value && !problem), ...deleted]
    .sort((a, b) => compareBytes(a.key, b.key))
    .map(({ key, value, before }) => ({ key, value, basedOn: { state: before } }));
  const omitted = { count: refused.length + spared.length, lines: describeOmissions(refused, spared) };
  notes.unshift(...(await describeDeletedSecrets(deleted, cluster.etcdPrefixes)));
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

function describeOmissions(refused: readonly DriftedKey[], spared: readonly DriftedKey[]): readonly string[] {
  const nameAll = (keys: readonly DriftedKey[]) => keys.map(({ key }) => quoted(key)).join(', ');
  const lines = [...groupBy(refused, ({ problem }) => problem)].map(
    ([problem, keys]) => problem && `${l10n.t('⚠ NOT WRITTEN: {0}.', nameAll(keys))} ${describeProblem(problem)}`,
  );
  return presentItems([
    ...lines,
    spared.length > 0 && l10n.t('⚠ NOT DELETED while other keys cannot be written: {0}.', nameAll(spared)),
  ]);
}

/** Git has only their placeholders, so reverting the commit would not bring them back. */
async function describeDeletedSecrets(
  deleted: readonly DriftedKey[],
  etcdPrefixes: EtcdPrefixes,
): Promise<readonly string[]> {
  const keys: Uint8Array[] = [];
  for (const { key, before } of deleted) {
    await yieldIfDue();
    if (before && hasSecret(key, before.value, etcdPrefixes)) {
      keys.push(key);
    }
  }
  return keys.length > 0
    ? [l10n.t('⚠ SECRETS ARE DELETED with: {0}. Git may have only their placeholders.', namesOf(keys))]
    : [];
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
