export { checkRules } from './checkRules';
export { compileProblem } from './compileProblem';
