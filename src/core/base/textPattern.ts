import { type Context, createContext, Script } from 'node:vm';

/** Creating it takes milliseconds, which most commands would spend in vain. */
let context: Context | undefined;
const script = new Script('job()');

/**
 * Runs a job that uses an expression of the user, and returns undefined if it takes too long: some take years for a
 * text of a hundred characters. Node can only stop what runs in a context of its own.
 */
export function withTimeLimit<Result>(job: () => Result, maxMilliseconds: number): Result | undefined {
  context ??= createContext({ job: undefined });
  context.job = job;
  try {
    return script.runInContext(context, { timeout: maxMilliseconds });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') {
      return undefined;
    }
    throw error;
  } finally {
    context.job = undefined;
  }
}
