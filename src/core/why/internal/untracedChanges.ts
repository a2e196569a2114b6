/** Infers changes that neither the history nor `managedFields` have: a deletion, a restore, the removal of a field. */

import { bytesFromText, equalBytes } from '../../base/bytes';
import { textAt, timeAt } from '../../formats/json';
import type { CauseAction } from '../changeTimeline';
import type { ObjectReader } from '../objectReader';
import type { Change } from './change';
import { isOnlyMetadata } from './changeRisk';
import { canPrecede } from './moment';
import { type ObjectProblem, placeOf, type Sample, type TimelineFacts } from './timelineFacts';

/**
 * An API server gives the role of each controller a binding of the same name
 * (rbac/bootstrappolicy/controller_policy.go).
 */
export async function addMissingBindings(facts: TimelineFacts, objects: ObjectReader, registry: string): Promise<void> {
  const list = (resource: string) => objects.list(`${registry}/${resource}/system:controller:`, facts.until);
  const bound = new Set((await list('clusterrolebindings')).map(each => textAt(each, 'roleRef', 'name')));
  for (const role of bound.size > 0 && !facts.options.lacksKeys ? await list('clusterroles') : []) {
    const name = textAt(role, 'metadata', 'name');
    const sample = { key: bytesFromText(`${registry}/clusterrolebindings/${name}`), revision: facts.until };
    const isUnbound = !bound.has(name) && textAt(role, 'metadata', 'labels', 'kubernetes.io/bootstrapping');
    if (isUnbound && (await objects.read(sample)) === null) {
      addUnlessKnown(facts, sample, 'missing', ({ cause }) => cause.action === 'deleted');
    }
  }
}

/**
 * Adds the last write of a ConfigMap or a Secret if it came after the creation of a Pod. Revisions keep that order
 * after a compaction.
 */
export async function addRewritten(
  facts: TimelineFacts,
  objects: ObjectReader,
  { sample, start }: ObjectProblem,
  key: Uint8Array,
) {
  const [pod, used] = await Promise.all([objects.keyValue(sample), objects.keyValue({ ...sample, key })]);
  const created = { time: timeAt((await objects.read(sample)) ?? undefined, 'metadata', 'creationTimestamp') };
  // A restore is in no audit log, so all known writes can be older than the Pod.
  const own = facts.changes.filter(({ cause }) => equalBytes(cause.key, key));
  const isLastKnown = own.some(({ moment }) => canPrecede(created, moment));
  // A later edit with the same tool replaces the record of the one that matters.
  const isKnown = (each: Change) =>
    each.cause.action === 'changed' &&
    (!each.cause.isRecorded || (isLastKnown && canPrecede(each.moment, start) && !isOnlyMetadata(each)));
  if (pod && used && used.version > 1n && used.modRevision > pod.createRevision) {
    addUnlessKnown(facts, { ...sample, key }, 'rewritten', isKnown);
  }
}

function addUnlessKnown(
  facts: TimelineFacts,
  at: Sample,
  action: CauseAction,
  isKnown: (each: Change) => boolean,
): void {
  const own = facts.changes.filter(({ cause }) => equalBytes(cause.key, at.key));
  if (!own.some(each => each.cause.action === action || isKnown(each))) {
    facts.record(placeOf(at.key, facts.source.etcdPrefixes), at, { action, isRecorded: true });
  }
}
