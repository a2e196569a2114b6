import { crc32cOf } from '../../base/checksums';
import { ProblemError } from '../../base/decodingProblem';
import { WireReader, wireType } from '../../protobuf/wireReader';

/** The types of records (etcd-io/etcd, server/storage/wal/wal.go). */
export const recordType = { metadata: 1, entry: 2, hardState: 3, checksum: 4, snapshot: 5 } as const;

/** In bytes. etcd refuses requests of more than 1.5 MiB by default (`--max-request-bytes`). */
const maxRecord = 32 * 1024 * 1024;

/** The length before each record. Records are padded to a multiple of it. */
export const frameBytes = 8;

/** The number of bytes after the last record that must be zero. */
const maxChecked = 256 * 1024;

/** The tags of `walpb.Record` (server/storage/wal/walpb/record.proto). */
const typeTag = 1 * 8;
const checksumTag = 2 * 8;
const dataTag = 3 * 8 + wireType.bytes;

/**
 * Reads the records of one file of the log in order (server/storage/wal/decoder.go). The format is the same from etcd
 * 3.4 to 3.7.
 */
export class LogRecords {
  /** The type of the current record, and the position of its data in the file. */
  type = 0;
  dataStart = 0;
  dataEnd = 0;
  /** The position after the current record. */
  position = 0;
  /** True if the file ended with a record that is incomplete or malformed. */
  isCut = false;
  private checksum = 0;
  /** The position of the current record. */
  private start = 0;
  /** The bytes that a search for intact records may still read. A value can contain any number of false ones. */
  private searchBytes = 16 * maxRecord;
  private readonly view: DataView;
  private readonly reader: WireReader;

  constructor(
    private readonly bytes: Buffer,
    /** CRC-32C of the data of all records before this file, or 0 if unknown: a file begins with the value. */
    public sum = 0,
  ) {
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.reader = new WireReader(bytes);
  }

  /** Moves to the next record. Returns false at the end. */
  next(): boolean {
    const { bytes, position } = this;
    this.start = position;
    if (this.isCut || position + 8 > bytes.length) {
      return false;
    }
    // The low 56 bits are the length. With the top bit, the next three are the number of padding bytes.
    const length = bytes.readUIntLE(position, 6) + (bytes[position + 6] as number) * 2 ** 48;
    const highest = bytes[position + 7] as number;
    const start = position + 8;
    if (length === 0) {
      return false;
    }
    this.isCut = length > Math.min(maxRecord, bytes.length - start) || !this.read(start, start + length);
    this.position = start + length + (highest >= 0x80 ? highest & 7 : 0);
    return !this.isCut;
  }

  /**
   * Compares the checksum of the current record. Must be called for each record, because it continues from one to the
   * next.
   */
  isIntact(): boolean {
    if (this.type === recordType.checksum) {
      const continues = this.sum === 0 || this.sum === this.checksum;
      this.sum = this.checksum;
      return continues;
    }
    this.sum = crc32cOf(this.sum, this.view, this.dataStart, this.dataEnd);
    return this.sum === this.checksum;
  }

  /**
   * Moves on to the next place at which a record is followed by one that continues its checksum, and passes the first
   * of them: nothing can check it. Returns false if there is none.
   */
  skipCorrupted(): boolean {
    const { bytes, view } = this;
    for (let at = this.start + frameBytes; at + frameBytes < bytes.length && this.searchBytes > 0; at += frameBytes) {
      if (bytes[at + frameBytes] !== typeTag || view.getUint16(at + 4) !== 0) {
        continue;
      }
      this.position = at;
      this.isCut = false;
      if (this.next()) {
        const { position, checksum } = this;
        this.sum = checksum;
        const continues = this.next() && this.type !== recordType.checksum && this.isIntact();
        this.searchBytes -= this.dataEnd - at;
        if (continues) {
          this.start = at;
          this.position = position;
          this.sum = checksum;
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns true if reading has stopped before the end of what etcd wrote: the file ends within a record, or has more
   * than the zeros that etcd allocates in advance. A write that a crash has torn is followed by zeros.
   */
  get hasUnreadRest(): boolean {
    const { bytes, position } = this;
    return position > bytes.length || bytes.subarray(position, position + maxChecked).some(byte => byte !== 0);
  }

  private read(start: number, end: number): boolean {
    const { reader } = this;
    reader.narrow(start, end);
    this.type = 0;
    this.checksum = 0;
    this.dataStart = this.dataEnd = end;
    try {
      while (reader.hasMore) {
        const tag = reader.tag();
        if (tag === typeTag) {
          this.type = reader.uint32();
        } else if (tag === checksumTag) {
          this.checksum = reader.uint32();
        } else if (tag === dataTag) {
          this.dataStart = reader.lengthDelimited();
          this.dataEnd = reader.position;
        } else {
          reader.skip(tag);
        }
      }
      return true;
    } catch (error) {
      if (error instanceof ProblemError) {
        return false;
      }
      throw error;
    }
  }
}
