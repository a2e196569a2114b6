/**
 * Diagnoses the log of a busy, slow member, beside `jq` selecting its warnings. The lines are those of the recorded
 * cases: three of four are slow requests and their traces, as in the large logs of real clusters.
 *
 *   npm run bench -- diagnose [megabytes]
 */
import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { run as runCommand } from '#test/support/processes';
import { compare } from '#test/support/sideBySide';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { filesOfCase } from '#test/support/troubleCases';

export async function run([megabytes = '1000']: readonly string[] = []): Promise<void> {
  const folder = temporaryFolder();
  const path = join(folder, 'etcd.log');
  await pipeline(logOf(Number(megabytes) * 1e6), createWriteStream(path));
  // The last line of the process has its peak memory, in KiB.
  const peak = `data:text/javascript,process.on('exit',()=>{console.log(process.resourceUsage().maxRSS);process.exitCode=0})`;
  const diagnose = async (build: string) => {
    const started = performance.now();
    const output = await runCommand(process.execPath, [
      '--import',
      peak,
      join(build, 'dist/etcdscope.mjs'),
      'diagnose',
      path,
    ]);
    return { milliseconds: performance.now() - started, megabytes: Number(output.trim().split('\n').at(-1)) / 1024 };
  };
  await compare({
    bench: 'diagnose',
    rival: {
      name: 'jq',
      run: () => runCommand('sh', ['-c', `jq -c 'select(.level != "info")' '${path}' > /dev/null`]),
    },
    works: [{ name: 'diagnose', aim: { ratio: 0.25, megabytes: 150 }, run: diagnose }],
  });
}

async function* logOf(bytes: number): AsyncGenerator<string, void> {
  const files = [(await filesOfCase('case-48'))['etcd-2/etcd.log'], (await filesOfCase('case-43'))['cp-1/etcd.log']];
  const running = files.flatMap(
    text =>
      text
        ?.split('ready to serve client requests')[1]
        ?.split('\n')
        .filter(line => line.startsWith('{')) ?? [],
  );
  const slow = running.filter(line => /took too long|trace\[|request stats/.test(line));
  const lines = [...running, ...slow, ...slow];
  let time = Date.UTC(2026, 11, 1);
  for (let written = 0, round = 0; written < bytes; round++) {
    const text = lines
      .map(line => {
        time += 37;
        return `${line.replace(/"ts":"[^"]+"/, `"ts":"${new Date(time).toISOString().replace('Z', '123Z')}"`).replace('worker-', `worker-${round}`)}\n`;
      })
      .join('');
    written += text.length;
    yield text;
  }
}
