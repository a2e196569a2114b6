/** The steps that restore a cluster from a snapshot. Nothing stops before everything is ready. */
import { formatInitialCluster, type NodeSetup } from './nodeSetup';
import { type NodeStep, type SnapshotNeeds, stepsOn } from './nodeStep';
import { joinExisting } from './planRejoin';

export interface RestoreInput {
  /** The nodes of the voting members, all with the same system. */
  readonly nodes: readonly [NodeSetup, ...NodeSetup[]];
  /** The nodes that can run an API server of this cluster. */
  readonly apiServers: readonly NodeSetup[];
  /** An unpacked snapshot with a digest and without alarms, on the user's machine. */
  readonly file: string;
  readonly needs: SnapshotNeeds;
  /** By how much etcdutl raises the revision; undefined if the file has the raised one. */
  readonly bump: bigint | undefined;
  /** The revision with which the members start. */
  readonly minRevision: bigint;
}

export const restorePhases = ['copy', 'prepare', 'stop', 'replace', 'join', 'resume', 'verify'] as const;
export type RestorePhase = (typeof restorePhases)[number];

/** A phase must have succeeded on all nodes before the next one begins on any. */
export type RestoreSteps = { readonly [Phase in RestorePhase]?: readonly NodeStep[] };

/** Revisions for each millisecond: more than a cluster writes on average. */
const revisionRate = 10n;
const clockStart = Date.UTC(2026, 0, 1);
/** For a clock that is wrong: a week at 1,500 writes per second (etcd.io, "Disaster recovery"). */
const minBump = 1_000_000_000n;

/**
 * Returns the revision with which a restored cluster starts. Clients trust what they remember of a revision, so none
 * may be used twice (kubernetes/kubernetes#118501). It follows the clock, so it is also above those of an earlier
 * restore of which nothing is known.
 * @param known The highest revision that the snapshot or a member has.
 * @param now Milliseconds since 1970.
 */
export function chooseRevision(known: bigint, now: number): bigint {
  const byClock = minBump + BigInt(Math.max(0, Math.round(now) - clockStart)) * revisionRate;
  return known < byClock && now > clockStart ? byClock : known + byClock;
}

/** Returns the steps with which a restore begins if the distribution restores one node, and lets the others join it. */
export function prepareFirstNode({
  nodes,
  file,
  needs,
}: RestoreInput): Required<Pick<RestoreSteps, 'copy' | 'prepare'>> {
  const [first] = nodes;
  return {
    copy: [{ kind: 'upload', node: first, file }],
    prepare: [...stepsOn(nodes, 'prepare', 'checkTools'), { kind: 'checkSnapshot', node: first, ...needs }],
  };
}

/** Returns the steps that restore the snapshot on each node with etcdutl. Source: etcd.io, "Disaster recovery". */
export function restoreEachMember({ nodes, apiServers, file, needs, bump, minRevision }: RestoreInput): RestoreSteps {
  const initialCluster = formatInitialCluster(nodes);
  const onEach = (step: (node: NodeSetup) => NodeStep) => nodes.map(step);
  return {
    copy: onEach(node => ({ kind: 'upload', node, file })),
    prepare: [
      ...stepsOn(nodes, 'prepare', 'checkTools', 'checkNode', 'provideTools', 'checkLauncher'),
      ...stepsOn(apiServers.slice(0, 1), 'checkKubectl'),
      ...onEach(node => ({ kind: 'checkSnapshot', node, ...needs })),
      ...onEach(node => ({ kind: 'stageData', node, initialCluster, bump })),
    ],
    stop: [...stepsOn(apiServers, 'stopApiServer'), ...stepsOn(nodes, 'stop')],
    replace: [
      ...stepsOn(nodes, 'swapData'),
      ...onEach(node => joinExisting(node, initialCluster)),
      ...stepsOn(nodes, 'start'),
    ],
    resume: [
      ...onEach(node => ({ kind: 'awaitMember', node, minRevision })),
      ...stepsOn(apiServers, 'restartKubernetes'),
    ],
    verify: stepsOn(apiServers.slice(0, 1), 'awaitKubectl'),
  };
}
