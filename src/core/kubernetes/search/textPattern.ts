import { createContext, Script } from 'node:vm';
import { EtcdscopeError } from '../../base/errors';
import type { TextQuery } from './valueQuery';

/**
 * Returns the pattern for all matches of a query. Letters match in upper and lower case, unless the query says
 * otherwise.
 * @throws EtcdscopeError `search.badPattern` with the fact `reason`.
 */
export function patternOf({ kind, text, isCaseSensitive = false }: TextQuery): RegExp {
  const source = kind === 'text' ? text.replaceAll(/[\\^$.*+?()[\]{}|/]/g, '\\$&') : text;
  try {
    return new RegExp(source, isCaseSensitive ? 'gmu' : 'gimu');
  } catch (cause) {
    // V8 says "Invalid regular expression: /the expression/: the reason". Users also search for passwords.
    const reason = (cause as Error).message.replace(/^.*: /s, '');
    throw new EtcdscopeError('search.badPattern', { reason }, { cause });
  }
}

const context = createContext({ job: undefined });
const script = new Script('job()');

/**
 * Runs a job that uses an expression of the user, and returns undefined if it takes too long: some take years for a
 * text of a hundred characters. Node can only stop what runs in a context of its own.
 */
export function withTimeLimit<Result>(job: () => Result, maxMilliseconds: number): Result | undefined {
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
