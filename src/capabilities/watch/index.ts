/** The capabilities of this subject. */
export { watchCapability } from './watchCapability';
