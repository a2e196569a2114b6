/** What `register.ts` loads on first use. */

export { NamespaceLayout } from './byNamespace/namespaceLayout';
export { copyKeys, copyNames, deleteFocusedRow, followDeletion, renameFocusedRow, rowsInFocus } from './rowCommands';
export { tablePage } from './tablePage';
