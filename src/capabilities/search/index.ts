/** The capabilities of this subject, and what `src/vscode/search` uses of their parts. */

export { replaceCapability } from './replaceCapability';
export { reviewedReplacement } from './replacementChange';
export { resourceDirectories } from './resourceDirectories';
export { searchCapability } from './searchCapability';
export { meaningOfQuery, resolveName } from './shared/resolveName';
export { allSearched, fieldHint, unsearchedSentences } from './unsearchedTexts';
