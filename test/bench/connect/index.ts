/**
 * How long the first connection of a window blocks the extension host: in all, and at most at a time. Each time in a
 * new process.
 *
 *   npm run bench -- connect [rounds] [--beside FOLDER]
 */
import { join } from 'node:path';
import { fileOfPart, loadedWith, readOutputs } from '#test/support/builtFiles';
import { startEtcd } from '#test/support/etcd/index';
import { compare, inOwnProcess } from '#test/support/sideBySide';
import type { Connecting } from './connectOnce';

/**
 * What the extension host of VS Code 1.139 imports at its start (out/vs/workbench/api/node/extensionHostProcess.js).
 */
const ofHost = 'assert child_process crypto events fs fs/promises http net os stream url util zlib'
  .split(' ')
  .map(name => `node:${name}`);

export async function run([rounds = '15']: readonly string[]): Promise<void> {
  const etcd = await startEtcd();
  const connect = (build: string, { isActivated = true, usesEtcd3 = false }) => {
    const outputs = readOutputs(build);
    const file = fileOfPart(outputs, 'etcd');
    const ofActivation = loadedWith(outputs, 'dist/extension.mjs');
    const shared = loadedWith(outputs, file).filter(name => ofActivation.includes(name));
    const loaded = isActivated ? [...ofHost, ...shared] : [];
    const connecting: Connecting = { endpoint: etcd.endpoints[0] as string, file, loaded, usesEtcd3 };
    return inOwnProcess(join(__dirname, 'connectOnce.js'), build, JSON.stringify(connecting));
  };
  try {
    await compare({
      bench: 'connect',
      rounds: Number(rounds),
      works: [
        // This one also starts Node's loader of modules, and loads what a window already has.
        { name: 'first connection', aim: { milliseconds: 45 }, run: build => connect(build, { isActivated: false }) },
        { name: 'first connection after activation', run: build => connect(build, {}) },
        { name: 'the same, and the first call of etcd3', run: build => connect(build, { usesEtcd3: true }) },
      ],
    });
  } finally {
    await etcd.stop();
  }
}
