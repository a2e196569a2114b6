/** What all front ends say about objects that the API server has compressed. */

import * as l10n from '@vscode/l10n';
import { numberText } from './messageText';

/** Returns the sentence about the one object that is shown. */
export function compressedObjectText(): string {
  return l10n.t('The API server has compressed this object, and etcdscope cannot read that format yet.');
}

/** Returns the sentence about the objects that an answer could not check, search or list. */
export function compressedObjectsText(count: number): string {
  return count === 1
    ? l10n.t('The API server has compressed 1 object, which etcdscope cannot read yet.')
    : l10n.t('The API server has compressed {0} objects, which etcdscope cannot read yet.', numberText(count));
}
