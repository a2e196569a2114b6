/**
 * Estimates the size of a database after a defragmentation. test/integration/maintenance/spaceForecast.test.ts compares
 * it with etcd.
 */

/** Bytes. bbolt uses the page size of the system, which is this on most. */
const pageSize = 4096;

/** Bytes that a defragmented database has without any keys: its two meta pages, its free list and its buckets. */
export const minDatabaseSize = 5 * pageSize;

/** Bytes that etcd stores besides a key and its value: revisions, version, lease, and the header of the record. */
const bytesPerKey = 50;

/** The bytes up to which a defragmentation fills a page (etcd-io/etcd, server/storage/backend/backend.go, defragdb). */
const filledBytes = 0.9 * pageSize;

/** Returns the bytes of the pages that keys need. @param bytes Of the keys and their values together. */
export function estimateKeyPages(count: number, bytes: number): number {
  if (count === 0) {
    return 0;
  }
  const record = bytes / count + bytesPerKey;
  // A page ends before the record that does not fit, which leaves half a record unused on average. Large records are
  // stored in pairs on as many pages as they need, which leaves half a page unused for each pair.
  const padded = record < filledBytes / 2 ? (record * pageSize) / (filledBytes - record / 2) : record + pageSize / 4;
  return count * padded;
}

/** Returns the nearest size that a database can have. */
export function roundToPages(bytes: number): number {
  return Math.max(minDatabaseSize, Math.round(bytes / pageSize) * pageSize);
}
