import * as l10n from '@vscode/l10n';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { compressionProblemText } from '#report/compressedTexts';

/** Returns why a value cannot be shown as a whole; undefined if it can. A text can, even if it is no valid JSON. */
export function describeUndecodedPart({ format, value, problem, text }: DecodedValue): string | undefined {
  if (format === 'kubernetes-compressed') {
    return compressionProblemText(problem);
  }
  if (isEncryptedAtRest(value)) {
    return l10n.t('The value cannot be decrypted with the keys of this connection.');
  }
  return problem && text === undefined ? l10n.t('A part of the value cannot be decoded.') : undefined;
}
