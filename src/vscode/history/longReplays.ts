import * as l10n from '@vscode/l10n';
import type { Disposable } from '#core/base/disposable';
import { commands } from '#manifest/commands';
import { longReplaySentence } from '#report/longReplaySentence';
import { forEachStore } from '../shared/connections/forEachStore';
import { offerCommands, showWarningMessage } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';

/** Warns before any feature reads so much history that other clients notice it. */
export function announceLongReplays({ connections }: Services): Disposable {
  return forEachStore(connections, (store, connectionId) => {
    store.onWillReplay(
      revisions =>
        void offerCommands(showWarningMessage, longReplaySentence(revisions), [
          l10n.t('Save Snapshot…'),
          commands.saveSnapshot,
          { connectionId },
        ]),
    );
  });
}
