import * as l10n from '@vscode/l10n';
import { numberText } from '../../report/numberText';
import { quoted } from './keyInput';

/** Maximum number of keys that a message names. */
const maxNamed = 3;

/** Returns the first keys, and how many there are besides. */
export function namesOf(keys: readonly Uint8Array[]): string {
  const more = keys.length - maxNamed;
  return [...keys.slice(0, maxNamed).map(quoted), ...(more > 0 ? [l10n.t('and {0} more', numberText(more))] : [])].join(
    ', ',
  );
}
