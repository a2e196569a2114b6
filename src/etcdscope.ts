/** The command line. `dist/etcdscope.mjs` needs Node.js 20 and nothing else. */
import { runProgram } from './cli/program';
import { Session } from './cli/session';

void runProgram(process.argv.slice(2), new Session());
