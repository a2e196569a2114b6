/** The commands that write many keys, beside a client that only puts them. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { ended } from '#test/support/commandLine';
import { compare, type Figures, type Work } from '#test/support/sideBySide';
import { measureNode } from '../large/measureProgram';
import { putEntries } from './dataSets';
import type { Setting } from './setting';

export async function measureWrites(setting: Setting, bench: string, rounds: number): Promise<void> {
  const runBare = (file: string) => measureNode(join(__dirname, 'bareClient.js'), setting.endpoint, file);
  const newFile = () => setting.fileOf(setting.entries(setting.newPrefix()));
  const files = await Promise.all(Array.from({ length: rounds }, newFile));
  const aim = { ratio: 4 };
  const works: Work[] = [
    { name: 'import', aim: { ratio: 3 }, run: async build => setting.change(build, 'import', await newFile()) },
    {
      name: 'apply',
      aim,
      run: async build => {
        const file = await setting.fileOf(setting.entries(await setting.fill(), { color: 'green' }));
        const plan = setting.newPath();
        await setting.run(build, 'import', file, '--save-plan', plan);
        return setting.change(build, 'apply', plan);
      },
    },
    ...['copy', 'move'].map(name => ({
      name,
      aim,
      run: async (build: string) => setting.change(build, name, await setting.fill(), setting.newPrefix(), '--prefix'),
    })),
    {
      name: 'replace',
      aim,
      run: async build => setting.change(build, 'replace', 'blue', 'green', '--prefix', await setting.fill()),
    },
    {
      name: 'revert',
      aim,
      run: async build => {
        const prefix = await setting.fill();
        const first = (await setting.revision()) + 1;
        await putEntries(setting.directEndpoint, setting.entries(prefix, { color: 'green' }));
        return setting.change(build, 'revert', `${first}-${await setting.revision()}`);
      },
    },
    {
      name: 'delete --keys-from',
      aim,
      run: async build => {
        const keys = setting.entries(await setting.fill()).map(({ key }) => `${key}\n`);
        return setting.change(build, 'delete', '--keys-from', await setting.fileOf(keys.join('')));
      },
    },
  ];
  await compare({ bench, rival: { name: 'bare client', run: () => runBare(files.pop() ?? '') }, works, rounds });

  const besideWriter = async (write: (file: string) => Promise<Figures>) => {
    const file = await newFile();
    const writer = spawn(process.execPath, [
      join(__dirname, '../distance/otherWriter.js'),
      setting.directEndpoint,
      '5',
    ]);
    await once(writer.stdout, 'data');
    const writing = ended(writer);
    const { milliseconds } = await write(file).finally(() => writer.stdin.end());
    return { milliseconds, p99OfOtherWriter: Number((await writing).stdout) };
  };
  await compare({
    bench,
    rounds,
    works: [
      { name: 'beside the bare client', run: () => besideWriter(runBare) },
      { name: 'beside import', run: build => besideWriter(file => setting.change(build, 'import', file)) },
    ],
  });
}
