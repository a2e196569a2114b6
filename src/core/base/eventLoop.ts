/** Keeps long work from blocking the event loop. */
import { setImmediate } from 'node:timers/promises';

/** Milliseconds. In VS Code, all extensions share one thread, and none of them responds while one works. */
const maxWork = 5;

let lastYield = 0;

/** Lets the event loop run if it may not have run for some time. Call this between the steps of any long work. */
export async function yieldIfDue(): Promise<void> {
  if (performance.now() - lastYield > maxWork) {
    await setImmediate();
    lastYield = performance.now();
  }
}
