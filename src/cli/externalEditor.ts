/** Lets the user edit a text in their own editor, as git and kubectl do. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EditedFile } from '#capabilities/capability';
import { readRegularFile } from '#core/base/regularFile';
import { shellWord } from '#core/base/shellQuoting';
import type { Session } from './session';
import { UsageError } from './terminal';

/** Several times the largest value that can be edited. */
const maxTextBytes = 64 * 1024 * 1024;

/**
 * Returns the text after the editor has ended. Until it is discarded, the session knows where it is kept.
 * @throws UsageError if there is no editor, or if it fails.
 */
export async function editInEditor(session: Session, content: Uint8Array, ending: string): Promise<EditedFile> {
  const isWindows = process.platform === 'win32';
  const usual = isWindows ? 'notepad' : 'vi';
  const editor = process.env.VISUAL || process.env.EDITOR || (process.stdin.isTTY ? usual : undefined);
  if (editor === undefined) {
    throw new UsageError('Nothing was changed: there is no terminal for an editor. Set VISUAL or EDITOR.');
  }
  // Only the user can enter the folder, so that the backups and swap files of an editor are private too.
  const folder = await mkdtemp(join(tmpdir(), 'etcdscope-edit-'));
  const path = join(folder, `value.${ending}`);
  const discard = async () => {
    session.editedFile = undefined;
    await rm(folder, { recursive: true, force: true });
  };
  await writeFile(path, content, { mode: 0o600 });
  // The variable is a command of the shell, such as `code --wait`.
  const command = `${editor} ${isWindows ? `"${path}"` : shellWord(path)}`;
  const [code] = await once(spawn(command, { shell: true, stdio: 'inherit' }), 'exit');
  session.editedFile = path;
  const edited = await readRegularFile(path, maxTextBytes);
  if (code === 0) {
    return { content: edited, discard };
  }
  if (Buffer.from(content).equals(edited)) {
    await discard();
  }
  throw new UsageError(`Nothing was changed: the editor has failed (${editor}).`);
}
