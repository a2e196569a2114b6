import * as l10n from '@vscode/l10n';
import { readKey } from '#core/keyspace/readKey';
import { durationText } from '#report/messageText';
import { liveStore } from '../shared/connections/connectedSource';
import { isKine } from '../shared/connections/connection';
import type { Services } from '../shared/services';
import type { KeyNode } from './treeNode';

/** Milliseconds after which the tooltip appears without the lease. */
const patience = 1000;

/**
 * Returns when a key expires; undefined if it has no lease, or if the cluster does not respond in time. Read when the
 * pointer rests on a row, because a time in the row itself would soon be wrong: etcd does not report that a lease was
 * kept alive.
 */
export async function expiryNote(
  { connections, log }: Pick<Services, 'connections' | 'log'>,
  { connectionId, key }: KeyNode,
): Promise<string | undefined> {
  if (isKine(connections.find(connectionId))) {
    return undefined;
  }
  const options = { signal: AbortSignal.timeout(patience) };
  try {
    const store = await liveStore(connections, connectionId);
    const { lease = 0n } = (await readKey(store, key, { ...options, keysOnly: true })) ?? {};
    const found = lease === 0n ? undefined : await store.leases.read(lease, options);
    return found && l10n.t('Expires in {0} unless its lease is renewed', durationText(found.remaining * 1000));
  } catch (error) {
    log.error('Reading the lease of a key', error);
    return undefined;
  }
}
