import { commandGroups, guideOfCommand } from '#cli/help';
import { guidePages } from '#report/guides';
import { runCommandLine } from '../commandLine';
import { joinPage, textBlock } from './page';

async function print(...words: readonly string[]): Promise<string> {
  return (await runCommandLine(words, { COLUMNS: '110' })).stdout;
}

async function describeCommand(name: string): Promise<readonly string[]> {
  const help = await print(...name.split(' '), '--help');
  const [usage = '', description = '', ...rest] = help.trimEnd().split('\n\n');
  // The page has the sources once, and the guide as a link.
  const details = rest.filter(block => !/^(Sources|Guide): /.test(block));
  return [
    `### ${name}`,
    `${description.replaceAll('\n', ' ')} See the [guide](../${guidePages[guideOfCommand(name)]}).`,
    textBlock([usage, ...details].join('\n\n')),
  ];
}

/** Returns `docs/reference/commands.md`, from the help of the built command line. */
export async function createCommandsPage(): Promise<string> {
  const link = (name: string) => `[${name}](#${name.replaceAll(' ', '-')})`;
  const rows = [...commandGroups].map(([title, names]) => `| ${title} | ${names.map(link).join(', ')} |`);
  const blocks = [
    'This page lists every command of the command line with its options, as `--help` prints them. For sources, output formats and exit codes, see [The command line](command-line.md).',
    ['| Group | Commands |', '|---|---|', ...rows].join('\n'),
    '## Options of all commands',
    textBlock(await print('options')),
    '## Differences from etcdctl and kubectl',
    textBlock(await print('differences')),
  ];
  for (const [title, names] of commandGroups) {
    blocks.push(`## Commands: ${title}`);
    for (const name of names) {
      for (const block of await describeCommand(name)) {
        blocks.push(block);
      }
    }
  }
  return joinPage('Commands', blocks);
}
