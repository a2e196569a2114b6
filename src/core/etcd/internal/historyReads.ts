export { liveDeletions } from './liveDeletions';
export { livePastValues } from './livePastValues';
export { liveWrites } from './liveWrites';
