import { type ChildProcess, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import type { DrillLogin, Judgment } from '#capabilities/backups/check/backupAccess';
import { emptyBytes } from '#core/base/bytes';
import { isOutage, throwIfAborted } from '#core/base/errors';
import { recordFolderProcess } from '#core/base/ownFolders';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { SnapshotDescription } from '#core/snapshot/snapshotDescription';
import { findDatabaseRelease, isOlderRelease } from '#core/snapshot/snapshotDescription';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import { keyPagesBelow } from '#core/writes/keyPages';
import { keysText, millisecondsText, numberText } from '#report/messageText';
import { type TemporaryFolder, temporaryFolder } from '../files/temporaryFolder';
import { openClusterSource } from '../openCluster';
import { guardProgram } from '../tunnels/tunnelPrograms';
import {
  type EtcdPrograms,
  findEtcdPrograms,
  maxMemberWait,
  type PrivateMember,
  restorePrivateMember,
} from './privateMember';

const retryMilliseconds = 200;

/**
 * Restores a snapshot with the user's own etcd, and compares what that serves with the file. Leaves no process and no
 * file behind.
 * @throws EtcdscopeError if this machine or the login is at fault; `cancelled`.
 */
export async function runDrill(
  snapshot: SnapshotStore,
  description: SnapshotDescription,
  login: DrillLogin,
  signal: AbortSignal,
): Promise<Judgment> {
  const programs = snapshot.kine ? l10n.t('etcd does not restore the database of kine.') : await findEtcdPrograms();
  if (typeof programs === 'string') {
    return { level: 'unknown', sentence: programs };
  }
  const release = findDatabaseRelease(description) ?? programs.release;
  if (isOlderRelease(programs.release, release)) {
    return {
      level: 'unknown',
      sentence: l10n.t('It is from etcd {0}, but the one on the PATH is {1}.', release, programs.release),
    };
  }
  if (description.isAuthEnabled && !login.password) {
    return {
      level: 'unknown',
      sentence: l10n.t('It has authentication enabled. Give a user with the role root with --user.'),
    };
  }
  const drill = new Drill(snapshot, programs, await temporaryFolder(), signal);
  return drill.run(description.isAuthEnabled ? login : {}).finally(() => drill.cleanUp());
}

class Drill {
  private child: ChildProcess | undefined;
  private member: PrivateMember | undefined;
  private readonly exited = new AbortController();

  constructor(
    private readonly snapshot: SnapshotStore,
    private readonly programs: EtcdPrograms,
    private readonly folder: TemporaryFolder,
    private readonly signal: AbortSignal,
  ) {}

  async run(login: DrillLogin): Promise<Judgment> {
    const { snapshot, programs, signal } = this;
    const startedAt = Date.now();
    this.member = await restorePrivateMember(snapshot, programs, {
      folder: this.folder.path,
      signal,
      onStart: child => this.guard(child),
    });
    if (!this.member) {
      return { level: 'bad', sentence: l10n.t('{0} has failed to restore it.', basename(programs.restorer)) };
    }
    await this.start(this.member);
    const served = await this.connect(this.member, login);
    if (!served) {
      return { level: 'bad', sentence: l10n.t('etcd {0} does not start with it.', programs.release) };
    }
    const time = millisecondsText(Date.now() - startedAt);
    const [saved, restored] = await Promise.all([this.hashKeys(snapshot), this.hashKeys(served.store)]).finally(() =>
      served.close(),
    );
    const facts = {
      release: programs.release,
      time,
      keys: keysText(restored.count),
      revision: numberText(snapshot.revision),
    };
    return saved.hash === restored.hash
      ? {
          level: 'good',
          sentence: l10n.t(
            'etcd {release} was restored and started in {time}. It served the same {keys} at revision {revision}.',
            facts,
          ),
        }
      : {
          level: 'bad',
          sentence: l10n.t(
            'etcd {release} has started with it, but its {keys} at revision {revision} differ from the file.',
            facts,
          ),
        };
  }

  async cleanUp(): Promise<void> {
    this.child?.kill('SIGKILL');
    await this.member?.unlink();
    await this.folder.remove();
    this.guard(undefined);
  }

  /** If this process is killed, the guard ends the program, and deletes the folder. */
  private guard(child: ChildProcess | undefined): void {
    guardProgram(child, this.folder.path);
    guardProgram(this.child, undefined);
    this.child = child;
  }

  private async start({ args, env }: PrivateMember): Promise<void> {
    const child = spawn(this.programs.etcd, args, { cwd: this.folder.path, env, stdio: 'ignore' });
    child.on('error', () => this.exited.abort()).once('exit', () => this.exited.abort());
    this.guard(child);
    await recordFolderProcess(this.folder.path, child.pid);
  }

  /** Returns undefined if the member ends, or does not serve in time. */
  private async connect({ endpoint, waitUntilListening }: PrivateMember, { username, password }: DrillLogin) {
    const signal = AbortSignal.any([this.signal, this.exited.signal]);
    const configuration = { id: 'drill', name: 'drill', endpoints: [endpoint], readOnly: true, username };
    const deadline = Date.now() + maxMemberWait;
    while (Date.now() < deadline && (await waitUntilListening(signal))) {
      try {
        return await openClusterSource(configuration, { password }, { signal });
      } catch (error) {
        // It listens before it has read its database.
        if (!signal.aborted && !isOutage(error)) {
          throw error;
        }
      }
      await sleep(retryMilliseconds);
    }
    throwIfAborted(this.signal);
    return undefined;
  }

  /** Reads at the revision of the snapshot, because leases expire in the member. */
  private async hashKeys(reader: KeyspaceReader): Promise<{ readonly hash: string; readonly count: number }> {
    const hash = createHash('sha256');
    let count = 0;
    for await (const page of keyPagesBelow(reader, emptyBytes, {
      signal: this.signal,
      revision: this.snapshot.revision,
    })) {
      count += page.length;
      for (const { key, value, modRevision } of page) {
        hash.update(`${modRevision} ${key.length} ${value.length} `).update(key).update(value);
      }
    }
    return { hash: hash.digest('hex'), count };
  }
}
