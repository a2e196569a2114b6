/** The command line. `dist/etcdscope.mjs` needs Node.js 20 and nothing else. */

import { programHelp } from '#cli/help';
import { version } from '#package.json';

const words = process.argv.slice(2);
const only = words.length > 1 ? undefined : (words[0] ?? 'help');

const print = (text: string) => process.stdout.on('error', () => undefined).write(text);

// These two answers do not wait for the rest of the program to load.
if (only === '--version' || only === '-V') {
  print(`${version}\n`);
} else if (only === '--help' || only === '-h' || only === 'help') {
  print(programHelp());
} else {
  void import('#cli/program').then(({ runProgram }) => runProgram(words));
}
