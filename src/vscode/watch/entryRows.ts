import * as l10n from '@vscode/l10n';
import { hasCode } from '#core/base/errors';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { DescribedChange } from '#core/values/describeChange';
import type { EventView, RowView } from '#protocol/watch';
import { unreadText, writerWords } from '#report/changeWords';
import { millisecondsText, numberText, numberTexts, textLanguage } from '#report/messageText';
import { nameOfKey } from '../shared/writeLists/rowNames';
import type { Mark } from '../shared/writeLists/watchRun';
import {
  type DescribeTools,
  describeEntry,
  describeOpened,
  isEncrypted,
  lacksBefore,
  originOf,
  withBefore,
} from './describeEntry';
import type { EarlierTimes } from './earlierTimes';
import { entryWords } from './entryWords';
import { type EventEntry, isAboutLease, isBreak, type ListEntry } from './listEntry';

export interface RowTools extends DescribeTools {
  /** Returns what happened to the lease of a key. Never rejects. */
  readonly leaseWords?: (entry: EventEntry) => Promise<string | undefined>;
  readonly earlierTimes?: EarlierTimes;
  /** Returns milliseconds of a monotonic clock. */
  readonly clock: () => number;
}

/**
 * Milliseconds that one batch of rows may spend on describing changes. The remaining rows get their text with a later
 * batch.
 */
const maxTime = 12;
/**
 * The maximum number of events whose values are read or decrypted between two batches of rows. Each may require a read
 * from etcd or a call of a plugin.
 */
const maxOpened = 16;
/**
 * The maximum number of calls of KMS plugins per minute. Current API servers use a single seed for everything that they
 * write until they restart.
 */
const maxPluginCalls = 32;
const minute = 60_000;
/** The maximum number of changed fields that are described separately in a row. */
const maxFields = 4;

type Words = Pick<EventView, 'words' | 'by'>;

/** Converts entries to rows. Changes are only described for rows on screen, and once per entry. */
export class EntryRows {
  private known = new WeakMap<EventEntry, Words>();
  /**
   * Events whose previous value must still be read, and encrypted events that must still be decrypted. Until then,
   * their text is based on the known values.
   */
  private unopened = new WeakSet<EventEntry>();
  private isOpening = false;
  private budget = { pluginCalls: maxPluginCalls };
  private budgetSince = Number.NEGATIVE_INFINITY;

  /**
   * @param opened Called when rows have a new text, because their values were read or decrypted.
   * @param logProblem Called with unexpected errors. Expected ones are part of the text.
   */
  constructor(
    private readonly tools: RowTools,
    private readonly etcdPrefixes: EtcdPrefixes,
    private readonly opened: () => void = () => undefined,
    private readonly logProblem: (error: unknown) => void = () => undefined,
  ) {}

  /**
   * Returns the rows, and whether all of them have their text. Events that are encrypted or came without their previous
   * value can get a better text later.
   */
  rows(entries: readonly ListEntry[]): { readonly rows: readonly RowView[]; readonly isComplete: boolean } {
    const { clock } = this.tools;
    const start = clock();
    const unopened: EventEntry[] = [];
    let isComplete = true;
    const earlier = entries.flatMap(entry => (entry.kind !== 'mark' && entry.isEarlier ? [entry.modRevision] : []));
    const estimates = this.tools.earlierTimes?.textsOf(earlier);
    // The newest entries are at the end. They are described first, because users read them first.
    const rows = [...entries].reverse().map((entry): RowView => {
      const { id, time } = entry;
      if (entry.kind === 'mark') {
        return { id, time, mark: { text: markText(entry.mark), isGap: isBreak(entry.mark) } };
      }
      const words = this.known.get(entry) ?? (clock() - start < maxTime ? this.describe(entry) : undefined);
      isComplete &&= words !== undefined;
      if (this.unopened.has(entry)) {
        unopened.push(entry);
      }
      const event = eventView(entry, words ?? { words: '', by: '' }, this.etcdPrefixes);
      const estimate = entry.isEarlier && estimates?.get(entry.modRevision);
      return { id, time, event: estimate ? { ...event, estimate } : event };
    });
    if (unopened.length > 0 && !this.isOpening) {
      void this.open(unopened.slice(0, maxOpened));
    }
    return { rows: rows.reverse(), isComplete };
  }

  /** Discards all descriptions, because the connection may have different keys, or be reachable again. */
  forget(): void {
    this.known = new WeakMap();
    this.unopened = new WeakSet();
    this.budget = { pluginCalls: maxPluginCalls };
  }

  private describe(entry: EventEntry): Words {
    const isToRead = this.tools.valueBefore !== undefined && lacksBefore(entry);
    const words = isToRead
      ? { words: '', by: '' }
      : this.wordsOf(entry, describeEntry(entry, this.tools, maxFields, this.etcdPrefixes));
    this.known.set(entry, words);
    const isLeased = this.tools.leaseWords !== undefined && isAboutLease(entry, this.etcdPrefixes);
    if (isToRead || isLeased || (this.tools.openValue && isEncrypted(entry))) {
      this.unopened.add(entry);
    }
    return words;
  }

  /**
   * Reads and decrypts the values of entries, and updates their text. If a value cannot be decrypted, the text is based
   * on the encrypted value.
   */
  private async open(entries: readonly EventEntry[]): Promise<void> {
    const { known, unopened, tools } = this;
    this.refillBudget();
    const { budget } = this;
    this.isOpening = true;
    try {
      const complete = await Promise.all(entries.map(entry => withBefore(entry, tools)));
      for (const [index, entry] of entries.entries()) {
        const whole = complete[index];
        const words = whole
          ? this.wordsOf(
              whole,
              await describeOpened(whole, tools, maxFields, this.etcdPrefixes, { budget }),
              isAboutLease(entry, this.etcdPrefixes) ? await tools.leaseWords?.(entry) : undefined,
            )
          : { words: unreadText(), by: '' };
        known.set(entry, words);
        unopened.delete(entry);
      }
    } catch (error) {
      // The connection was closed or has different keys. Entries that are still on screen are retried with the next
      // batch.
      if (!hasCode(error, 'cancelled')) {
        this.logProblem(error);
        // Otherwise, the same error would follow with every batch.
        for (const entry of entries.filter(each => unopened.delete(each))) {
          known.set(entry, { words: unreadText(), by: '' });
        }
      }
    } finally {
      this.isOpening = false;
      this.opened();
    }
  }

  private refillBudget(): void {
    const now = this.tools.clock();
    if (now - this.budgetSince >= minute) {
      this.budgetSince = now;
      this.budget = { pluginCalls: maxPluginCalls };
    }
  }

  private wordsOf(entry: EventEntry, described: DescribedChange | undefined, lease?: string): Words {
    const isOnlyLease = lease !== undefined && described?.change.what === 'same';
    const change = entryWords(entry, described, this.etcdPrefixes, true);
    return {
      words: [isOnlyLease ? '' : change, lease].filter(Boolean).join(' · '),
      by: writerWords(originOf(entry, described, this.tools)),
    };
  }
}

function eventView(entry: EventEntry, words: Words, etcdPrefixes: EtcdPrefixes): EventView {
  const { modRevision, change, isEarlier } = entry;
  return {
    revision: modRevision.toLocaleString(textLanguage),
    change,
    ...nameOfKey(entry.key, etcdPrefixes),
    isEarlier,
    ...words,
  };
}

/** Returns the text of a mark between events. */
export function markText(mark: Mark): string {
  switch (mark.what) {
    case 'began':
      return l10n.t('Watching from revision {revision} on {endpoint}', {
        revision: numberText(Number(mark.revision)),
        endpoint: mark.endpoint,
      });
    case 'reloaded':
      return mark.omitsEvents
        ? l10n.t('The window was reloaded: events up to revision {0} are too old to replay', numberText(mark.revision))
        : l10n.t('The window was reloaded: events after revision {0} are replayed', numberText(mark.revision));
    case 'reconnected':
      return l10n.t('Reconnected to {endpoint} after {time}. No events were missed', {
        endpoint: mark.endpoint,
        time: millisecondsText(mark.milliseconds),
      });
    case 'gap':
      return mark.from >= mark.to
        ? l10n.t('Gap: revision {to} was compacted, so events can be missing', { to: numberText(Number(mark.to)) })
        : l10n.t(
            'Gap: revisions {from} to {to} were compacted, so events can be missing',
            numberTexts({ from: Number(mark.from), to: Number(mark.to) }),
          );
    case 'replaced':
      return l10n.t(
        'The cluster was restored from a backup or replaced: revisions start over, and changes made in the meantime are missing',
      );
    case 'ended':
      return l10n.t('The watch ended');
  }
}
