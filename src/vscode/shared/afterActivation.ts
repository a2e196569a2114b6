/** What every window needs soon, but activation does not wait for. */
export { decideProtection } from '#sources/protection/decideProtection';
export { membershipOf } from '#sources/protection/matchCluster';
export { ConfigurationProblemNotice } from './connections/configurationProblemNotice';
export { identifyMachine } from './connections/identifyMachine';
export { cleanUp } from './earlierWindows';
export { Journal } from './storedJournal';
export { watchFile } from './watchFile';
export { followWorkspace } from './workspace/followWorkspace';
export { RecentWrites } from './writes/recentWrites';
