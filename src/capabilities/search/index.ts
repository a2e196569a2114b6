/** The capabilities of this subject, and what `src/vscode/search` uses of their parts. */
export { resolveName, withFullType } from './resolveName';
export { searchCapability } from './searchCapability';
export { allSearched, fieldHint, unsearchedSentences } from './unsearchedTexts';
