import * as l10n from '@vscode/l10n';
import type { ChangedCluster } from '../../../capabilities/keys/changedCluster';
import { type ChangedCopies, keyMove, type MoveOutcome } from '../../../capabilities/keys/keyMoves';
import type { MoveRequest } from '../../../core/writes/moveKeys';
import { withCancellableProgress } from '../dialogs/dialogs';
import type { Services } from '../services';
import { confirmAndApply } from './clusterChanges';

/** Plans a move or a copy of keys, then confirms and applies it. */
export async function askToMove(
  services: Services,
  cluster: ChangedCluster,
  request: MoveRequest,
  { skipsDialog, changed }: { readonly skipsDialog: boolean; readonly changed?: ChangedCopies | undefined },
): Promise<MoveOutcome | undefined> {
  const change = await withCancellableProgress(l10n.t('Looking for names that are taken'), (_report, signal) =>
    keyMove(cluster, request, { changed, signal }),
  );
  return confirmAndApply(services, cluster, change, { skipsDialog });
}
