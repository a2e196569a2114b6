/** The private folder of a program, for its sockets and for the script that passes on the questions of ssh. */

import { access, constants, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { createPrivateFile } from '#core/base/regularFile';
import { stateFolder } from '#core/base/stateRecords';

/** Bytes of a path by which a socket can be dialed (unix(4) of macOS; Linux has 107). */
export const maxSocketPath = 103;

export interface ProgramFolder {
  readonly folder: string;
  /** True if a script was to run in it, and no place permits that. */
  readonly forbidsScripts: boolean;
}

/**
 * Creates the folder. Hardened systems mount the temporary folder with `noexec`, so a folder in which a script must run
 * can be in a different place of the user.
 */
export async function createProgramFolder(runsScript: boolean): Promise<ProgramFolder> {
  const isWindows = process.platform === 'win32';
  const usual = await mkdtemp(join(isWindows || suitsSockets(tmpdir()) ? tmpdir() : '/tmp', 'etcdscope-'));
  if (!runsScript || isWindows || (await permitsScripts(usual))) {
    return { folder: usual, forbidsScripts: false };
  }
  for (const parent of [process.env.XDG_RUNTIME_DIR ?? '', stateFolder()].filter(suitsSockets)) {
    const folder = await mkdir(parent, { recursive: true, mode: 0o700 })
      .then(() => mkdtemp(join(parent, 'etcdscope-')))
      .catch(() => undefined);
    if (folder === undefined) {
      continue;
    }
    const isUsable = await permitsScripts(folder);
    await rm(isUsable ? usual : folder, { recursive: true, force: true });
    if (isUsable) {
      return { folder, forbidsScripts: false };
    }
  }
  return { folder: usual, forbidsScripts: true };
}

/** Sockets require a short path, and `ssh -L` one without `:`, `%` or `$`. */
function suitsSockets(parent: string): boolean {
  const isShort = Buffer.byteLength(`${parent}/etcdscope-XXXXXX/questions`) <= maxSocketPath;
  return isShort && isAbsolute(parent) && !/[:%$]/.test(parent);
}

/** On a file system with `noexec`, access(2) denies `X_OK` for any regular file, also to root. */
async function permitsScripts(folder: string): Promise<boolean> {
  const probe = join(folder, 'probe');
  try {
    const file = await createPrivateFile(probe);
    await file.chmod(0o700).finally(() => file.close());
    await access(probe, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
