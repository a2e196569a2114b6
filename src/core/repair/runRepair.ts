/** Carries out a repair, or the rest of one. It stops at the first step that fails. */

import { type EtcdscopeError, throwIfUnexpected } from '../base/errors';
import { openRegularFile } from '../base/regularFile';
import { checkFreeSpace, createWorkFolder } from '../nodes/drivers/commonDriver';
import { findWorkFolder, nodeFolder, snapshotFile } from '../nodes/drivers/driver';
import { writeCommands, writeScript } from '../nodes/nodeScript';
import type { NodeSetup } from '../nodes/nodeSetup';
import type { NodeStep } from '../nodes/nodeStep';
import type { NodeShell, ScriptResult } from './nodeShell';
import { type EarlierRepair, formatJournal, type JournalMark, journalFile } from './repairJournal';
import { listNodes, type PlanPart, type RepairPlan } from './repairPlan';
import { type Machine, readJournal } from './surveyMachine';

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
  /** By the hosts in the plan. */
  readonly machines: ReadonlyMap<string, Machine>;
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

/** Returns the steps that finish an interrupted repair. */
export function selectRemainingSteps({ plan, state, finalStepsDone }: EarlierRepair): readonly PlannedStep[] {
  return state === 'reversible'
    ? selectSteps(plan, ['guards', 'reversible', 'final', 'verification'])
    : selectSteps(plan, ['final', 'verification'], Math.min(finalStepsDone, plan.final.length));
}

/**
 * Returns undefined if all steps have succeeded.
 * @throws EtcdscopeError if a node cannot be locked, before anything is changed.
 */
export async function runRepair(run: RepairRun, options: RepairOptions): Promise<RepairFailure | undefined> {
  const shells = new Map<string, NodeShell>();
  try {
    // One at a time, because ssh can ask for a password.
    for (const [host, { node, journal }] of run.machines) {
      const shell = await options.lockNode(node.host);
      shells.set(host, shell);
      if ((await readJournal(shell)) !== journal) {
        return { index: -1 };
      }
    }
    return await new LockedRun(run, shells).runSteps(options);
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
    await (step.kind === 'upload' && isNew
      ? upload(step, plan.run, shell)
      : expectSuccess(runNodeStep(step, plan.run, shell)));
    if (part === 'final') {
      await this.mark(`${plan.final.indexOf(step) + 1}`);
    }
  }

  /** Writes a mark on all nodes, after the journal itself. A finished repair keeps its journal under a numbered name. */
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

  /** Closes the journal, or frees the space of a restore that has not begun. If that fails, the next run repeats the verification. */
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
