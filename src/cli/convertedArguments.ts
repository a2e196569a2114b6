import type { InputField } from '#capabilities/capability';
import { shortened } from '#report/messageText';
import { UsageError } from './terminal';

/**
 * Refuses keys and values that Git Bash has taken for paths: it passes `/app` as `C:/Program Files/Git/app`, and `/t/a`
 * as `T:/a` (msys2.org, "Filesystem Paths").
 * @param values The input, by the names of its fields.
 * @throws UsageError.
 */
export function refuseConvertedArguments(
  fields: Readonly<Record<string, InputField>>,
  values: Readonly<Record<string, unknown>>,
): void {
  const { MSYSTEM, MSYS_NO_PATHCONV, MSYS2_ARG_CONV_EXCL } = process.env;
  if (MSYS_NO_PATHCONV !== undefined || MSYS2_ARG_CONV_EXCL === '*') {
    return;
  }
  const converted = MSYSTEM ? /^[a-z]:\//i : /^[a-z]:\/Program Files\/Git\//i;
  for (const [name, { type, isArgument }] of Object.entries(fields)) {
    const value = values[name];
    if ((type === 'key' || (type === 'text' && isArgument)) && typeof value === 'string' && converted.test(value)) {
      throw new UsageError(
        `Nothing was done: '${shortened(value)}' looks like a path that Git Bash has made of an argument with a leading slash. Put MSYS2_ARG_CONV_EXCL='*' before the command.`,
      );
    }
  }
}
