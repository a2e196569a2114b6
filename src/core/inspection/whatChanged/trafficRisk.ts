/** Finds what can make requests fail while every Pod is ready. etcd has no sign of that harm. */
import { type JsonValue, listAt, numberAt, objectAt } from '../../kubernetes/json';
import { matchesSelector } from '../../kubernetes/references/selectors';
import { registryOfKey } from '../../kubernetes/registryPath';
import type { StoryCause } from './changeStory';
import type { ObjectReader } from './objectReader';
import type { StoryFacts } from './storyFacts';
import { podLabelsOf, serviceSelectors } from './writtenObject';

/** Returns the risk of a changed Service or NetworkPolicy, as it is at the end of the span. */
export async function trafficRiskOf(
  { source, until }: StoryFacts,
  objects: ObjectReader,
  { key, object, action, fields }: StoryCause,
): Promise<StoryCause['trafficRisk']> {
  const changes = (part: string) => fields.some(({ path }) => path.startsWith(part));
  const isPolicy = object?.kind === 'NetworkPolicy' && (action === 'created' || changes('spec'));
  const isChecked = isPolicy || (object?.kind === 'Service' && changes('spec.ports'));
  const state = isChecked && (await objects.read({ key, revision: until }));
  if (!state) {
    return undefined;
  }
  const selectors = isPolicy ? [objectAt(state, 'spec', 'podSelector')] : serviceSelectors(state);
  const all = await objects.list(`${registryOfKey(key, source.etcdPrefixes)}/pods/${object.namespace}/`, until);
  const pods = all.filter(pod => selectors.some(each => matchesSelector(each, podLabelsOf(pod))));
  if (isPolicy) {
    const hasNoRule = (type: string) =>
      listAt(state, 'spec', 'policyTypes').includes(type) && listAt(state, 'spec', type.toLowerCase()).length === 0;
    const denies = ['Ingress', 'Egress'].filter(hasNoRule);
    return pods.length > 0 && denies.length > 0 ? { denies } : undefined;
  }
  const portsOf = (owner: JsonValue | undefined, name: string) =>
    listAt(owner, 'ports').map(each => numberAt(each, name));
  const containers = pods.flatMap(pod => ['containers', 'initContainers'].flatMap(name => listAt(pod, 'spec', name)));
  const declared = new Set(containers.flatMap(each => portsOf(each, 'containerPort')));
  const undeclaredPort = portsOf(state.spec, 'targetPort').find(port => port && !declared.has(port));
  // A container can listen on a port without declaring it, and many declare none.
  return undeclaredPort && declared.size > 0 ? { undeclaredPort } : undefined;
}
