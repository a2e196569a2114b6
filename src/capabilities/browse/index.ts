/** The capabilities of this subject. */

export { decodeOutput } from './decodeOutput';
export { getCapability } from './getCapability';
export { listCapability } from './listCapability';
export {
  type ObjectRow,
  type ObjectTable,
  type ObjectTables,
  partialTableText,
  readObjectTables,
} from './objectTables';
export { countObjectsText, describeAges, measureColumns } from './objectTablesView';
