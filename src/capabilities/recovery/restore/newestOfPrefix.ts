import * as l10n from '@vscode/l10n';
import type { CallOptions } from '#core/base/keyValue';
import type { Deletion } from '#core/keyspace/deletedKeys';
import { keyText } from '#core/keyspace/keyText';
import { isShortLived } from '#core/kubernetes/registryObjects';
import { namesOf } from '#report/keyInput';
import { numberText } from '#report/messageText';
import { optionName } from '../../commandText';
import type { Source } from '../../source';
import { type LinkedDeletion, readLinks } from '../deleted/deletionGroups';
import type { FoundDeletion } from '../deleted/findDeleted';
import { findNewestDeletion } from '../deleted/newestDeletion';

export interface NewestOfPrefix {
  /** The missing keys of the newest deletion. */
  readonly keys: readonly FoundDeletion[];
  /** The sentence that offers the keys of earlier deletions. */
  readonly offer: string | undefined;
  /** The sentence that says that several requests are taken for one deletion. */
  readonly guess?: string | undefined;
}

/**
 * Chooses what to restore of the deleted keys of a prefix. The others can have been deleted on purpose.
 * @param deletions All deletions of the prefix, also those of keys that exist again.
 * @throws EtcdscopeError what the source throws; `cancelled`.
 */
export async function newestOfPrefix(
  source: Source,
  missing: readonly FoundDeletion[],
  deletions: readonly Deletion[],
  { signal }: CallOptions,
): Promise<NewestOfPrefix> {
  if (missing.length === 0) {
    return { keys: missing, offer: undefined };
  }
  const { etcdPrefixes } = source;
  const names = new Set(missing.map(({ key }) => keyText(key)));
  const isMissing = ({ key }: { readonly key: Uint8Array }) => names.has(keyText(key));
  // A deletion that is already restored still counts, or repeating the command would restore the one before it.
  const undone = deletions
    .filter(each => !isMissing(each) && !each.lease && !isShortLived(each.key, etcdPrefixes))
    .map(
      ({ key, revision, isValueMissing = false }): FoundDeletion => ({
        kind: 'deleted',
        key,
        leftRevision: revision - 1n,
        rightRevision: 0n,
        isTransient: false,
        isValueMissing,
      }),
    );
  const linked: readonly LinkedDeletion[] = await readLinks(source.wholeReader, [...missing, ...undone], { signal });
  const { newest, earlier, requests } = findNewestDeletion(linked, etcdPrefixes);
  const others = earlier.filter(isMissing).sort((a, b) => Number(b.leftRevision - a.leftRevision));
  const offer = l10n.t(
    'Not restored, because they seem to belong to earlier deletions: {0}. To restore them too, use {1}.',
    namesOf(others.map(({ key }) => key)),
    optionName('allDeletions'),
  );
  const guess = l10n.t(
    'These keys were deleted by {0} requests that seem to belong together. To choose the moment yourself, use --only-deleted with --revision.',
    numberText(requests),
  );
  return {
    keys: newest.filter(isMissing),
    offer: others.length > 0 ? offer : undefined,
    guess: requests > 1 ? guess : undefined,
  };
}
