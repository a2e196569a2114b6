/** Decides for all front ends whether an output may replace the file that the user has named, and writes it. */

import { lstat } from 'node:fs/promises';
import { EtcdscopeError } from '#core/base/errors';
import { replacePrivateFile } from '#core/base/partialFiles';
import { copyKinds, type ExportKind, type FileKind, type KnownFile, recognizeFile } from './fileKinds';

/**
 * A `report` can also be a list. `rawKeys` is a list that can have any bytes, as a `value` can. A `range` has keys with
 * their values, and is empty only if none was found.
 */
export type OutputKind = ExportKind | 'plan' | 'snapshot' | 'archive' | 'report' | 'rawKeys' | 'value' | 'range';

/** What each output replaces. A corrupted snapshot is `binary`. */
const replacedKinds: Readonly<Record<OutputKind, readonly FileKind[]>> = {
  jsonLines: ['jsonLines'],
  yaml: ['yaml'],
  script: ['script'],
  manifests: ['manifests'],
  plan: ['plan'],
  snapshot: ['snapshot', 'binary', 'table', 'text'],
  archive: ['archive', 'table', 'text'],
  report: ['table', 'text'],
  rawKeys: ['binary', 'table', 'text'],
  value: ['binary', 'table', 'text'],
  range: ['binary', 'table', 'text'],
};

export class OutputFile {
  private constructor(
    readonly path: string,
    private readonly kind: OutputKind,
    private readonly old: KnownFile | undefined,
  ) {}

  /**
   * Checks a path before the work begins.
   * @throws EtcdscopeError `file.unwritable` with the reason `otherKind`; `file.unreadable` if the kind is unknown.
   */
  static async prepare(path: string, kind: OutputKind): Promise<OutputFile> {
    // Writing refuses everything but a regular file.
    const exists = (await lstat(path).catch(() => undefined))?.isFile();
    const file = new OutputFile(path, kind, exists ? await recognizeFile(path) : undefined);
    if (!file.isJudgedByContent) {
      file.refuseOtherKind();
    }
    return file;
  }

  /**
   * True if only the written bytes show whether they are of the same kind as the old file. For example, a value can be
   * an archive, and `decode` prints an object.
   */
  private get isJudgedByContent(): boolean {
    const isOverCopy = copyKinds.some(kind => kind === this.old?.kind);
    return this.kind === 'value' || this.kind === 'range' || (this.kind === 'report' && isOverCopy);
  }

  /** True if an old file must not outlast a failure, because it would be taken for the current report or list. */
  get isReport(): boolean {
    // If a command fails early, only its old file shows whether its argument names a key or a type of objects.
    return this.isJudgedByContent ? this.old?.kind === 'table' : this.kind === 'report' || this.kind === 'rawKeys';
  }

  /**
   * Writes the whole file, or leaves the old one as it was.
   * @param findGaps Returns what the output lacks. It is called after the last byte.
   * @throws EtcdscopeError `file.unwritable`, and what `bytes` throws.
   */
  async write(
    bytes: Uint8Array | AsyncIterable<Uint8Array>,
    findGaps: () => readonly string[] | Promise<readonly string[]> = () => [],
  ): Promise<void> {
    const checkWritten = async (written: string) => {
      if (this.isJudgedByContent) {
        const writtenKind = (await recognizeFile(written))?.kind;
        if (this.kind === 'range' && writtenKind === undefined && this.old && !this.isReport) {
          throw new EtcdscopeError('file.unwritable', { path: this.path, reason: 'nothingFound' });
        }
        this.refuseOtherKind(writtenKind);
      } else if (!this.isReport) {
        this.refuseNewGaps(await findGaps());
      }
    };
    try {
      await replacePrivateFile(this.path, bytes, checkWritten);
    } catch (error) {
      throw asUnwritable(this.path, error);
    }
  }

  private refuseOtherKind(writtenKind?: FileKind): void {
    const found = this.old?.kind;
    if (found !== undefined && found !== writtenKind && !replacedKinds[this.kind].includes(found)) {
      throw new EtcdscopeError('file.unwritable', { path: this.path, reason: 'otherKind', found });
    }
  }

  /**
   * An incomplete export replaces only one that says that it lacks the same. Otherwise, a user who may read only some
   * keys could never repeat an export. The numbers in the sentences, and their escaping, do not count.
   */
  private refuseNewGaps(gaps: readonly string[]): void {
    if (this.old === undefined || gaps.length === 0) {
      return;
    }
    const said = lettersOf(this.old.ends);
    if (!gaps.every(gap => said.includes(lettersOf(gap)))) {
      throw new EtcdscopeError('file.unwritable', { path: this.path, reason: 'incomplete', gaps: gaps.join(' ') });
    }
  }
}

function lettersOf(text: string): string {
  return text.replaceAll(/\P{L}+/gu, '');
}

/** Errors of a cluster are typed, so a failed system call is one of writing. Returns all other errors unchanged. */
export function asUnwritable(path: string, error: unknown): unknown {
  const { syscall, code } = error as NodeJS.ErrnoException;
  return syscall === undefined
    ? error
    : new EtcdscopeError('file.unwritable', { path, reason: code }, { cause: error });
}
