/** Finds the namespaces into which the edges of `causes/edgeTypes.ts` can lead from some problems. */

import { bytesFromText } from '../../base/bytes';
import { walkValues } from '../../keyspace/walkValues';
import type { HistoryWrite } from '../../keyspace/writeHistory';
import { isKnownKind } from '../../kubernetes/objectKinds';
import { systemWriter } from '../alarmingChanges';
import type { EdgeType } from '../changeTimeline';
import { selectRows } from './causes/causeTable';
import { resemblesProgram, runsNetwork } from './causes/edgeTypes';
import type { Suspect } from './causes/findSuspects';
import type { Change } from './change';
import { personalWriter } from './changeRisk';
import type { Dependent } from './dependencies';
import { type Place, placeOf, type TimelineFacts } from './timelineFacts';

/** A problem of the object that was asked about, or one from which that can follow. */
export interface FollowedProblem {
  readonly problem: Dependent;
  /** The best first. */
  readonly suspects: readonly Suspect[];
}

/**
 * These lead to objects that the unhealthy one does not name, such as the Pods that have taken the room on its nodes.
 */
const openEdges: ReadonlySet<EdgeType> = new Set([
  'competesWith',
  'conflictsWith',
  'attractedTo',
  'repelledBy',
  'managedBy',
]);

/**
 * The resources by whose names an operator, or a part of the network, is recognized. Its account outlives a deleted
 * workload.
 */
const programResources = ['deployments', 'statefulsets', 'daemonsets', 'serviceaccounts'];

/**
 * Returns the namespaces that exist or were changed, and to which an edge leads; `all` if any can have a better cause
 * than those found.
 * @throws any error of the reader.
 */
export async function findLinkedNamespaces(
  facts: TimelineFacts,
  followed: readonly FollowedProblem[],
): Promise<readonly string[] | 'all'> {
  const [first] = followed;
  if (!first) {
    return [];
  }
  if (followed.some(canHaveCauseAnywhere)) {
    return 'all';
  }
  const { registry } = first.problem;
  const linked = new Set<string | undefined>();
  const named = new Set(followed.flatMap(listNamedNamespaces));
  await visitKeys(facts, [`${registry}/namespaces/`], ({ name }) => {
    if (named.delete(name)) {
      linked.add(name);
    }
  });
  // Most of the remaining words are parts of other names, so deleted namespaces only count if a cause is lacking.
  if (named.size > 0 && followed.some(({ suspects: [best] }) => !best || !isStrong(best))) {
    for (const name of listDeletedNamespaces(facts, registry).filter(each => named.has(each))) {
      linked.add(name);
    }
  }
  const programs = [...new Set(followed.flatMap(listPrograms))];
  const needsNetwork = followed.some(({ problem }) => listEdges(problem).has('networkedBy'));
  if (needsNetwork || programs.length > 0) {
    const directories = programResources.map(resource => `${registry}/${resource}/`);
    await visitKeys(facts, directories, ({ namespace, name }) => {
      const object = { kind: '', namespace, name };
      if ((needsNetwork && runsNetwork(object)) || programs.some(program => resemblesProgram(object, program))) {
        linked.add(namespace);
      }
    });
  }
  return [...linked].filter(name => name !== undefined);
}

/** The fields with which a workload stops, or takes room, ports or nodes from others. */
const competingFields = /\.(replicas|parallelism|priority\w*|ports|hostNetwork|resources|affinity|suspend)\b/;

/** The requests, in processors and bytes, from which new Pods can displace others. */
const muchRoom = { cpu: 1, memory: 2 * 1024 ** 3 };

/**
 * Returns true for a change that can affect objects of other namespaces. Only those objects have the edges that lead to
 * it.
 */
export function canAffectOthers({ cause: { object, action, fields }, traits }: Change): boolean {
  // The other exclusives are claims, which belong to one namespace.
  const takesHostPort = traits.exclusives?.some(each => /^\d+$/.test(each));
  const { cpu = 0, memory = 0, 'nvidia.com/gpu': gpus = 0 } = traits.addedRequests ?? {};
  if (takesHostPort || cpu >= muchRoom.cpu || memory >= muchRoom.memory || gpus > 0) {
    return true;
  }
  if (!object || action === 'created') {
    // Somebody has started this Pod without a workload, often for a large job.
    return object?.kind === 'Pod';
  }
  // An operator carries out a custom resource wherever that says.
  const isForOthers = /^(Service|NetworkPolicy|Lease)$/.test(object.kind) || !isKnownKind(object.kind);
  return isForOthers || runsNetwork(object) || fields.some(({ path }) => competingFields.test(path));
}

function canHaveCauseAnywhere({ problem, suspects: [best] }: FollowedProblem): boolean {
  if (best?.evidence === 'named') {
    return false;
  }
  // Every crash has a `related` row with such an edge. A guess of that class is not worth reading a whole cluster.
  return selectRows(problem).some(row => isStrong(row) && row.route.flat().some(edge => openEdges.has(edge)));
}

function isStrong({ evidence }: Pick<Suspect, 'evidence'>): boolean {
  return evidence === 'named' || evidence === 'fitting';
}

/** Takes a write from outside the namespaces that are read. */
export function noteDeletedNamespace({ source, deletedNamespaces }: TimelineFacts, write: HistoryWrite): void {
  const place = write.action === 'deleted' ? placeOf(write.key, source.etcdPrefixes) : undefined;
  if (place?.what === 'namespace') {
    deletedNamespaces.set(write.id, place);
  }
}

/** Returns the namespaces whose deletion is in the history or in the audit log. */
function listDeletedNamespaces({ changes, deletedNamespaces }: TimelineFacts, registry: string): readonly string[] {
  const audited = changes.flatMap(({ cause: { object } }) => (object?.kind === 'Namespace' ? [object.name] : []));
  const deleted = [...deletedNamespaces.values()].filter(place => place.registry === registry);
  return [...audited, ...deleted.map(({ name }) => name)];
}

function listEdges(problem: Dependent): ReadonlySet<EdgeType> {
  return new Set(selectRows(problem).flatMap(({ route }) => route.flat()));
}

/** Returns words that can be the names of namespaces. */
function listNamedNamespaces({ problem, suspects }: FollowedProblem): readonly string[] {
  const { own, surroundings, preemptedBy, hosts } = problem;
  const referred = [own, ...surroundings].flatMap(({ references }) => [...references.keys()]);
  // See `idOf`.
  const ofIds = [...referred, preemptedBy ?? ''].map(id => id.split(' ').at(-2) ?? '');
  const edges = listEdges(problem);
  const called = edges.has('calls') || edges.has('callsThrough') ? [...hosts] : [];
  const mentioned = suspects.filter(isByProgram).flatMap(({ change }) => change.traits.mentions ?? []);
  return [...ofIds, ...called.map(host => host.split('.')[1] ?? ''), ...mentioned].filter(word =>
    /^[a-z\d-]+$/.test(word),
  );
}

/**
 * Returns the programs that the object waits for, and those that have written its suspects: their orders are often
 * beside them.
 */
function listPrograms({ problem, suspects }: FollowedProblem): readonly string[] {
  const objects = listEdges(problem).has('operatedBy') ? [problem.own, ...problem.surroundings] : [];
  const writers = suspects.filter(isByProgram).map(({ change }) => change.cause.writer ?? change.traits.manager ?? '');
  return [...objects.flatMap(({ traits }) => traits.operators ?? []), ...writers];
}

function isByProgram({ change, evidence }: Suspect): boolean {
  const writer = change.cause.writer ?? change.traits.manager;
  return evidence !== 'nearby' && writer !== undefined && !personalWriter.test(writer) && !systemWriter.test(writer);
}

async function visitKeys(
  { source, options }: TimelineFacts,
  directories: readonly string[],
  visit: (place: Place) => void,
) {
  const walk = { keysOnly: true, signal: options.signal };
  for await (const { keyValues } of walkValues(source, directories.map(bytesFromText), walk)) {
    for (const { key } of keyValues) {
      const place = placeOf(key, source.etcdPrefixes);
      if (place) {
        visit(place);
      }
    }
  }
}
