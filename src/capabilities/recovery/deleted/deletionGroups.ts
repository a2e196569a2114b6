/** Groups deleted keys by their cause, so that a namespace is one row and not two hundred. */

import * as l10n from '@vscode/l10n';
import { compareBytes } from '#core/base/bytes';
import { groupBy } from '#core/base/collections';
import type { CallOptions } from '#core/base/keyValue';
import { isExpiredJob } from '#core/inspection/expiredJob';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { kindOfKey } from '#core/kubernetes/objectKinds';
import { namespaceOfKey, objectOfKey, placeOfStoredKey } from '#core/kubernetes/registryObjects';
import { describeRegistryKey, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import { publishedNames } from '#core/restoration/returningObject';
import { usableStates } from '#core/restoration/usableStates';
import { isSecretPath } from '#core/secrets/secretNames';
import { replaceOpaque } from '#core/secrets/secretText';
import { type ObjectLinks, readObjectLinks, whatItDependsOn } from '#core/writes/objectLinks';
import { shownKey } from '#report/keyInput';
import { keyGroupText } from '#report/keyRangeText';
import { numberText } from '#report/messageText';
import { objectText } from '#report/whatChangedTexts';
import { isInternal } from '../restore/classifyDifferences';
import type { FoundDeletion } from './findDeleted';

export interface LinkedDeletion extends FoundDeletion {
  /** Absent if its value was not read, which is usual for the key of an application. */
  readonly links?: ObjectLinks | undefined;
  /** The last revision before its deletion was requested. */
  readonly intactAt?: bigint | undefined;
  /** The revision of its last write before that. */
  readonly writtenAt?: bigint | undefined;
  /** True for a finished Job whose time to live had passed. */
  readonly isExpiredJob?: boolean | undefined;
  /** Who has created the key again since it was found. Its former value is still held. */
  readonly recreatedBy?: 'thisWindow' | 'other' | undefined;
}

export interface DeletionGroup {
  /** The object whose deletion has taken the others along; absent for keys that one request has deleted. */
  readonly cause: LinkedDeletion | undefined;
  /** In key order, with the cause. */
  readonly keys: readonly LinkedDeletion[];
  /** The revision of the last deletion. */
  readonly revision: bigint;
  /** True if nobody will miss it: it has expired, or a controller has replaced it. */
  readonly isRoutine: boolean;
}

/** The maximum size of the values that are read of one source, in bytes. */
export const maxReadBytes = 64 * 1024 * 1024;

/**
 * Returns the keys with their links, which only objects of Kubernetes have. The newest deletions are read first, and
 * those that expire by design last.
 * @param options.holdsValues True for the reader of `HeldStates`. Every state that restoring the keys can need, alone
 * or with their namespace, is then read, so that it outlasts a compaction.
 * @throws what the reader throws; `cancelled`.
 */
export async function readLinks(
  reader: KeyspaceReader,
  keys: readonly FoundDeletion[],
  { holdsValues = false, ...options }: CallOptions & { readonly holdsValues?: boolean },
): Promise<readonly LinkedDeletion[]> {
  const links = new Map<FoundDeletion, Pick<LinkedDeletion, 'links' | 'intactAt' | 'writtenAt' | 'isExpiredJob'>>();
  const stored = keys.filter(({ isValueMissing }) => !isValueMissing);
  // Of other keys than objects, only the last revision matters. It is read only if the search has not done so.
  const plainKeys = new Set(stored.filter(({ key, left }) => left && !placeOfStoredKey(key, reader.etcdPrefixes)));
  for (const deleted of plainKeys) {
    links.set(deleted, { intactAt: deleted.leftRevision, writtenAt: deleted.left?.modRevision });
  }
  const wanted = stored
    .filter(deleted => holdsValues || !plainKeys.has(deleted))
    .sort((a, b) => Number(a.isTransient) - Number(b.isTransient) || Number(b.leftRevision - a.leftRevision))
    .map(deleted => ({ deleted, key: deleted.key, revision: deleted.leftRevision }));
  const others = wanted.filter(({ key }) => !namespaceOfKey(key, reader.etcdPrefixes));
  for (const objects of others.length < wanted.length ? [wanted, others] : [wanted]) {
    let bytes = 0;
    for await (const { former, state } of usableStates(reader, objects, options)) {
      if (state && !plainKeys.has(former.deleted)) {
        const { key, value } = state.keyValue;
        links.set(former.deleted, {
          links: readObjectLinks(value),
          intactAt: state.revision,
          writtenAt: state.keyValue.modRevision,
          isExpiredJob: isExpiredJob(key, value, reader.etcdPrefixes),
        });
      }
      bytes += state?.keyValue.value.length ?? 0;
      if (bytes > maxReadBytes) {
        break;
      }
    }
  }
  return keys.map(each => ({ ...each, ...links.get(each) }));
}

/** Controllers delete these in every rollout and after every run of a CronJob. */
const replaced: ReadonlySet<string> = new Set(['pods', 'replicasets', 'controllerrevisions', 'endpointslices', 'jobs']);
/** Owners can name each other in a circle. */
const maxLevels = 16;

/** Returns the groups, the newest first. */
export function deletionGroups(keys: readonly LinkedDeletion[], etcdPrefixes: EtcdPrefixes): readonly DeletionGroup[] {
  const byKey = new Map(keys.map(each => [keyText(each.key), each]));
  const byUid = new Map(keys.map(each => [each.links?.uid, each]));
  const parentOf = ({ key, links, isAfterEnd, leftRevision, intactAt = leftRevision }: LinkedDeletion) => {
    // A Secret that was revoked an hour earlier must not return with its namespace, even if a finalizer has kept it
    // until then.
    const isBefore = (parent?: LinkedDeletion) => parent && !parent.recreatedBy && (parent.intactAt ?? 0n) <= intactAt;
    // Without a mark, it was deleted directly in etcd, in any order. But a deletion after the end of a file is later
    // than all in it.
    const isUnmarked = (parent?: LinkedDeletion) =>
      parent && !parent.recreatedBy && parent.intactAt === parent.leftRevision && (isAfterEnd || !parent.isAfterEnd);
    const place = placeOfStoredKey(key, etcdPrefixes);
    const above = Object.values(place ? whatItDependsOn(place) : {}).map(each => byKey.get(keyText(each)));
    return (
      above.find(each => isBefore(each) || isUnmarked(each)) ??
      links?.owners.map(({ uid }) => byUid.get(uid)).find(isBefore)
    );
  };
  const parents = new Map(keys.map(each => [each, each.isTransient || each.recreatedBy ? undefined : parentOf(each)]));
  const causeOf = (deleted: LinkedDeletion) => {
    let cause = deleted;
    for (let level = 0; level < maxLevels; level++) {
      cause = parents.get(cause) ?? cause;
    }
    return cause;
  };
  // The API server registers the group of each definition itself.
  const groups = new Set(
    keys.flatMap(({ key }) => /\/customresourcedefinitions\/[^./]+\.(.+)$/.exec(shownKey(key))?.[1] ?? []),
  );
  const isRoutine = ({ key, links, isTransient, isExpiredJob: isExpired, recreatedBy }: LinkedDeletion) => {
    const { resource = '', name = '' } = describeRegistryKey(key, etcdPrefixes) ?? {};
    const isReplaced = isExpired || (replaced.has(resource) && links?.owners.some(({ isController }) => isController));
    const isRegistered = resource === 'apiservices' && groups.has(name.slice(name.indexOf('.') + 1));
    const isPublished = recreatedBy && resource === 'configmaps' && publishedNames.has(name);
    return Boolean(
      isTransient || isPublished || isRegistered || isReplaced || links?.isManaged || isInternal(key, etcdPrefixes),
    );
  };
  const caused = [...groupBy(keys, causeOf)].map(([cause, own]) => groupOf(own, cause, isRoutine(cause)));
  // The keys that are missing since the end of a file have one revision, but no common cause.
  const together = groupBy(caused, group =>
    group.keys.length > 1 || group.cause?.isAfterEnd || group.cause?.recreatedBy
      ? group
      : `${group.revision} ${group.isRoutine}`,
  );
  return [...together.values()]
    .flatMap(groups => {
      const all = groups.flatMap(each => each.keys);
      return groups.length === 1 ? groups : groupOf(all, undefined, groups[0]?.isRoutine);
    })
    .sort((a, b) => Number(b.revision - a.revision));
}

export function groupOf(
  keys: readonly LinkedDeletion[],
  cause: LinkedDeletion | undefined,
  isRoutine = false,
): DeletionGroup {
  const revision = keys.reduce((last, { leftRevision }) => (leftRevision > last ? leftRevision : last), 0n) + 1n;
  return { cause, keys: keys.toSorted((a, b) => compareBytes(a.key, b.key)), revision, isRoutine };
}

/** Returns a text such as "Namespace billing, 12 objects". */
export function groupText({ cause, keys }: DeletionGroup, etcdPrefixes: EtcdPrefixes): string {
  if (!cause) {
    return keyGroupText(keys.map(({ key }) => key));
  }
  // A token is hidden from agents only as a part of its key.
  const object = hasToken(cause.key) ? undefined : objectOfKey(cause.key, etcdPrefixes);
  const name = object ? objectText({ ...object, kind: kindOfKey(object) }) : shownKey(cause.key);
  return keys.length === 1 ? name : l10n.t('{0}, {1} objects', name, numberText(keys.length));
}

function hasToken(key: Uint8Array): boolean {
  const text = shownKey(key);
  return isSecretPath(key) && replaceOpaque(text, '', () => '') !== text;
}
