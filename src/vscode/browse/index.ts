/** What `register.ts` loads on first use. */

export { followClusters } from './autoRefresh/followClusters';
export { NamespaceLayout } from './byNamespace/namespaceLayout';
export { copyKeys, copyNames, deleteFocusedRow, followDeletion, renameFocusedRow, rowsInFocus } from './rowCommands';
export { TableTabs } from './table/tableTabs';
