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

/** Deletes the first file of a write-ahead log. Also cuts off the zeros that etcd allocates in advance, so that the others can be read often. */
export async function deleteFirstFile(wal: string): Promise<void> {
  const [first = '', ...others] = (await readdir(wal)).filter(name => name.endsWith('.wal')).sort();
  await rm(join(wal, first));
  for (const name of others) {
    const bytes = await readFile(join(wal, name));
    await writeFile(join(wal, name), bytes.subarray(0, bytes.findLastIndex(byte => byte !== 0) + 64));
  }
}
