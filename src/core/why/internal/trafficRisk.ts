/** Finds what can make requests fail while every Pod is ready. etcd has no sign of that problem. */

import { type JsonValue, listAt, numberAt, objectAt } from '../../formats/json';
import { registryOfKey } from '../../kubernetes/registryPath';
import type { TimelineCause } from '../changeTimeline';
import type { ObjectReader } from '../objectReader';
import { type Change, inOrder } from './change';
import type { TimelineFacts } from './timelineFacts';
import { serviceSelectors } from './writtenObject';

const maxChecked = 50;

/** Notes the risks of the last changes of Services and NetworkPolicies, as those are at the end of the span. */
export async function markTrafficRisks(facts: TimelineFacts, objects: ObjectReader, changes: readonly Change[]) {
  const isChecked = ({ cause: { object, action, fields }, isDropped }: Change) =>
    !isDropped &&
    (object?.kind === 'NetworkPolicy'
      ? action === 'created' || fields.some(({ path }) => path.startsWith('spec'))
      : object?.kind === 'Service' &&
        fields.some(({ path, what }) => path.startsWith('spec.ports') && what !== 'added'));
  // The state at the end says nothing about an earlier change of the same object.
  const last = new Map(
    changes
      .filter(isChecked)
      .sort(inOrder)
      .map(change => [change.id, change]),
  );
  await objects.map([...last.values()].sort(inOrder).slice(-maxChecked), async ({ cause }) => {
    cause.trafficRisk = await findTrafficRisk(facts, objects, cause);
  });
}

async function findTrafficRisk(
  { source, until }: TimelineFacts,
  objects: ObjectReader,
  { key, object }: TimelineCause,
) {
  const state = await objects.read({ key, revision: until });
  if (!state) {
    return undefined;
  }
  const isPolicy = object?.kind === 'NetworkPolicy';
  const selectors = isPolicy ? [objectAt(state, 'spec', 'podSelector')] : serviceSelectors(state);
  const place = { registry: registryOfKey(key, source.etcdPrefixes), namespace: object?.namespace, name: '' };
  const { pods, isComplete } = await objects.pods(place, selectors, until);
  if (isPolicy) {
    const hasNoRule = (type: string) =>
      listAt(state, 'spec', 'policyTypes').includes(type) && listAt(state, 'spec', type.toLowerCase()).length === 0;
    const denies = ['Ingress', 'Egress'].filter(hasNoRule);
    return (pods.length > 0 || !isComplete) && denies.length > 0 ? { denies } : undefined;
  }
  const portsOf = (owner: JsonValue | undefined, name: string) =>
    listAt(owner, 'ports').map(each => numberAt(each, name));
  const containers = pods.flatMap(pod => ['containers', 'initContainers'].flatMap(name => listAt(pod, 'spec', name)));
  const declared = new Set(containers.flatMap(each => portsOf(each, 'containerPort')));
  const undeclaredPort = portsOf(state.spec, 'targetPort').find(port => port && !declared.has(port));
  // A container can listen on a port without declaring it, and many declare none.
  return undeclaredPort && declared.size > 0 && isComplete ? { undeclaredPort } : undefined;
}
