/** What all front ends say about a compressed object that cannot be unpacked. */

import * as l10n from '@vscode/l10n';
import type { Problem } from '#core/base/decodingProblem';

/** Returns undefined for any other problem. */
export function compressionProblemText(problem: Problem | undefined): string | undefined {
  switch (problem?.code) {
    case 'badChecksum':
      return l10n.t('This compressed object is corrupted: its bytes do not match its checksum.');
    case 'badCompression':
      return l10n.t('This compressed object is invalid: it does not unpack to an object of the declared size.');
    case 'unknownCompression':
      return l10n.t(
        'This object is compressed with an algorithm that Kubernetes 1.38 does not have. Its checksum is correct, so a newer API server may be able to read it.',
      );
    default:
      return undefined;
  }
}
