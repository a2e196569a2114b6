/**
 * Recognizes what this machine has created in a home directory, which it can share with other machines and with
 * containers.
 */

import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readlink } from 'node:fs/promises';
import { hostname } from 'node:os';
import { promisify } from 'node:util';
import { readRegularFile } from '../regularFile';

/** Milliseconds. */
const maxWait = 5000;

let systemId: Promise<string | undefined> | undefined;

/**
 * Returns two marks of this machine, for the name of a file. One is made from its host name, which can change with the
 * network. The other is made from an id of the system, which can change with a restart.
 */
export async function machineMarks(): Promise<string> {
  // Containers share the system and can share a host name, but each has its own process ids.
  const namespace = await readlink('/proc/self/ns/pid').catch(() => '');
  systemId ??= readSystemId().catch(() => undefined);
  return [hostname(), (await systemId) ?? hostname()]
    .map(name => createHash('sha256').update(`${name} ${namespace}`).digest('hex').slice(0, 8))
    .join('.');
}

/** Returns true if two results of {@link machineMarks} have a mark in common. */
export function isSameMachine(marks: string, otherMarks: string): boolean {
  const others = otherMarks.split('.');
  return marks.split('.').some(mark => others.includes(mark));
}

/** Returns undefined on Windows, whose host name does not follow the network. */
async function readSystemId(): Promise<string | undefined> {
  if (process.platform === 'linux') {
    // Not /etc/machine-id, which is the same in all copies of some images.
    return (await readRegularFile('/proc/sys/kernel/random/boot_id', 100)).toString();
  }
  if (process.platform === 'darwin') {
    const args = ['-rd1', '-c', 'IOPlatformExpertDevice'];
    const { stdout } = await promisify(execFile)('/usr/sbin/ioreg', args, { timeout: maxWait });
    return /"IOPlatformUUID" = "([^"]+)"/.exec(stdout)?.[1];
  }
  return undefined;
}
