import * as l10n from '@vscode/l10n';
import { numberTexts } from '#report/messageText';
import type { CheckTexts } from './checkText';
import { shareText } from './measureText';

/** Returns the texts about what clients create and do not release. */
export function leakTexts() {
  return {
    unusedLeases: {
      name: l10n.t('Leases'),
      found: counts => l10n.t('There are {leases} leases, but only {keys} keys', numberTexts(counts)),
      why: l10n.t('Each lease takes memory, and a write when it expires.'),
      advice: () => ({
        text: l10n.t(
          'A client probably gets a new lease for each write. Update it so that it reuses or revokes its leases, or shorten their TTL.',
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
    openFiles: {
      name: l10n.t('File descriptors'),
      found: ({ worst }) => l10n.t('A member uses {0} of its file descriptors', shareText(worst)),
      why: l10n.t('Near the limit, it accepts no more connections.'),
      advice: () => ({
        text: l10n.t('Find the client with the most connections, for example with `ss -tn`, or raise `LimitNOFILE`.'),
      }),
      usualRemedies: [],
      alerts: {},
    },
  } satisfies Partial<CheckTexts>;
}
