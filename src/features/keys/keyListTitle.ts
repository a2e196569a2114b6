import * as l10n from '@vscode/l10n';
import { durationText } from '../../report/durationText';

/** Returns the part of a title that says how old the listed keys are. @param readAt Milliseconds since 1970. */
export function keptKeysText(readAt: number): string | undefined {
  const age = Date.now() - readAt;
  // Less is no older than the answer of a distant cluster.
  return age < 2000 ? undefined : l10n.t('as read {0} ago', durationText(age));
}
