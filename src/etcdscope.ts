/** The command line. `dist/etcdscope.mjs` needs Node.js 20 and nothing else. */

import { join } from 'node:path';
import { findCacheFolder, loadBundle } from '#cli/codeCache';
import { examples, programHelp } from '#cli/help';
import type * as Program from '#cli/program';
import { writeStandardOutput } from '#cli/standardOutput';
import { version } from '#package.json';

const words = process.argv.slice(2);
const only = words.length > 1 ? undefined : (words[0] ?? 'help');

// These two answers do not wait for the rest of the program to load.
if (only === '--version' || only === '-V') {
  void print(`${version}\n`);
} else if (only === '--help' || only === '-h' || only === 'help') {
  void print(programHelp());
} else {
  void runCommand();
}

async function print(text: string): Promise<void> {
  process.stdout.on('error', () => undefined);
  const error = await writeStandardOutput(text);
  if (error && error.code !== 'EPIPE') {
    process.stderr.write(`The output cannot be written (${error.code}).\n`);
    process.exitCode = 2;
  }
}

async function runCommand(): Promise<void> {
  const folder = findCacheFolder();
  if (folder === undefined) {
    // Without a cache, V8 would have to parse all commands in the bundle. These modules load only what is needed.
    await (await import('#cli/program')).runProgram(words);
    return;
  }
  const bundle = join(__dirname, 'commandLine.js');
  const { exports, saveCache } = loadBundle<typeof Program>(bundle, { folder, name: nameCache() });
  await exports.runProgram(words);
  // A run that ends early has compiled too little, and a dry run promises to write no file.
  const hasRun = Number(process.exitCode) < 2 && !words.some(word => /^(help|--help|-h|--dry-run)$/.test(word));
  if (hasRun) {
    saveCache();
  }
}

/** Each command uses different code. A wrong guess, such as the value of an option, only costs time. */
function nameCache(): string {
  const commands = new Set([...examples.keys(), 'del', 'endpoint'].map(name => name.split(' ')[0]));
  const command = words.find(word => commands.has(word)) ?? 'other';
  return words.some(word => /^--(snapshot|wal)\b/.test(word)) ? `${command}-file` : command;
}
