/** The programs that a node can have in place of GNU's coreutils. */

import { execFileSync } from 'node:child_process';
import { cp, mkdir, readdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { debianFolders } from '../reach/debianPrograms';

export const toolSets = ['GNU', 'uutils', 'BusyBox'] as const;
export type ToolSet = (typeof toolSets)[number];

/** Debian's build of uutils requires the libraries of its own release. */
const uutilsLibraries = [
  'libc6',
  'libgcc-s1',
  'libselinux1',
  'libpcre2-8-0',
  'libssl3t64',
  'libsystemd0',
  'zlib1g',
  'libzstd1',
];

/** These belong to the init system or to util-linux on a node with systemd. */
const keptPrograms =
  /^(?:sh|setsid|setpriv|u?mount|nsenter|unshare|ip|ps|kill|su|login|init|halt|reboot|poweroff|modprobe|sysctl|hostname)$/;

/**
 * Fills `bin` in a folder with the programs of a set. For GNU, that stays empty.
 * @param place The path of that folder on the machine that runs them.
 * @throws {UnavailableError}
 */
export async function installToolSet(set: ToolSet, folder: string, place = folder): Promise<void> {
  const bin = join(folder, 'bin');
  await mkdir(bin, { recursive: true });
  if (set === 'BusyBox') {
    const [unpacked = ''] = await debianFolders('bookworm', ['busybox-static']);
    await cp(join(unpacked, 'bin/busybox'), join(folder, 'busybox'));
    const names = execFileSync(join(folder, 'busybox'), ['--list'], { encoding: 'utf8' }).trim().split('\n');
    for (const name of names.filter(each => !keptPrograms.test(each))) {
      await symlink(join(place, 'busybox'), join(bin, name));
    }
  }
  if (set === 'uutils') {
    const [unpacked = '', ...libraries] = await debianFolders('sid', ['rust-coreutils', ...uutilsLibraries]);
    for (const library of libraries) {
      const [triplet = ''] = (await readdir(join(library, 'usr/lib'))).filter(name => name.includes('-linux-'));
      await cp(join(library, 'usr/lib', triplet), join(folder, 'lib'), { recursive: true, verbatimSymlinks: true });
    }
    await cp(join(unpacked, 'usr/bin/coreutils'), join(folder, 'coreutils'));
    const loader = (await readdir(join(folder, 'lib'))).find(name => name.startsWith('ld-linux'));
    const start = `${place}/lib/${loader} --library-path ${place}/lib ${place}/coreutils`;
    for (const name of await readdir(join(unpacked, 'usr/lib/cargo/bin/coreutils'))) {
      await writeFile(join(bin, name), `#!/bin/sh\nexec ${start} '${name}' "$@"\n`, { mode: 0o755 });
    }
  }
}
