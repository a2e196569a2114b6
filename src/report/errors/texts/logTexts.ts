import * as l10n from '@vscode/l10n';
import { type ErrorTexts, ending, sentences } from './errorText';

/** Returns the texts of errors about write-ahead logs. */
export function logTexts(): ErrorTexts<'log'> {
  return {
    'log.valueMissing': {
      summary: l10n.t('value is older than the log'),
      sentence: ({ fact }) =>
        sentences(
          ending(fact('revision'), revision =>
            l10n.t('The value of revision {revision} is not available.', { revision }),
          ),
          l10n.t('It was written before the write-ahead log begins. Add an older snapshot that contains it.'),
        ),
    },
  };
}
