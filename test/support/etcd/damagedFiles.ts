import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const pageSize = 4096;

/** Returns a database in which all pages with a text are empty. */
export function withoutPagesOf(text: string, database: Buffer): Buffer {
  for (let at = database.indexOf(text); at >= 0; at = database.indexOf(text, at)) {
    const page = at - (at % pageSize);
    database.fill(0, page, page + pageSize);
  }
  return database;
}

/** Returns a copy of a database that has the consistent index of a later one, and lacks the writes in between. */
export function withIndexOf(later: Buffer, database: Buffer): Buffer {
  // Unused pages have earlier indexes.
  const positions = (bytes: Buffer) =>
    [...bytes.toString('latin1').matchAll(/consistent_index/g)].map(match => match.index + match[0].length);
  const index = Math.max(...positions(later).map(position => Number(later.readBigUInt64BE(position))));
  const copy = Buffer.from(database);
  for (const position of positions(database)) {
    copy.writeBigUInt64BE(BigInt(index), position);
  }
  return copy;
}

/**
 * Deletes the first file of a write-ahead log. Also cuts off the zeros that etcd allocates in advance, so that the
 * others can be read often.
 */
export async function deleteFirstFile(wal: string): Promise<void> {
  const [first = '', ...others] = (await readdir(wal)).filter(name => name.endsWith('.wal')).sort();
  await rm(join(wal, first));
  for (const name of others) {
    await trimZeros(join(wal, name), 64);
  }
}

/** Cuts off the zeros at the end of a file, `margin` bytes after its last other byte. */
export async function trimZeros(path: string, margin: number): Promise<void> {
  const bytes = await readFile(path);
  const zeros = Buffer.alloc(pageSize);
  let end = bytes.length;
  while (end >= pageSize && zeros.equals(bytes.subarray(end - pageSize, end))) {
    end -= pageSize;
  }
  await writeFile(path, bytes.subarray(0, bytes.subarray(0, end).findLastIndex(byte => byte !== 0) + margin));
}
