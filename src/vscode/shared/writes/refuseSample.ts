import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import { isSample } from '../connections/connectedSource';
import type { Connection } from '../connections/connection';
import { showInformationMessage } from '../dialogs/dialogs';

/**
 * Ends a command that would write keys of a sample to a cluster. Users try everything in a sample, because they were
 * told that nothing can break.
 * @param origin The connection that the keys are from.
 * @throws EtcdscopeError `cancelled`, after a message.
 */
export function refuseSample(origin: Connection | undefined): void {
  if (origin && isSample(origin)) {
    void showInformationMessage(
      l10n.t(
        'Nothing was written: these keys belong to the sample, not to one of your clusters. With your own snapshot or history, this command writes the keys to a cluster.',
      ),
    );
    throw new EtcdscopeError('cancelled');
  }
}
