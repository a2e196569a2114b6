import * as l10n from '@vscode/l10n';
import type { ErrorFacts } from '#core/base/errors';

const names: Readonly<Record<string, string>> = { yaml: 'YAML', toml: 'TOML', xml: 'XML' };

/** Says where a text is broken that was a valid configuration file, from the facts of an `edit.invalid`. */
export function brokenSentence({ language, line, column }: ErrorFacts): string {
  if (language === 'pem') {
    return l10n.t('There is no valid certificate at line {0}.', String(line));
  }
  const name = names[String(language)];
  return name === undefined
    ? l10n.t('Line {0} is no assignment, section or comment, as all lines of the value were.', String(line))
    : l10n.t('The value was {0} and no longer is: see line {1}, column {2}.', name, String(line), String(column));
}
