/** Keeps a command from replacing a file that it reads, such as the only backup. */

import { fstatSync } from 'node:fs';
import { access, constants, realpath, stat } from 'node:fs/promises';
import { basename, delimiter, dirname, join, resolve, sep } from 'node:path';
import type { AnyCapability } from '#capabilities/capability';
import { asUnwritable, OutputFile } from '#capabilities/outputFile';
import { presentItems } from '#core/base/collections';
import { checkReplaceable } from '#core/base/partialFiles';
import { declareOutput, recordOpened } from '#core/base/protectedOutputs';
import { fullPath } from '#core/base/regularFile';
import { shortened } from '#report/messageText';
import type { SettingsFile } from '#sources/settings/userSettings';
import { readSettings, type SourceOptions } from './sourceOptions';
import { UsageError } from './terminal';

/** What a command line names. */
export interface NamedFiles {
  readonly options: SourceOptions & { readonly dryRun?: boolean };
  /** The parsed arguments and options of the capability. */
  readonly values: Readonly<Record<string, unknown>>;
  /** The files after its arguments, and those of options that are no input fields. */
  readonly files: readonly string[];
  /** The file of `--out`, or of `--save-plan`. */
  readonly out: string | undefined;
  /** The value of `--output`. */
  readonly format: string;
}

/**
 * Checks the files that a command writes: that of `--out`, and those of a capability whose effect is `writesFile`.
 * @returns the file of `--out`.
 * @throws UsageError if one of them is written twice, or is read by the command; EtcdscopeError `file.unwritable` if
 * it is not a regular file, or is of a different kind.
 */
export async function checkOutputs(
  { effect, input, streams, kindOfStream }: AnyCapability,
  { options, values, files, out, format }: NamedFiles,
): Promise<OutputFile | undefined> {
  const ofType = (type: string) =>
    Object.entries(input.fields).flatMap(
      ([name, field]) => (field.type === type ? (values[name] ?? []) : []) as string[],
    );
  const { snapshot = [], wal = [], cacert, cert, key, encryptionConfiguration, settings } = options;
  const { ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY, KUBECONFIG = '' } = process.env;
  const single = [cacert, cert, key, encryptionConfiguration, settings, ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY];
  const isWriting = effect === 'writesFile';
  const written = presentItems([...(isWriting ? ofType('file') : []), out]);
  if (written.length === 0) {
    return undefined;
  }
  if (out !== undefined && !options.dryRun) {
    await access(dirname(out), constants.W_OK).catch(error => Promise.reject(asUnwritable(out, error)));
  }
  // If the settings cannot be read, opening the source reports that.
  const ofSettings = (await readSettings(options).catch(() => undefined))?.files.flatMap(pathsIn) ?? [];
  const read = [
    ...ofSettings,
    ...files,
    ...snapshot,
    ...wal,
    ...single,
    ...KUBECONFIG.split(delimiter),
    ...ofType('source'),
    ...(isWriting ? [] : ofType('file')),
  ];
  const used = await Promise.all(read.flatMap(path => (path ? realPath(path) : [])));
  const kindOfOut = (streams?.[format] && kindOfStream?.(format, values)) ?? (effect === 'changes' ? 'plan' : 'report');
  let outFile: OutputFile | undefined;
  for (const path of written) {
    await checkReplaceable(resolve(path)).catch(error => Promise.reject(asUnwritable(path, error)));
    const real = await realPath(path);
    // A new file in a data directory replaces nothing.
    const existing = await stat(real).catch(() => undefined);
    const exists = existing !== undefined;
    if (exists && [real, resolve(path)].some(each => memberFile.test(each))) {
      throw new UsageError(
        `Nothing was written: ${shortened(path)} is a file of an etcd member. Choose a different name.`,
      );
    }
    if (used.some(each => each === real || (exists && real.startsWith(each + sep)))) {
      throw new UsageError(`Nothing was written: the command itself uses ${shortened(path)}. Choose a different name.`);
    }
    used.push(real);
    const file = await OutputFile.prepare(resolve(path), path === out ? kindOfOut : 'snapshot');
    outFile = path === out ? file : undefined;
    // This comes last, because recognizing the file has opened it.
    if (exists) {
      declareOutput(existing);
    }
  }
  // The shell can have opened one of them as the standard input.
  recordOpened(fstatSync(0));
  return outFile;
}

/** The database and the log of a member. A command that names one of its folders reads them all, also through links. */
const memberFile = /[\\/](?:snap[\\/]db|[\da-f]{16}-[\da-f]{16}\.(?:wal|snap))$/;

/** Returns the path of a settings file, and those of the certificates and keys of its connections. */
function pathsIn({ path, entries }: SettingsFile): readonly (string | undefined)[] {
  const ofEntries = entries.flatMap(({ tls, encryptionConfigurationFile }) => [
    tls?.caFile,
    tls?.certificateFile,
    tls?.keyFile,
    encryptionConfigurationFile,
  ]);
  return [path, ...ofEntries];
}

/** Returns a path without links, after resolving `..` as the writers do. The file itself does not have to exist. */
async function realPath(given: string): Promise<string> {
  const path = resolve(fullPath(given));
  const inRealFolder = async () =>
    join(await realpath(dirname(path)).catch(() => resolve(dirname(path))), basename(path));
  return realpath(path).catch(inRealFolder);
}
