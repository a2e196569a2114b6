/** What the other subjects of VS Code use to plan changes of keys, and to review them. */

export { copiedStates } from '../keyCopies';
export { actionOf, type KeyPlan, type RowAction } from '../plans/keyPlan';
export { savePlan } from '../plans/savePlan';
export { revertedWrites } from '../revert/revertCapability';
export { savedTogether } from '../savedTogether';
