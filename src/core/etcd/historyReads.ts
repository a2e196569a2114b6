/** What a store loads to read its history, which the first connection does not need. */
export { liveDeletions } from './liveDeletions';
export { livePastValues } from './livePastValues';
export { liveWrites } from './liveWrites';
