/** Names the files of the global options that have added nothing to a command, so that nobody relies on them. */
import { presentItems } from '#core/base/collections';
import { throwUnless } from '#core/base/errors';
import type { KnownConnection } from '#report/errors/knownConnections';
import { shortened } from '#report/messageText';
import { readEntries, type SourceOptions } from './sourceOptions';

export interface FileUse {
  /** The clusters and files that the command has opened. A diagnosis opens none. */
  readonly opened: readonly KnownConnection[];
  /** True if the options of etcdctl were applied to a cluster. `reviewOptions` has then named the unused ones. */
  readonly hasUsedClusterOptions: boolean;
}

const tlsOptions = ['cacert', 'cert', 'key'] as const;

export async function describeUnusedFiles(
  options: SourceOptions,
  { opened, hasUsedClusterOptions }: FileUse,
): Promise<readonly string[]> {
  const isThroughKubectl =
    opened.length === 0
      ? options.usesKubectl === true || options.kubeContext !== undefined
      : opened.some(({ configuration }) => configuration.kubectl !== undefined);
  const unusedTls = hasUsedClusterOptions || isThroughKubectl ? [] : tlsOptions.filter(name => options[name]);
  return presentItems([
    unusedTls.length > 0 &&
      `Not used, because no cluster was opened with them: ${unusedTls.map(name => `--${name}`).join(', ')}.`,
    options.kubeconfig !== undefined &&
      !isThroughKubectl &&
      '--kubeconfig was not used, because no cluster was opened through kubectl.',
    await describeUnusedSettings(options),
  ]);
}

async function describeUnusedSettings(options: SourceOptions): Promise<string | undefined> {
  if (!options.settings) {
    return undefined;
  }
  // A command that requires the file has already failed with the reason.
  const entries = await readEntries(options).catch(error => void throwUnless(error, 'file.unreadable'));
  const path = shortened(options.settings);
  if (entries === undefined) {
    return `--settings was not used, because ${path} cannot be read as settings of VS Code.`;
  }
  return entries.length === 0
    ? `${path} has no connections, so it marks no cluster as production or read-only.`
    : undefined;
}
