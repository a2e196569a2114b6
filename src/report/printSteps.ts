/** Prints steps as blocks. Each is for one machine, and is safe to paste into bash or zsh. */

import * as l10n from '@vscode/l10n';
import { groupBy, presentItems } from '#core/base/collections';
import { shellWord } from '#core/base/shellQuoting';
import { distributionOf } from '#core/nodes/distributions';
import { isLocalStep, runOnce, writeScript, writeStepCommands } from '#core/nodes/nodeScript';
import type { NodeSetup } from '#core/nodes/nodeSetup';
import type { NodeStep, StepKind } from '#core/nodes/nodeStep';
import { requireCondition } from '#core/nodes/scriptGuards';
import { shortened } from './messageText';
import { describeNodeStep } from './nodeStepTexts';

interface Block {
  readonly node: NodeSetup;
  /** The commands of `inspection` only read, so a failure among them stops nothing. */
  readonly type: 'node' | 'local' | 'inspection' | 'manual';
  readonly lines: string[];
  /** The number of lines at its start that already run only once. */
  settled: number;
  readonly hasPreparation: boolean;
}

/**
 * A block that is run again continues after the last of these that has succeeded. Otherwise it would remove the new
 * member, or set the new data aside.
 */
const unrepeatable: readonly StepKind[] = ['setAside', 'resetCluster', 'addMember'];

/** Returns the blocks for some steps, in their order. @param run See `nameRun`. */
export function printSteps(steps: readonly NodeStep[], run: string): readonly string[] {
  return printPhases([steps], run).flat();
}

/**
 * Returns the blocks of each phase. After its preparation, a node runs each of its blocks only once, and only in their
 * order.
 */
export function printPhases(phases: readonly (readonly NodeStep[])[], run: string): readonly (readonly string[])[] {
  const blocks = phases.map(steps => divide(steps, run));
  const onNodes = blocks.flat().filter(({ type }) => type === 'node');
  for (const own of groupBy(onNodes, identifyNode).values()) {
    if (own.length > 1 && own[0]?.hasPreparation) {
      enforceOrder(own);
    } else if (own.some(({ settled }) => settled > 0)) {
      refuseAfterEnd(own);
    }
  }
  return blocks.map(phase => phase.map(block => printBlock(block, run)));
}

/** A machine can have several members. */
function identifyNode({ node }: Pick<Block, 'node'>): string {
  return `${node.host} ${node.name}`;
}

function divide(steps: readonly NodeStep[], run: string): readonly Block[] {
  const blocks: Block[] = [];
  for (const step of steps) {
    const commands = writeStepCommands(step, run);
    const type = commands ? chooseBlockType(step) : 'manual';
    const title = comment(describeNodeStep(step));
    // The title shows the reader what follows, and how far the script has come.
    const hasTitle = type === 'node' && commands?.length !== 0 && steps.some(({ kind }) => kind !== step.kind);
    const lines = commands ? presentItems([hasTitle && `\necho ${shellWord(title)}`, ...commands]) : [title];
    const last = blocks.at(-1);
    if (last?.type === type && identifyNode(last) === identifyNode(step)) {
      last.lines.push(...lines);
    } else if (lines.length > 0) {
      blocks.push({ node: step.node, type, lines: [...lines], settled: 0, hasPreparation: step.kind === 'prepare' });
    }
    const block = blocks.at(-1);
    if (block && type === 'node' && unrepeatable.includes(step.kind)) {
      block.settled = block.lines.push(runOnce(step.kind, block.lines.splice(block.settled)));
    }
  }
  return blocks;
}

function chooseBlockType(step: NodeStep): Block['type'] {
  if (step.kind === 'inspect') {
    return 'inspection';
  }
  return isLocalStep(step) ? 'local' : 'node';
}

function enforceOrder(blocks: readonly Block[]): void {
  for (const [index, { lines }] of blocks.entries()) {
    lines.unshift(
      index > 0
        ? requireCondition(`[ "$(cat "$work/block")" = ${index} ]`, 'This is not the next block for this machine.')
        : requireCondition(
            '[ ! -e "$work/block" ] || [ "$(cat "$work/block")" = 1 ]',
            'This plan was already carried out here, at least in part. Continue with its next block.',
          ),
    );
    lines.push(`echo ${index + 1} >"$work/block"`);
  }
}

/** Without this, a block that has run to its end would skip its guards, and restart a healthy member. */
function refuseAfterEnd(blocks: readonly Block[]): void {
  for (const { lines } of blocks) {
    lines.unshift(requireCondition('[ ! -e "$work/finished" ]', 'This plan was already carried out here.'));
  }
  blocks.at(-1)?.lines.push('touch "$work/finished"');
}

function printBlock({ node, type, lines }: Block, run: string): string {
  const body = type === 'node' || type === 'local' ? [writeScript(node, run, lines)] : lines;
  return [comment(type === 'local' ? l10n.t('On this machine:') : describePlace(node)), ...body].join('\n');
}

function describePlace(node: NodeSetup): string {
  if (!distributionOf(node).hasShell) {
    return l10n.t('By hand, with the tools of {0}:', distributionOf(node).label);
  }
  return node.host ? l10n.t('On {0}, as root:', shortened(node.host)) : l10n.t('On its node, as root:');
}

/** An interactive zsh runs a comment as a command, so it has only characters that mean nothing there. */
export function comment(text: string): string {
  return `# ${text.replaceAll(/[^\p{L}\p{N} .,:/=@_[\]…，。：-]/gu, '?')}`;
}

/** Returns what was not run of the steps for a system; undefined if tests run them. */
export function untriedText(system: NodeSetup['system']): string | undefined {
  const { trial, label } = distributionOf({ system });
  switch (trial) {
    case 'inTests':
      return undefined;
    case 'once':
      return l10n.t(
        'These steps were tried once on three control plane nodes of {0}. They were not run with workers or behind a load balancer.',
        label,
      );
    case 'never':
      return l10n.t(
        'These steps follow the documentation and the source of {0}. They were not run on that system.',
        label,
      );
  }
}
