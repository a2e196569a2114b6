/** What a person at the desk does with real nodes. */

import assert from 'node:assert/strict';
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { repositoryRoot } from '../repositoryRoot';
import type { NodeName, Nodes } from './startNodes';

export const repaired = /✓ Repaired: the members agree, a write succeeds, and kubectl works.*exit 0$/s;
export const refused = (reason: string) => new RegExp(`${reason}.*exit 2$`, 's');

export type NodeOperator = ReturnType<typeof createOperator>;

export function createOperator(nodes: Nodes) {
  /** Checks its output, which ends with the exit code. */
  async function repair(args: string, expected: RegExp, node: NodeName = 'desk'): Promise<void> {
    const startedAt = Date.now();
    const output = (await nodes.on(node, `set +e; etcdscope repair ${args} 2>&1; echo exit $?`)).trim();
    await appendFile(
      join(repositoryRoot, 'test-results/nodeRepairs.txt'),
      `### ${args}: ${Date.now() - startedAt} ms\n${output}\n`,
    );
    assert.match(output, expected);
  }

  /** Kills a repair when a step has begun. @param condition A command on the desk that must also succeed. */
  async function interrupt(args: string, step: string, condition = 'true'): Promise<void> {
    await nodes.on(
      'desk',
      // It reads from a pipe, because several steps can pass between two looks into a file.
      `rm -f /tmp/steps; mkfifo /tmp/steps; etcdscope repair ${args} &>/tmp/steps &
      exec 3</tmp/steps; line=
      until [[ $line == *'Step '*'${step}'* ]]; do read -r -u 3 line || exit 1; echo "$line"; done
      until ${condition}; do kill -0 $! || exit 1; sleep 0.1; done; kill -9 $!`,
    );
  }

  /** Runs each block on the machine that its first line names, in a shell without `-e`. */
  async function paste(blocks: readonly string[]): Promise<void> {
    for (const block of blocks) {
      const number = /^# On (?:cp|10\.77\.0\.1)(\d)/.exec(block)?.[1];
      await nodes.on(number ? (`cp${number}` as NodeName) : 'desk', `set +e\n${block}`);
    }
  }

  return { repair, interrupt, paste };
}
