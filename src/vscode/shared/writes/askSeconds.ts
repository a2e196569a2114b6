import * as l10n from '@vscode/l10n';
import { parseTimeToLive } from '#capabilities/keys/shared/timeToLive';
import { EtcdscopeError } from '#core/base/errors';
import { showInputBox } from '../dialogs/dialogs';

/** Asks for the time of the leases whose time the source does not know. @throws EtcdscopeError `cancelled`. */
export async function askSeconds(): Promise<number> {
  const typed = await showInputBox({
    title: l10n.t('Time to Live of the New Leases'),
    prompt: l10n.t('The source does not say when its leases expire. Enter a time, such as 30s, 10m or 2h.'),
    validateInput: findTimeProblem,
  });
  const seconds = parseTimeToLive(typed ?? '');
  if (seconds === undefined) {
    throw new EtcdscopeError('cancelled');
  }
  return seconds;
}

/** Returns what is wrong with a time to live while the user types it. */
export function findTimeProblem(text: string): string | undefined {
  return parseTimeToLive(text) === undefined ? l10n.t('Enter a time such as 30s, 10m or 2h.') : undefined;
}
