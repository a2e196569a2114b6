/**
 * Prints the warnings, errors and endings in folders of Go source, as one line of JSON each. It finds only messages
 * that are literals. Usage: node scripts/listEtcdMessages.mjs FOLDER…
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

const logCall = /\.(Warn|Warning|Error|Fatal|Panic)(f?)\(\s*"((?:[^"\\\n]|\\.)+)"/g;
/** These make errors, and log nothing. */
const errorMaker = /(?:\bfmt|\bstatus|\bhttp|\bt)$/;
const unshipped = /_test\.go$|(?:^|\/)(?:proxy|grpcproxy|mock|testutil|testing|rafttest|cmd|tools|tests)\//;

const seen = new Set();
for (const folder of process.argv.slice(2)) {
  const names = readdirSync(folder, { recursive: true }).filter(name => name.endsWith('.go') && !unshipped.test(name));
  for (const name of names) {
    const path = join(folder, name);
    const source = readFileSync(path, 'utf8');
    for (const { 1: method, 2: format, 3: message, index } of source.matchAll(logCall)) {
      const level = method.toLowerCase().replace('warning', 'warn');
      if (!errorMaker.test(source.slice(Math.max(0, index - 10), index)) && !seen.has(level + message)) {
        seen.add(level + message);
        const caller = `${basename(dirname(path))}/${basename(path)}:1`;
        console.log(JSON.stringify({ level, caller, message, isFormat: format !== '' }));
      }
    }
  }
}
