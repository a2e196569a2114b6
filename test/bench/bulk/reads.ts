/** The commands that look into many values, and those that read a file or a folder. */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { plainEnvironment } from '#test/support/commandLine';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { compare, type Work } from '#test/support/sideBySide';
import { putEntries } from './dataSets';
import type { Setting } from './setting';

export async function measureReads(setting: Setting, bench: string, rounds: number): Promise<void> {
  for (const isYaml of [false, true]) {
    const prefix = await setting.fill({ isYaml });
    const work = (name: string, ratio: number, ...words: string[]): Work => ({
      name: `${name}, ${isYaml ? 'YAML' : 'JSON'}`,
      aim: { ratio },
      run: build => setting.run(build, ...words),
    });
    await compare({
      bench,
      rounds,
      rival: { name: 'export', run: () => setting.run(repositoryRoot, 'export', prefix) },
      works: [
        work('list -o wide', isYaml ? 4 : 2, 'list', prefix, '--recursive', '-o', 'wide'),
        work('history', 2, 'history', prefix),
      ],
    });
  }
}

/** Each event changes one field of a value. The time is that of the processor, until the last event is printed. */
export async function measureWatch(setting: Setting, bench: string, rounds: number): Promise<void> {
  const { etcd, endpoint, count } = setting;
  const prefix = await setting.fill();
  const since = await setting.revision();
  await putEntries(setting.directEndpoint, setting.entries(prefix, { color: 'green' }));
  const ofEtcdctl = ['--endpoints', endpoint, 'watch', '--prefix', prefix, `--rev=${since + 1}`];
  const run = async (build: string) => {
    const etcdctlMilliseconds = await timeUntilLine(etcd.binaries.etcdctl, ofEtcdctl, 3 * count);
    const words = [join(build, 'dist/etcdscope.mjs'), 'watch', prefix, `--since=${since}`, `--endpoints=${endpoint}`];
    const milliseconds = await timeUntilLine(process.execPath, words, count);
    return { milliseconds, etcdctlMilliseconds, ratio: milliseconds / etcdctlMilliseconds };
  };
  await compare({ bench, rounds, works: [{ name: 'watch', aim: { ratio: 10 }, run }] });
}

async function timeUntilLine(program: string, words: readonly string[], lines: number): Promise<number> {
  const child = spawn(program, words, { env: plainEnvironment(), stdio: ['ignore', 'pipe', 'inherit'] });
  let printed = 0;
  try {
    for await (const chunk of child.stdout.setEncoding('latin1')) {
      printed += chunk.split('\n').length - 1;
      if (printed >= lines) {
        // proc(5): utime and stime, in hundredths of a second.
        const [user, system] = readFileSync(`/proc/${child.pid}/stat`, 'utf8').split(' ').slice(13, 15);
        return 10 * (Number(user) + Number(system));
      }
    }
    throw new Error(`${words.join(' ')} ended after ${printed} lines.`);
  } finally {
    child.kill();
  }
}

/** Compares the memory with that of `export`, also with values that are a hundred times as large. */
export async function measureMemory(setting: Setting, bench: string, rounds: number): Promise<void> {
  for (const padding of [0, 15_000]) {
    const prefix = setting.newPrefix();
    const pad = (value: string) => value + ' '.repeat(padding);
    const entries = setting.entries(prefix).map(({ key, value }) => ({ key, value: pad(value) }));
    await putEntries(setting.directEndpoint, entries);
    const file = await setting.fileOf(entries);
    const work = (name: string, run: Work['run']): Work => ({
      name: `${name}, values of ${entries[0]?.value.length} bytes`,
      aim: { toExport: 1.3 },
      run: async build => {
        const { megabytes = 0 } = await setting.run(build, 'export', prefix);
        const figures = await run(build);
        return figures && { ...figures, toExport: (figures.megabytes ?? 0) / megabytes };
      },
    });
    const importAnew = async (build: string) => {
      await setting.etcd.etcdctl(['del', '--prefix', prefix]);
      return setting.change(build, 'import', file);
    };
    const works = [work('diff', build => setting.run(build, 'diff', file)), work('import', importAnew)];
    await compare({ bench, rounds, works });
  }
}

export async function measureFolders(setting: Setting, bench: string, rounds: number): Promise<void> {
  const prefix = await setting.fill();
  const folder = setting.newPath();
  await setting.run(repositoryRoot, 'export', prefix, '--to-folder', folder);
  const changeTenth = () =>
    putEntries(
      setting.directEndpoint,
      setting.entries(prefix, { color: 'green' }).filter((_, index) => index % 10 === 0),
    );
  await compare({
    bench,
    rounds,
    rival: { name: 'export', run: () => setting.run(repositoryRoot, 'export', prefix) },
    works: [
      {
        name: 'export --to-folder',
        run: build => setting.run(build, 'export', prefix, '--to-folder', setting.newPath()),
      },
      { name: 'diff of a folder', run: build => setting.run(build, 'diff', folder) },
      {
        name: 'apply of a folder, where a tenth differs',
        run: build => changeTenth().then(() => setting.change(build, 'apply', folder)),
      },
    ],
  });
}
