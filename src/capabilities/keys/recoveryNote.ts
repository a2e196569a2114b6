import * as l10n from '@vscode/l10n';
import { yieldIfDue } from '#core/base/eventLoop';
import type { KeyValue } from '#core/base/keyValue';
import { describeRegistryKey, type EtcdPrefixes, resourceNameOf } from '#core/kubernetes/registryPath';
import type { AppliedChange } from '#core/writes/applyChanges';
import { firstNames, nameText } from '#report/messageText';
import { detailsOfValue } from './shared/objectDetails';

/** Maximum number of resources that the note names. */
const maxNamed = 3;

/** What a note is about: the former state of a key. */
type FormerState = Pick<KeyValue, 'key' | 'value'>;

/**
 * Returns what follows after keys were restored, replaced or deleted that the API server could not read: its cached
 * lists are outdated, and new watches fail until it has read the resource again. Undefined for other keys.
 * @param before The former states of the keys.
 */
export async function recoveryNote(
  before: readonly FormerState[],
  etcdPrefixes: EtcdPrefixes,
): Promise<string | undefined> {
  const objects = before.flatMap(state => {
    const described = describeRegistryKey(state.key, etcdPrefixes);
    return described ? [{ state, resource: resourceNameOf(described) }] : [];
  });
  const resources = new Set<string>();
  for (const { state, resource } of objects) {
    await yieldIfDue();
    // One corrupted object is enough.
    if (!resources.has(resource) && detailsOfValue(state.key, state.value, etcdPrefixes)?.isCorrupted) {
      resources.add(resource);
    }
  }
  return resources.size === 0
    ? undefined
    : l10n.t(
        'Controllers can take up to 30 seconds to see changes to {0} again.',
        firstNames([...resources], maxNamed, nameText),
      );
}

/** As {@link recoveryNote}, for changes that were applied. */
export function recoveryNoteOf(
  applied: readonly AppliedChange[],
  etcdPrefixes: EtcdPrefixes,
): Promise<string | undefined> {
  const done = applied.filter(({ outcome }) => outcome === 'done');
  return recoveryNote(
    done.flatMap(({ change: { before } }) => (before && !before.isValueMissing ? [before] : [])),
    etcdPrefixes,
  );
}
