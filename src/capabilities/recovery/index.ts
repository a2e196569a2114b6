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
export { deletedCapability, missingValueHint } from './deleted/deletedCapability';
export { groupOf, groupText, maxReadBytes } from './deleted/deletionGroups';
export {
  type DeletedRow,
  deletedRows,
  type ExistingKeys,
  findExisting,
  isOfCluster,
  locateDeleted,
  type SearchedSource,
} from './deleted/locateDeleted';
export { revisionBeforeDeletions } from './deleted/revisionBeforeDeletions';
export { logActivityCapability } from './logActivity/logActivityCapability';
export { describeLogCopy, type LogCopy } from './logActivity/logCopy';
export { checkKept, keptVerdict, type RestoredObjects, restoredObjects, settlingTime } from './restore/checkKept';
export { definitionContent } from './restore/definitionContent';
export { keyRestoration, readFormerState } from './restore/keyRestoration';
export { type ComparedKeys, keysRestoration, limitedText, unlistedText } from './restore/keysRestoration';
export { restoreCapability } from './restore/restoreCapability';
export { detailLines } from './restore/restoreCheckTexts';
export { adoptPrefixes } from './restore/restoreSource';
