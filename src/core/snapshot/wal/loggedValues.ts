import type { FileHandle } from 'node:fs/promises';
import { EtcdscopeError } from '../../base/errors';
import { type KeyValue, noValue } from '../../base/keyValue';
import { Limiter } from '../../base/limiter';
import type { RowReader } from '../indexedStore';
import type { KeyIndex } from '../keyIndex/keyIndex';
import { loadExactly, readInto } from '../pages/fileReads';
import { RecordReader } from '../recordReader';
import { earlierRow, noSource } from './recordedRows';
import type { ReplayedLog } from './replayLog';

/** The maximum number of concurrent reads. Node has four threads for them. */
const maxReadsAtOnce = 4;

export interface ValueFiles {
  readonly databases: readonly FileHandle[];
  readonly segments: readonly FileHandle[];
}

/** Reads the values of a replayed log from the files that contain them. */
export class LoggedValues implements RowReader {
  private readonly limiter = new Limiter(maxReadsAtOnce);
  private readonly databases: readonly (RecordReader | undefined)[];

  constructor(
    private readonly index: KeyIndex,
    private readonly log: ReplayedLog,
    private readonly files: ValueFiles,
  ) {
    this.databases = files.databases.map((file, at) => {
      const format = log.databases[at];
      return format && new RecordReader(file, format.pageSize, index.rows, format.inlinePage);
    });
  }

  hasValue(row: number): boolean {
    return this.index.rows.isDeletion(row) || this.log.source[row] !== noSource;
  }

  /** @throws EtcdscopeError `log.valueMissing` if no file has the value; `snapshot.changed`, `snapshot.unreadable`, `cancelled`. */
  async record(row: number, signal?: AbortSignal): Promise<KeyValue> {
    const { rows, keys } = this.index;
    const value = rows.isDeletion(row) ? noValue : await this.value(row, signal);
    return { key: keys.ofRow(row), value, ...rows.numbersOf(row) };
  }

  valueNow(row: number): Uint8Array | undefined {
    let own = row;
    while (this.log.source[own] === earlierRow) {
      own = this.index.rows.placeOf(own).page;
    }
    const source = this.log.source[own] as number;
    const file = this.files.segments[source - 1 - this.files.databases.length];
    if (source === noSource || !file) {
      return this.databases[source - 1]?.valueNow(own);
    }
    // Small buffers come from a pool.
    const value = Buffer.allocUnsafe(this.log.length[own] as number);
    if (readInto(file.fd, this.index.rows.placeOf(own).page, value) < value.length) {
      throw new EtcdscopeError('snapshot.changed', { change: 'shorter' });
    }
    return value;
  }

  private async value(row: number, signal: AbortSignal | undefined): Promise<Uint8Array> {
    const source = this.log.source[row] as number;
    const { page: position } = this.index.rows.placeOf(row);
    if (source === noSource) {
      throw new EtcdscopeError('log.valueMissing', { revision: this.index.rows.revisionOf(row) });
    }
    if (source === earlierRow) {
      return await this.value(position, signal);
    }
    const database = this.databases[source - 1];
    if (database) {
      return (await database.record(row, signal)).value;
    }
    const file = this.files.segments[source - 1 - this.files.databases.length] as FileHandle;
    const length = this.log.length[row] as number;
    const value = await this.limiter.run(() => loadExactly(file, position, length), signal);
    if (!value) {
      throw new EtcdscopeError('snapshot.changed', { change: 'shorter' });
    }
    return value;
  }
}
