/** The capabilities of this subject. */

export { decodeOutput } from './decodeOutput';
export { freshnessText } from './freshnessText';
export { getCapability } from './getCapability';
export { listCapability } from './listCapability';
export { type ObjectRows, openObjectRows } from './objectRows';
export { findAgeTime } from './objectTables';
export { describeAges } from './objectTablesView';
