/**
 * etcd has no trace of a refused eviction, but it has the conditions for one
 * (pkg/registry/core/pod/storage/eviction.go).
 */

import { isBeingDeleted, type JsonObject, numberAt, objectAt, textAt } from '../../formats/json';
import { matchesSelector } from '../../kubernetes/labelSelectors';
import { maxListed, type ObjectReader } from '../objectReader';
import { type Change, inOrder } from './change';
import { findRoot, idOf, keyOf, nameObject, ownerOf, placeOf, type TimelineFacts } from './timelineFacts';
import { conditionOf, podLabelsOf } from './writtenObject';

const maxBudgets = 20;

export function allowsNoEviction(budget: JsonObject): boolean {
  return Boolean(numberAt(budget, 'status', 'expectedPods')) && !numberAt(budget, 'status', 'disruptionsAllowed');
}

/** Adds a problem for each budget that keeps Pods on a node which was cordoned in the span. */
export async function addBlockedDrains(facts: TimelineFacts, objects: ObjectReader, registry: string): Promise<void> {
  const cordons = findCordons(facts.changes.filter(({ id }) => id.startsWith(`${registry} Node `)));
  const budgets = cordons.size > 0 ? await objects.list(`${registry}/poddisruptionbudgets/`, facts.until) : [];
  const identify = (budget: JsonObject) => idOf(registry, nameObject(budget));
  const isSuspect = (budget: JsonObject) =>
    allowsNoEviction(budget) || facts.changes.some(({ id }) => id === identify(budget));
  const all = budgets.filter(isSuspect);
  facts.hasUnchecked ||= all.length > maxBudgets || budgets.length === maxListed;
  const suspects = await objects.map(all.slice(0, maxBudgets), async budget => {
    const { namespace } = nameObject(budget);
    const selectors = [objectAt(budget, 'spec', 'selector')];
    const { pods } = await objects.pods({ registry, namespace, name: '' }, selectors, facts.until);
    return { budget, namespace, pods };
  });
  for (const { budget, namespace, pods } of suspects) {
    const findCordon = (pod: JsonObject) => cordons.get(textAt(pod, 'spec', 'nodeName'));
    const ofNamespace = budgets.filter(each => nameObject(each).namespace === namespace);
    const kept = pods.filter(pod => findCordon(pod) && isKept(pod, ofNamespace));
    const [pod = {}] = kept;
    const cordon = findCordon(pod);
    const key = keyOf(registry, nameObject(pod));
    const place = key && placeOf(key, facts.source.etcdPrefixes);
    const object = place && findRoot(place, 'Pod', pod);
    const root = object && idOf(registry, object);
    if (
      cordon &&
      key &&
      object &&
      root &&
      !facts.problems.some(each => each.root === root && each.symptom === 'notEvicted')
    ) {
      const counts = { count: kept.length, open: kept.length };
      const sample = { key, revision: facts.until };
      facts.problems.push({
        root,
        registry,
        object,
        symptom: 'notEvicted',
        sample,
        start: cordon.moment,
        ...counts,
        messages: [],
        alsoOf: [cordon.id, identify(budget)],
      });
    }
  }
}

/** Returns the cordons that were not lifted, by the names of their nodes. */
function findCordons(changes: readonly Change[]): ReadonlyMap<string | undefined, Change> {
  const cordons = new Map<string | undefined, Change>();
  for (const change of changes.toSorted(inOrder)) {
    const { fields, object } = change.cause;
    const field = fields.find(({ path }) => path === 'spec.unschedulable');
    if (field?.what === 'removed') {
      cordons.delete(object?.name);
    } else if (field) {
      cordons.set(object?.name, change);
    }
  }
  return cordons;
}

/** A drain ignores DaemonSets. An API server evicts no Pod that has two budgets. */
function isKept(pod: JsonObject, budgets: readonly JsonObject[]): boolean {
  const own = budgets.filter(
    each => objectAt(each, 'spec').selector && matchesSelector(objectAt(each, 'spec', 'selector'), podLabelsOf(pod)),
  );
  const isEvictable =
    textAt(ownerOf(pod), 'kind') !== 'DaemonSet' &&
    !isBeingDeleted(pod) &&
    conditionOf(pod, 'Ready', 'True') !== undefined;
  return isEvictable && (own.length > 1 || own.some(allowsNoEviction));
}
