/**
 * Limits the size of what one evaluation builds. A time limit or a thread is not enough: V8 ends the whole process if a
 * string or an array becomes too large.
 */

import type { ASTNode, Environment, ParseResult } from '@marcbachmann/cel-js';

/** The budget in characters, bytes and elements together. A whole object has at most 1.5 million. */
const budget = 4_000_000;
let left = budget;

/**
 * Charges a size to the budget.
 * @throws RangeError if the budget is exceeded.
 */
export function spend(size: number): void {
  left -= size;
  if (left < 0) {
    throw new RangeError('too large');
  }
}

/**
 * Evaluates an expression with a fresh budget.
 * @throws RangeError if the budget is exceeded, even if the expression has ignored that error, as `||` can.
 */
export function withinBudget(parsed: ParseResult, variables: Record<string, unknown>): unknown {
  left = budget;
  try {
    refuseJoin(parsed.ast);
    return parsed(variables);
  } finally {
    spend(0);
  }
}

/**
 * Refuses the library's own `join`, which builds its result before it can be charged. It occurs only where the renaming
 * has missed it.
 */
function refuseJoin(node: ASTNode): void {
  if (node.op === 'rcall' && node.args[0] === 'join') {
    spend(Number.POSITIVE_INFINITY);
  }
}

interface Evaluator {
  run(node: ASTNode, context: unknown): unknown;
}

const building = new Set(['+', 'call', 'rcall']);

/**
 * Charges the result of each operation. The library has no option for that, so this wraps the evaluator that it passes
 * to the nodes of an expression.
 */
export function chargeResults(environment: Environment): void {
  const probe = environment.parse('true');
  const evaluate = (evaluator: Evaluator) => {
    const run = evaluator.run.bind(evaluator);
    evaluator.run = (node, context) => {
      refuseJoin(node);
      const result = run(node, context);
      const hasLength = typeof result === 'string' || Array.isArray(result) || result instanceof Uint8Array;
      spend(hasLength && building.has(node.op) ? result.length : 0);
      return result;
    };
  };
  Object.assign(probe.ast, { evaluate });
  probe();
}
