/** What every window needs soon, but activation does not wait for. */
export { findProtection } from '../../sources/settings/protection';
export { ClusterStatus } from './connections/clusterStatus';
export { ConfigurationProblemNotice } from './connections/configurationProblemNotice';
export { identifyMachine } from './connections/identifyMachine';
export { cleanUp } from './earlierWindows';
export { Journal } from './storedJournal';
export { watchFile } from './watchFile';
export { RecentWrites } from './writes/recentWrites';
