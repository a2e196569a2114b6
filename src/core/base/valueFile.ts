/** Keeps the values of a large import on disk, so that its memory depends only on the number of its keys. */

import { randomUUID } from 'node:crypto';
import { readSync, writeSync } from 'node:fs';
import { type FileHandle, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EtcdscopeError } from './errors';
import { createPrivateFile } from './regularFile';

/** A key, or a change of one, whose value may be on disk. */
export interface InValueFile {
  /** If it is set, each use of `value` can read a new array. Pass a changed copy through {@link keepValue}. */
  readonly valueFile?: ValueFile | undefined;
}

/** Returns the item with its value in its file, if it has one. */
export function keepValue<Item extends InValueFile & { readonly value?: Uint8Array | undefined }>(item: Item): Item {
  return item.valueFile?.keep(item) ?? item;
}

/** Bytes. The reference to a smaller value would take as much memory. */
const minKept = 256;

/** A plan can be applied or reviewed as long as anything refers to it, so nobody else knows when its file can close. */
const unused = new FinalizationRegistry<FileHandle>(handle => void handle.close().catch(() => undefined));

export class ValueFile {
  private size = 0;
  /** The position of each array that was read, so that it is not written again. */
  private readonly positions = new WeakMap<Uint8Array, number>();

  private constructor(private readonly handle: FileHandle) {
    unused.register(this, handle);
  }

  /** The file has no name, so nothing is left of it after a crash. @throws EtcdscopeError `file.unwritable`. */
  static async create(): Promise<ValueFile> {
    const path = join(tmpdir(), `etcdscope-${randomUUID()}`);
    const handle = await createPrivateFile(path).catch(refuse);
    await rm(path);
    return new ValueFile(handle);
  }

  /** Returns a copy of an item whose `value` reads from this file. @throws EtcdscopeError `file.unwritable`. */
  keep<Item extends { readonly value?: Uint8Array | undefined }>(item: Item): Item {
    const { value, ...others } = item;
    if (!value || value.length < minKept) {
      return item;
    }
    // An own property, because a copy by spreading would lack an inherited one, and a change without a value deletes.
    const get = this.createReader(this.positions.get(value) ?? this.append(value), value.length);
    return Object.defineProperty(others, 'value', { enumerable: true, get }) as Item;
  }

  private createReader(position: number, length: number): () => Uint8Array {
    return () => {
      const value = new Uint8Array(length);
      if (readSync(this.handle.fd, value, 0, length, position) !== length) {
        throw new EtcdscopeError('file.unreadable', { path: tmpdir(), reason: 'EIO' });
      }
      this.positions.set(value, position);
      return value;
    };
  }

  private append(value: Uint8Array): number {
    const position = this.size;
    try {
      for (let done = 0; done < value.length; ) {
        done += writeSync(this.handle.fd, value, done, value.length - done, position + done);
      }
    } catch (error) {
      refuse(error);
    }
    this.size += value.length;
    return position;
  }
}

function refuse(cause: unknown): never {
  const reason = (cause as NodeJS.ErrnoException).code;
  throw new EtcdscopeError('file.unwritable', { path: tmpdir(), reason }, { cause });
}
