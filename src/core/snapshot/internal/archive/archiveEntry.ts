/** A file or a folder in an archive. Its name is any text, and never a path to write to. */
export interface ArchiveEntry {
  readonly name: string;
  /** False for a folder, a link or a device. */
  readonly isFile: boolean;
  /** True if the archive omits the empty parts of the file. */
  readonly isSparse: boolean;
  /** In bytes. */
  readonly size: number;
  readonly modifiedAt: Date;
  /** Read it completely before the next entry, or not at all. */
  readonly content: AsyncIterable<Uint8Array>;
}

/** Bytes of the archive that were read so far. */
export interface ArchiveProgress {
  read: number;
}
