/** Reads the objects around each problem, from which `ObjectGraph` is built. */

import { fieldAt, type JsonObject, type JsonValue, objectAt, objectsAt, textAt } from '../../formats/json';
import { matchesSelector } from '../../kubernetes/labelSelectors';
import { isReferenceRequired, type Reference, referencesOf } from '../../kubernetes/references';
import { shownMessage } from '../../kubernetes/shownValue';
import type { TimelineObject } from '../changeTimeline';
import type { ObjectReader } from '../objectReader';
import { findPodSpec, includesAccount, listAliases, readTraits, subjectsOf, type Traits } from './objectTraits';
import { hasEndpoints } from './signs';
import { idOf, keyOf, nameObject, type ObjectProblem, placeOf, type TimelineFacts } from './timelineFacts';
import { addRewritten } from './untracedChanges';
import { rootAt } from './warningEvents';
import { jsonOf, podLabelsOf } from './writtenObject';

/** How an object is used. A variable is read only when a container starts, and a volume is updated while it runs. */
export type Use = 'variable' | 'volume' | 'pull' | 'account' | 'node' | 'owner' | 'other';

/** What the graph needs of an object that was read. */
export interface ReadObject {
  readonly id: string;
  readonly object: TimelineObject;
  readonly traits: Traits;
  /** By the ids of the objects that its fields name. */
  readonly references: ReadonlyMap<string, Use>;
  /** Its selectors of nodes and namespaces, in JSON. */
  readonly constraints: string;
}

/** A problem, with what its object depends on. All ids are those of `idOf`. */
export interface Dependent extends ObjectProblem {
  /** Its Pod, or the object itself. */
  readonly state: JsonObject | undefined;
  /** Its reason and its messages, and the names in them. */
  readonly text: string;
  readonly words: ReadonlySet<string>;
  /** The most telling of its messages, without secrets. */
  readonly message: string | undefined;
  readonly labels: JsonValue | undefined;
  /** For `state`, under the id of its workload. */
  readonly own: ReadObject;
  readonly surroundings: readonly ReadObject[];
  /** True for a Service that selects the Pods of at least one workload. */
  readonly selectsWorkload: boolean;
  /** True if all of them are scaled to zero, which is usually intended. */
  readonly isStopped: boolean;
  /** What can be host names in its variables, its arguments and its ConfigMaps, as `name` and `name.namespace`. */
  readonly hosts: ReadonlySet<string>;
  /** The workload whose Pod has preempted its own. */
  readonly preemptedBy: string | undefined;
}

/** The number of used objects that are read for one problem. */
const maxUsed = 30;
const maxSearched = 256 * 1024;

/** Adds a change to the facts. */
type Addition = () => void | Promise<void>;

/**
 * Returns the problems with what they depend on, except those that turn out to be harmless. Adds missing and rewritten
 * objects to the facts.
 */
export async function readDependencies(
  facts: TimelineFacts,
  objects: ObjectReader,
  problems: readonly ObjectProblem[],
): Promise<Dependent[]> {
  const results = await objects.map(problems, async problem => {
    const additions: Addition[] = [];
    return { dependent: await readDependent(facts, objects, problem, additions), additions };
  });
  // The report must not depend on the order in which the responses arrive.
  for (const add of results.flatMap(({ additions }) => additions)) {
    await add();
  }
  return results.flatMap(({ dependent }) => dependent ?? []);
}

async function readDependent(
  facts: TimelineFacts,
  objects: ObjectReader,
  problem: ObjectProblem,
  additions: Addition[],
): Promise<Dependent | undefined> {
  const { registry, object, sample, symptom } = problem;
  const { namespace } = object;
  const rootKey = keyOf(registry, object);
  const ofRoot = rootKey && { key: rootKey, revision: symptom === 'noEndpoints' ? facts.until : sample.revision };
  const state =
    (symptom === 'noEndpoints' ? undefined : await objects.read(sample)) ?? (ofRoot && (await objects.read(ofRoot)));
  if (symptom === 'noEndpoints' && (state === null || !(await settleService(facts, objects, problem)))) {
    return undefined;
  }
  const text = [problem.reason ?? '', ...problem.messages].join('\n');
  const words = new Set(text.split(/[^\w.-]+/).map(word => word.replace(/\.$/, '')));
  const reading = { facts, objects, problem, words, additions };
  const used = state ? await readUsed(reading, { key: sample.key, state }) : [];
  const selector = object.kind === 'Service' ? fieldAt(state ?? undefined, ['spec', 'selector']) : undefined;
  const selected = selector === undefined ? [] : await selectedBy(objects, problem, selector);
  const waitsForPod =
    symptom === 'waiting' &&
    problem.messages.length === 0 &&
    used.some(each => each.volumeBindingMode === 'WaitForFirstConsumer');
  // If its selector is right, the problem of its workload says more, or that is stopped on purpose.
  if (waitsForPod || (problem.hasNeverWorked && selected.length > 0 && !facts.options.focus)) {
    return undefined;
  }
  const preemptor =
    problem.preemptor && (await rootAt(facts, objects, problem.preemptor.key, problem.preemptor.revision));
  const spec = findPodSpec(state ?? undefined);
  const account = {
    kind: 'ServiceAccount',
    metadata: { namespace: namespace ?? '', name: textAt(spec, 'serviceAccountName') || 'default' },
  };
  const others = [account, ...used, ...selected, ...(await readGoverning(reading, text, account.metadata.name))];
  return {
    ...problem,
    text,
    words,
    message: redactMessage(problem, used.filter(each => each.kind === 'Secret').flatMap(listSecretValues)),
    state: state ?? undefined,
    labels: podLabelsOf(state ?? undefined),
    own: { ...describeObject(reading, state ?? {}, others, sample.key), id: problem.root, object },
    surroundings: others.map(each => describeObject(reading, each, others)),
    selectsWorkload: selected.length > 0,
    isStopped: selected.length > 0 && selected.every(each => fieldAt(each, ['spec', 'replicas']) === 0),
    hosts: findHosts(spec, used, words),
    preemptedBy: preemptor && idOf(registry, preemptor),
  };
}

interface Reading {
  readonly facts: TimelineFacts;
  readonly objects: ObjectReader;
  readonly problem: ObjectProblem;
  /** The words of its messages. */
  readonly words: ReadonlySet<string>;
  readonly additions: Addition[];
}

function listReferences({ facts, problem }: Reading, state: JsonObject, key: Uint8Array) {
  const { etcdPrefixes } = facts.source;
  return referencesOf(state, etcdPrefixes, { key })
    .filter(
      ({ kind, path }) =>
        kind !== 'Namespace' && path[0] !== 'status' && !path.includes('labels') && !path.includes('nodeSelector'),
    )
    .slice(0, maxUsed)
    .map(reference => {
      const [first = key] = reference.keys;
      const place = placeOf(first, etcdPrefixes);
      return {
        ...reference,
        key: first,
        place,
        use: classifyUse(reference),
        id: idOf(problem.registry, { ...reference, namespace: place?.namespace }),
      };
    });
}

function classifyUse({ kind, path }: Reference): Use {
  const uses: readonly (readonly [Use, boolean])[] = [
    ['owner', path.includes('ownerReferences')],
    ['node', kind === 'Node'],
    ['account', kind === 'ServiceAccount'],
    ['pull', path.includes('imagePullSecrets')],
    ['volume', path.includes('volumes')],
    ['variable', path.includes('env') || path.includes('envFrom')],
  ];
  return uses.find(([, applies]) => applies)?.[0] ?? 'other';
}

const readKinds: ReadonlySet<string> = new Set([
  'ConfigMap',
  'Secret',
  'PersistentVolumeClaim',
  'PersistentVolume',
  'StorageClass',
]);

/** Returns the settings and the storage of an object, and notes those that are missing or were rewritten. */
async function readUsed(
  reading: Reading,
  first: { key: Uint8Array; state: JsonObject },
): Promise<readonly JsonObject[]> {
  const { facts, objects, problem, additions } = reading;
  const found = new Map<string, JsonObject | null | undefined>();
  const visits = [first];
  // The loop also visits the claims that it adds.
  for (const visit of visits) {
    const wanted = listUsed(reading, visit).filter(({ reference }) => !found.has(reference.id));
    const states = await Promise.all(
      wanted.map(({ reference: { key } }) => objects.read({ key, revision: problem.sample.revision })),
    );
    for (const [index, { reference, isNeeded, isMissed }] of wanted.entries()) {
      const { id, kind, key, use, isGuess } = reference;
      // An object can name the same one in several fields.
      if (found.has(id)) {
        continue;
      }
      const state = states[index];
      found.set(id, state);
      if (state === null && !isGuess && isMissed) {
        additions.push(() => addMissing(reading, reference, isNeeded ? problem.object : undefined));
      } else if (state && kind === 'PersistentVolumeClaim' && visits.length < maxUsed) {
        visits.push({ key, state });
      } else if (
        state &&
        settingKinds.has(kind) &&
        use !== 'pull' &&
        problem.symptom === 'crash' &&
        first.state.kind === 'Pod'
      ) {
        additions.push(() => addRewritten(facts, objects, problem, key));
      }
    }
  }
  return [...found.values()].flatMap(state => (state ? [state] : []));
}

/** Returns the references of an object that are worth reading. */
function listUsed(reading: Reading, { key, state }: { key: Uint8Array; state: JsonObject }) {
  return listReferences(reading, state, key).flatMap(reference => {
    const { kind, name, use, path } = reference;
    // Only the object that was asked about has no count. Its running Pods do not miss anything, but the next one will.
    const isNeeded = reading.problem.count === 0 && needs(state, reference);
    const isMissed = reading.words.has(name) || isNeeded;
    const isUsed = path[0] !== 'metadata' && use !== 'node' && (readKinds.has(kind) || isMissed);
    return isUsed ? [{ reference, isNeeded, isMissed }] : [];
  });
}

function addMissing(
  { facts, problem, words }: Reading,
  { id, key, kind, name, place }: ReturnType<typeof listReferences>[number],
  neededBy: TimelineObject | undefined,
): void {
  const known = facts.changes.findLast(each => each.id === id) ?? facts.reached.get(id)?.at(-1);
  if (!known && (words.has(name) || !facts.options.lacksKeys)) {
    facts.record(
      place,
      { key, revision: problem.sample.revision },
      { action: 'missing', kind, isRecorded: true, neededBy },
    );
  } else if (known?.cause.action === 'deleted' && neededBy) {
    known.cause.neededBy = neededBy;
  }
}

/**
 * Returns the objects that apply to an unhealthy one without being named in it, as far as its messages or the changes
 * point to them.
 */
async function readGoverning(
  { facts, objects, problem, words }: Reading,
  text: string,
  account: string,
): Promise<readonly JsonObject[]> {
  const { namespace } = problem.object;
  const list = async (isRelevant: boolean, revision: bigint, ...directories: readonly string[]) =>
    (
      await Promise.all(
        (isRelevant ? directories : []).map(each => objects.list(`${problem.registry}/${each}/`, revision)),
      )
    ).flat();
  const { revision } = problem.sample;
  const hasRole = facts.changes.some(({ cause }) => cause.object?.kind.endsWith('Role') && cause.action !== 'created');
  const [budgets, bindings, ...others] = await Promise.all([
    list(problem.symptom === 'notEvicted', revision, `poddisruptionbudgets/${namespace}`),
    list(hasRole, facts.until, `rolebindings/${namespace}`, 'clusterrolebindings'),
    list(text.includes('webhook'), revision, 'validatingwebhookconfigurations', 'mutatingwebhookconfigurations'),
    list(
      text.includes('AdmissionPolicy'),
      revision,
      'validatingadmissionpolicies',
      'validatingadmissionpolicybindings',
    ),
    list(/DiscoveryFailed|metrics/.test(text), revision, 'apiregistration.k8s.io/apiservices'),
  ]);
  const isNamed = (each: JsonObject) =>
    [textAt(each, 'metadata', 'name') ?? '', ...listAliases(each)].some(name => words.has(name));
  return [
    ...budgets,
    ...bindings.filter(each => includesAccount(subjectsOf(each), { namespace, name: account })),
    ...others.flat().filter(isNamed),
  ];
}

function describeObject(
  reading: Reading,
  state: JsonObject,
  others: readonly JsonObject[],
  knownKey?: Uint8Array,
): ReadObject {
  const { registry, object: unhealthy } = reading.problem;
  const object = nameObject(state);
  const key = knownKey ?? keyOf(registry, object);
  const references = new Map<string, Use>();
  for (const { id, use } of key ? listReferences(reading, state, key) : []) {
    references.set(id, references.get(id) === 'volume' ? 'volume' : use);
  }
  const spec = findPodSpec(state);
  if (spec.containers && !spec.serviceAccountName) {
    references.set(
      idOf(registry, { kind: 'ServiceAccount', namespace: unhealthy.namespace, name: 'default' }),
      'account',
    );
  }
  for (const parameter of listParameters(state, others, unhealthy.namespace)) {
    references.set(idOf(registry, parameter), 'other');
  }
  const rules = [
    ...objectsAt(state, 'webhooks'),
    objectAt(state, 'spec', 'matchResources'),
    objectAt(state, 'spec', 'matchConstraints'),
  ];
  const ofVolume = [objectAt(state, 'spec').nodeAffinity, state.allowedTopologies];
  const constraints = jsonOf([
    spec.nodeSelector,
    spec.affinity,
    spec.topologySpreadConstraints,
    ofVolume,
    rules.map(each => each.namespaceSelector),
  ]);
  return {
    id: idOf(registry, object),
    object,
    traits: readTraits(object.kind, undefined, state),
    references,
    constraints,
  };
}

/**
 * Returns what can configure the binding of an admission policy. Without a namespace, that is in the one of the
 * request, or in none.
 */
function listParameters(
  binding: JsonObject,
  others: readonly JsonObject[],
  ofRequest: string | undefined,
): readonly TimelineObject[] {
  const [name, given] = ['name', 'namespace'].map(field => textAt(binding, 'spec', 'paramRef', field));
  const kind = name && others.map(policy => textAt(policy, 'spec', 'paramKind', 'kind')).find(Boolean);
  const namespaces = given ? [given] : [ofRequest, undefined];
  return name && kind ? namespaces.map(namespace => ({ kind, name, namespace })) : [];
}

function findHosts(spec: JsonObject, used: readonly JsonObject[], words: ReadonlySet<string>): ReadonlySet<string> {
  const containers = [...objectsAt(spec, 'initContainers'), ...objectsAt(spec, 'containers')];
  const settings = [
    containers.map(({ env, args, command }) => [env, args, command]),
    used
      .filter(each => each.kind === 'ConfigMap' && textAt(each, 'metadata', 'name') !== 'kube-root-ca.crt')
      .map(each => each.data),
  ];
  const names = jsonOf(settings)
    .slice(0, maxSearched)
    .replace(/\\./g, ' ')
    .split(/[^a-z\d.-]+/);
  return new Set([...names, ...words].map(name => name.split('.', 2).join('.')));
}

const maxSecretLength = 8192;

function listSecretValues(secret: JsonObject): readonly string[] {
  return Object.values(objectAt(secret, 'data'))
    .slice(0, maxUsed)
    .map(each => Buffer.from(textAt(each)?.slice(0, maxSecretLength) ?? '', 'base64').toString());
}

export const settingKinds: ReadonlySet<string> = new Set(['ConfigMap', 'Secret']);
export const neededKinds: ReadonlySet<string> = new Set([
  'ConfigMap',
  'Secret',
  'ServiceAccount',
  'PersistentVolumeClaim',
]);

/** Returns true if an object requires what it refers to. Images are often pulled without their Secret. */
export function needs(object: JsonObject, reference: Reference): boolean {
  return (
    neededKinds.has(reference.kind) &&
    !reference.path.includes('imagePullSecrets') &&
    isReferenceRequired(object, reference)
  );
}

/** A program that crashes can print the Secrets that it uses, and its last output becomes the message. */
function redactMessage({ messages, object }: ObjectProblem, secrets: readonly string[]): string | undefined {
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

/**
 * A Service has several slices if it is large, has two address families, or its ports change. Returns false if one was
 * still ready.
 */
async function settleService(facts: TimelineFacts, objects: ObjectReader, problem: ObjectProblem): Promise<boolean> {
  const { registry, object, start, end } = problem;
  const isReadyAt = async (revision: bigint) =>
    (await objects.list(`${registry}/endpointslices/${object.namespace}/${object.name}-`, revision)).some(
      slice => textAt(slice, 'metadata', 'labels', 'kubernetes.io/service-name') === object.name && hasEndpoints(slice),
    );
  const isReady = await isReadyAt(facts.until);
  // The problem of a deleted slice ends at once, and that of a replaced one never.
  const isSliceGone = end?.revision !== undefined && end.revision === start.revision;
  problem.end = isReady ? (end ?? start) : undefined;
  return !(isReady && isSliceGone) && !(await isReadyAt(start.revision ?? facts.until));
}

async function selectedBy(
  objects: ObjectReader,
  { registry, object: { namespace }, sample }: ObjectProblem,
  matchLabels: JsonValue,
): Promise<readonly JsonObject[]> {
  const lists = ['deployments', 'statefulsets'].map(resource =>
    objects.list(`${registry}/${resource}/${namespace}/`, sample.revision),
  );
  return (await Promise.all(lists)).flat().filter(workload => matchesSelector({ matchLabels }, podLabelsOf(workload)));
}
