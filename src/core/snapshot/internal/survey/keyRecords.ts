import { emptyRecord, isDeletion, isRevision, readRecord, revisionBytes } from '../keyIndex/storedRecord';
import type { Page } from '../pages/boltPage';

/**
 * Checks that the records of the bucket `key` agree with their revisions, and that no change is missing between them.
 */
export class KeyRecordCheck {
  private readonly record = emptyRecord();
  private isEachValid = true;
  private revision = 1;
  private change = -1;
  /** The lowest compaction that explains all changes that are missing. */
  private requiredCompaction = 0;

  /** Call it for each element, in order. The walk itself reports one that is no record. */
  take({ bytes, view }: Page, start: number, end: number, valueEnd: number): void {
    const { record } = this;
    if (!isRevision(bytes, start, end) || !readRecord(bytes, end, valueEnd, record)) {
      return;
    }
    const revision = view.getUint32(start) * 2 ** 32 + view.getUint32(start + 4);
    this.noteChange(revision, view.getUint32(start + 9) * 2 ** 32 + view.getUint32(start + 13));
    // A restore with `--bump-revision` writes an entry without a value.
    if (valueEnd === end && end - start === revisionBytes) {
      return;
    }
    const modRevision = record.modHigh * 2 ** 32 + record.modLow;
    const createRevision = record.createHigh * 2 ** 32 + record.createLow;
    const isWrite = modRevision === revision && createRevision > 0 && createRevision <= revision;
    this.isEachValid &&= record.keyEnd > record.keyStart && (isDeletion(bytes, start, end) || isWrite);
  }

  /** Returns the result. etcd keeps every change after its last compaction. */
  isValid(compactRevision: bigint): boolean {
    return this.isEachValid && this.requiredCompaction <= compactRevision;
  }

  private noteChange(revision: number, change: number): void {
    if (change !== (revision === this.revision ? this.change + 1 : 0)) {
      this.requiredCompaction = revision;
    } else if (revision > this.revision + 1) {
      this.requiredCompaction = revision - 1;
    }
    this.revision = revision;
    this.change = change;
  }
}
