/** The one line with which a live page says that its cluster has stopped answering. */
import * as l10n from '@vscode/l10n';
import { hasCode } from '#core/base/errors';
import { localTime } from './timeSpanTexts';

/** Returns true if nothing has answered. Any other error has a cause that is worth its own sentence. */
export function isSilence(error: unknown): boolean {
  return hasCode(error, 'connection.timeout', 'connection.lost', 'connection.unreachable', 'call.timeout');
}

/** @param since The time of the last answer, in milliseconds since 1970. */
export function silenceText(since: number, now: number): string {
  return l10n.t('No answer since {0}. Check the network and the members. Retrying…', localTime(since, now));
}
