import * as l10n from '@vscode/l10n';
import { bytesText, numberText } from './messageText';

/**
 * Says that a file was not read because of its size, and what the user can do.
 * @param name Ready to be shown.
 * @param purpose The fact `file` of the error.
 */
export function tooLargeSentence(name: string, maxBytes: number, purpose?: string): string {
  const refusal = l10n.t('{0} is too large: the limit is {1}.', name, bytesText(maxBytes));
  switch (purpose) {
    case 'keys':
      return `${refusal} ${l10n.t('An export in JSON Lines can have any size, if you give it as a file instead of through a pipe.')}`;
    case 'listOfKeys':
      return `${refusal} ${l10n.t('Split the list, and run the command for each part.')}`;
    case 'value':
      return `${refusal} ${l10n.t('etcd is not made for values of this size. Compress the value, or divide it among several keys.')}`;
    default:
      return `${refusal} ${l10n.t('Check that it is the right file, or use a smaller one.')}`;
  }
}

export function tooManyFilesSentence(name: string, maxFiles: number): string {
  return l10n.t(
    '{0} has more than {1} files, which is the limit. Name a folder inside it.',
    name,
    numberText(maxFiles),
  );
}
