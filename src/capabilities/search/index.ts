/** The capabilities of this subject, and what `src/vscode/search` uses of their parts. */

export { replacementChange } from './replacementChange';
export { meaningOfQuery, resolveName } from './resolveName';
export { resourceDirectories } from './resourceDirectories';
export { searchCapability } from './searchCapability';
export { allSearched, fieldHint, unsearchedSentences } from './unsearchedTexts';
