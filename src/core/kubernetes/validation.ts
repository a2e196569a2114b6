export { validateObject } from './internal/validation/validateObject';
