import * as l10n from '@vscode/l10n';
import { bytesFromText, equalBytes } from '#core/base/bytes';
import type { CallOptions } from '#core/base/keyValue';
import { objectsAt, textAt } from '#core/formats/json';
import { readKey } from '#core/keyspace/readKey';
import { placeOfStoredKey } from '#core/kubernetes/registryObjects';
import { describeRegistryKey, resourceNameOf } from '#core/kubernetes/registryPath';
import { formerFacts } from '#core/writes/objectLinks';
import { namesOf } from '#report/keyInput';
import { gapSentence } from '../../completeness';
import type { ChangedCluster } from '../../keys/shared/changedCluster';
import { type Source, sourceAt } from '../../source';
import { hasGap } from '../../sourceGaps';
import { compareSources } from '../compare/compareSources';
import { type ListedDifference, listDifferences } from '../compare/differenceList';
import { type ComparedKeys, limitedText, unlistedText } from './bulkRestoration';
import { sidesOf } from './restoreSource';
import type { FormerState } from './singleRestoration';

/** Custom resources own Deployments, which own ReplicaSets, which own Pods. */
const maxOwnerLevels = 8;

/**
 * Returns a deleted CustomResourceDefinition with what its deletion has taken along: its objects, and what these owned.
 * Nothing that exists is among them. Undefined for any other key, and for a definition that had no objects.
 * @throws EtcdscopeError what the sources throw; `cancelled`.
 */
export async function definitionContent(
  cluster: ChangedCluster,
  source: Source,
  { difference }: FormerState,
  { signal }: CallOptions = {},
): Promise<ComparedKeys | undefined> {
  const { key, leftRevision, isRemnant } = difference;
  const place = placeOfStoredKey(key, cluster.etcdPrefixes);
  // The other keys at the revision of a remnant were compacted.
  if (place?.described.what !== 'definition' || isRemnant || (await readKey(cluster.store, key, { keysOnly: true }))) {
    return undefined;
  }
  const prefix = bytesFromText(`${place.prefix}/`);
  const { from, to } = sidesOf(cluster, source);
  const compared = await compareSources(
    { ...from, source: sourceAt(source, leftRevision) },
    { ...to, source: cluster },
    { prefix, signal },
  );
  const list = await listDifferences(compared.differences);
  const deleted = list.listed.filter(({ kind }) => kind === 'deleted');
  const isDefined = (each: ListedDifference) => {
    const described = describeRegistryKey(each.key, cluster.etcdPrefixes);
    return described?.what === 'customResource' && resourceNameOf(described) === place.described.name;
  };
  const content = new Set(deleted.filter(each => equalBytes(each.key, key) || isDefined(each)));
  if (content.size < 2) {
    return undefined;
  }
  const linked = await formerFacts(
    from,
    deleted.map(listed => ({ listed, key: listed.key, revision: listed.leftRevision })),
    ({ metadata }) => ({
      uid: textAt(metadata, 'uid'),
      owners: objectsAt(metadata, 'ownerReferences').map(({ uid }) => uid),
    }),
    { signal },
  );
  for (let level = 0; level < maxOwnerLevels; level++) {
    const uids = new Set<unknown>(linked.flatMap(({ listed, facts }) => (content.has(listed) && facts?.uid) || []));
    for (const { listed } of linked.filter(({ facts }) => facts?.owners.some(uid => uids.has(uid)))) {
      content.add(listed);
    }
  }
  const unread = linked.filter(({ listed, facts }) => !facts && !content.has(listed)).map(each => each.key);
  return {
    prefix,
    differences: deleted.filter(each => content.has(each)),
    notes: [
      unlistedText(list.unlisted),
      compared.isLimited && limitedText(),
      hasGap(source, 'startsLate') && gapSentence('startsLate'),
      unread.length > 0 &&
        l10n.t(
          'NOT INCLUDED, because etcdscope cannot read them, so that their owners are unknown: {0}.',
          namesOf(unread),
        ),
    ],
  };
}
