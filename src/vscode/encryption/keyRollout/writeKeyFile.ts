import { rm } from 'node:fs/promises';
import { replacePrivateFile } from '#core/base/partialFiles';
import { createPrivateFile } from '#core/base/regularFile';

/**
 * Creates a file that only its owner can read from the moment it exists. An existing file is not changed: it may
 * contain the only copy of keys that are in use.
 * @returns True if the file was written, false if a file with this name exists.
 * @throws The error of Node.js if the file cannot be written.
 */
export async function writeKeyFile(path: string, text: string): Promise<boolean> {
  try {
    // Empty until the text is complete.
    await (await createPrivateFile(path)).close();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') {
      return false;
    }
    throw error;
  }
  try {
    await replacePrivateFile(path, Buffer.from(text));
  } catch (error) {
    await rm(path, { force: true });
    throw error;
  }
  return true;
}
