/**
 * Runs in a separate process while a local member works in a temporary folder. However the extension host ends, its end
 * of the pipe closes: then the member must not continue to serve every Secret.
 */
import { removeOwnFolder } from '#core/base/ownFolders';

const [, , folder] = process.argv;

if (folder !== undefined) {
  process.stdin.resume().once('close', () => void removeOwnFolder(folder));
}
