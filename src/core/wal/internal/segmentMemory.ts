import { type JobFile, readInto } from '../../snapshot/internal/pages/fileReads';
import { maxSegmentBytes } from '../../snapshot/logFiles';

/** Holds the content of one file of the log at a time, because together they are too large. */
export class SegmentMemory {
  private room = Buffer.alloc(0);
  private file = -1;
  bytes = this.room;

  /**
   * Reads a file. The bytes are valid until the next one is read.
   * @throws EtcdscopeError `snapshot.unreadable`.
   */
  load({ file, fileSize }: JobFile): Buffer {
    if (file !== this.file) {
      const size = Math.min(fileSize, maxSegmentBytes);
      if (size > this.room.length) {
        this.room = Buffer.alloc(size);
      }
      this.file = file;
      this.bytes = this.room.subarray(0, size);
      // etcd may have cut the file off in the meantime.
      this.bytes = this.bytes.subarray(0, readInto(file, 0, this.bytes));
    }
    return this.bytes;
  }
}
