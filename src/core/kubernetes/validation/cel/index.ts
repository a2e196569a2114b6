/**
 * The CEL library, loaded with the first expression. A hostile expression can run indefinitely, so call these functions
 * only with a time limit.
 */
export { checkRules } from './checkRules';
export { compileProblem } from './compileProblem';
