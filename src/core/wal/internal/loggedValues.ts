import type { FileHandle } from 'node:fs/promises';
import { EtcdscopeError } from '../../base/errors';
import { type KeyValue, noValue } from '../../base/keyValue';
import type { RowReader } from '../../snapshot/internal/indexedStore';
import type { KeyIndex } from '../../snapshot/internal/keyIndex/keyIndex';
import { readInto } from '../../snapshot/internal/pages/fileReads';
import { RecordReader } from '../../snapshot/internal/recordReader';
import { earlierRow, noSource } from './recordedRows';
import type { ReplayedLog } from './replayLog';

export interface ValueFiles {
  readonly databases: readonly FileHandle[];
  readonly segments: readonly FileHandle[];
}

/** Reads the values of a replayed log from the files that contain them. */
export class LoggedValues implements RowReader {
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

  /** @throws EtcdscopeError `log.valueMissing` if no file has the value; `snapshot.changed`, `snapshot.unreadable`. */
  record(row: number): KeyValue {
    const { rows, keys } = this.index;
    const value = rows.isDeletion(row) ? noValue : this.value(row, length => new Uint8Array(length));
    if (!value) {
      throw new EtcdscopeError('log.valueMissing', { revision: rows.revisionOf(row) });
    }
    return { key: keys.ofRow(row), value, ...rows.numbersOf(row) };
  }

  /** @param allocate By default, small values come from a pool. */
  value(row: number, allocate: (length: number) => Uint8Array = Buffer.allocUnsafe): Uint8Array | undefined {
    let own = row;
    while (this.log.source[own] === earlierRow) {
      own = this.index.rows.placeOf(own).page;
    }
    const source = this.log.source[own] as number;
    const file = this.files.segments[source - 1 - this.files.databases.length];
    if (source === noSource || !file) {
      return this.databases[source - 1]?.value(own);
    }
    const value = allocate(this.log.length[own] as number);
    if (readInto(file.fd, this.index.rows.placeOf(own).page, value) < value.length) {
      throw new EtcdscopeError('snapshot.changed', { change: 'shorter' });
    }
    return value;
  }
}
