/** Collects the facts for a repair. Nothing here changes a node. */

import { type Diagnosis, listProfiles } from '../../../core/diagnosis/diagnose';
import type { Finding } from '../../../core/diagnosis/finding';
import type { Peer } from '../../../core/nodes/nodeSetup';
import { askGoneMachine, type MachineAnswer } from '../../../core/repair/goneMachines';
import type { NodeShell } from '../../../core/repair/nodeShell';
import type { RepairPlan } from '../../../core/repair/repairPlan';
import { runNodeStep } from '../../../core/repair/runRepair';
import {
  findRealAnswer,
  hasObstacle,
  isFounder,
  isNameOf,
  labelPeer,
  lossesOfData,
  type RepairRefusal,
  refuse,
  withMembers,
} from '../../../core/repair/situation';
import { type Machine, surveyMachine } from '../../../core/repair/surveyMachine';
import type { NodeAccess } from '../../nodeAccess';

export interface Survey {
  readonly access: NodeAccess;
  readonly diagnosis: Diagnosis;
  readonly machines: readonly Machine[];
  /** By their hosts. They hold no lock. */
  readonly shells: ReadonlyMap<string, NodeShell>;
  readonly signal: AbortSignal;
}

/** Runs a function with what the machines report, and closes their shells afterwards. */
export async function withSurvey<T>(
  access: NodeAccess,
  signal: AbortSignal,
  use: (survey: Survey) => Promise<T>,
): Promise<T> {
  const diagnosis = await access.diagnose(signal);
  const probed = listProfiles(diagnosis).filter(({ isComplete }) => isComplete);
  const profiles = new Map(probed.map(profile => [profile.sshHost ?? profile.hostname, profile]));
  const shells = new Map<string, NodeShell>();
  try {
    // One at a time, because ssh can ask for a password.
    for (const host of profiles.keys()) {
      shells.set(host, await access.openShell(host, false, signal));
    }
    const machines = await Promise.all(
      [...profiles].map(([host, profile]) => {
        const member = diagnosis.cluster.members.find(({ node }) => node && node.sshHost === profile.sshHost);
        return surveyMachine(host, profile, member, shells.get(host) as NodeShell);
      }),
    );
    return await use({ access, diagnosis, machines, shells, signal });
  } finally {
    await Promise.all([...shells.values()].map(shell => shell.close()));
  }
}

/** Returns the machines whose members cannot use their data. If the log of a stopped member does not show that, its files are checked. */
export async function findBroken({ access, diagnosis, machines, signal }: Survey): Promise<readonly Machine[]> {
  const isLost = ({ id }: Finding) => lossesOfData.includes(id);
  const isBroken = async (machine: Machine) => {
    const { member, profile, node, writtenAt, hasLog } = machine;
    if (member?.answer) {
      return isFounder(machine) && withMembers(machines).length + Number(findRealAnswer(diagnosis) !== undefined) > 1;
    }
    if (diagnosis.causes.some(cause => isLost(cause) && member && cause.members.includes(member))) {
      return true;
    }
    if ((profile.isRunning !== false && hasLog) || hasObstacle(diagnosis, machine)) {
      return false;
    }
    return (
      !hasLog ||
      writtenAt === undefined ||
      (await access.diagnoseCopy(await access.copyData(node, signal), signal)).causes.some(isLost)
    );
  };
  const broken: Machine[] = [];
  for (const machine of withMembers(machines)) {
    broken.push(...((await isBroken(machine)) ? [machine] : []));
  }
  return broken;
}

/** Returns a refusal if a machine that is declared gone answers a survivor or this machine; otherwise, those that this machine could not ask. */
export async function checkGone(
  { access, shells, signal }: Survey,
  plan: RepairPlan,
  words: readonly string[],
): Promise<RepairRefusal | { readonly notAsked: readonly Peer[] }> {
  const checks = plan.guards.filter(step => step.kind === 'requireGone');
  const survivors = checks.map(({ node }) => node);
  const ask = async (peer: Peer): Promise<MachineAnswer> => {
    const sshHosts = new Set([...words, ...access.hosts].filter(word => isNameOf(word, peer)));
    const [here, ...onSurvivors] = await Promise.all([
      askGoneMachine(peer, [...sshHosts], survivors, access, signal),
      ...checks.map(step =>
        runNodeStep({ ...step, peerUrls: [peer.peerUrl] }, plan.run, shells.get(step.node.host) as NodeShell),
      ),
    ]);
    return onSurvivors.every(({ isSuccess }) => isSuccess) ? here : 'answers';
  };
  const answers = await Promise.all(plan.gone.map(ask));
  const answering = plan.gone.filter((_, index) => answers[index] === 'answers');
  if (answering.length > 0) {
    return refuse('notGone', ...answering.map(labelPeer));
  }
  return { notAsked: plan.gone.filter((_, index) => answers[index] === 'notAsked') };
}
