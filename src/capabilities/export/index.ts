/** The capabilities of this subject, and what `src/vscode/export` uses of their parts. */
export { directoryOf, exportCapability, manifestsCapability } from './exportCapabilities';
export { describeFolderExport, type FolderExport } from './folderExport';
export { headerOf, omissionLines } from './manifestHeader';
