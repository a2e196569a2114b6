import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '../../core/base/errors';
import { prefixRange } from '../../core/base/keyValue';
import { checkSample, type KeySample } from '../../core/keyspace/countKeys';
import { registryPrefixes } from '../../core/kubernetes/registryPath';
import { loadChanges } from '../../core/lazy';
import { errorSentence } from '../../report/errors/errorSentences';
import { numberText } from '../../report/numberText';
import { knownRegistries } from '../connections/knownRegistries';
import { liveStore } from '../connections/liveStore';
import { showInformationMessage } from '../dialogs/dialogs';
import { withCancellableProgress } from '../dialogs/progress';
import type { Services } from '../services';
import { keysText } from './objectDetailTexts';
import { outcomeSentences } from './outcomeSentences';

/** The maximum number of keys to delete one by one. Each needs about 300 bytes of memory. */
const maxKeys = 500_000;

export interface ObjectDeletion {
  readonly connectionId: string;
  readonly prefix: Uint8Array;
  /** What the user has confirmed. */
  readonly sample: KeySample;
  /** Returns the keys with the prefix for a sentence. */
  readonly selectionText: (count: number) => string;
}

/**
 * Deletes the keys with a prefix, which the user has confirmed, so that the controllers of Kubernetes see each deletion, also if their watches
 * are interrupted: see `distinctRevisions.ts`.
 * @returns false if there are no objects for which that matters. Then nothing was deleted.
 * @throws {EtcdscopeError} `key.conflict` if keys were written since the user confirmed the deletion: nothing was deleted.
 */
export async function deleteObjects(
  services: Services,
  { connectionId, prefix, sample, selectionText }: ObjectDeletion,
): Promise<boolean> {
  const { connections, keyChanges, log, recentWrites } = services;
  const { generation } = connections.find(connectionId) ?? {};
  const store = await liveStore(connections, connectionId);
  const { applyChanges, holdsWatchedObjects, journaled, knownStatesOf, planDeletion, sparedKeys } = await loadChanges();
  const registries = await knownRegistries(await connections.reader(connectionId)).catch(() => registryPrefixes);
  if (!(await holdsWatchedObjects(store, prefix, { some: sample.keys, registries }))) {
    return false;
  }
  const title = l10n.t('Deleting {0}…', keysText(sample.count));
  let { revision } = sample;
  const report = await withCancellableProgress(title, undefined, async (progress, signal) => {
    await checkSample(store, prefix, sample);
    const plan = await planDeletion(store, [prefix], { maxKeys, maxValueBytes: 0 }, { signal });
    const keys = plan?.changes.flatMap(({ before }) => before ?? []);
    if (keys?.some(({ modRevision }) => modRevision > sample.revision)) {
      throw new EtcdscopeError('key.conflict');
    }
    // What other clients have deleted until now must not return with Undo.
    revision = store.history.known?.revision ?? revision;
    const onProgress = (done: number) => progress({ share: done / Math.max(1, keys?.length ?? 0) });
    return (
      plan &&
      journaled(store, { connectionId, task: title, keys: keys ?? [] }, () =>
        applyChanges(store, plan, { signal, onProgress }),
      )
    );
  });
  if (!report) {
    const text = l10n.t(
      'Nothing was deleted: together, at most {0} keys can be deleted. Delete large directories one at a time.',
      numberText(maxKeys),
    );
    void showInformationMessage(text);
    return true;
  }
  const { changes, reason } = report;
  const deleted = changes.filter(({ outcome }) => outcome === 'done').length;
  log.info(`Deleted ${deleted} of ${changes.length} keys one by one on ${connectionId}`);
  keyChanges.fire({ connectionId, ...prefixRange(prefix) });
  const done =
    deleted === changes.length
      ? l10n.t('Deleted {0}.', selectionText(deleted))
      : l10n.t('Deleted {0} of {1}.', numberText(deleted), selectionText(changes.length));
  const sentences = outcomeSentences(changes, changes.length, done);
  const sentence = [...sentences, ...(reason ? [errorSentence(reason, connections)] : [])].join(' ');
  if (changes.some(({ outcome }) => outcome === 'done' || outcome === 'unknown')) {
    void (await recentWrites()).announce({
      connectionId,
      generation,
      sentence,
      range: prefixRange(prefix),
      revision: revision + 1n,
      deletedPrefix: prefix,
      deletionSpared: sparedKeys(changes),
      deletedSample: knownStatesOf(sample),
    });
  } else {
    void showInformationMessage(sentence);
  }
  return true;
}
