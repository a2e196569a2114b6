/** Finds programs on the PATH of this machine. */

import { constants } from 'node:fs';
import { delimiter, isAbsolute, join } from 'node:path';
import { canAccess } from './regularFile';

/** Returns the folders on the PATH, except relative ones, which depend on the current folder. */
export function foldersOnPath(): readonly string[] {
  return (process.env.PATH ?? '').split(delimiter).filter(isAbsolute);
}

/**
 * Returns the path of the first program that has one of the names and is in one of the folders; undefined if there is
 * none.
 */
export async function findProgram(names: readonly string[], folders: readonly string[]): Promise<string | undefined> {
  for (const path of folders.flatMap(folder => names.map(name => join(folder, name)))) {
    if (await canAccess(path, constants.X_OK)) {
      return path;
    }
  }
  return undefined;
}
