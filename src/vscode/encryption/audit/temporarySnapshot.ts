import { join } from 'node:path';
import { type AuditInputs } from '../../../capabilities/encryption';
import { saveSnapshot } from '../../../core/operations/saveSnapshot';
import { openSnapshot } from '../../../core/snapshot/openSnapshot';
import { temporaryFolder } from '../../../sources/files/temporaryFolder';
import { liveStore } from '../../shared/connections/connectedSource';
import type { Connections } from '../../shared/connections/connection';

/**
 * Saves a snapshot of a live cluster in a temporary folder, and opens it. `close` deletes it.
 * @throws EtcdscopeError the errors of saving and opening a snapshot; `cancelled`.
 */
export async function temporarySnapshot(
  connections: Connections,
  connectionId: string,
  signal: AbortSignal,
): Promise<Required<Pick<AuditInputs, 'reader' | 'close'>>> {
  const store = await liveStore(connections, connectionId);
  const folder = await temporaryFolder();
  try {
    const { path } = await saveSnapshot(store, join(folder.path, 'snapshot.db'), { signal });
    const reader = await openSnapshot(path, { signal });
    return {
      reader,
      close: async () => {
        await reader.close();
        await folder.remove();
      },
    };
  } catch (error) {
    await folder.remove();
    throw error;
  }
}
