import * as l10n from '@vscode/l10n';
import { shortened } from './messageText';

/**
 * Explains why a file or a folder that the user has chosen was not written.
 * @param error That of Node.js, or the reason of `file.unwritable` as `code`, with its fact `found`.
 */
export function notWrittenSentence(path: string, error: unknown): string {
  const { code = '', found } = error as { readonly code?: string; readonly found?: string };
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
    case 'EFBIG':
      return l10n.t('{name} would be larger than a file on this disk may be. Choose a different disk.', { name });
    case 'otherKind':
      return l10n.t('Nothing was written: {name} is {kind}. Choose a different name, or delete that file first.', {
        name,
        kind: nameKind(found),
      });
    case 'nothingFound':
      return l10n.t('Nothing was found, so {name} stays as it was.', { name });
    case 'incomplete':
      return l10n.t(
        'Nothing was written: this export is incomplete, so it does not replace {name}. To keep it, choose a different name.',
        { name },
      );
    default:
      return l10n.t('{name} cannot be written ({code}).', { name, code });
  }
}

function nameKind(kind: string | undefined): string {
  switch (kind) {
    case 'snapshot':
      return l10n.t('a snapshot');
    case 'database':
      return l10n.t('a database or its log');
    case 'archive':
      return l10n.t('an archive or an encrypted file');
    case 'jsonLines':
      return l10n.t('an export of keys in JSON Lines');
    case 'yaml':
      return l10n.t('an export of keys in YAML');
    case 'plan':
      return l10n.t('a saved plan');
    case 'script':
      return l10n.t('an exported script');
    case 'manifests':
      return l10n.t('an export of manifests');
    case 'objects':
      return l10n.t('a file of Kubernetes objects, and this output has none');
    case 'etcdctlJson':
      return l10n.t('a file of keys in the JSON of etcdctl, and this output is not');
    case 'credentials':
      return l10n.t('a file of certificates, keys or tokens');
    default:
      return l10n.t('a different kind of file');
  }
}

/** Windows also reports a missing permission for the replacement of a file that is open. */
export function withOpenFileHint(sentence: string, code: string | undefined): string {
  return process.platform === 'win32' && code === 'EPERM'
    ? `${sentence} ${l10n.t('If the file is open, close it.')}`
    : sentence;
}
