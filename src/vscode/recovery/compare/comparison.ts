import { prefixesOfSources } from '../../../capabilities/knownRegistries';
import {
  type ComparedSource,
  type CompareSourcesOptions,
  type ComparisonRequest,
  compareKey,
  compareSources,
  DifferenceList,
  isSelected,
  mappingFrom,
  type Side,
} from '../../../capabilities/recovery';
import { type Source, sourceAt } from '../../../capabilities/source';
import type { Disposable } from '../../../core/base/disposable';
import { Emitter } from '../../../core/base/emitter';
import { EtcdscopeError, hasCode, isEtcdscopeError } from '../../../core/base/errors';
import type { KeyRange } from '../../../core/base/keyValue';
import { Limiter } from '../../../core/base/limiter';
import type { CompareProgress } from '../../../core/keyspace/compare/compareKeyspaces';
import { mappedKey } from '../../../core/keyspace/compare/prefixMapping';
import { keyText } from '../../../core/keyspace/keyText';
import type { ValueCodec } from '../../../core/writes/restoration/valueCodec';

export type ComparisonState =
  | { readonly kind: 'running' | 'done' | 'cancelled' }
  | { readonly kind: 'failed'; readonly error: EtcdscopeError };

type KeyChange = KeyRange & { readonly connectionId: string };

/** The minimum time between two progress updates, in milliseconds. */
const updateInterval = 400;

/** What the Differences view shows: the result of `compareSources`, updated when this window writes to one of its keys. */
export class Comparison implements Disposable {
  private readonly changes = new Emitter<void>();
  private readonly controller = new AbortController();
  /** Orders the reads, so that an older result of a key never replaces a newer one. */
  private readonly inOrder = new Limiter(1);
  private lastReportAt = 0;

  readonly list = new DifferenceList();
  /** Fires when the state, the progress or the differences change. */
  readonly onDidChange = this.changes.event;
  state: ComparisonState = { kind: 'running' };
  /** Absent until both sides have responded. */
  progress: CompareProgress | undefined;
  /** True if not all keys could be compared, because the user cannot read them on both sides. */
  isLimited = false;

  constructor(
    readonly request: ComparisonRequest,
    private readonly open: (connectionId: string) => Promise<Source>,
    private readonly codecs: Readonly<Record<Side, Pick<ValueCodec, 'plaintextOf'>>>,
  ) {}

  /** Returns the revision at which a side is compared, if it is known yet. */
  revisionOf(side: Side): bigint | undefined {
    return this.progress?.[`${side}Revision`] ?? this.request[side].revision;
  }

  /** Never rejects: a failure is reported in {@link state}. */
  run(): Promise<void> {
    return this.inOrder.run(async () => {
      try {
        await this.findPrefixes();
        await this.listDifferences();
        this.state = { kind: 'done' };
      } catch (cause) {
        const error = isEtcdscopeError(cause)
          ? cause
          : new EtcdscopeError('call.failed', { reason: 'comparison' }, { cause });
        this.state = hasCode(error, 'cancelled') ? { kind: 'cancelled' } : { kind: 'failed', error };
      }
      this.changes.fire();
    });
  }

  cancel(): void {
    this.controller.abort();
  }

  dispose(): void {
    this.cancel();
    this.changes.dispose();
  }

  setFilter(filter: DifferenceList['filter']): void {
    this.list.setFilter(filter);
    this.changes.fire();
  }

  /** Returns true if a write from this window can have changed the result. */
  isTouchedBy(change: KeyChange): boolean {
    const { left, right } = this.request;
    const isRead = [left, right].some(side => side.connectionId === change.connectionId && side.revision === undefined);
    return isRead && (change.rangeEnd !== undefined || this.keysTouchedBy(change).length > 0);
  }

  /** Returns the keys to compare again after a write to a single key, by their names on the right side. */
  keysTouchedBy({ connectionId, key }: KeyChange): readonly Uint8Array[] {
    const { left, right } = this.request;
    const names = [
      right.connectionId === connectionId ? key : undefined,
      left.connectionId === connectionId ? mappedKey(key, mappingFrom('left', this.request)) : undefined,
    ].filter(name => name !== undefined && isSelected(name, this.request, this.list.etcdPrefixes));
    return [...new Map(names.flatMap(name => (name ? [[keyText(name), name]] : []))).values()];
  }

  /**
   * Compares a single key again. A side without a requested revision is read at the current revision.
   * @param key Its name on the right side.
   * @throws what the sources throw.
   */
  compareAgain(key: Uint8Array): Promise<void> {
    return this.inOrder.run(async () => {
      await this.updateDifference(key);
      this.changes.fire();
    }, this.controller.signal);
  }

  private async findPrefixes(): Promise<void> {
    const { left, right } = this.request;
    this.list.etcdPrefixes = await prefixesOfSources(
      await this.open(left.connectionId),
      await this.open(right.connectionId),
    );
  }

  private async listDifferences(): Promise<void> {
    const { isLimited, differences } = await compareSources(await this.side('left'), await this.side('right'), {
      ...this.selection(),
      onProgress: progress => this.showProgress(progress),
    });
    this.isLimited = isLimited;
    await this.list.addAll(differences);
  }

  private async updateDifference(key: Uint8Array): Promise<void> {
    const difference = await compareKey(await this.side('left'), await this.side('right'), key, this.selection());
    this.list.restored[difference?.isRestored ? 'add' : 'delete'](keyText(key));
    this.list.replace(key, difference?.isRestored ? undefined : difference);
  }

  /** Opens the source each time, because a connection can have been opened again since the last read. */
  private async side(side: Side): Promise<ComparedSource> {
    const { connectionId, revision } = this.request[side];
    return { source: sourceAt(await this.open(connectionId), revision), codec: this.codecs[side] };
  }

  private selection(): Omit<CompareSourcesOptions, 'onProgress'> {
    const { prefix, leftPrefix } = this.request;
    return {
      prefix,
      leftPrefix,
      includes: key => isSelected(key, this.request, this.list.etcdPrefixes),
      signal: this.controller.signal,
    };
  }

  private showProgress(progress: CompareProgress): void {
    this.progress = progress;
    const now = Date.now();
    if (now - this.lastReportAt >= updateInterval) {
      this.lastReportAt = now;
      this.changes.fire();
    }
  }
}
