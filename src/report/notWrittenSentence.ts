import * as l10n from '@vscode/l10n';
import { shortened } from './messageText';

/** Explains why a file or a folder that the user has chosen was not written, from the error of Node.js. */
export function notWrittenSentence(path: string, error: unknown): string {
  const { code = '' } = error as NodeJS.ErrnoException;
  const name = shortened(path);
  switch (code) {
    case 'EACCES':
    case 'EPERM':
    case 'EROFS':
      return withOpenFileHint(
        l10n.t('The current user has no permission to write {name}. Choose a different folder.', { name }),
        code,
      );
    case 'ENOENT':
      return l10n.t(
        '{name} cannot be written, because its folder does not exist. Create the folder, or choose a different one.',
        { name },
      );
    case 'ENOSPC':
    case 'EDQUOT':
      return l10n.t('Not enough disk space to write {name}. Free some space, or choose a different disk.', { name });
    case 'EEXIST':
      return l10n.t('{name} already exists. Choose a different name.', { name });
    case 'EFTYPE':
      return l10n.t('{name} is a link, a device or a folder, and was not replaced. Choose a different name.', { name });
    case 'ETXTBSY':
      return l10n.t('Nothing was written: the command itself uses {name}. Choose a different name.', { name });
    default:
      return l10n.t('{name} cannot be written ({code}).', { name, code });
  }
}

/** Windows also reports a missing permission for the replacement of a file that is open. */
export function withOpenFileHint(sentence: string, code: string | undefined): string {
  return process.platform === 'win32' && code === 'EPERM'
    ? `${sentence} ${l10n.t('If the file is open, close it.')}`
    : sentence;
}
