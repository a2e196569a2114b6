import * as l10n from '@vscode/l10n';
import type * as vscode from 'vscode';
import {
  conditionSentences,
  type IncidentEntry,
  incidentEntries,
  lineWithoutValues,
  maxEntries,
  maxSentence,
  stepSentence,
} from '../../capabilities/history/whatChanged/incidentTimeline';
import { RecentMap } from '../../core/base/collections';
import { DisposableOwner } from '../../core/base/disposable';
import { Emitter } from '../../core/base/emitter';
import type { ClusterCondition } from '../../core/health/members/quorum';
import type { StoryLine } from '../../core/inspection/whatChanged/changeStory';
import type { Plan, PlanEvent } from '../../core/operations';
import { errorSummary } from '../../report/errors/errorSentences';
import { lineText } from '../../report/whatChangedTexts';
import type { Connection, Connections } from './connections/connection';

const memoryKey = 'incidentTimeline';
/** How long entries are kept, in milliseconds. */
const maxAge = 30 * 86_400_000;

/** Keeps the incident timelines of all connections, also for later windows. */
export class IncidentJournal extends DisposableOwner {
  private readonly changes = this.disposables.add(new Emitter<string>());
  private readonly known = new Map<string, { readonly condition?: ClusterCondition; readonly generation: number }>();
  /** The lines of What Changed with their values. They stay in the memory of this window, and are never saved. */
  private readonly fullLines = new RecentMap<string, string>(maxEntries);

  /** Fires with the id of a connection. */
  readonly onDidChange = this.changes.event;

  constructor(
    connections: Pick<Connections, 'all' | 'onDidChangeCondition' | 'onDidChangeState'>,
    private readonly memory: Pick<vscode.Memento, 'get' | 'update'>,
  ) {
    super();
    this.disposables.add(connections.onDidChangeCondition(connection => this.observe(connection)));
    this.disposables.add(connections.onDidChangeState(connection => this.observe(connection)));
    for (const connection of connections.all) {
      this.observe(connection);
    }
  }

  /** Returns the entries of a connection, the oldest first. */
  entriesOf(connectionId: string): readonly IncidentEntry[] {
    return this.stored()
      .filter(entry => entry.connectionId === connectionId)
      .map(entry => ({ ...entry, sentence: this.fullLines.get(`${connectionId} ${entry.id}`) ?? entry.sentence }))
      .sort((a, b) => a.time - b.time);
  }

  /** Records what etcdscope has done. The sentence must contain no value. */
  did(connectionId: string, sentence: string): void {
    this.add(connectionId, [{ time: Date.now(), origin: 'done', sentence }]);
  }

  ranStep(connectionId: string, plan: Plan, { state, report }: PlanEvent): void {
    if (state === 'ended') {
      this.did(connectionId, stepSentence(report, plan));
    }
  }

  addStory(connectionId: string, lines: readonly StoryLine[]): void {
    const entries = lines.flatMap(line => {
      const { time = -1, revision, isTimeExact } = line;
      const id = `${revision} ${time}`;
      this.fullLines.set(`${connectionId} ${id}`, lineText(line));
      const entry = { time, isEstimate: !isTimeExact, origin: 'story', sentence: lineWithoutValues(line), id } as const;
      return Number.isSafeInteger(time) && time >= 0 ? [entry] : [];
    });
    this.add(connectionId, entries);
  }

  clear(connectionId: string): void {
    this.store(
      connectionId,
      this.stored().filter(entry => entry.connectionId !== connectionId),
    );
  }

  private observe({ configuration: { id, file }, state, generation = 0, ...connection }: Connection): void {
    const before = this.known.get(id);
    const condition = connection.condition ?? before?.condition;
    this.known.set(id, { condition, generation });
    const last = () => this.stored().findLast(entry => entry.connectionId === id && entry.origin === 'seen');
    const sentences = [
      ...(generation > (before?.generation ?? 0)
        ? [l10n.t('The cluster was restored from a backup, or replaced.')]
        : []),
      ...(state.kind === 'failed' && !file ? [l10n.t('Could not connect: {0}.', errorSummary(state.error))] : []),
      ...(condition ? conditionSentences(before?.condition, condition) : []),
    ];
    // A repeated observation is dropped: each attempt to connect fails in the same way, and other windows record it too.
    if (sentences.length > 0 && sentences.join(' ') !== last()?.sentence) {
      this.add(id, [{ time: Date.now(), origin: 'seen', sentence: sentences.join(' ') }]);
    }
  }

  private add(connectionId: string, entries: readonly Omit<IncidentEntry, 'connectionId'>[]): void {
    const ids = new Set(entries.flatMap(({ id }) => id ?? []));
    // Lines of What Changed do not expire by their time, because they can be from an old file that was opened just now.
    const isKept = ({ connectionId: other, id, time }: IncidentEntry) =>
      id === undefined ? Date.now() - time < maxAge : other !== connectionId || !ids.has(id);
    const added = entries.map(entry => ({ ...entry, connectionId, sentence: entry.sentence.slice(0, maxSentence) }));
    this.store(connectionId, [...this.stored().filter(isKept), ...added].slice(-maxEntries));
  }

  /** Reads the saved entries each time, because other windows also write them. */
  private stored(): readonly IncidentEntry[] {
    const stored = this.memory.get<unknown>(memoryKey);
    return incidentEntries(stored) ? stored : [];
  }

  private store(connectionId: string, entries: readonly IncidentEntry[]): void {
    // A failure to save is ignored, because it must not stop the change that is being recorded.
    this.memory.update(memoryKey, entries).then(undefined, () => undefined);
    this.changes.fire(connectionId);
  }
}
