import { resolve } from 'node:path';
import { type Command, Option } from 'commander';
import type { RunContext } from '#capabilities/capability';
import { decrypting } from '#capabilities/encryption/shared/decrypting';
import { throwUnless } from '#core/base/errors';
import { readRegularFile } from '#core/base/regularFile';
import { stdinPath } from '#core/base/remotePath';
import { exitCodes, type Session } from './session';
import { UsageError } from './terminal';

/** Bytes. etcd accepts 1.5 MiB by default. */
const maxBytes = 32 * 1024 ** 2;

const problemTexts = {
  terminal:
    'The value is not a whole object, and its line ends are those of a terminal. A terminal changes bytes: use kubectl exec and ssh without -t, or use etcdctl get -w json.',
  notWhole:
    'A value is not a whole object: it is cut off, corrupted, or followed by other data. For several values, use etcdctl get -w json.',
  noKind: 'The value names no kind, so it is not an object as an API server stores it.',
  encrypted: 'Some values are encrypted, and no key decrypts them. Give --encryption-configuration.',
  noKeys: 'etcdctl has found no keys.',
};

interface DecodeOptions {
  readonly output: 'yaml' | 'json';
  readonly showManagedFields?: boolean;
}

/** Adds `decode`. It is no capability, because it has no source. */
export function defineDecode(program: Command, session: Session): void {
  program
    .command('decode')
    .description(
      'Prints stored values as kubectl shows them: one from etcdctl get KEY, or several from etcdctl get -w json or an export.',
    )
    .argument('[file]', 'Default: the standard input.')
    .addOption(
      new Option('-o, --output <format>', 'The format of the output.').choices(['yaml', 'json']).default('yaml'),
    )
    .option('--show-managed-fields', 'Includes metadata.managedFields.')
    .action((file: string | undefined, options: DecodeOptions) => decode(file ?? stdinPath, options, session));
}

async function decode(file: string, { output, showManagedFields }: DecodeOptions, session: Session): Promise<void> {
  const { terminal, signal } = session;
  const input = file === stdinPath ? await terminal.readPipe(maxBytes, signal) : await readRegularFile(file, maxBytes);
  if (!input?.length) {
    throw new UsageError('There is no value. Name a file, or use a pipe: etcdctl get KEY | etcdscope decode');
  }
  const { decodeOutput } = await import('#capabilities/browse/index');
  const { text, problem, note } = await decodeOutput(
    input,
    output,
    { hideManagedFields: !showManagedFields },
    await openKeys(session),
  ).catch(error => {
    throwUnless(error, 'encryption.locked');
    throw new UsageError(
      'The value is encrypted, and no key decrypts it. Give --encryption-configuration. For aesgcm, also run etcdctl get without --print-value-only.',
    );
  });
  await terminal.write(text);
  if (note) {
    terminal.warn(note);
  }
  if (problem) {
    terminal.warn(problemTexts[problem]);
    session.exitCode = exitCodes.failed;
  }
}

async function openKeys({ options: { encryptionConfiguration }, signal }: Session): Promise<RunContext['decrypt']> {
  if (encryptionConfiguration === undefined) {
    return undefined;
  }
  const { openAtRest, readConfiguration } = await import('#capabilities/encryption/shared/index');
  const configuration = {
    id: '',
    name: '',
    endpoints: [],
    encryptionConfigurationFile: resolve(encryptionConfiguration),
  };
  // Otherwise, a file that is not valid would look like a wrong key.
  await readConfiguration(configuration.encryptionConfigurationFile);
  return decrypting({ atRest: openAtRest({ configuration, etcdPrefixes: undefined }) }, configuration.id, signal);
}
