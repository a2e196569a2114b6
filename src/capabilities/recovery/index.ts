/** The capabilities of this subject, and what `src/vscode/recovery` uses of their parts. */

export { adoptPrefixes } from '../keys/shared/changeSource';
export type { Comparison } from './compare/comparison';
export { describeCounts } from './compare/comparisonReport';
export {
  type ComparedConnection,
  type ComparedPart,
  type ComparisonRequest,
  mappingFrom,
  type Side,
  swapSides,
} from './compare/comparisonRequest';
export { type DiffInput, diffCapability } from './compare/diffCapability';
export { differenceLines, type ListedDifference } from './compare/differenceList';
export { describeLeaseChange, kindText } from './compare/kindText';
export type { Differences } from './compare/selectDifferences';
export { findMomentBefore } from './deleted/deletedKeyList';
export { type DeletedKeys, describeRow, type KeysOfSource } from './deleted/deletedReport';
export { countKeys, describeDoubt } from './deleted/deletedVerdict';
export { maxReadBytes } from './deleted/deletionGroups';
export { followDeleted } from './deleted/followDeleted';
export { type DeletedInput, deletedCapability } from './deleted/listDeletedCapability';
export type { SearchedSource } from './deleted/locateDeleted';
export {
  addTimes,
  type DeletedRow,
  type DeletedSelection,
  findOnlySource,
  nameDeletion,
  selectDeleted,
  splitRow,
} from './deleted/selectDeleted';
export { logActivityCapability } from './logActivity/logActivityCapability';
export {
  bulkRestoration,
  type ComparedKeys,
  limitedText,
  partOfRestoration,
  type RestorationOutcome,
  unlistedText,
} from './restore/bulkRestoration';
export { checkKept, keptVerdict, type RestoredObjects, restoredObjects, settlingTime } from './restore/checkKept';
export { definitionContent } from './restore/definitionContent';
export { restoreCapability } from './restore/restoreCapability';
export { detailLines } from './restore/restoreCheckTexts';
export { readFormerState, singleRestoration } from './restore/singleRestoration';
