/** Observes the cluster for a repair. Nothing here changes a node. */

import * as l10n from '@vscode/l10n';
import { getOrCreate } from '#core/base/collections';
import type { Diagnosis } from '#core/diagnosis/diagnose';
import { findingHasObstacle, lossesOfData } from '#core/diagnosis/finding';
import type { KnownMember } from '#core/diagnosis/knownMember';
import { peerUrlOf } from '#core/diagnosis/knownMember';
import { nodeLockFile, nodeLockSeconds } from '#core/nodes/nodePaths';
import type { Peer } from '#core/nodes/nodeSetup';
import type { NodeShell } from '#core/nodes/nodeShell';
import { isRepairUnfinished } from '#core/repair/earlierRepair';
import { addKubernetesFacts, listMachines, type Machine } from '#core/repair/machines';
import { hasSurvivingFiles } from '#core/repair/nextAction';
import { observeCluster } from '#core/repair/observeCluster';
import type { ObservedCluster } from '#core/repair/observedCluster';
import { hasState, isNameOf, isOnNode } from '#core/repair/observedCluster';
import type { RepairJournals } from '#core/repair/runRepair';
import { shortened } from '#report/messageText';
import type { RunContext } from '../../capability';
import type { NodeAccess } from '../../nodeAccess';

export interface Survey {
  readonly diagnosis: Diagnosis;
  readonly machines: readonly Machine[];
  readonly cluster: ObservedCluster;
  readonly journals: RepairJournals;
}

/** The way to the nodes for as long as a plan is made, or carried out. Its shells hold no lock. */
export interface NodeSession {
  readonly access: NodeAccess;
  readonly signal: AbortSignal;
  /** Says what comes next, if that can take minutes. */
  readonly announce: (sentence: string) => void;
  /** Callers await one shell before they open the next, because ssh can ask for a password. */
  openShell(host: string): Promise<NodeShell>;
}

/** Runs a function, and closes the shells that it has opened. */
export async function withSession<T>(
  access: NodeAccess,
  { signal = new AbortController().signal, warn }: Pick<RunContext, 'signal' | 'warn'>,
  use: (session: NodeSession) => Promise<T>,
): Promise<T> {
  const shells = new Map<string, Promise<NodeShell>>();
  const openShell = (host: string) => getOrCreate(shells, host, () => access.openShell(host, false, signal));
  try {
    return await use({ access, signal, openShell, announce: sentence => warn?.(sentence) });
  } finally {
    await Promise.allSettled([...shells.values()].map(async shell => (await shell).close()));
  }
}

/** @param gone The words with which the person has named members to remove. */
export async function surveyNodes(session: NodeSession, gone: readonly string[]): Promise<Survey> {
  const diagnosis = await diagnoseWhenUnlocked(session);
  const reading: Promise<Machine>[] = [];
  for (const machine of listMachines(diagnosis)) {
    const added = addKubernetesFacts(machine, await session.openShell(machine.node.host));
    // It is awaited below, unless the next shell cannot be opened.
    added.catch(() => undefined);
    reading.push(added);
  }
  const machines = await Promise.all(reading);
  const journals = new Map(machines.map(({ node, profile }) => [node.host, profile.journal?.content ?? '']));
  const cluster = observeCluster(diagnosis, machines);
  // The members of an interrupted repair are stopped on purpose.
  if (cluster.gap || cluster.doubt || isRepairUnfinished(cluster.earlier)) {
    return { diagnosis, machines, journals, cluster };
  }
  const corrupted = await findCorrupted(session, diagnosis, machines);
  const stored = await readStoredMembers(session, cluster, gone);
  return { diagnosis, machines, journals, cluster: observeCluster(diagnosis, machines, { corrupted, stored }) };
}

/** A member that has started without a quorum answers nothing, so only its data has the names of the others. */
async function readStoredMembers(
  { access, signal, announce }: NodeSession,
  { clusterId, members }: ObservedCluster,
  gone: readonly string[],
): Promise<readonly Peer[]> {
  const isPlaced = (word: string) => members.some(member => member.peerUrl && isNameOf(word, member));
  const source = members.filter(isOnNode).find(member => hasSurvivingFiles(member) && !hasState(member, 'withoutData'));
  if (clusterId !== undefined || gone.every(isPlaced) || !source) {
    return [];
  }
  announce(l10n.t('Reading the names of the members from the data of {0}…', shortened(source.node.setup.host)));
  const copy = await access.diagnoseCopy(await access.copyData(source.node.setup, signal), signal);
  return copy.cluster.members
    .filter(({ isNamed }) => isNamed)
    .map(member => ({ name: member.name, peerUrl: peerUrlOf(member) ?? '' }));
}

/** The last step of a run that was killed can still be running. */
async function diagnoseWhenUnlocked({ access, signal, openShell }: NodeSession): Promise<Diagnosis> {
  const diagnosis = await access.diagnose(signal);
  const locked = listMachines(diagnosis).filter(({ profile }) => profile.isLocked);
  for (const { node } of locked) {
    const shell = await openShell(node.host);
    if (!(await shell.run(`flock -w ${nodeLockSeconds} ${nodeLockFile} true`)).isSuccess) {
      return diagnosis;
    }
  }
  return locked.length > 0 ? access.diagnose(signal) : diagnosis;
}

/**
 * Checks copies of the files of the stopped members. One that has not been started since its fault has logged nothing
 * about it.
 */
async function findCorrupted(
  { access, signal, announce }: NodeSession,
  { states, causes }: Diagnosis,
  machines: readonly Machine[],
): Promise<readonly KnownMember[]> {
  const corrupted: KnownMember[] = [];
  for (const { member, node } of machines) {
    if (member && states.get(member)?.kind === 'stopped' && !findingHasObstacle(causes, member)) {
      announce(l10n.t('Checking a copy of the data of {0}…', shortened(node.host)));
      const copy = await access.diagnoseCopy(await access.copyData(node, signal), signal);
      if (copy.causes.some(({ id }) => lossesOfData.includes(id))) {
        corrupted.push(member);
      }
    }
  }
  return corrupted;
}
