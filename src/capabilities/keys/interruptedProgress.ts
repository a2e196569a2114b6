import * as l10n from '@vscode/l10n';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { countKeys } from '#core/keyspace/countKeys';
import { type InterruptedChange, writtenKeysOfJournal } from '#core/writes/changeJournal';
import { keysText, numberText } from '#report/messageText';

/** Returns how far a change came; undefined if it was complete. */
export async function interruptedProgress(store: EtcdReader, change: InterruptedChange): Promise<string | undefined> {
  const { keys, count, move } = change;
  if (move && !move.isCopy) {
    const left = await countKeys(store, move.from);
    return left > 0 ? l10n.t('Not moved yet: {0}.', keysText(left)) : undefined;
  }
  if (!keys) {
    return '';
  }
  const { length } = (await writtenKeysOfJournal(store, change)).written;
  if (length === count) {
    return undefined;
  }
  return length === keys.length
    ? l10n.t('Changed: at least {0} of {1}.', numberText(length), keysText(count))
    : l10n.t('Changed: {0} of {1}.', numberText(length), keysText(count));
}
