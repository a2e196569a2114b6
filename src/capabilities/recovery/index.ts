/** The capabilities of this subject, and what `src/vscode/recovery` uses of their parts. */

export { type ListedComparison, listComparison } from './compare/compareSources';
export {
  type ComparedConnection,
  type ComparedPart,
  type ComparisonRequest,
  hasTwoPrefixes,
  mappingFrom,
  type Side,
} from './compare/comparisonRequest';
export { diffCapability } from './compare/diffCapability';
export { differenceLines, type ListedDifference } from './compare/differenceList';
export { type DeletedInput, deletedCapability } from './deleted/deletedCapability';
export { findMomentBefore } from './deleted/deletedKeyList';
export type { DeletedButton, DeletedKeys, KeysOfSource } from './deleted/deletedReport';
export { maxReadBytes } from './deleted/deletionGroups';
export type { SearchedSource } from './deleted/locateDeleted';
export { type DeletedSelection, selectDeleted } from './deleted/selectDeleted';
export { logActivityCapability } from './logActivity/logActivityCapability';
export { checkKept, keptVerdict, type RestoredObjects, restoredObjects, settlingTime } from './restore/checkKept';
export { definitionContent } from './restore/definitionContent';
export { keyRestoration, readFormerState } from './restore/keyRestoration';
export { type ComparedKeys, keysRestoration, limitedText, unlistedText } from './restore/keysRestoration';
export { restoreCapability } from './restore/restoreCapability';
export { detailLines } from './restore/restoreCheckTexts';
export { adoptPrefixes } from './restore/restoreSource';
