/**
 * Begins a task of the extension and stops in the middle, so that a test can kill it there. `startWork` runs it as a
 * separate process.
 */

import { spawn } from 'node:child_process';
import { writeSync } from 'node:fs';
import { join } from 'node:path';
import { exportFolder } from '#capabilities/export/folderExport';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { recordFolderProcess } from '#core/base/ownFolders';
import { replacePrivateFile } from '#core/base/partialFiles';
import { openEtcd } from '#core/etcd/openEtcd';
import { saveSnapshot } from '#core/operations/saveSnapshot';
import { applyChanges } from '#core/writes/applyChanges';
import { runWithJournal } from '#core/writes/changeJournal';
import { planChanges } from '#core/writes/changePlan';
import { moveKeys } from '#core/writes/moveKeys';
import { guardedFolder } from '#vscode/backups/guardedFolder';
import { freePorts } from './etcd';

export type WorkName =
  | 'snapshot'
  | 'packedSnapshot'
  | 'file'
  | 'folder'
  | 'move'
  | 'import'
  | 'member'
  | 'unguardedMember';

export interface WorkOptions {
  readonly endpoint: string;
  /** What is written, for work that writes a file or a folder. */
  readonly path?: string;
  /** The path of etcd, for work that starts a member. */
  readonly program?: string;
  readonly connectionId?: string;
}

const [, , task, options = '{}'] = process.argv;
const { endpoint, path = '', program = '', connectionId = '' }: WorkOptions = JSON.parse(options);

/** Says that the middle is reached, and blocks the process as a breakpoint would. */
function stopHere(report = ''): never {
  writeSync(1, `ready ${report}\n`);
  for (;;) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  }
}

async function* firstHalf(): AsyncGenerator<Uint8Array> {
  yield bytesFromText('a Secret');
  stopHere();
}

async function startMember(guard: string): Promise<never> {
  const folder = await guardedFolder(guard);
  const [client, peer] = (await freePorts(2)).map(port => `http://127.0.0.1:${port}`);
  const member = spawn(
    program,
    [
      `--data-dir=${join(folder.path, 'data')}`,
      `--listen-client-urls=${client}`,
      `--advertise-client-urls=${client}`,
      `--listen-peer-urls=${peer}`,
    ],
    { detached: true, stdio: 'ignore' },
  );
  await recordFolderProcess(folder.path, member.pid);
  stopHere(JSON.stringify({ pid: member.pid, folder: folder.path }));
}

const works: Readonly<Record<WorkName, () => Promise<unknown>>> = {
  snapshot: async () =>
    saveSnapshot(await openEtcd({ endpoints: [endpoint] }), path, { inspect: async () => stopHere() }),
  packedSnapshot: async () =>
    saveSnapshot(await openEtcd({ endpoints: [endpoint] }), path, {
      onProgress: ({ step }) => step === 'compress' && stopHere(),
    }),
  file: () => replacePrivateFile(path, firstHalf()),
  folder: async () => {
    const reader = await openEtcd({ endpoints: [endpoint] });
    await exportFolder({ reader, path, prefix: emptyBytes, prefixes: [emptyBytes] }, { progress: () => stopHere() });
  },
  move: async () => {
    const store = await openEtcd({ endpoints: [endpoint] });
    const move = { from: bytesFromText('old/'), to: bytesFromText('new/'), isPrefix: true, isCopy: false };
    await store.get(move.from);
    await runWithJournal(store, { connectionId, task: 'Moving keys', createsBelow: move.to, move }, () =>
      moveKeys(store, move, { onProgress: () => stopHere() }),
    );
  },
  import: async () => {
    const store = await openEtcd({ endpoints: [endpoint] });
    const desired = Array.from({ length: 1000 }, (_, index) => ({
      key: bytesFromText(`import/${index}`),
      value: bytesFromText('a Secret'),
    }));
    const plan = await planChanges(store, desired);
    const keys = plan.changes.map(({ key, before }) => ({ key, modRevision: before?.modRevision ?? 0n }));
    await runWithJournal(store, { connectionId, task: 'Importing keys', keys }, () =>
      applyChanges(store, plan, { onProgress: () => stopHere() }),
    );
  },
  member: () => startMember(join(__dirname, '../../src/folderGuard.js')),
  unguardedMember: () => startMember(join(__dirname, 'absent.js')),
};

void works[task as WorkName]();
