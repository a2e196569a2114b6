import type { ChangedCluster } from '#capabilities/keys/shared/changedCluster';
import { keyDeletion } from '#capabilities/keys/shared/deletionChanges';
import type { KeyValue } from '#core/base/keyValue';
import { keyText } from '#core/keyspace/keyText';
import type { Services } from '../services';
import { confirmAndApply } from './confirmAndApply';

/**
 * Maximum length in characters of a line that a dialog shows completely. It cuts off longer text that it cannot wrap.
 */
const lineLength = 60;
/** Maximum number of lines for one key. */
const maxLines = 20;

/**
 * Asks, then deletes a key if it is still in the given state, and says so with a button that undoes it.
 * @throws EtcdscopeError `key.conflict` if the key is in a different state, and whatever the store throws.
 */
export async function askAndDelete(
  services: Services,
  cluster: ChangedCluster,
  current: KeyValue,
  { isAskedAgain, calledOn }: { readonly isAskedAgain?: boolean; readonly calledOn?: unknown } = {},
): Promise<void> {
  await confirmAndApply(services, cluster, await keyDeletion(cluster, current, isAskedAgain), {
    intro: exactKey(current.key),
    calledOn,
  });
}

/**
 * Returns a key that is too long for the message, split into lines. Includes its end, which may be the only difference
 * from other keys.
 */
function exactKey(key: Uint8Array): readonly string[] {
  const text = keyText(key);
  if (text.length <= lineLength) {
    return [];
  }
  const lines = text.slice(0, (maxLines + 1) * lineLength).match(/.{1,60}/gu) ?? [];
  const isCut = lines.length > maxLines;
  const shown = isCut ? [...lines.slice(0, maxLines - 2), '…', text.slice(-lineLength)] : lines;
  return [...shown, ''];
}
