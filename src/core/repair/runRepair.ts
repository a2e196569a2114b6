/**
 * Carries out a repair, or the rest of one. It stops at the first step that fails.
 */

import { type EtcdscopeError, throwIfUnexpected } from '../base/errors';
import { openRegularFile } from '../base/regularFile';
import { openStoredMember } from '../diagnosis/memberPosition';
import { createWorkFolder, findWorkFolder, nodeFolder, nodeSnapshotFile } from '../nodes/nodePaths';
import { writeScript, writeStepCommands } from '../nodes/nodeScript';
import type { NodeSetup } from '../nodes/nodeSetup';
import type { NodeShell, ScriptResult } from '../nodes/nodeShell';
import type { NodeStep } from '../nodes/nodeStep';
import { checkFreeSpace } from '../nodes/scriptGuards';
import { type EarlierRepair, repairJournalFile } from './earlierRepair';
import { formatJournal, type JournalMark } from './internal/repairJournal';
import { findRestoredRevision, listRepairNodes, type PlanPart, planParts, type RepairPlan } from './repairPlan';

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
export function selectRepairSteps(plan: RepairPlan, parts: readonly PlanPart[], done = 0): readonly PlannedStep[] {
  return parts.flatMap(part => plan[part].map(step => ({ part, step }))).slice(done);
}

/**
 * Returns the steps that finish an interrupted repair.
 * @param isHealthy True if the cluster is healthy, for example because somebody has repaired it in the meantime.
 */
export function selectRemainingSteps(
  { plan, state, finalStepsDone }: EarlierRepair,
  isHealthy = false,
): readonly PlannedStep[] {
  const steps =
    state === 'reversible'
      ? selectRepairSteps(plan, ['guards', 'reversible', 'final', 'verification'])
      : selectRepairSteps(plan, ['final', 'verification'], Math.min(finalStepsDone, plan.final.length));
  // A backup can be restored over a healthy cluster, so health does not show that the restore has happened.
  const isRestorePending = plan.kind === 'restore' && state === 'reversible';
  if (!isHealthy || isRestorePending) {
    return steps;
  }
  // An API server can work with what it has cached of the former data, so its restart is never omitted.
  const isHarmless = ({ part, step }: PlannedStep) =>
    part === 'verification' || (step.kind === 'restartKubernetes' && state === 'final');
  return steps.filter(isHarmless);
}

/** The content of the journals, by the hosts under which their nodes are reached. */
export type RepairJournals = ReadonlyMap<string, string>;

export function beginRepairRun(plan: RepairPlan, journals: RepairJournals): RepairRun {
  const nodes = [...listRepairNodes(plan).keys()].map(
    host => [host, { host, journal: journals.get(host) ?? '' }] as const,
  );
  const parts = planParts.filter(part => part !== 'undo');
  return { plan, steps: selectRepairSteps(plan, parts), isNew: true, nodes: new Map(nodes) };
}

export function continueRepairRun(
  { plan, hosts }: EarlierRepair,
  steps: readonly PlannedStep[],
  journals: RepairJournals,
): RepairRun {
  const nodes = [...hosts].map(([planned, host]) => [planned, { host, journal: journals.get(host) ?? '' }] as const);
  return { plan, steps, isNew: false, nodes: new Map(nodes) };
}

/**
 * Returns undefined if all steps have succeeded.
 * @throws EtcdscopeError if a node cannot be locked, before anything is changed.
 */
export async function runRepair(run: RepairRun, options: RepairOptions): Promise<RepairFailure | undefined> {
  return withRepairLocks(run.nodes, options, shells => new LockedRun(run, shells).runSteps(options), { index: -1 });
}

/**
 * Runs a function while it holds the locks of some nodes.
 * @param outdated The result if a journal has changed since it was observed.
 */
export async function withRepairLocks<T>(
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
      if ((await shell.run(`[ ! -e ${repairJournalFile} ] || cat ${repairJournalFile}`)).output.trim() !== journal) {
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
  return shell.run(writeScript(step.node, run, [...(writeStepCommands(step, run) ?? ['false']), 'true']));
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
    if (step.kind === 'stop' && plan.kept) {
      await this.markRevision(step.node, shell);
    }
    if (part === 'reversible') {
      await this.mark(`reversible-${plan.reversible.indexOf(step) + 1}`);
    }
    if (part === 'final') {
      await this.mark(`${plan.final.indexOf(step) + 1}`);
    }
  }

  /** Clients can write until the members stop. A run that continues must not mistake those writes for later ones. */
  private async markRevision({ dataDirectory }: NodeSetup, shell: NodeShell): Promise<void> {
    const { revision } = await (await openStoredMember(shell, `${dataDirectory}/member`)).readPosition();
    if (revision !== undefined && revision !== findRestoredRevision(this.run.plan)) {
      await this.mark(`stopped-${revision}`);
    }
  }

  /**
   * Writes a mark on all nodes, after the journal itself. A finished repair keeps its journal under a different name.
   */
  private async mark(mark: JournalMark): Promise<void> {
    if (!this.hasJournal) {
      await this.onAll((shell, host) => {
        const content = Buffer.from(formatJournal(host, this.run.plan));
        const copy = `${repairJournalFile}.new`;
        // If etcdscope is killed, `head` reads less than it should, and still succeeds.
        const isComplete = `[ "$(wc -c <${copy})" -eq ${content.length} ]`;
        const keepFormer = `[ ! -e ${repairJournalFile} ] || cp ${repairJournalFile} ${repairJournalFile}.before-${this.run.plan.run}`;
        return shell.run(
          `${receive(content)} >${copy} && ${isComplete} && sync ${copy} && { ${keepFormer}; } && mv -f ${copy} ${repairJournalFile} && sync ${nodeFolder}`,
          content,
        );
      });
      this.hasJournal = true;
    }
    if (!this.marks.has(mark)) {
      await this.onAll(shell => shell.run(`echo ${mark} >>${repairJournalFile} && sync ${repairJournalFile}`));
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
      runNodeStep({ kind: 'discardStaged', node: listRepairNodes(plan).get(host) as NodeSetup }, plan.run, shell);
    try {
      if (this.hasJournal && isComplete) {
        await this.mark('ended');
      } else if (!this.hasJournal && plan.kept) {
        await this.onAll(discard);
      }
    } catch {
      // The outcome of the repair is already known, and a failure to clean up must not replace it.
    }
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
      shell.run(
        writeScript(node, run, [createWorkFolder, `rm -f ${nodeSnapshotFile}`, ...checkFreeSpace('"$work"', size)]),
      ),
    );
    for await (const part of handle.createReadStream({ highWaterMark: uploadPart })) {
      await expectSuccess(shell.run(`${receive(part)} >>${folder}/snapshot.db`, part));
    }
  } finally {
    await handle.close();
  }
}
