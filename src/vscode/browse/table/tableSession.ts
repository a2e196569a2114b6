import type { AtRest } from '#capabilities/encryption/shared/atRestValues';
import { decrypting } from '#capabilities/encryption/shared/decrypting';
import { type Source, sourceAt } from '#capabilities/source';
import type { Disposable } from '#core/base/disposable';
import { LiveTable } from './liveTable';
import { openTableContent } from './tableContent';

export interface SessionOptions {
  /** That of the connection, at its current revision. */
  readonly source: Source;
  /** The earlier revision to show, if any. */
  readonly revision: bigint | undefined;
  readonly prefix: Uint8Array;
  /** As in the setting. */
  readonly delimiter?: string;
  readonly atRest: Pick<AtRest, 'open'>;
  /** Called once the table exists. It has not read any rows yet. */
  onOpen(table: LiveTable): void;
  /** Called when the table has changed, or has failed to open. */
  onChange(): void;
}

/** Opens the table of one prefix in one source, and ends everything about it when it is disposed. */
export class TableSession implements Disposable {
  private readonly ending = new AbortController();
  /** Undefined while it is being opened, and if that has failed. */
  table: LiveTable | undefined;
  failure: { readonly error: unknown } | undefined;

  constructor(private readonly options: SessionOptions) {
    void this.open();
  }

  shows(source: Source, revision: bigint | undefined): boolean {
    // A connection returns a new object for the same source each time.
    return source.wholeReader === this.options.source.wholeReader && revision === this.options.revision;
  }

  dispose(): void {
    this.ending.abort();
    this.table?.dispose();
  }

  private async open(): Promise<void> {
    const { source, revision, prefix, delimiter, onOpen, onChange } = this.options;
    const { signal } = this.ending;
    const decrypt = decrypting(this.options, source.configuration.id, signal);
    try {
      const content = await openTableContent(sourceAt(source, revision), prefix, { signal, decrypt }, delimiter);
      if (!signal.aborted) {
        this.table = new LiveTable(content, onChange);
        onOpen(this.table);
      }
    } catch (error) {
      this.failure = { error };
      onChange();
    }
  }
}
