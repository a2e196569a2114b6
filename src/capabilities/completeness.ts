/**
 * What an answer lacks. The runner asks this after each run, so that no capability can forget the gaps of its source.
 */

import * as l10n from '@vscode/l10n';
import { withSignal } from '#core/base/abortSignals';
import { isRecord } from '#core/base/collections';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import { type KeyRange, prefixRange } from '#core/base/keyRange';
import { isReadable } from '#core/keyspace/readableKeyspace';
import type { Button } from '#report/buttons';
import { gapText } from '#report/foundObjects';
import { keyFromInput, prefixFromInput } from '#report/keyInput';
import { nameText } from '#report/messageText';
import type { ReportView } from '#report/reportView';
import { unconfirmed } from '#report/verdict';
import { describeLeftOut } from './leftOutParts';
import type { Source } from './source';
import { corruptionSentence } from './sourceFacts';
import { type SourceGap, sourceGaps } from './sourceGaps';

/** Collects why one answer can be incomplete or wrong. */
export class Completeness {
  private readonly omissions = new Set<string>();
  private readonly sources: Source[] = [];
  private revision: bigint | undefined;

  /**
   * @param ranges The keys that the answer is about. Permissions for other keys do not matter.
   * @param ignored The gaps that cannot affect it.
   */
  constructor(
    private ranges: readonly KeyRange[] = [prefixRange(new Uint8Array())],
    private readonly ignored: readonly SourceGap[] = [],
  ) {}

  /** Replaces the keys that the answer is about, once a name is resolved. */
  isAbout(ranges: readonly KeyRange[]): void {
    this.ranges = ranges;
  }

  /** Adds a source of the answer, and returns it. The first one is the main source. */
  uses(source: Source): Source {
    this.sources.push(source);
    return source;
  }

  /** Notes that the keys are read at an earlier revision, at which a write-ahead log can lack more of them. */
  readsAt(revision: bigint): void {
    this.revision = revision;
  }

  /** Notes that the answer has writes of a source from this revision on. A log can have some that never happened. */
  listsWritesSince(source: Source, revision: bigint): void {
    if (sourceGaps(source, revision).includes('deniedWrites')) {
      this.omit(...gapSentences('deniedWrites'));
    }
  }

  /** Notes that a compaction has made a walk continue at a later revision. It can have missed a key that was renamed. */
  readsSeveralRevisions(): void {
    this.omit(l10n.t('The keys are not of one revision, because the cluster was compacted in the meantime.'));
  }

  /** Adds something that the capability itself has left out. */
  omit(...sentences: readonly string[]): void {
    for (const sentence of sentences) {
      this.omissions.add(sentence);
    }
  }

  /**
   * Waits until the snapshots among the sources have been checked. VS Code reads a file while it checks it.
   * @throws EtcdscopeError `cancelled`.
   */
  async settle(signal: AbortSignal): Promise<void> {
    for (const source of this.sources) {
      if (source.kind === 'snapshot' && source.integrity.checked !== undefined) {
        await withSignal(source.integrity.checked, signal);
      }
    }
  }

  /**
   * The reasons, as sentences; empty if the answer is complete. Read this after the run: only a read shows missing
   * permissions.
   */
  get sentences(): readonly string[] {
    const gaps = this.sources.flatMap((source, index) => {
      const parts = source.readable?.knownParts ?? [];
      const affects = (gap: SourceGap) =>
        !this.ignored.includes(gap) && (gap !== 'permissions' || !this.ranges.every(range => isReadable(range, parts)));
      const chain = source.kind === 'wal' ? source.file.report.chain : undefined;
      const describe = (gap: SourceGap) =>
        gap === 'partsLeftOut' && chain ? describeLeftOut(chain) : gapSentences(gap);
      const named = (gap: SourceGap) => [`${nameText(source.configuration.name)}: ${describe(gap).join(' ')}`];
      return sourceGaps(source, index === 0 ? this.revision : undefined)
        .filter(affects)
        .flatMap(this.sources.length > 1 ? named : describe);
    });
    return [...new Set([...gaps, ...this.omissions])];
  }

  /** Returns the error to report for a failed run. A key that an incomplete source lacks can exist nevertheless. */
  explain(error: unknown): unknown {
    return hasCode(error, 'key.notFound') && this.sentences.length > 0
      ? new EtcdscopeError('key.notFound', { ...error.facts, isUncertain: true, gaps: this.sentences.join(' ') })
      : error;
  }
}

/** Returns the keys that an input is about, by its field `key` or `prefix`; all keys without these. */
export function rangesOfInput(input: unknown): readonly KeyRange[] {
  const { key, prefix, rangeEnd } = isRecord(input) ? input : {};
  if (typeof key === 'string' && typeof rangeEnd === 'string' && rangeEnd !== '') {
    return [{ key: prefixRange(prefixFromInput(key)).key, rangeEnd: keyFromInput(rangeEnd) }];
  }
  return [
    typeof key === 'string' && prefix === undefined
      ? { key: keyFromInput(key) }
      : prefixRange(prefixFromInput(typeof prefix === 'string' ? prefix : '')),
  ];
}

/** Returns a report that names what it lacks, and is not good if it lacks anything. */
export function withGaps<Own extends Button>(report: ReportView<Own>, sentences: readonly string[]): ReportView<Own> {
  // A sentence in a folded section is easily missed.
  const visible = {
    ...report,
    sections: report.sections.filter(({ isFolded, isOptional }) => !isFolded && !isOptional),
  };
  const said = sentences.length > 0 ? JSON.stringify(visible) : '';
  const unsaid = sentences.filter(sentence => !said.includes(JSON.stringify(sentence).slice(1, -1)));
  const notice = [
    ...(report.notice ?? []),
    ...unsaid.map((sentence, index) => (report.notice || index > 0 ? ` ${sentence}` : sentence)),
  ];
  return sentences.length === 0
    ? report
    : { ...report, verdict: unconfirmed(report.verdict), ...(notice.length > 0 && { notice }) };
}

export function gapSentence(gap: SourceGap): string {
  return gapSentences(gap).join(' ');
}

/** A report can have the first sentence already, without knowing the reason. */
function gapSentences(gap: SourceGap): readonly string[] {
  switch (gap) {
    case 'permissions':
      return [gapText(gap)];
    case 'unreadablePages':
      return [gapText('file'), l10n.t('Some of its pages are corrupted.')];
    case 'startsLate':
      return [gapText('file'), l10n.t('The log lacks its beginning.')];
    case 'corruptedLog':
      return [l10n.t('Writes can be missing: this write-ahead log is corrupted.')];
    case 'partsLeftOut':
      return [l10n.t('Writes are missing: an incremental backup is missing or corrupted.')];
    case 'deniedWrites':
      return [
        l10n.t(
          'Keys can be wrong: a write-ahead log also has requests that etcd has denied, and these files do not prove the outcome of each request. The changes that depend on this are marked with ≈.',
        ),
      ];
    case 'endsEarly':
      return [
        l10n.t(
          'Writes can be missing: this write-ahead log ends before its database does, as when etcd is still running.',
        ),
      ];
    default:
      return [corruptionSentence()];
  }
}
