import * as l10n from '@vscode/l10n';
import { type JournalEntry, journalEntry, maxEntries, maxSentence } from '#capabilities/history/shared/journal';
import { conditionSentences } from '#capabilities/history/shared/journalSentences';
import { presentItems } from '#core/base/collections';
import { DisposableOwner } from '#core/base/disposable';
import type { ClusterCondition } from '#core/health/clusterCondition';
import { errorSummary } from '#report/errors/errorSentences';
import type { Connection, Connections } from './connections/connection';
import { wasAddressEdited } from './connections/connection';
import type { EditorStorage, Stored } from './editorStorage';

/** How long entries are kept, in milliseconds. */
const maxAge = 30 * 86_400_000;

/** Keeps what etcdscope has observed and done with each connection, also for later windows. */
export class Journal extends DisposableOwner {
  private readonly known = new Map<string, { readonly condition?: ClusterCondition; readonly generation: number }>();
  private readonly stored: Stored<readonly JournalEntry[]>;

  constructor(
    connections: Pick<Connections, 'all' | 'onDidChangeCondition' | 'onDidChangeState'>,
    storage: EditorStorage,
  ) {
    super();
    this.stored = storage.list('journal', journalEntry, ['connectionId', 'time', 'sentence']);
    this.disposables.add(connections.onDidChangeCondition(connection => this.observe(connection)));
    this.disposables.add(connections.onDidChangeState(connection => this.observe(connection)));
    for (const connection of connections.all) {
      this.observe(connection);
    }
  }

  /** Returns the entries of a connection, the oldest first. */
  entriesOf(connectionId: string): readonly JournalEntry[] {
    return this.stored
      .read()
      .filter(entry => entry.connectionId === connectionId)
      .sort((a, b) => a.time - b.time);
  }

  /** Records what etcdscope has done. The sentence must contain no value. */
  did(connectionId: string, sentence: string): void {
    this.add(connectionId, { time: Date.now(), origin: 'done', sentence });
  }

  private observe(connection: Connection): void {
    const { state, generation = 0, condition: current } = connection;
    const { id, file } = connection.configuration;
    const before = this.known.get(id);
    const condition = current ?? before?.condition;
    this.known.set(id, { condition, generation });
    const last = () => this.stored.read().findLast(entry => entry.connectionId === id && entry.origin === 'seen');
    const sentences = presentItems([
      generation > (before?.generation ?? 0) && describeNewGeneration(connection),
      state.kind === 'failed' && !file && l10n.t('Could not connect: {0}.', errorSummary(state.error)),
      ...(condition ? conditionSentences(before?.condition, condition) : []),
    ]);
    // A repeated observation is dropped: each attempt to connect fails in the same way, and other windows record it
    // too.
    if (sentences.length > 0 && sentences.join(' ') !== last()?.sentence) {
      this.add(id, { time: Date.now(), origin: 'seen', sentence: sentences.join(' ') });
    }
  }

  private add(connectionId: string, entry: Omit<JournalEntry, 'connectionId'>): void {
    const kept = this.stored.read().filter(({ time }) => Date.now() - time < maxAge);
    const all = [...kept, { ...entry, connectionId, sentence: entry.sentence.slice(0, maxSentence) }];
    // A failure to save is ignored, because it must not stop the change that is being recorded.
    this.stored.write(all.slice(-maxEntries)).then(undefined, () => undefined);
  }
}

function describeNewGeneration(connection: Connection): string {
  return wasAddressEdited(connection)
    ? l10n.t('The address of the connection was edited.')
    : l10n.t('The cluster was restored from a backup, or replaced.');
}
