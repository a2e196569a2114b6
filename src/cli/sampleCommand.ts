/** Writes the sample that is in the package, under the names that the examples of the help use. */
import { readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { brotliDecompressSync, gzipSync } from 'node:zlib';
import type { Command } from 'commander';
import { shellWord } from '#core/base/shellQuoting';
import { notWrittenSentence } from '#report/notWrittenSentence';
import { terminalText } from '#report/writers/reportText';
import { programName } from './help';
import type { Session } from './session';
import { UsageError } from './terminal';

/** The executable serves its files only to `readFileSync`. */
const readPackaged = (name: string) => readFileSync(join(__dirname, name));

const files = [
  {
    name: 'backup.db',
    content: "a snapshot of a Kubernetes cluster, and an application's keys",
    read: () => brotliDecompressSync(readPackaged('sample-cluster.db.br')),
  },
  {
    name: 'member.tgz',
    content: 'the data directory of a cluster after a bad rollout',
    read: () => gzipSync(brotliDecompressSync(readPackaged('sample-incident.tar.br'))),
  },
  {
    name: 'etcd-logs.tar.gz',
    content: 'the logs of a cluster in trouble',
    read: () => readPackaged('sample-diagnosis.tar.gz'),
  },
];

const firstCommands = [
  'get all -n shop --snapshot backup.db',
  'get /config/ --prefix --snapshot backup.db',
  'changes --since 30m --wal member.tgz',
  'diagnose etcd-logs.tar.gz',
];

/** Adds `sample`. It is no capability, because it has no source. */
export function defineSample(program: Command, session: Session): void {
  program
    .command('sample')
    .description('Writes sample files to a new folder, so that you can try the commands without a cluster.')
    .argument('[folder]', 'It must not exist yet.', 'etcdscope-sample')
    .action((folder: string) => writeSample(folder, session));
}

async function writeSample(folder: string, { terminal, options }: Session): Promise<void> {
  if (options.dryRun) {
    terminal.warn('Nothing was written, because of --dry-run.');
    return;
  }
  try {
    // A new folder cannot contain a real backup.db.
    await mkdir(folder);
    for (const { name, read } of files) {
      await writeFile(join(folder, name), read(), { flag: 'wx' });
    }
  } catch (error) {
    const exists = (error as NodeJS.ErrnoException).code === 'EEXIST';
    throw new UsageError(
      exists ? `Nothing was written: ${folder} already exists. Name a new folder.` : notWrittenSentence(folder, error),
    );
  }
  const lines = [
    `Wrote the sample to ${folder}.`,
    ...files.map(({ name, content }) => `  ${name.padEnd(18)}${content}`),
    '\nTry it:',
    `  cd ${shellWord(folder)}`,
    ...firstCommands.map(words => `  ${programName} ${words}`),
    '\nFor other examples of the help, add --snapshot backup.db or --wal member.tgz.',
    'Commands that write, watch or ask the members require a running etcd.',
  ];
  await terminal.print(terminalText(`${lines.join('\n')}\n`));
}
