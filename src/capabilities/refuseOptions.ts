/** Refuses options that would have no effect, because a script would take the output for what it has asked for. */

import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import { optionName } from './commandText';

type Names<Input> = readonly (keyof Input & string)[];

/** Returns the first of some options that the input has, as it is typed. */
export function findOption<Input>(input: Input, names: Names<Input>): string | undefined {
  const name = names.find(each => input[each] !== undefined && input[each] !== false);
  if (name === 'rangeEnd') {
    return l10n.t('a range of keys');
  }
  return name && optionName(name);
}

/**
 * @param other What the options conflict with, such as `-o yaml`. Undefined if that is not given.
 * @throws EtcdscopeError `input.badOption` if the input has one of the options.
 */
export function refuseOptions<Input>(input: Input, names: Names<Input>, other: string | undefined): void {
  const found = findOption(input, names);
  if (found !== undefined && other !== undefined) {
    throw new EtcdscopeError('input.badOption', { reason: 'conflict', name: other, found });
  }
}
