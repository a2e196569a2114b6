/** The capabilities of this subject. */

export { decodeOutput } from './decodeOutput';
export { getCapability } from './getCapability';
export { listCapability } from './listCapability';
export { type ObjectCells, type ObjectRows, openObjectRows } from './objectRows';
export type { ObjectRow, ObjectTable } from './objectTables';
export { objectStates, type TableButton } from './objectTablesView';
