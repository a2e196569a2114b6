/** Keeps a command from replacing a file that it reads, such as the only backup. */

import { realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve, sep } from 'node:path';
import type { AnyCapability } from '#capabilities/capability';
import { presentItems } from '#core/base/collections';
import { checkReplaceable } from '#core/base/partialFiles';
import { declareOutput } from '#core/base/protectedOutputs';
import { fullPath } from '#core/base/regularFile';
import { shortened } from '#report/messageText';
import { notWrittenSentence } from '#report/notWrittenSentence';
import type { SettingsFile } from '#sources/settings/userSettings';
import { readSettings, type SourceOptions } from './sourceOptions';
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
  { effect, input }: AnyCapability,
  { options, values, files, out }: NamedFiles,
): Promise<void> {
  const ofType = (type: string) =>
    Object.entries(input.fields).flatMap(
      ([name, field]) => (field.type === type ? (values[name] ?? []) : []) as string[],
    );
  const { snapshot = [], wal = [], cacert, cert, key, encryptionConfiguration, settings } = options;
  const { ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY } = process.env;
  const single = [cacert, cert, key, encryptionConfiguration, settings, ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY];
  const isWriting = effect === 'writesFile';
  const written = presentItems([...(isWriting ? ofType('file') : []), out]);
  if (written.length === 0) {
    return;
  }
  // If the settings cannot be read, opening the source reports that.
  const ofSettings = (await readSettings(options).catch(() => undefined))?.files.flatMap(pathsIn) ?? [];
  const read = [
    ...ofSettings,
    ...files,
    ...snapshot,
    ...wal,
    ...single,
    ...ofType('source'),
    ...(isWriting ? [] : ofType('file')),
  ];
  const used = await Promise.all(read.flatMap(path => (path ? realPath(path) : [])));
  for (const path of written) {
    await checkReplaceable(resolve(path)).catch((error: unknown) => {
      throw new UsageError(notWrittenSentence(path, error));
    });
    const real = await realPath(path);
    // A new file in a data directory replaces nothing.
    const existing = await stat(real).catch(() => undefined);
    const exists = existing !== undefined;
    if (exists) {
      declareOutput(existing);
    }
    if (exists && [real, resolve(path)].some(each => memberFile.test(each))) {
      throw new UsageError(
        `Nothing was written: ${shortened(path)} is a file of an etcd member. Choose a different name.`,
      );
    }
    if (used.some(each => each === real || (exists && real.startsWith(each + sep)))) {
      throw new UsageError(`Nothing was written: the command itself uses ${shortened(path)}. Choose a different name.`);
    }
    used.push(real);
  }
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
