/**
 * A model of a cluster under repair: what each step does to the members, and what would be observed then. It is no mock
 * of etcd for the code under test, but a statement of etcd's rules, so that all combinations of faults can be tried.
 * Real nodes check it: see test/nodes.
 */

import { EtcdscopeError } from '#core/base/errors';
import type { HashFacts } from '#core/health/healthFacts';
import { decideMemberState, findDivergedMembers, type MemberObservation } from '#core/health/memberState';
import { assumeSetup } from '#core/nodes/distributions';
import type { NodeShell } from '#core/nodes/nodeShell';
import type { NodeStep } from '#core/nodes/nodeStep';
import { repairJournalFile } from '#core/repair/earlierRepair';
import { findEarlierRepair, type RepairJournal } from '#core/repair/internal/repairJournal';
import type { ObservedCluster, ObservedMember } from '#core/repair/observedCluster';
import { refuseRepair } from '#core/repair/repairRefusal';
import { type RepairFailure, type RepairRun, runRepair } from '#core/repair/runRepair';

/** `changed` has a different value, `restored` a separate history, and `founded` an empty cluster. `cloned` is that of a
 * different member, and `ahead` has writes that the others have lost. */
type Data = 'good' | 'changed' | 'restored' | 'founded' | 'cloned' | 'ahead' | 'corrupted' | 'none';

export interface ModelMember {
  readonly name: string;
  machine: 'on' | 'off' | 'reset';
  listing: 'voter' | 'learner' | 'unlisted';
  hasStarted: boolean;
  data: Data;
  /** A repair has stopped it. */
  isParked?: boolean;
  /** These require a person. */
  hasWrongSettings?: boolean;
  isCutOff?: boolean;
  hasSmallDisk?: boolean;
  isUnmounted?: boolean;
  hasExpired?: boolean;
  formerData?: Data;
  restoredData?: 'staged' | 'inUse';
}

export const faults = {
  none: {},
  changed: { data: 'changed' },
  restored: { data: 'restored' },
  founded: { data: 'founded' },
  cloned: { data: 'cloned' },
  ahead: { data: 'ahead' },
  unmounted: { isUnmounted: true },
  corrupted: { data: 'corrupted' },
  emptied: { data: 'none' },
  corruptedOnSmallDisk: { data: 'corrupted', hasSmallDisk: true },
  removed: { listing: 'unlisted' },
  reset: { machine: 'reset', data: 'none' },
  off: { machine: 'off' },
  unstartedLearner: { machine: 'off', listing: 'learner', hasStarted: false, data: 'none' },
  unstartedVoter: { machine: 'off', hasStarted: false, data: 'none' },
  learner: { listing: 'learner' },
  wrongSettings: { hasWrongSettings: true },
  cutOff: { isCutOff: true },
  expired: { hasExpired: true },
} as const satisfies Record<string, Partial<ModelMember>>;

export type Fault = keyof typeof faults;

export const peerUrlOf = (name: string) => `https://${name}:2380`;
export const clientUrlOf = (name: string) => `https://${name}:2379`;
const gibibyte = 1024 ** 3;

export class ModelCluster {
  readonly members: ModelMember[];
  readonly journals = new Map<string, RepairJournal & { readonly marks: string[] }>();
  /** The connection breaks after this many further steps. */
  stepsUntilInterruption = Number.POSITIVE_INFINITY;
  /** Called after each step that has succeeded. */
  onStep: (step: NodeStep) => void = () => undefined;
  /** Called at each moment at which the connection can break. */
  onBreakPoint: () => void = () => undefined;

  constructor(
    chosen: readonly Fault[],
    public alarms: readonly string[],
  ) {
    this.members = chosen.map((fault, index) => ({
      name: `m${index + 1}`,
      machine: 'on',
      listing: 'voter',
      hasStarted: true,
      data: 'good',
      ...faults[fault],
    }));
  }

  copy(): ModelCluster {
    const copy = new ModelCluster([], this.alarms);
    copy.members.push(...this.members.map(member => ({ ...member })));
    for (const [host, journal] of this.journals) {
      copy.journals.set(host, { ...journal, marks: [...journal.marks] });
    }
    return copy;
  }

  named(name: string): ModelMember {
    return this.members.find(member => member.name === name) as ModelMember;
  }

  runs({ machine, isParked, hasWrongSettings, isUnmounted }: ModelMember): boolean {
    return machine === 'on' && !isParked && !hasWrongSettings && !isUnmounted;
  }

  private isInCluster(member: ModelMember): boolean {
    return this.runs(member) && member.listing !== 'unlisted' && ['good', 'changed'].includes(member.data);
  }

  private isConnected(member: ModelMember): boolean {
    return this.isInCluster(member) && !member.isCutOff && !member.hasExpired;
  }

  private isMajority(test: (member: ModelMember) => boolean): boolean {
    const voters = this.members.filter(({ listing }) => listing === 'voter');
    return voters.filter(test).length * 2 > voters.length;
  }

  get hasQuorum(): boolean {
    return this.isMajority(member => this.isConnected(member));
  }

  /** True if a majority serves the right data. */
  get works(): boolean {
    return this.isMajority(member => this.isConnected(member) && member.data === 'good');
  }

  /** All members serve the same data, and no machine that is set up for the cluster is left out. */
  get isHealthy(): boolean {
    const relevant = this.members.filter(({ listing, machine }) => listing !== 'unlisted' || machine === 'on');
    const areServing = relevant.every(member => this.serves(member) && member.listing === 'voter');
    return areServing && new Set(relevant.map(({ data }) => data)).size === 1 && this.alarms.length === 0;
  }

  serves(member: ModelMember): boolean {
    return this.hasQuorum && this.isConnected(member);
  }

  answers(member: ModelMember): boolean {
    const servesAlone = this.runs(member) && ['restored', 'founded'].includes(member.data);
    return (this.isInCluster(member) || servesAlone) && !member.hasExpired;
  }

  observe(): ObservedCluster {
    const hasList = this.members.some(each => this.answers(each) && this.isInCluster(each) && each.listing === 'voter');
    const known = this.members.filter(({ listing, machine }) => listing !== 'unlisted' || machine === 'on');
    const compared = known
      .filter(member => this.serves(member))
      .map(member => {
        const hash = hashData(member);
        return [
          member,
          { hash, isBehind: undefined, isAccused: false, isLearner: member.listing === 'learner' },
        ] as const;
      });
    const diverged = findDivergedMembers(new Map(compared), known.filter(({ listing }) => listing === 'voter').length);
    const members = known.map(member => this.observeMember(member, hasList, diverged.has(member)));
    const nodes = members.flatMap(({ node }) => node?.setup ?? []);
    const earlier = findEarlierRepair(this.journals);
    return {
      members,
      clusterId: hasList ? 'c' : undefined,
      isEmpty: false,
      alarms: hasList ? this.alarms : [],
      databaseBytes: 1000,
      revision: 10,
      apiServers: nodes.map(node => ({ node, usesSeveral: false })),
      kubectlNodes: nodes,
      gap: nodes.length === 0 ? refuseRepair('unreached') : undefined,
      doubt: undefined,
      certificateProblem: undefined,
      earlier: earlier && { ...earlier, hasServedSince: false },
    };
  }

  private observeMember(member: ModelMember, hasList: boolean, hasOtherHash: boolean): ObservedMember {
    const { name, machine, data, listing } = member;
    const faultsInData = {
      restored: 'history',
      founded: 'emptyCluster',
      cloned: 'unusable',
      ahead: 'files',
      corrupted: 'unusable',
      none: 'unusable',
    } as const;
    const observation: MemberObservation = {
      listing,
      hasStarted: member.hasStarted || !hasList,
      answer: this.classifyAnswer(member),
      data: machine === 'on' && data !== 'good' && data !== 'changed' ? faultsInData[data] : undefined,
      node: machine === 'reset' ? 'reset' : undefined,
    };
    const isStopped = machine === 'on' && !this.isInCluster(member);
    const peerUrl = peerUrlOf(name);
    const node = {
      setup: assumeSetup('kubeadm', { name, peerUrl }),
      doubt: undefined,
      hasObstacle: member.hasWrongSettings === true || member.isUnmounted === true,
      unmountedVolume: member.isUnmounted ? '/var/lib/etcd' : undefined,
      certificates: member.hasExpired ? { areExpired: true, foreign: [] } : undefined,
      hasFiles: data !== 'none',
      isParked: member.isParked === true,
      freeBytes: member.hasSmallDisk ? 1000 : gibibyte,
      quotaBytes: gibibyte,
      configuredPeers: [],
    };
    return {
      name,
      peerUrl,
      state: decideMemberState({
        ...observation,
        ...(isStopped && { node: 'stopped' }),
        ...(hasOtherHash && { data: 'hash' }),
      }),
      listing,
      id: hasList && listing !== 'unlisted' ? name.slice(1) : undefined,
      clientUrl: clientUrlOf(name),
      answersFor: this.answers(member) ? 'c' : undefined,
      hash: this.serves(member) ? hashData(member) : undefined,
      node: machine === 'on' ? node : undefined,
    };
  }

  private classifyAnswer(member: ModelMember): MemberObservation['answer'] {
    if (!this.answers(member)) {
      return 'none';
    }
    return this.serves(member) ? 'serves' : 'noQuorum';
  }

  /** Carries a run out with the real runner, which writes the journals. */
  carryOut(run: RepairRun): Promise<RepairFailure | undefined> {
    // The runner would read the file of an upload.
    const steps = run.steps.filter(({ step }) => step.kind !== 'upload');
    let pending: NodeStep | undefined;
    const openShell = (host: string): NodeShell => ({
      close: async () => undefined,
      run: async (script, input) => {
        if (script.includes(repairJournalFile)) {
          this.writeJournal(host, run, script, input !== undefined);
          return { isSuccess: true, output: '' };
        }
        const step = pending;
        pending = undefined;
        const isSuccess = !step || this.apply(step);
        if (step && isSuccess) {
          this.onStep(step);
        }
        if (step) {
          this.onBreakPoint();
        }
        if (step && this.stepsUntilInterruption-- === 0) {
          throw new EtcdscopeError('connection.tunnelDown');
        }
        return { isSuccess, output: step?.kind ?? '' };
      },
    });
    return runRepair(
      { ...run, steps },
      {
        lockNode: async host => openShell(host),
        onStep: index => {
          pending = steps[index]?.step;
        },
      },
    );
  }

  private writeJournal(host: string, { plan }: RepairRun, script: string, isNew: boolean): void {
    const mark = /^echo (\S+) >>/.exec(script)?.[1];
    if (isNew) {
      this.journals.set(host, { host, plan, marks: [] });
    } else if (mark) {
      this.journals.get(host)?.marks.push(mark);
    }
  }

  /** Returns false if the step fails. */
  private apply(step: NodeStep): boolean {
    const own = this.named(step.node.name);
    const at = (urls: readonly string[]) =>
      this.members.filter(({ name }) => urls.includes(clientUrlOf(name)) || urls.includes(peerUrlOf(name)));
    switch (step.kind) {
      case 'requireMajority':
        return (
          at(step.through).every(each => this.serves(each)) && this.isMajority(each => at(step.through).includes(each))
        );
      case 'requireAgreement': {
        const members = step.through ? at(step.through) : this.members.filter(({ listing }) => listing !== 'unlisted');
        return members.every(each => this.serves(each) && each.data === members[0]?.data);
      }
      case 'requireDown':
        return !this.serves(own);
      case 'requireGone':
        return at(step.peerUrls).every(({ machine }) => machine === 'off');
      case 'requireNoListener':
        return at(step.peerUrls).every(({ machine }) => machine !== 'on');
      case 'checkSpace':
      case 'checkSnapshot':
        return !own.hasSmallDisk;
      case 'awaitMember':
        return this.serves(own) && own.listing === 'voter';
      case 'proveWrites':
      case 'awaitKubectl':
        return this.serves(own) && this.alarms.length === 0;
      case 'requireUnused':
        return own.restoredData === 'staged' || own.isParked === true;
      case 'removeMember':
      case 'addMember':
      case 'promoteMember':
      case 'disarmAlarms':
        return this.hasQuorum && this.changeCluster(step, own);
      default:
        return this.changeNode(step, own);
    }
  }

  private changeCluster(step: NodeStep, own: ModelMember): boolean {
    if (step.kind === 'disarmAlarms') {
      this.alarms = [];
    } else if (step.kind === 'removeMember') {
      this.named(`m${step.id}`).listing = 'unlisted';
    } else if (step.kind === 'promoteMember') {
      if (!this.isConnected(own)) {
        return false;
      }
      own.listing = 'voter';
    } else if (own.listing === 'unlisted') {
      const listed = this.members.filter(({ listing }) => listing !== 'unlisted');
      if (!listed.every(each => each.listing === 'voter' && this.isConnected(each))) {
        return false;
      }
      Object.assign(own, { listing: 'learner', hasStarted: false });
    }
    return true;
  }

  private changeNode(step: NodeStep, own: ModelMember): boolean {
    switch (step.kind) {
      case 'stop':
        own.isParked = true;
        break;
      case 'start':
        this.start(own);
        break;
      case 'renewCertificates':
        own.hasExpired = false;
        break;
      case 'stageData':
        own.restoredData = 'staged';
        break;
      case 'setAside':
        if (own.isParked && own.data !== 'none') {
          Object.assign(own, { formerData: own.data, data: 'none' });
        }
        return own.isParked === true;
      case 'swapData':
        if (own.isParked && own.restoredData === 'staged') {
          Object.assign(own, { formerData: own.data, data: 'good', restoredData: 'inUse' });
        }
        return own.isParked === true;
      case 'swapBack':
        if (own.restoredData === 'inUse') {
          Object.assign(own, { data: own.formerData, formerData: undefined, restoredData: 'staged' });
        }
        break;
    }
    return true;
  }

  start(own: ModelMember): void {
    own.isParked = false;
    if (own.restoredData === 'inUse') {
      // The restored data has its own member list, and no alarms.
      for (const member of this.members) {
        member.listing = member.restoredData === 'inUse' ? 'voter' : 'unlisted';
        member.hasStarted = true;
        member.restoredData = undefined;
      }
      this.alarms = [];
    } else if (own.listing === 'learner' && own.data === 'none' && this.hasQuorum && !own.hasSmallDisk) {
      const leader = this.members.find(each => each.listing === 'voter' && this.isConnected(each));
      Object.assign(own, { data: leader?.data, hasStarted: true });
    }
  }
}

function hashData({ data }: ModelMember): HashFacts {
  return { hash: Number(data === 'good'), compactRevision: 0n };
}
