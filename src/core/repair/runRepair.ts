/** Runs a repair until the cluster works, or abandons it. */

import { type EtcdscopeError, throwIfUnexpected } from '../base/errors';
import { openRegularFile } from '../base/regularFile';
import { shellWord } from '../base/safeText';
import { distributionOf, writeCommands, writeScript } from '../nodes/distributions';
import {
  checkFreeSpace,
  createWorkFolder,
  findWorkFolder,
  manifests,
  type NodeShell,
  nodeFolder,
  type ScriptResult,
  snapshotFile,
} from '../nodes/driver';
import type { NodeSetup, NodeStep } from '../nodes/nodeProfile';
import { formatJournal, type JournalMark } from './internal/repairJournal';
import { type ObservedCluster, stoppedApiServer } from './observedCluster';
import {
  type Decisions,
  decideNextStep,
  isAction,
  isCoveredBy,
  type NextStep,
  omitUsedDecisions,
  type RepairAction,
  type RepairCourse,
} from './planRepair';
import {
  type EarlierRepair,
  journalFile,
  listNodes,
  type PlanPart,
  planParts,
  type RepairPlan,
  type RepairRefusal,
} from './repairPlan';

// Carries out a repair, or the rest of one. It stops at the first step that fails.

export interface PlannedStep {
  readonly part: PlanPart;
  readonly step: NodeStep;
}

/** What one run does. */
export interface RepairRun {
  readonly plan: RepairPlan;
  readonly steps: readonly PlannedStep[];
  /** False if the nodes have the plan in their journals. */
  readonly isNew: boolean;
  /**
   * For each host in the plan, the host under which it is reached now, and what its journal was when it was observed.
   */
  readonly nodes: ReadonlyMap<string, { readonly host: string; readonly journal: string }>;
}

export interface RepairFailure {
  /** Of the step; -1 if a different run has changed the nodes since they were surveyed. */
  readonly index: number;
  /** What the step has printed, or else why its result is unknown. */
  readonly output?: string;
  readonly error?: EtcdscopeError;
}

export interface RepairOptions {
  /** Opens a shell that holds the lock of a node. */
  lockNode(host: string): Promise<NodeShell>;
  /** Called before each step. */
  onStep(index: number): void;
}

/** Bytes. Each part of an upload takes two round trips. */
const uploadPart = 8 * 1024 ** 2;

/** Returns the steps of some parts of a plan, without the first ones that are done. */
export function selectSteps(plan: RepairPlan, parts: readonly PlanPart[], done = 0): readonly PlannedStep[] {
  return parts.flatMap(part => plan[part].map(step => ({ part, step }))).slice(done);
}

/**
 * Returns the steps that finish an interrupted repair.
 * @param isObsolete True if the cluster is healthy, because somebody has repaired it in the meantime.
 */
export function selectRemainingSteps(
  { plan, state, finalStepsDone }: EarlierRepair,
  isObsolete = false,
): readonly PlannedStep[] {
  const steps =
    state === 'reversible'
      ? selectSteps(plan, ['guards', 'reversible', 'final', 'verification'])
      : selectSteps(plan, ['final', 'verification'], Math.min(finalStepsDone, plan.final.length));
  // An API server can work with what it has cached of the former data, so its restart is never omitted.
  const isHarmless = ({ part, step }: PlannedStep) =>
    part === 'verification' || (step.kind === 'restartKubernetes' && state === 'final');
  return isObsolete ? steps.filter(isHarmless) : steps;
}

/** The content of the journals, by the hosts under which their nodes are reached. */
export type Journals = ReadonlyMap<string, string>;

export function beginRun(plan: RepairPlan, journals: Journals): RepairRun {
  const nodes = [...listNodes(plan).keys()].map(host => [host, { host, journal: journals.get(host) ?? '' }] as const);
  const parts = planParts.filter(part => part !== 'undo');
  return { plan, steps: selectSteps(plan, parts), isNew: true, nodes: new Map(nodes) };
}

export function continueRun(
  { plan, hosts }: EarlierRepair,
  steps: readonly PlannedStep[],
  journals: Journals,
): RepairRun {
  const nodes = [...hosts].map(([planned, host]) => [planned, { host, journal: journals.get(host) ?? '' }] as const);
  return { plan, steps, isNew: false, nodes: new Map(nodes) };
}

/**
 * Returns undefined if all steps have succeeded.
 * @throws EtcdscopeError if a node cannot be locked, before anything is changed.
 */
export async function runRepair(run: RepairRun, options: RepairOptions): Promise<RepairFailure | undefined> {
  return withLocks(run.nodes, options, shells => new LockedRun(run, shells).runSteps(options), { index: -1 });
}

/**
 * Runs a function while it holds the locks of some nodes.
 * @param outdated The result if a journal has changed since it was observed.
 */
export async function withLocks<T>(
  nodes: RepairRun['nodes'],
  { lockNode }: Pick<RepairOptions, 'lockNode'>,
  use: (shells: ReadonlyMap<string, NodeShell>) => Promise<T>,
  outdated: T,
): Promise<T> {
  const shells = new Map<string, NodeShell>();
  try {
    // One at a time, because ssh can ask for a password.
    for (const [planned, { host, journal }] of nodes) {
      const shell = await lockNode(host);
      shells.set(planned, shell);
      if ((await shell.run(`[ ! -e ${journalFile} ] || cat ${journalFile}`)).output.trim() !== journal) {
        return outdated;
      }
    }
    return await use(shells);
  } finally {
    await Promise.all([...shells.values()].map(shell => shell.close()));
  }
}

/** Runs one step that is not an upload. @throws as the shell does. */
export function runNodeStep(step: NodeStep, run: string, shell: NodeShell): Promise<ScriptResult> {
  return shell.run(writeScript(step.node, run, [...(writeCommands(step, run) ?? ['false']), 'true']));
}

class ScriptFailure extends Error {}

async function expectSuccess(running: Promise<ScriptResult>): Promise<void> {
  const { isSuccess, output } = await running;
  if (!isSuccess) {
    throw new ScriptFailure(output);
  }
}

class LockedRun {
  private hasJournal: boolean;
  private readonly marks = new Set<JournalMark>();

  constructor(
    private readonly run: RepairRun,
    private readonly shells: ReadonlyMap<string, NodeShell>,
  ) {
    this.hasJournal = !run.isNew;
  }

  async runSteps({ onStep }: RepairOptions): Promise<RepairFailure | undefined> {
    for (const [index, planned] of this.run.steps.entries()) {
      try {
        onStep(index);
        await this.carryOut(planned);
      } catch (error) {
        if (!(error instanceof ScriptFailure)) {
          throwIfUnexpected(error);
          return { index, error };
        }
        await this.end(planned.part === 'verification');
        return { index, output: error.message };
      }
    }
    await this.end(true);
    return undefined;
  }

  private async carryOut({ part, step }: PlannedStep): Promise<void> {
    const { plan, isNew } = this.run;
    const shell = this.shells.get(step.node.host) as NodeShell;
    if ((part === 'reversible' || part === 'final' || part === 'undo') && step.kind !== 'requireUnused') {
      await this.mark(part);
    }
    // A journal must not choose a file of the user's machine.
    if (step.kind === 'upload' && isNew) {
      await upload(step, plan.run, shell);
    } else {
      await expectSuccess(runNodeStep(step, plan.run, shell));
    }
    if (part === 'reversible') {
      await this.mark(`reversible-${plan.reversible.indexOf(step) + 1}`);
    }
    if (part === 'final') {
      await this.mark(`${plan.final.indexOf(step) + 1}`);
    }
  }

  /**
   * Writes a mark on all nodes, after the journal itself. A finished repair keeps its journal under a numbered name.
   */
  private async mark(mark: JournalMark): Promise<void> {
    if (!this.hasJournal) {
      await this.onAll((shell, host) => {
        const content = Buffer.from(formatJournal(host, this.run.plan));
        const copy = `${journalFile}.new`;
        return shell.run(
          `${receive(content)} >${copy} && sync ${copy} && mv --backup=numbered ${copy} ${journalFile} && sync ${nodeFolder}`,
          content,
        );
      });
      this.hasJournal = true;
    }
    if (!this.marks.has(mark)) {
      await this.onAll(shell => shell.run(`echo ${mark} >>${journalFile} && sync ${journalFile}`));
      this.marks.add(mark);
    }
  }

  /**
   * Closes the journal, or frees the space of a restore that has not begun. If that fails, the next run repeats the
   * verification.
   */
  private async end(isComplete: boolean): Promise<void> {
    const { plan } = this.run;
    const discard = (shell: NodeShell, host: string) =>
      runNodeStep({ kind: 'discardStaged', node: listNodes(plan).get(host) as NodeSetup }, plan.run, shell);
    await Promise.allSettled([this.hasJournal ? isComplete && this.mark('ended') : plan.kept && this.onAll(discard)]);
  }

  private async onAll(run: (shell: NodeShell, host: string) => Promise<ScriptResult>): Promise<void> {
    await Promise.all([...this.shells].map(([host, shell]) => expectSuccess(run(shell, host))));
  }
}

/** The time limit frees the lock of a node whose connection has silently broken. */
function receive({ length }: Uint8Array): string {
  return `umask 077 && timeout 600 head -c ${length}`;
}

async function upload({ node, file }: NodeStep<'upload'>, run: string, shell: NodeShell): Promise<void> {
  const folder = findWorkFolder(node, run);
  const { handle, size } = await openRegularFile(file);
  try {
    await expectSuccess(
      shell.run(writeScript(node, run, [createWorkFolder, `rm -f ${snapshotFile}`, checkFreeSpace('"$work"', size)])),
    );
    for await (const part of handle.createReadStream({ highWaterMark: uploadPart })) {
      await expectSuccess(shell.run(`${receive(part)} >>${folder}/snapshot.db`, part));
    }
  } finally {
    await handle.close();
  }
}

// Closes the journal of a repair that will be neither finished nor undone. It deletes nothing.

/** What a run has left on one node. */
export interface NodeChanges {
  readonly node: NodeSetup;
  /** The former data is in `member.before-RUN`. */
  readonly hasOldData: boolean;
  /** Where the restored data is; undefined if the run has restored none. */
  readonly restoredData: 'staged' | 'inUse' | undefined;
  readonly isStopped: boolean;
  readonly isApiServerStopped: boolean;
}

export const startApiServer = `mv -n ${stoppedApiServer} ${manifests}/`;

/** @param run See `nameRun`. @throws as the shell does. */
export async function readChanges(node: NodeSetup, run: string, shell: NodeShell): Promise<NodeChanges> {
  const exists = async (path: string) => (await shell.run(writeScript(node, run, [`[ -e ${path} ]`]))).isSuccess;
  const stopMark = distributionOf(node).execution?.findStopMark(node).path;
  let restoredData: NodeChanges['restoredData'];
  if (await exists('"$data/staged-$run"')) {
    restoredData = (await exists('"$data/staged-$run/member"')) ? 'staged' : 'inUse';
  }
  return {
    node,
    hasOldData: await exists('"$data/member.before-$run"'),
    restoredData,
    isStopped: stopMark !== undefined && (await exists(shellWord(stopMark))),
    isApiServerStopped: await exists(stoppedApiServer),
  };
}

/** Returns true if some members have the restored data and others do not. They would start as two clusters. */
export function isPartlySwapped(changes: readonly Pick<NodeChanges, 'restoredData' | 'hasOldData'>[]): boolean {
  const hasBegun = changes.some(({ restoredData, hasOldData }) => restoredData === 'inUse' || hasOldData);
  return hasBegun && changes.some(({ restoredData }) => restoredData === 'staged');
}

/** Returns false if the journal could not be renamed. @param shell Holds the lock. @throws as the shell does. */
export async function closeJournal(shell: NodeShell): Promise<boolean> {
  const rename = `mv --backup=numbered ${journalFile} ${journalFile}.abandoned && sync ${nodeFolder}`;
  return (await shell.run(`[ ! -e ${journalFile} ] || { ${rename}; }`)).isSuccess;
}

// The loop of a repair: observe, take the next safe action, observe again, until the cluster is healthy or a person
// must decide.

/** What the loop needs from its surroundings. `Seen` is an observation with whatever `carryOut` requires. */
export interface RepairWorld<Seen extends { readonly cluster: ObservedCluster }, Stop> {
  observe(): Promise<Seen>;
  /** Returns why the loop must end; undefined if the action has made all its changes. */
  carryOut(seen: Seen, action: RepairAction): Promise<Stop | undefined>;
  /** Gives the members time to settle. */
  pause(): Promise<void>;
  /** Returns false if a healthy cluster still shows traces of its trouble, which fade. */
  isSettled(seen: Seen): boolean;
}

export interface Convergence<Seen, Stop> {
  /** The actions that have made all their changes. */
  readonly done: readonly RepairAction[];
  /** The last observation. */
  readonly seen: Seen;
  /** An action here is one that nobody has confirmed. */
  readonly end: NextStep | { readonly stop: Stop };
}

/** A member that has just started needs some seconds for its election, and its peers for their connections. */
const maxObservations = 3;

/**
 * Carries out only what a confirmed course covers, and each of its actions at most once.
 * @param first The observation from which the course was planned.
 * @throws what `world` throws.
 */
export async function converge<Seen extends { readonly cluster: ObservedCluster }, Stop>(
  course: RepairCourse,
  first: Seen,
  given: Decisions,
  world: RepairWorld<Seen, Stop>,
): Promise<Convergence<Seen, Stop>> {
  const unused = [...course.actions];
  const done: RepairAction[] = [];
  let decisions = given;
  let seen = first;
  let observations = 1;
  for (;;) {
    const next = decideNextStep(seen.cluster, decisions);
    const index = isAction(next) ? unused.findIndex(confirmed => isCoveredBy(confirmed, next)) : -1;
    if (isAction(next) && index >= 0) {
      unused.splice(index, 1);
      const stop = await world.carryOut(seen, next);
      if (stop !== undefined) {
        return { done, seen, end: { stop } };
      }
      done.push(next);
      decisions = omitUsedDecisions(decisions, next);
      observations = 0;
    } else if (
      observations >= maxObservations ||
      (next === 'healthy' ? world.isSettled(seen) : isForeseen(course, next))
    ) {
      return { done, seen, end: next };
    } else {
      await world.pause();
    }
    seen = await world.observe();
    observations++;
  }
}

function isForeseen({ end }: RepairCourse, next: RepairAction | RepairRefusal): boolean {
  return end !== 'healthy' && !isAction(next) && next.reason === end.reason;
}
