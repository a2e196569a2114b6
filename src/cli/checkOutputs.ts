/** Keeps a command from replacing a file that it reads, such as the only backup. */
import { realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve, sep } from 'node:path';
import type { Capability } from '../capabilities/capability';
import { checkReplaceable } from '../core/base/partialFiles';
import { shortened } from '../report/messageText';
import { notWrittenSentence } from '../report/notWrittenSentence';
import type { SourceOptions } from './sourceOptions';
import { UsageError } from './terminal';

/** What a command line names. */
export interface NamedFiles {
  readonly options: SourceOptions;
  /** The parsed arguments and options of the capability. */
  readonly values: Readonly<Record<string, unknown>>;
  /** The files after its arguments. */
  readonly files: readonly string[];
  readonly out: string | undefined;
}

/**
 * Checks the files that a command writes: that of `--out`, and those of a capability whose effect is `writesFile`.
 * @throws UsageError if one of them is not a regular file, is written twice, or is read by the command.
 */
export async function checkOutputs(
  { effect, input }: Capability,
  { options, values, files, out }: NamedFiles,
): Promise<void> {
  const ofType = (type: string) =>
    Object.entries(input.fields).flatMap(
      ([name, field]) => (field.type === type ? (values[name] ?? []) : []) as string[],
    );
  const { snapshot = [], wal = [], cacert, cert, key, settings, encryptionConfiguration } = options;
  const { ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY } = process.env;
  const single = [cacert, cert, key, settings, encryptionConfiguration, ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY];
  const isWriting = effect === 'writesFile';
  const read = [...files, ...snapshot, ...wal, ...single, ...ofType('source'), ...(isWriting ? [] : ofType('file'))];
  const used = await Promise.all(read.flatMap(path => (path ? realPath(path) : [])));
  for (const path of [...(isWriting ? ofType('file') : []), ...(out === undefined ? [] : [out])]) {
    await checkReplaceable(path).catch((error: unknown) => {
      throw new UsageError(notWrittenSentence(path, error));
    });
    const real = await realPath(path);
    // A new file in a data directory replaces nothing.
    const exists = (await stat(real).catch(() => undefined)) !== undefined;
    if (used.some(each => each === real || (exists && real.startsWith(each + sep)))) {
      throw new UsageError(`Nothing was written: the command itself uses ${shortened(path)}. Choose a different name.`);
    }
    used.push(real);
  }
}

/** Returns a path without links. The file itself does not have to exist. */
async function realPath(path: string): Promise<string> {
  const inRealFolder = async () =>
    join(await realpath(dirname(path)).catch(() => resolve(dirname(path))), basename(path));
  return realpath(path).catch(inRealFolder);
}
