/** The messages of the encryption audit panel. None contains a secret value. */

import { count, nothing, record, text } from '../core/base/shape';
import { type AuditView, findingAction, type ProgressView, type RowView, rowQuery } from '../report/auditView';
import { contract, unchecked } from './contract';

export const encryptionAudit = contract({
  toHost: {
    requests: {
      rows: { params: rowQuery, result: unchecked<{ readonly total: number; readonly rows: readonly RowView[] }>() },
      /** Returns true if a file was written. */
      exportReport: { params: nothing, result: unchecked<{ readonly isSaved: boolean }>() },
    },
    events: {
      ready: nothing,
      stop: nothing,
      runAgain: nothing,
      chooseResources: nothing,
      chooseConfiguration: nothing,
      openKey: record({ id: count }),
      showRawBytes: record({ id: count }),
      copy: record({ text: text() }),
      act: record({ action: findingAction }),
    },
  },
  toPanel: unchecked<{ readonly keep: unknown; readonly view: AuditView; readonly progress: ProgressView }>(),
});
