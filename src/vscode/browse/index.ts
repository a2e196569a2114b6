/** What `register.ts` and the tree load on first use. */

export { followClusters } from './autoRefresh/followClusters';
export { NamespaceLayout } from './byNamespace/namespaceLayout';
export { copyKeys, copyNames, deleteFocusedRow, followDeletion, renameFocusedRow, rowsInFocus } from './rowCommands';
export { readRowDetails, runsOfObjects } from './readRowDetails';
