/** The capabilities of this subject, and what `src/vscode/export` uses of their parts. */
export { exportCapability, manifestsCapability } from './exportCapabilities';
export { headerOf, omissionLines } from './manifestHeader';
