import * as l10n from '@vscode/l10n';
import { markerName } from '#core/folders/ownFiles';
import type { ErrorTexts } from './errorText';

/** Returns the texts of errors about a folder of keys, and about the file with its environments and rules. */
export function folderTexts(): ErrorTexts<'folder' | 'project'> {
  return {
    'folder.invalid': {
      summary: l10n.t('wrong folder'),
      sentence: ({ fact }) =>
        describeFolder(fact('reason'), {
          path: fact('path') ?? l10n.t('The folder'),
          prefix: fact('prefix') ?? '',
          found: fact('found') ?? '',
        }),
    },
    'folder.uncommitted': {
      summary: l10n.t('files not committed'),
      sentence: ({ fact }) => {
        const words = [fact('path') ?? '?', fact('count') ?? '?', fact('names') ?? ''];
        return fact('reason') === 'noCommit'
          ? l10n.t(
              'No file was changed: files in {0} would be overwritten or removed ({1}), and git shows no commit of them: {2}. Commit them first, or export to a new folder.',
              ...words,
            )
          : l10n.t(
              'No file was changed: files in {0} would be overwritten or removed ({1}), and git has not committed them as they are: {2}. Commit or delete them first.',
              ...words,
            );
      },
    },
    'project.invalid': {
      summary: l10n.t('invalid rules'),
      sentence: ({ fact }) =>
        describeProject(fact('reason'), {
          path: fact('path') ?? l10n.t('The file'),
          place: fact('field', 'line') ?? '',
          names: fact('names') ?? '',
        }),
    },
  };
}

function describeFolder(
  reason: string | undefined,
  { path, prefix, found }: Readonly<Record<'path' | 'prefix' | 'found', string>>,
): string {
  switch (reason) {
    case 'noMarker':
      return l10n.t(
        '{0} is not a folder of keys: it has no {1}. Name the folder that export --to-folder has written.',
        path,
        markerName,
      );
    case 'otherFiles':
      return l10n.t(
        'No file was changed: {0} has files that are not from an export. Choose a new or an empty folder.',
        path,
      );
    case 'otherPrefix':
      return l10n.t(
        "No file was changed: {0} has the keys of '{1}', and not of '{2}'. Choose a different folder.",
        path,
        found,
        prefix,
      );
    case 'openPrefix':
      return l10n.t(
        "The prefix '{0}' also covers the keys that only begin like it. For a folder, end it with its delimiter: '{0}/'.",
        prefix,
      );
    case 'kubernetes':
      return l10n.t(
        "{0} covers Kubernetes' own keys, which a folder has only for reading. To keep objects in git, use etcdscope manifests and kubectl apply.",
        path,
      );
    case 'link':
      return l10n.t(
        '{0} is a link or a special file, which etcdscope does not follow. Replace it with a file, or remove it.',
        path,
      );
    case 'nested':
      return l10n.t('{0} is a folder of keys itself. Name that folder, or move it out of the one around it.', path);
    case 'sameKey':
      return l10n.t('{0} and {1} stand for the same key. Remove one of them.', path, found);
    case 'unknownName':
      return l10n.t(
        '{0} has a shortened name that {1} does not list, so its key is unknown. Restore both from git, or remove the file.',
        path,
        markerName,
      );
    case 'tooLarge':
      return l10n.t('The files of {0} have more than {1}. Split the prefix into several folders.', path, found);
    case 'newer':
      return laterVersionText(path);
    default:
      return l10n.t('{0} is damaged. Restore it from git.', path);
  }
}

function describeProject(
  reason: string | undefined,
  { path, place, names }: Readonly<Record<'path' | 'place' | 'names', string>>,
): string {
  switch (reason) {
    case 'newer':
      return laterVersionText(path);
    case 'syntax':
      return l10n.t('{0} is not valid JSON in line {1}.', path, place);
    case 'unknownField':
      return l10n.t("{0} has the unknown field '{1}'. These are possible there: {2}.", path, place, names);
    case 'incomplete':
      return l10n.t("In {0}, '{1}' requires a connection and a prefix.", path, place);
    default:
      return place === ''
        ? l10n.t('{0} must be a JSON object.', path)
        : l10n.t(
            "In {0}, '{1}' has a value of the wrong kind. VS Code shows what is expected when you open the file.",
            path,
            place,
          );
  }
}

function laterVersionText(path: string): string {
  return l10n.t('{0} is from a later version of etcdscope. Update etcdscope.', path);
}
