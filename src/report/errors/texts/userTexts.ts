import * as l10n from '@vscode/l10n';
import type { ErrorFactName } from '#core/base/errors';
import { bytesText } from '../../messageText';
import { notWrittenSentence } from '../../notWrittenSentence';
import { tooLargeSentence, tooManyFilesSentence } from '../../tooLargeSentence';
import { type ErrorTexts, ending, sentences, withoutFullStop } from './errorText';
import { sudoReason } from './tunnelTexts';

/** Returns the texts of errors about the user's own settings, files and edits. */
export function userTexts(): ErrorTexts<'configuration' | 'file' | 'edit' | 'search' | 'cancelled'> {
  return {
    'configuration.invalid': {
      summary: l10n.t('bad settings'),
      sentence: ({ cluster, fact }) => {
        const reason = fact('reason');
        switch (reason) {
          case 'unknownConnection':
            // The format of ids from vscode/backups/snapshotEntry.ts. Documents can stay open after their snapshot
            // file was closed.
            if (/^snapshot-[0-9a-f]{16}$/.test(fact('connectionId') ?? '')) {
              return l10n.t('The snapshot file of this document was closed. Open it again to read the document.');
            }
            return l10n.t("There is no connection '{id}' in the settings. It may have been removed or renamed.", {
              id: fact('connectionId') ?? '',
            });
          case 'laterVersion':
            return l10n.t(
              'Nothing was saved: the connections are from a later version of etcdscope. Update etcdscope.',
            );
          case 'notAList':
            return l10n.t(
              'Nothing was saved: the setting etcdscope.connections is not a list. Open the settings and correct it.',
            );
          case 'mixedSchemes':
            return l10n.t(
              'The endpoints of {cluster} mix http:// and https://. Edit the connection and use one of them for all endpoints.',
              { cluster },
            );
          case 'tlsOverHttp':
            return l10n.t(
              '{cluster} has certificates, but its endpoints begin with http://, so everything would be sent unencrypted. Edit the connection: use https://, or remove the certificates.',
              { cluster },
            );
          default:
            return sentences(
              l10n.t('The settings of {cluster} cannot be used.', { cluster }),
              ending(reason, text => l10n.t('The reason is: {reason}.', { reason: withoutFullStop(text) })),
              l10n.t('Edit the connection and correct it.'),
            );
        }
      },
    },
    'file.noTemporaryFolder': {
      summary: l10n.t('no temporary folder'),
      sentence: ({ fact }) =>
        l10n.t('Could not create a temporary folder in {0} ({1}).', fact('folder') ?? '?', fact('reason') ?? '?'),
    },
    'file.unwritable': {
      summary: l10n.t('file not written'),
      sentence: ({ fact }) =>
        notWrittenSentence(fact('path') ?? l10n.t('A file'), { code: fact('reason') ?? '?', found: fact('found') }),
    },
    'file.unreadable': {
      summary: l10n.t('file cannot be read'),
      sentence: ({ cluster, fact }) => {
        const path = fact('path') ?? l10n.t('A file');
        if (fact('reason') === 'tooLarge' && fact('limit') && fact('file') !== 'protobuf') {
          return tooLargeSentence(path, Number(fact('limit')), fact('file'));
        }
        if (fact('reason') === 'notText') {
          return l10n.t('{path} is not text in UTF-8 or UTF-16. Save it as UTF-8, or choose a different file.', {
            path,
          });
        }
        if (fact('file') === 'encryptionConfiguration') {
          return configurationFile(path, fact('reason'));
        }
        if (fact('file') === 'protobuf') {
          return schemaFile(path, fact);
        }
        if (fact('file') === 'etcdConfiguration') {
          return l10n.t(
            '{path} cannot be read as a manifest or a configuration file of etcd. Choose a different one.',
            { path },
          );
        }
        if (fact('reason') === 'EACCES' && fact('sudo')) {
          return sentences(l10n.t('The current user has no permission to read {0}.', path), sudoReason(fact));
        }
        const edit = ending(fact('connectionId', 'endpoint'), () =>
          l10n.t('Edit {cluster} and choose a different file.', { cluster }),
        );
        switch (fact('reason')) {
          case 'noLog':
            return l10n.t(
              '{path} has no write-ahead log. Choose a copy of the folder member/wal of a data directory. Its files must have their original names, such as 0000000000000000-0000000000000000.wal.',
              { path },
            );
          case 'noAuditLog':
            return l10n.t(
              '{path} has no audit events. Choose the file that --audit-log-path of an API server names, in the format json.',
              { path },
            );
          case 'severalLogs':
            return l10n.t('{path} has the write-ahead logs of several members. Choose the folder of one of them.', {
              path,
            });
          case 'emptyLog':
            return l10n.t(
              'The write-ahead log {path} has no readable entry: its files are empty or corrupted. Copy it again.',
              { path },
            );
          case 'ENOENT':
            return sentences(l10n.t('{path} does not exist on the machine where the extension runs.', { path }), edit);
          case 'EACCES':
          case 'EPERM':
            return l10n.t('The user that runs etcdscope cannot read {path}. Change its permissions, or use a copy.', {
              path,
            });
          case 'tooManyFiles':
            return tooManyFilesSentence(path, Number(fact('limit')));
          case 'tooLarge':
            return sentences(l10n.t('{0} is too large.', path), edit);
          default:
            return sentences(l10n.t('{path} cannot be read.', { path }), edit);
        }
      },
    },
    'edit.invalid': {
      summary: l10n.t('cannot be saved'),
      sentence: ({ key, fact }) =>
        sentences(
          ending(fact('line'), line => l10n.t('{key} was not saved: line {line} is not valid.', { key, line })) ??
            l10n.t('{key} was not saved: the text is not valid.', { key }),
          l10n.t('Correct it and save again; your text is still in the editor.'),
        ),
    },
    'search.badPattern': {
      summary: l10n.t('not a regular expression'),
      sentence: ({ fact }) =>
        sentences(
          l10n.t('The regular expression is not valid.'),
          ending(fact('reason'), reason => l10n.t('The reason is: {reason}.', { reason: withoutFullStop(reason) })),
        ),
    },
    cancelled: { summary: l10n.t('canceled'), sentence: () => l10n.t('Canceled. Nothing was changed.') },
  };
}

function schemaFile(path: string, fact: (name: ErrorFactName<'file.unreadable'>) => string | undefined): string {
  switch (fact('reason')) {
    case 'notProto':
      return (
        ending(fact('line'), line => l10n.t('{path} has an error in line {line}.', { path, line })) ??
        l10n.t('{path} is not a valid .proto file.', { path })
      );
    case 'notDescriptors':
      return l10n.t(
        '{path} is neither a .proto file nor a complete descriptor set. Create one with protoc --include_imports --descriptor_set_out, or with buf build.',
        { path },
      );
    case 'noMessage':
      return l10n.t('{path} does not define the message {message}.', { path, message: fact('message') ?? '' });
    case 'tooLarge':
      return (
        ending(fact('limit'), limit =>
          l10n.t(
            '{path} and its imports are too large: the limit is {limit}. Remove the messages that you do not need.',
            {
              path,
              limit: bytesText(Number(limit)),
            },
          ),
        ) ?? l10n.t('{path} and its imports are too large to be read.', { path })
      );
    case 'ENOENT':
      return l10n.t('{path} does not exist on the machine where the extension runs.', { path });
    default:
      return l10n.t('{path} cannot be read ({reason}).', { path, reason: fact('reason') ?? '' });
  }
}

/** Returns the text for an error code of Node. */
function configurationFile(path: string, reason: string | undefined): string {
  switch (reason) {
    case 'ENOENT':
      return l10n.t('{path} does not exist on the machine where the extension runs.', { path });
    case 'EACCES':
    case 'EPERM':
      return l10n.t('The user that runs etcdscope cannot read {path}. Usually only root can.', { path });
    default:
      return l10n.t('{path} cannot be read ({reason}).', { path, reason: reason ?? '' });
  }
}
