/** Each command runs the function of its name. They load together, with the first of them. */

export { setTimeToLive } from './setTimeToLive';
export { showLeases } from './showLeases';
export { showLocks } from './showLocks';
