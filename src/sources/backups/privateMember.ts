/**
 * A member on this machine with the data of a snapshot. It listens only on sockets in a private folder, so no other
 * user can reach it.
 */

import { type ChildProcess, execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { rm, symlink } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { throwIfAborted } from '#core/base/errors';
import { findProgram, foldersOnPath } from '#core/base/findProgram';
import { recordFolderProcess } from '#core/base/ownFolders';
import { canAccess, fullPath } from '#core/base/regularFile';
import { isOlderRelease } from '#core/snapshot/snapshotDescription';
import { sizeWithoutDigest } from '#core/snapshot/snapshotDigest';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import { maxUnpackedBytes, requireSpaceToUnpack, unpackError } from '#core/snapshot/unpacking';
import { maxSocketPath } from '../tunnels/programFolder';

const run = promisify(execFile);

/** etcd 3.4 requires the form `host:port`, and creates a socket with that name in its current folder. */
const clientSocket = 'localhost:1';
const peerSocket = 'localhost:2';
/** Milliseconds for restoring, and again for starting. etcd reads the whole database for each. */
export const maxMemberWait = 10 * 60_000;
const retryMilliseconds = 100;
const versionMilliseconds = 20_000;

/** Their paths. */
export interface EtcdPrograms {
  readonly etcd: string;
  /** etcdutl, or etcdctl before etcd 3.6. */
  readonly restorer: string;
  /** Such as `3.6`. */
  readonly release: string;
}

/** Returns the user's own programs, or a sentence that says why no member can be started. */
export async function findEtcdPrograms(): Promise<EtcdPrograms | string> {
  if (process.platform === 'win32') {
    return l10n.t('A local member requires Unix sockets, so that no other user can reach it. On Windows, use WSL.');
  }
  const missing = l10n.t('etcd and etcdutl were not found. Install them in a folder on the PATH.');
  const folders = foldersOnPath();
  const etcd = await findProgram(['etcd'], folders);
  const answer =
    etcd &&
    (await run(etcd, ['--version'], { env: cleanEnvironment(), timeout: versionMilliseconds }).catch(() => undefined));
  const release = answer && /\d+\.\d+/.exec(answer.stdout)?.[0];
  if (!etcd || !release) {
    return missing;
  }
  // The one beside etcd has the same release.
  const restorer = await findProgram(isOlderRelease(release, '3.6') ? ['etcdutl', 'etcdctl'] : ['etcdutl'], [
    dirname(etcd),
    ...folders,
  ]);
  return restorer ? { etcd, restorer, release } : missing;
}

/** A variable could make the member listen on a port, or use the log of a real member. */
function cleanEnvironment(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('ETCD')));
}

/** etcd must run in the folder, with exactly these arguments and variables. */
export interface PrivateMember {
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly endpoint: string;
  /** Waits until it has created its socket. Returns false if the signal fires before, or if that takes too long. */
  waitUntilListening(signal: AbortSignal): Promise<boolean>;
  /** Deletes the link of the endpoint. */
  unlink(): Promise<void>;
}

interface RestoreOptions {
  /** Only its owner can enter it. */
  readonly folder: string;
  readonly signal: AbortSignal;
  readonly onStart?: (restorer: ChildProcess) => void;
}

/**
 * Restores a snapshot for a member. Returns undefined if the program fails. Its output is dropped, because it can quote
 * the data.
 * @throws EtcdscopeError `snapshot.notUnpacked` if the disk is too small; `cancelled`.
 */
export async function restorePrivateMember(
  { path, fileSize }: SnapshotStore,
  { restorer }: EtcdPrograms,
  { folder, signal, onStart }: RestoreOptions,
): Promise<PrivateMember | undefined> {
  await requireSpaceToUnpack(folder, fileSize).catch(error => Promise.reject(unpackError(error, path)));
  const clientUrl = `unix://${clientSocket}`;
  const peerUrl = `unix://${peerSocket}`;
  const env = cleanEnvironment();
  const identity = [
    `--data-dir=${join(folder, 'data')}`,
    '--name=local',
    `--initial-cluster=local=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
  ];
  // The copy of a database has no digest.
  const file = presentItems([
    resolve(fullPath(path)),
    sizeWithoutDigest(fileSize) < fileSize ? undefined : '--skip-hash-check',
  ]);
  const restoring = run(restorer, ['snapshot', 'restore', ...file, ...identity], {
    cwd: folder,
    env,
    signal,
    timeout: maxMemberWait,
  });
  onStart?.(restoring.child);
  const [restored] = await Promise.allSettled([restoring, recordFolderProcess(folder, restoring.child.pid)]);
  throwIfAborted(signal);
  if (restored.status === 'rejected') {
    return undefined;
  }
  const inside = join(folder, 'etcd.sock');
  const link =
    Buffer.byteLength(inside) <= maxSocketPath
      ? inside
      : join(dirname(folder), `${randomBytes(4).toString('hex')}.sock`);
  await symlink(join(folder, clientSocket), link);
  return {
    env,
    endpoint: `unix://${link}`,
    args: [
      ...identity,
      `--listen-client-urls=${clientUrl}`,
      `--advertise-client-urls=${clientUrl}`,
      `--listen-peer-urls=${peerUrl}`,
      // The gateway would dial the name of the socket as a port.
      '--enable-grpc-gateway=false',
      `--quota-backend-bytes=${maxUnpackedBytes}`,
    ],
    waitUntilListening: ended => waitForSocket(link, ended),
    unlink: () => rm(link, { force: true }),
  };
}

async function waitForSocket(path: string, signal: AbortSignal): Promise<boolean> {
  for (let waited = 0; waited < maxMemberWait && !signal.aborted; waited += retryMilliseconds) {
    if (await canAccess(path)) {
      return true;
    }
    await sleep(retryMilliseconds);
  }
  return false;
}
