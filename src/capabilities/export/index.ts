/** The capabilities of this subject, and what `src/vscode/export` uses of their parts. */
export { exportCapability, manifestsCapability, unexportedSentences } from './exportCapabilities';
export { headerOf, lossLines, omissionLines } from './manifestHeader';
export { collectManifests, type ReadObjects } from './manifestSource';
