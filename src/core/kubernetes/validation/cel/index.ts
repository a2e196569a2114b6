/** Loaded with the first expression. All of it can take any time for a hostile one: use it only within a time limit. */
export { checkRules } from './checkRules';
export { compileProblem } from './compileProblem';
