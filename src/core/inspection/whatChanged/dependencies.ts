/** The graph behind a harm: what the unwell object depends on, by owners, references, selectors, its node and its rights. */

import { bytesFromText, equalBytes } from '../../base/bytes';
import { groupBy } from '../../base/collections';
import { mapAtOnce } from '../../base/limiter';
import { fieldAt, type JsonObject, type JsonValue, listAt, objectAt, textAt } from '../../kubernetes/json';
import { placesOf } from '../../kubernetes/references/objectKinds';
import { isExpected, type Reference, referencesOf } from '../../kubernetes/references/referencesOf';
import { matchesSelector } from '../../kubernetes/references/selectors';
import { shownMessage } from '../../kubernetes/secrets/shownValue';
import { canPrecede, elapsed } from './change';
import type { StoryObject, Symptom } from './changeStory';
import { type ObjectReader, objectsAtOnce } from './objectReader';
import { hasEndpoints, signsOf } from './signs';
import { type Harm, idOf, kindOf, placeOf, rootOf, type StoryFacts, type Warning } from './storyFacts';
import { addMessage } from './symptoms';
import { addRewritten } from './untracedChanges';
import { jsonOf, podLabelsOf, subjectsOf, without } from './writtenObject';

/** How an object is used. A variable is read only when a container starts, and a volume is updated while it runs. */
export type Use = 'variable' | 'volume' | 'pull' | 'parameter' | 'other';

/** A harm, with what its object depends on. All ids are those of `idOf`. */
export interface Dependent extends Harm {
  /** Its Pod, or the object itself. */
  readonly state: JsonObject | undefined;
  /** Its reason and its messages, and the names in them. */
  readonly text: string;
  readonly words: ReadonlySet<string>;
  /** The most telling of its messages, without secrets. */
  readonly message: string | undefined;
  readonly labels: JsonValue | undefined;
  /** The selector of a Service. */
  readonly selector: JsonValue | undefined;
  /** The workloads whose Pods it selects. */
  readonly selected: readonly string[];
  readonly selectedLabels: readonly (JsonValue | undefined)[];
  /** True if all of them are scaled to zero, which is usually intended. */
  readonly isStopped: boolean;
  /** The namespace selectors of webhooks and admission policies in JSON, if one of these has refused its Pods. */
  readonly admissionSelectors: string;
  readonly uses: ReadonlyMap<string, Use>;
  readonly node: string | undefined;
  /** Its service account and the groups of that, as in `Traits.subjects`; and the roles that are bound to them. */
  readonly accounts: readonly string[];
  readonly roles: ReadonlySet<string>;
  /** What can be host names in its variables, its arguments and its ConfigMaps, as `name` and `name.namespace`. */
  readonly hosts: ReadonlySet<string>;
  /** The workload whose Pod has preempted its own. */
  readonly preemptedBy: string | undefined;
}

export function keyOf(registry: string, object: StoryObject): Uint8Array | undefined {
  const [path] = placesOf(object).paths;
  return path === undefined ? undefined : bytesFromText(`${registry}/${path}`);
}

/** What the reason of a Warning event says about an object that shows nothing else. */
const warningSymptoms: Readonly<Record<string, Symptom>> = {
  FailedCreate: 'notCreated',
  FailedMount: 'configuration',
  FailedAttachVolume: 'configuration',
  FailedCreatePodSandBox: 'configuration',
  FailedScheduling: 'unschedulable',
  Preempted: 'preempted',
  ProvisioningFailed: 'waiting',
};

/** Warnings about what Kubernetes repairs itself, such as the allocated address of a restored Service. */
const selfRepairing = /^(FailedToUpdateEndpoint|(ClusterIP|Port)NotAllocated$)/;
/** The number of warnings whose objects are read. */
const maxResolved = 300;
/** A warning that is repeated for less than this is a hiccup, and one that is older than that has ended. In milliseconds. */
const [minWarning, maxWarningAge] = [5000, 120_000];

/** Adds each warning to the harm of its workload. A lasting warning about any other object is a harm itself. */
export async function addWarnings(facts: StoryFacts, objects: ObjectReader): Promise<void> {
  const byRoot = groupBy(facts.harms, ({ root }) => root);
  const now = { time: facts.clock.now(), revision: facts.until };
  // The Pods of a workload have the same warning. The first of each workload comes before the second of any.
  const ranks = new Map<string, number>();
  const ranked = [...facts.warnings.values()].map(warning => {
    const id = `${warning.about.namespace} ${warning.about.name.replace(/-\w+$/, '')} ${warning.reason}`;
    return { warning, rank: ranks.set(id, (ranks.get(id) ?? 0) + 1).get(id) ?? 0 };
  });
  /** The harms that only Events show. */
  const reported = new Set<Harm>();
  const chosen = ranked.sort((a, b) => a.rank - b.rank).slice(0, maxResolved);
  const resolved = await mapAtOnce(chosen, objectsAtOnce, async ({ warning }) => {
    const key = keyOf(warning.registry, warning.about);
    return { warning, key, object: key && (await rootAt(facts, objects, key, warning.revision, warning.about)) };
  });
  for (const { warning, key, object } of resolved) {
    const { registry, about, reason, message, related, revision, first, last } = warning;
    if (!key || !object) {
      continue;
    }
    const root = idOf(registry, object);
    const symptom = Object.hasOwn(warningSymptoms, reason) ? warningSymptoms[reason] : undefined;
    const during = (byRoot.get(root) ?? []).filter(({ end, count }) => count > 0 && (!end || canPrecede(first, end)));
    let harm = during.find(each => each.symptom === symptom) ?? during.find(each => fits(warning, each, symptom));
    if (reason === 'Preempted') {
      // The Event can be written after its Pod is gone.
      harm ??= byRoot
        .get(root)
        ?.find(each => each.symptom === symptom && Math.abs(elapsed(each.start, first) ?? 0) <= maxWarningAge);
      if (harm && reported.has(harm)) {
        harm.count++;
      }
    }
    const isRecent = (elapsed(last, now) ?? 0) <= maxWarningAge;
    const isOwn = about.kind !== 'Pod' && about.kind !== 'Node' && !selfRepairing.test(reason);
    if (!harm && (reason === 'Preempted' || (isOwn && (elapsed(first, last) ?? 0) >= minWarning))) {
      // A workload that has been failing since before the span has no write in it.
      const place = isOwn ? placeOf(key, facts.source.etcdPrefixes) : undefined;
      const current = place && (await objects.read({ key, revision: facts.until }, without.templates));
      // A controller that keeps failing sends only one Event in five minutes (client-go, tools/record/events_cache.go).
      const isFailing =
        place &&
        current &&
        (symptom
          ? signsOf(place)?.(current)?.symptom === symptom
          : listAt(current, 'status', 'conditions').some(each => textAt(each, 'reason') === reason));
      const isOver =
        !isFailing && (!isRecent || current === null || (symptom !== undefined && !/Job$/.test(object.kind)));
      const state = { count: 1, open: Number(!isOver), end: isOver ? last : undefined, messages: [] };
      harm = {
        root,
        registry,
        object,
        symptom: symptom ?? 'warning',
        sample: { key, revision },
        start: first,
        ...state,
      };
      facts.harms.push(harm);
      reported.add(harm);
      byRoot.set(root, [...(byRoot.get(root) ?? []), harm]);
    }
    // The condition of a ReplicaSet has the time and the message of this failure. Its Events can also be about an earlier one.
    if (harm?.reason === 'FailedCreate' && about.kind === 'ReplicaSet' && !reported.has(harm)) {
      continue;
    }
    if (harm && (harm.symptom !== symptom || !isOfEarlierIncident(warning, key, harm))) {
      harm.symptom = harm.symptom === 'notReady' && symptom === 'configuration' ? symptom : harm.symptom;
      harm.reason ??= reason;
      if (harm.symptom === symptom && harm.start.revision === undefined && !canPrecede(harm.start, first)) {
        harm.start = first;
      }
      const preemptor = reason === 'Preempted' && related && keyOf(registry, related);
      harm.preemptor ??= preemptor ? { key: preemptor, revision } : undefined;
      addMessage(harm, message);
    }
  }
}

/** Returns true if a warning is about a different Pod or ReplicaSet, and had ended when the harm began. Events stay for an hour. */
function isOfEarlierIncident({ last }: Warning, key: Uint8Array, { sample, start }: Harm): boolean {
  return !equalBytes(key, sample.key) && (elapsed(last, start) ?? 0) > minWarning;
}

/** Returns true if a warning can describe a harm of its workload. */
function fits({ about, last, reason }: Warning, harm: Harm, symptom: Symptom | undefined): boolean {
  const isOfPods = /^(image|configuration|crash|memory|notReady)$/.test(harm.symptom);
  // A kubelet reports a failed probe shortly before the Pod stops being ready.
  const age = elapsed(last, harm.start) ?? 0;
  return about.kind === 'Pod'
    ? age <= maxWarningAge && isOfPods && (symptom ?? 'configuration') === 'configuration'
    : age <= minWarning && !symptom && (harm.symptom !== 'noEndpoints' || reason.includes('Endpoint'));
}

/** Returns the workload of an object. For a Pod that is gone, that is derived from its name. */
async function rootAt(
  facts: StoryFacts,
  objects: ObjectReader,
  key: Uint8Array,
  revision: bigint,
  about?: StoryObject,
): Promise<StoryObject | undefined> {
  const place = placeOf(key, facts.source.etcdPrefixes);
  const object = await objects.read({ key, revision }, without.content);
  if (place && object) {
    return rootOf(place, kindOf(place, textAt(object, 'kind')), object);
  }
  const [, name] = (place?.what === 'pod' && /^(.+)-[b-z2-9]{6,10}-[b-z2-9]{5}$/.exec(place.name)) || [];
  return name ? { kind: 'Deployment', namespace: place?.namespace, name } : about?.kind === 'Pod' ? undefined : about;
}

/** The number of used objects that are read for one harm. */
const maxUsed = 30;
const maxSearched = 256 * 1024;

/** Adds a change to the facts. */
type Addition = () => void | Promise<void>;

/** Returns the harms with what they depend on, except those that turn out to be none. Adds missing and rewritten objects to the facts. */
export async function readDependencies(
  facts: StoryFacts,
  objects: ObjectReader,
  harms: readonly Harm[],
): Promise<Dependent[]> {
  const results = await mapAtOnce(harms, objectsAtOnce, async harm => {
    const additions: Addition[] = [];
    return { dependent: await readDependent(facts, objects, harm, additions), additions };
  });
  // The report must not depend on the order in which the responses arrive.
  for (const add of results.flatMap(({ additions }) => additions)) {
    await add();
  }
  return results.flatMap(({ dependent }) => dependent ?? []);
}

async function readDependent(
  facts: StoryFacts,
  objects: ObjectReader,
  harm: Harm,
  additions: Addition[],
): Promise<Dependent | undefined> {
  const { registry, object, sample, symptom } = harm;
  const { namespace } = object;
  const rootKey = keyOf(registry, object);
  const ofRoot = rootKey && { key: rootKey, revision: symptom === 'noEndpoints' ? facts.until : sample.revision };
  const state =
    (symptom === 'noEndpoints' ? undefined : await objects.read(sample)) ?? (ofRoot && (await objects.read(ofRoot)));
  if (symptom === 'noEndpoints' && (state === null || !(await settleService(facts, objects, harm)))) {
    return undefined;
  }
  const text = [harm.reason ?? '', ...harm.messages].join('\n');
  const words = new Set(text.split(/[^\w.-]+/).map(word => word.replace(/\.$/, '')));
  const spec = objectAt(state ?? undefined, ...(state?.kind === 'Pod' ? ['spec'] : ['spec', 'template', 'spec']));
  const account = textAt(spec, 'serviceAccountName') || 'default';
  const uses = new Map<string, Use>([[idOf(registry, { kind: 'ServiceAccount', namespace, name: account }), 'other']]);
  const settings = [
    jsonOf(listAt(spec, 'containers').map(each => ['env', 'args', 'command'].map(name => fieldAt(each, [name])))),
  ];
  const secrets: string[] = [];
  const visits = state ? [{ key: sample.key, state }] : [];
  // The loop also visits the claims that it adds.
  for (const visit of visits) {
    const references = referencesOf(visit.state, facts.source.etcdPrefixes, visit).filter(
      ({ kind, path }) => !/^(Namespace|Node)$/.test(kind) && path[0] !== 'status' && !path.includes('labels'),
    );
    for (const reference of references.slice(0, maxUsed)) {
      const { kind, name, keys, path, isGuess } = reference;
      const place = keys[0] && placeOf(keys[0], facts.source.etcdPrefixes);
      const id = idOf(registry, { kind, name, namespace: place?.namespace });
      const use = path.includes('imagePullSecrets')
        ? 'pull'
        : path.includes('volumes')
          ? 'volume'
          : path.some(part => /^env/.test(`${part}`))
            ? 'variable'
            : 'other';
      const isNew = !uses.has(id) || kind === 'ServiceAccount';
      uses.set(id, uses.get(id) === 'volume' ? 'volume' : use);
      // Only the object that was asked about has no count. Its running Pods do not miss anything, but the next one will.
      const isNeeded = harm.count === 0 && needs(visit.state, reference);
      const isRead =
        /^(ConfigMap|Secret|PersistentVolumeClaim|StorageClass)$/.test(kind) || words.has(name) || isNeeded;
      const key = isNew && isRead && path[0] !== 'metadata' ? keys[0] : undefined;
      const used = key && (await objects.read({ key, revision: sample.revision }));
      if (key && used && settingKinds.test(kind) && use !== 'pull' && symptom === 'crash' && state?.kind === 'Pod') {
        additions.push(() => addRewritten(facts, objects, harm, key));
      }
      if (key && used === null && !isGuess && (words.has(name) || isNeeded)) {
        additions.push(() => {
          const known = facts.changes.findLast(each => each.id === id);
          const neededBy = isNeeded ? object : undefined;
          if (!known && (words.has(name) || !facts.options.lacksKeys)) {
            facts.record(
              place,
              { key, revision: sample.revision },
              { action: 'missing', kind, isRecorded: true, neededBy },
            );
          } else if (known?.cause.action === 'deleted' && neededBy) {
            known.cause.neededBy = neededBy;
          }
        });
      } else if (key && used && kind === 'PersistentVolumeClaim' && visits.length < maxUsed) {
        visits.push({ key, state: used });
      } else if (kind === 'Secret' && used && harm.messages.length > 0) {
        secrets.push(
          ...Object.values(objectAt(used, 'data'))
            .slice(0, maxUsed)
            .map(each => Buffer.from(textAt(each)?.slice(0, 8192) ?? '', 'base64').toString()),
        );
      } else if (kind === 'ConfigMap' && name !== 'kube-root-ca.crt') {
        settings.push(jsonOf(used?.data));
      } else if (
        symptom === 'waiting' &&
        used?.volumeBindingMode === 'WaitForFirstConsumer' &&
        harm.messages.length === 0
      ) {
        return undefined;
      }
    }
  }
  for (const id of /AdmissionPolicy/.test(text) ? await parametersOf(objects, harm, words) : []) {
    uses.set(id, 'parameter');
  }
  const names = settings
    .join()
    .slice(0, maxSearched)
    .replace(/\\./g, ' ')
    .split(/[^a-z\d.-]+/);
  const accounts = [`${namespace}/${account}`, 'system:serviceaccounts', `system:serviceaccounts:${namespace}`];
  const node = textAt(spec, 'nodeName');
  const selector = object.kind === 'Service' ? fieldAt(state ?? undefined, ['spec', 'selector']) : undefined;
  const preemptor = harm.preemptor && (await rootAt(facts, objects, harm.preemptor.key, harm.preemptor.revision));
  const selected = selector === undefined ? [] : await selectedBy(objects, harm, selector);
  // If its selector is right, the harm of its workload says more, or that is stopped on purpose.
  if (harm.hasNeverWorked && selected.length > 0 && !facts.options.focus) {
    return undefined;
  }
  return {
    ...harm,
    ...{ text, words, uses, accounts },
    message: shownOf(harm, secrets),
    state: state ?? undefined,
    labels: podLabelsOf(state ?? undefined),
    selector,
    selected: selected.map(each =>
      idOf(registry, { kind: textAt(each, 'kind') ?? '', namespace, name: textAt(each, 'metadata', 'name') ?? '' }),
    ),
    selectedLabels: selected.map(podLabelsOf),
    isStopped: selected.length > 0 && selected.every(each => fieldAt(each, ['spec', 'replicas']) === 0),
    admissionSelectors: /webhook|Policy/.test(text) ? await admissionSelectorsOf(objects, harm) : '',
    node: node && idOf(registry, { kind: 'Node', name: node }),
    roles: await rolesOf(facts, objects, harm, accounts),
    hosts: new Set([...names, ...words].map(name => name.split('.', 2).join('.'))),
    preemptedBy: preemptor && idOf(registry, preemptor),
  };
}

const settingKinds = /^(ConfigMap|Secret)$/;
const neededKinds = /^(ConfigMap|Secret|ServiceAccount|PersistentVolumeClaim)$/;

/** Returns true if an object requires what it refers to. Images are often pulled without their Secret. */
function needs(object: JsonObject, reference: Reference): boolean {
  return (
    neededKinds.test(reference.kind) && !reference.path.includes('imagePullSecrets') && isExpected(object, reference)
  );
}

/** A program that crashes can print the Secrets that it uses, and its last output becomes the message. */
function shownOf({ messages, object }: Harm, secrets: readonly string[]): string | undefined {
  // The first message is often only that of the next restart.
  const message = messages.find(each => !/^back-off|^containers with unready/i.test(each)) ?? messages[0];
  const values = secrets.flatMap(each => [
    ...spellingsOf(each),
    ...spellingsOf(each.trim()),
    ...each.split(/[\s"'=:@]+/).filter(part => part.length >= 8),
  ]);
  return (
    message &&
    shownMessage(
      message,
      values.filter(each => each.length >= 4 && each !== object.name),
    )
  );
}

/** Returns a value as programs print it: as it is, in base64, in a quoted string and in a URL. */
function spellingsOf(value: string): readonly string[] {
  const base64 = Buffer.from(value).toString('base64');
  return [value, base64, base64.replace(/=+$/, ''), JSON.stringify(value).slice(1, -1), encodeURIComponent(value)];
}

/** A Service has several slices if it is large, has two address families, or its ports change. Returns false if one was still ready. */
async function settleService(facts: StoryFacts, objects: ObjectReader, harm: Harm): Promise<boolean> {
  const { registry, object, start, end } = harm;
  const isReadyAt = async (revision: bigint) =>
    (await objects.list(`${registry}/endpointslices/${object.namespace}/${object.name}-`, revision)).some(
      slice => textAt(slice, 'metadata', 'labels', 'kubernetes.io/service-name') === object.name && hasEndpoints(slice),
    );
  const isReady = await isReadyAt(facts.until);
  // The harm of a deleted slice ends at once, and that of a replaced one never.
  const isSliceGone = end?.revision !== undefined && end.revision === start.revision;
  harm.end = isReady ? (end ?? start) : undefined;
  return !(isReady && isSliceGone) && !(await isReadyAt(start.revision ?? facts.until));
}

async function selectedBy(
  objects: ObjectReader,
  { registry, object: { namespace }, sample }: Harm,
  matchLabels: JsonValue,
): Promise<readonly JsonObject[]> {
  const lists = ['deployments', 'statefulsets'].map(resource =>
    objects.list(`${registry}/${resource}/${namespace}/`, sample.revision),
  );
  return (await Promise.all(lists)).flat().filter(workload => matchesSelector({ matchLabels }, podLabelsOf(workload)));
}

/** Returns the objects that configure the admission policies which a message names. */
async function parametersOf(
  objects: ObjectReader,
  { registry, object, sample }: Harm,
  words: ReadonlySet<string>,
): Promise<readonly string[]> {
  const named = async (resource: string) =>
    (await objects.list(`${registry}/${resource}/`, sample.revision)).filter(each =>
      words.has(textAt(each, 'metadata', 'name') ?? ''),
    );
  const [[policy], bindings] = await Promise.all([
    named('validatingadmissionpolicies'),
    named('validatingadmissionpolicybindings'),
  ]);
  const kind = textAt(policy, 'spec', 'paramKind', 'kind') ?? '';
  return bindings.flatMap(binding => {
    const [name = '', given] = ['name', 'namespace'].map(field => textAt(binding, 'spec', 'paramRef', field));
    // Without a namespace, it is in that of the request, or in none.
    return (given ? [given] : [object.namespace, undefined]).map(namespace =>
      idOf(registry, { kind, name, namespace }),
    );
  });
}

async function admissionSelectorsOf(objects: ObjectReader, { registry, sample }: Harm): Promise<string> {
  const resources = [
    'validatingwebhookconfigurations',
    'mutatingwebhookconfigurations',
    'validatingadmissionpolicybindings',
  ];
  const all = (
    await Promise.all(resources.map(resource => objects.list(`${registry}/${resource}/`, sample.revision)))
  ).flat();
  const rules = all.flatMap(each => [...listAt(each, 'webhooks'), objectAt(each, 'spec', 'matchResources')]);
  return jsonOf(rules.map(rule => fieldAt(rule, ['namespaceSelector'])));
}

/** The number of namespaces that are searched for the users of changed objects. */
const maxNamespaces = 30;

/**
 * Marks the changes of ConfigMaps and Secrets that nothing names, and the deletions of what something still needs. Those of system
 * namespaces are often read through the API instead.
 */
export async function markUsers({ changes, until, source }: StoryFacts, objects: ObjectReader): Promise<void> {
  const settings = changes.filter(
    ({ isDropped, cause: { object, action } }) =>
      !isDropped &&
      (action === 'deleted' ? neededKinds : settingKinds).test(object?.kind ?? '') &&
      /^(changed|deleted)$/.test(action) &&
      !/system$|^openshift/.test(object?.namespace ?? ''),
  );
  const byNamespace = groupBy(settings, ({ id, cause }) => `${id.split(' ')[0]}/*/${cause.object?.namespace}/`);
  for (const [prefix, own] of [...byNamespace].slice(-maxNamespaces)) {
    const resources = ['deployments', 'statefulsets', 'daemonsets', 'cronjobs', 'ingress', 'serviceaccounts'];
    const all = (
      await Promise.all(resources.map(resource => objects.list(prefix.replace('*', resource), until)))
    ).flat();
    const words = new Set(all.flatMap(each => jsonOf({ ...each, metadata: undefined }).split(/[^\w.-]+/)));
    const users = new Map<string, StoryObject>();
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
    for (const change of own) {
      const { key, action, object } = change.cause;
      // Every namespace has a service account, so an empty list means that nothing could be read.
      change.isUnused = settingKinds.test(object?.kind ?? '') && all.length > 0 && !words.has(object?.name ?? '');
      if (action === 'deleted' && users.has(change.id) && (await objects.read({ key, revision: until })) === null) {
        change.cause.neededBy ??= users.get(change.id);
        // However briefly it has existed, the next Pod needs it.
        change.isUndone = false;
      }
    }
  }
}

async function rolesOf(
  { changes, until }: StoryFacts,
  objects: ObjectReader,
  { registry, object: { namespace } }: Harm,
  accounts: readonly string[],
): Promise<ReadonlySet<string>> {
  const hasRole = changes.some(({ cause }) => /Role$/.test(cause.object?.kind ?? '') && cause.action !== 'created');
  const prefixes = hasRole ? [`${registry}/rolebindings/${namespace}/`, `${registry}/clusterrolebindings/`] : [];
  const bindings = (await Promise.all(prefixes.map(prefix => objects.list(prefix, until)))).flat();
  return new Set(
    bindings
      .filter(binding => subjectsOf(binding).some(subject => accounts.includes(subject)))
      .map(binding => {
        const [kind = '', name = ''] = ['kind', 'name'].map(field => textAt(binding, 'roleRef', field));
        return idOf(registry, { kind, name, namespace: kind === 'Role' ? namespace : undefined });
      }),
  );
}
