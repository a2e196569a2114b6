/**
 * Times the capabilities that read, and those that change many keys, in a terminal, as tools for agents and in a real
 * VS Code, beside the bytes that they read. The store has Kubernetes objects and an application's JSON and YAML, in a
 * usual size and in ten times that.
 *
 *   npm run bench -- capabilities [objects] [pattern for the questions]
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

export async function run([objects = '3000', pattern = '']: readonly string[]): Promise<void> {
  const runner = join(__dirname, '../../support/vscode/runHostTests.js');
  const env = { ...process.env, ETCDSCOPE_OBJECTS: objects, ETCDSCOPE_QUESTIONS: pattern };
  const [code] = await once(
    spawn(process.execPath, [runner, join(__dirname, 'inHost.js')], { env, stdio: 'inherit' }),
    'close',
  );
  process.exitCode = code;
}
