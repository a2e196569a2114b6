/** Each command runs the function of its name. They load together, with the first of them. */

export { exportKeys } from '../export/exportToFile';
export { goToKey } from '../search/keys/goToKey';
export { searchKeys } from '../search/keys/keySearch';
export { copyToConnection } from './copyToConnection';
export { deleteKey } from './deleteKey';
export { deleteKeys } from './deleteKeys';
export { deletePrefix } from './deletePrefix';
export { importKeys } from './importKeys';
export { newKey } from './newKey';
export { openKey } from './openKey';
export { duplicateKey, renameKey } from './renameKey';
export { undoLastChange } from './undoLastChange';
export { copyAsCommand, copyValue, loadValue, saveValue } from './valueCommands';
