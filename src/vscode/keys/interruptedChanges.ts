import * as l10n from '@vscode/l10n';
import { interruptedProgress } from '#capabilities/keys/index';
import { hexFromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import type { Note } from '#core/base/workNotes';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { keyText } from '#core/keyspace/keyText';
import {
  type InterruptedChange,
  interruptedChanges,
  type JournaledChange,
  writtenKeysOfJournal,
} from '#core/writes/changeJournal';
import { firstTexts, keysText, shortened, textLanguage } from '#report/messageText';
import { dateTimeText } from '#report/timeText';
import { showError } from '../shared/commandRegistry';
import { liveStore } from '../shared/connections/connectedSource';
import { showWarningMessage } from '../shared/dialogs/dialogs';
import { showPreview } from '../shared/dialogs/showPreview';
import type { Services } from '../shared/services';
import { askAndMove } from './renameKey';

/** The maximum number of keys to list. */
const maxListed = 5000;

/** Reports the changes of a cluster that were interrupted with an earlier window, and offers to finish moves. */
export async function reportInterruptedChanges(
  services: Services,
  connectionId: string,
  store: EtcdReader,
): Promise<void> {
  const { connections, log } = services;
  const isConcerned = ({ connectionId: id }: JournaledChange) => id === connectionId || !connections.find(id);
  for await (const change of interruptedChanges(store, isConcerned)) {
    const progress = await interruptedProgress(store, change);
    log.info(`Interrupted on ${connectionId}: ${change.task}. ${progress ?? 'It was complete.'}`);
    if (progress === undefined) {
      await change.remove();
    } else {
      // Several can wait for an answer.
      offer(services, connectionId, change, progress)
        .then(change.remove)
        .catch(error => showError(services, error));
    }
  }
}

/** Says what was interrupted, until the user closes the message or finishes the change. */
async function offer(
  services: Services,
  connectionId: string,
  change: InterruptedChange & Note,
  progress: string,
): Promise<void> {
  const { move, startedAt, task } = change;
  const name = shortened(services.connections.find(connectionId)?.configuration.name ?? connectionId);
  const began = dateTimeText(startedAt, textLanguage);
  const message = l10n.t("{0} on '{1}' was interrupted when its window ended. It began at {2}.", task, name, began);
  const finish = move?.isCopy ? l10n.t('Finish Copy') : l10n.t('Finish Move');
  const show = l10n.t('Show Keys');
  const ask = () => showWarningMessage([message, progress].join(' ').trim(), ...presentItems([move && finish]), show);
  let answer = await ask();
  while (answer === show) {
    const lines = await keyLines(await liveStore(services.connections, connectionId), change);
    await showPreview([message, progress, '', ...lines].join('\n'), task);
    answer = await ask();
  }
  if (move && answer === finish) {
    // Fails for a read-only connection.
    await services.connections.requireChangeable(connectionId);
    // From now on, it is a new change. It asks again with what is there now, and overwrites nothing.
    await change.remove();
    await askAndMove(services, connectionId, move, { mustAsk: true, preserveFocus: true });
  }
}

async function keyLines(store: EtcdReader, change: InterruptedChange): Promise<readonly string[]> {
  const { written, isComplete } = await writtenKeysOfJournal(store, change);
  const names = new Set(written.map(hexFromBytes));
  const others = (change.keys ?? []).map(({ key }) => key).filter(key => !names.has(hexFromBytes(key)));
  const list = (keys: readonly Uint8Array[]) => firstTexts(keys, maxListed, keyText);
  return [
    ...(isComplete ? [] : [l10n.t('Only the first keys were checked.'), '']),
    l10n.t('Changed since then, by this or a different client: {0}', keysText(written.length)),
    ...list(written),
    ...(others.length > 0 ? ['', l10n.t('Unchanged: {0}', keysText(others.length)), ...list(others)] : []),
  ];
}
