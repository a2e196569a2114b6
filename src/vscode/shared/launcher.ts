/**
 * Writes a launcher for the command line at a stable path. The folder of the extension changes with each version, which
 * would break saved commands such as those in `.mcp.json`.
 */
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { replacePrivateFile } from '#core/base/partialFiles';
import { readRegularFile } from '#core/base/regularFile';

const maxBytes = 64 * 1024;

/**
 * Makes the launcher start this version's command line, and returns its path.
 * @param isOnlyRenewed true to write it only if it exists.
 */
export async function writeLauncher(extension: string, storage: string, isOnlyRenewed = false): Promise<string> {
  const path = join(storage, 'etcdscope.mjs');
  const content = `import ${JSON.stringify(pathToFileURL(join(extension, 'dist/etcdscope.mjs')).href)};\n`;
  if (existsSync(path) ? String(await readRegularFile(path, maxBytes)) !== content : !isOnlyRenewed) {
    await mkdir(storage, { recursive: true });
    await replacePrivateFile(path, Buffer.from(content));
  }
  return path;
}
