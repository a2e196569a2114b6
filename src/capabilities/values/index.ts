/** The capabilities of this subject, and what `src/vscode/values` uses of their parts. */
export { brokenSentence } from './brokenSentence';
export { readDefinition, readNames } from './clusterObjects';
export { editProblemSentence } from './editProblemSentence';
export { successorOf } from './objectRemarks';
