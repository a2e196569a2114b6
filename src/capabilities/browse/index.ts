/** The capabilities of this subject. */
export { getCapability } from './getCapability';
export { listCapability } from './listCapability';
