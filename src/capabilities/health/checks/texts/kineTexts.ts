import * as l10n from '@vscode/l10n';
import { isProblemStatus } from '#core/health/gradeStatus';
import { bytesText, millisecondsText } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import type { Advice, CheckTexts } from './checkText';

/** Returns the texts about kine and its SQL database. */
export function kineTexts() {
  return {
    kineReads: {
      name: l10n.t('Read latency of kine'),
      found: ({ worst }) => l10n.t('kine answers a read in {0}', millisecondsText(worst)),
      why: l10n.t('This is how long clients wait.'),
      advice: (_check, { statusOf }) =>
        isProblemStatus(statusOf('compaction'))
          ? kineCompactionAdvice()
          : {
              text: l10n.t(
                'Search the log of kine or k3s for "Slow SQL", and check the disk and the load of its database.',
              ),
            },
      usualRemedies: [],
      alerts: {},
    },
    kineSize: {
      name: l10n.t('Database of kine'),
      found: ({ worst }) => l10n.t('The database of kine has {0}', bytesText(worst)),
      why: l10n.t('kine has no quota, but its queries get slower with each row.'),
      advice: (_check, { statusOf }) =>
        isProblemStatus(statusOf('compaction'))
          ? kineCompactionAdvice()
          : { text: l10n.t('Run {0} to see what uses the space.', nameCommand('space')) },
      usualRemedies: [],
      alerts: {},
    },
  } satisfies Partial<CheckTexts>;
}

/** Source: k3s-io/kine, pkg/logstructured/sqllog/sql.go. */
export function kineCompactionAdvice(): Advice {
  return {
    text: l10n.t(
      'kine compacts every five minutes, but gives up if its database is too slow or locked. Search the log of kine or k3s for "Compact failed". If it times out, reduce the load, or raise `--compact-timeout` of kine.',
    ),
    remedies: [],
  };
}
