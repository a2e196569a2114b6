import { groupBy } from '../../base/collections';
import { textAt } from '../../formats/json';
import { referencesOf } from '../../kubernetes/references';
import type { TimelineObject } from '../changeTimeline';
import type { ObjectReader } from '../objectReader';
import { neededKinds, needs, settingKinds } from './dependencies';
import { idOf, keyOf, type TimelineFacts } from './timelineFacts';
import { jsonOf } from './writtenObject';

/** The number of namespaces that are searched for the users of changed objects. */
const maxNamespaces = 30;

/**
 * Marks the changes of ConfigMaps and Secrets that nothing names, and the deletions of what something still needs.
 * Those of system namespaces are often read through the API instead.
 */
export async function markUsers({ changes, until, source }: TimelineFacts, objects: ObjectReader): Promise<void> {
  const settings = changes.filter(
    ({ isDropped, cause: { object, action } }) =>
      !isDropped &&
      (action === 'deleted' ? neededKinds : settingKinds).has(object?.kind ?? '') &&
      (action === 'changed' || action === 'deleted') &&
      !/system$|^openshift/.test(object?.namespace ?? ''),
  );
  const byNamespace = groupBy(settings, ({ id, cause }) => `${id.split(' ')[0]}/*/${cause.object?.namespace}/`);
  await objects.map([...byNamespace].slice(-maxNamespaces), async ([prefix, own]) => {
    const resources = ['deployments', 'statefulsets', 'daemonsets', 'cronjobs', 'ingress', 'serviceaccounts'];
    const all = (
      await Promise.all(resources.map(resource => objects.list(prefix.replace('*', resource), until)))
    ).flat();
    const words = new Set(all.flatMap(each => jsonOf({ ...each, metadata: undefined }).split(/[^\w.-]+/)));
    const users = new Map<string, TimelineObject>();
    for (const state of own.some(({ cause }) => cause.action === 'deleted') ? all : []) {
      const registry = prefix.slice(0, prefix.indexOf('/*/'));
      const namespace = textAt(state, 'metadata', 'namespace');
      const user = { kind: textAt(state, 'kind') ?? '', namespace, name: textAt(state, 'metadata', 'name') ?? '' };
      const key = keyOf(registry, user);
      const references = key ? referencesOf(state, source.etcdPrefixes, { key }) : [];
      for (const { kind, name } of references.filter(each => needs(state, each))) {
        users.set(idOf(registry, { kind, namespace, name }), user);
      }
    }
    await objects.map(own, async change => {
      const { key, action, object } = change.cause;
      // Every namespace has a service account, so an empty list means that nothing could be read.
      change.isUnused = settingKinds.has(object?.kind ?? '') && all.length > 0 && !words.has(object?.name ?? '');
      if (action === 'deleted' && users.has(change.id) && (await objects.read({ key, revision: until })) === null) {
        change.cause.neededBy ??= users.get(change.id);
        // However briefly it has existed, the next Pod needs it.
        change.isUndone = false;
      }
    });
  });
}
