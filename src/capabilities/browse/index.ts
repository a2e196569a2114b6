/** The capabilities of this subject. */

export { decodeOutput } from './decodeOutput';
export { getCapability } from './getCapability';
export { listCapability } from './listCapability';
export { describeAges } from './objectTablesView';
