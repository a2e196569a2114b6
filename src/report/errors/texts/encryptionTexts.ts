import * as l10n from '@vscode/l10n';
import type { ConfigurationProblemCode } from '#core/encryption/configurationError';
import { numberText } from '../../messageText';
import { type ErrorSubject, type ErrorTexts, ending, sentences } from './errorText';

/**
 * Returns the texts of errors about values that are encrypted at rest, and about the configuration for their
 * encryption.
 */
export function encryptionTexts(): ErrorTexts<'encryption'> {
  /** Returns the name and provider of the key, or the plugin for kms. */
  const keyOf = (fact: ErrorSubject['fact']): string => {
    const names = { provider: fact('provider') ?? '', version: fact('version') ?? '', name: fact('keyName') ?? '' };
    if (names.name === '') {
      return l10n.t('its key');
    }
    return names.provider === 'kms'
      ? l10n.t("the plugin '{name}' (kms {version})", names)
      : l10n.t("the key '{name}' ({provider} {version})", names);
  };
  return {
    'encryption.locked': {
      summary: l10n.t('encrypted at rest'),
      sentence: ({ key, fact }) =>
        l10n.t(
          '{key} is encrypted at rest with {name}. To decrypt it, give the EncryptionConfiguration that has this key.',
          { key, name: keyOf(fact) },
        ),
    },
    'encryption.badConfiguration': {
      summary: l10n.t('bad EncryptionConfiguration'),
      sentence: ({ fact }) => {
        const more = Number(fact('problems') ?? 1) - 1;
        return sentences(
          l10n.t('The EncryptionConfiguration cannot be used.'),
          ending(fact('line'), line =>
            l10n.t('Check line {line}, column {column}.', { line, column: fact('column') ?? '1' }),
          ),
          configurationProblemText(fact),
          ending(fact('path'), path => l10n.t('Check {path}.', { path })),
          more === 1 ? l10n.t('There is one more problem.') : undefined,
          more > 1 ? l10n.t('There are {count} more problems.', { count: numberText(more) }) : undefined,
        );
      },
    },
    'encryption.badKeyName': {
      summary: l10n.t('bad key name'),
      sentence: ({ fact }) => {
        if (fact('reason') === 'inUse') {
          return l10n.t('The EncryptionConfiguration already has a key with this name. Choose a different name.');
        }
        if (fact('reason') === 'twice') {
          return l10n.t(
            'The EncryptionConfiguration has two keys with the name {keyName}, so nothing shows which of them an object has. Create a new key with a different name.',
            { keyName: fact('keyName') ?? '' },
          );
        }
        return l10n.t(
          'A key name can have up to 63 letters, digits, dots, dashes and underscores, and must begin with a letter or digit.',
        );
      },
    },
    'encryption.malformed': {
      summary: l10n.t('invalid encrypted value'),
      sentence: ({ fact }) =>
        sentences(
          l10n.t('The value is labeled as encrypted with {key}, but does not have that format.', { key: keyOf(fact) }),
          ending(fact('offset'), offset => l10n.t('The first error is at byte {offset}.', { offset })),
          l10n.t(
            'Check with `kubectl get` whether the API server can read it. If not, restore an earlier revision of the object.',
          ),
        ),
    },
    'encryption.noConfiguration': {
      summary: l10n.t('no EncryptionConfiguration'),
      sentence: ({ fact }) => {
        switch (fact('reason')) {
          case 'wrongToken':
            return l10n.t(
              'The file is neither an EncryptionConfiguration nor the token with which k3s or RKE2 has saved this data. After a rotation, older backups require the older token.',
            );
          case 'notEnabled':
            return l10n.t('The token is right, but k3s or RKE2 has stored no EncryptionConfiguration.');
          case 'notInDocument':
            return l10n.t(
              'The file has no EncryptionConfiguration and no encryption keys of Talos. Choose the file that --encryption-provider-config of the API server names.',
            );
          case 'talosWithoutKeys':
            return l10n.t(
              'This machine configuration of Talos has no encryption keys. Choose that of a control plane node, such as controlplane.yaml, or secrets.yaml.',
            );
          case 'sops':
            return l10n.t(
              'The file is encrypted with SOPS. Decrypt it into a file that only you can read, and choose that file.',
            );
          case 'several':
            return l10n.t(
              'The file has different EncryptionConfigurations or keys, at lines {line} and {otherLine}. Save those that the API servers use in a separate file.',
              { line: fact('line') ?? '', otherLine: fact('otherLine') ?? '' },
            );
          case 'notInArchive':
            return l10n.t(
              'The archive has no EncryptionConfiguration of OpenShift. Choose the file static_kuberesources of the same backup.',
            );
          default:
            return l10n.t('This requires the EncryptionConfiguration itself, not a token.');
        }
      },
    },
    'encryption.unknownProvider': {
      summary: l10n.t('unknown encryption provider'),
      sentence: ({ fact }) =>
        l10n.t('The value is encrypted with {key}, which etcdscope does not support.', { key: keyOf(fact) }),
    },
    'encryption.keyMissing': {
      summary: l10n.t('key not in configuration'),
      sentence: ({ fact }) => {
        const key = keyOf(fact);
        switch (fact('reason')) {
          case 'notInFile':
            return l10n.t('The EncryptionConfiguration has no key with the name {keyName}. Choose a different file.', {
              keyName: fact('keyName') ?? '',
            });
          case 'noConfiguration':
            return l10n.t(
              'The value is encrypted with {key}, and no EncryptionConfiguration was given. Choose the file that the API server uses.',
              { key },
            );
          default:
            return l10n.t(
              'The value is encrypted with {key}, which is not in the EncryptionConfiguration. Choose the file that the API server uses, or an earlier version of it.',
              { key },
            );
        }
      },
    },
    'encryption.decryptionFailed': {
      summary: l10n.t('cannot be decrypted'),
      sentence: ({ fact }) => {
        const key = keyOf(fact);
        const reason = fact('reason');
        return sentences(
          describeDecryptionFailure(key, reason),
          reason === 'badPadding' || reason === 'noObject'
            ? l10n.t('Either this is a different key with the same name, or the value was modified.')
            : l10n.t(
                'Either this is a different key with the same name, or the value was modified or copied from a different etcd key.',
              ),
          Number(fact('tried') ?? 1) > 1
            ? l10n.t('Keys with that name that were tried: {tried}.', { tried: fact('tried') ?? '' })
            : undefined,
        );
      },
    },
    'encryption.kmsRequired': {
      summary: l10n.t('KMS plugin required'),
      sentence: ({ fact }) =>
        sentences(
          l10n.t('Only {key} can decrypt this value.', { key: keyOf(fact) }),
          ending(fact('socket'), socket => l10n.t('It listens on {socket} on a control-plane machine.', { socket })),
          fact('version') === 'v1'
            ? l10n.t('etcdscope does not support KMS v1 plugins.')
            : l10n.t('If this machine can reach its socket, enter it with "Set KMS Plugin…" in "etcd: All Tasks…".'),
        ),
    },
    'encryption.kmsFailed': {
      summary: l10n.t('KMS plugin failed'),
      sentence: subject => kmsFailure(keyOf(subject.fact), subject),
    },
  };
}

function describeDecryptionFailure(key: string, reason: string | undefined): string {
  if (reason === 'badPadding') {
    return l10n.t('The value cannot be decrypted with {key}: its padding is wrong.', { key });
  }
  if (reason === 'noObject') {
    return l10n.t(
      'The value cannot be decrypted with {key}: the result is not in a format that an API server stores.',
      { key },
    );
  }
  return l10n.t('The value cannot be decrypted with {key}: its authentication tag is wrong.', { key });
}

/** Returns the text for a reason from core/etcd/kms or core/encryption. */
function kmsFailure(key: string, { fact }: ErrorSubject): string {
  const socket = fact('socket') ?? '';
  switch (fact('reason')) {
    case 'noSocket':
      return l10n.t('The socket {socket} of {key} does not exist. Start the plugin, or choose a different socket.', {
        socket,
        key,
      });
    case 'notASocket':
      return l10n.t('{socket} is not a socket, so {key} cannot be called there. Choose a different one.', {
        socket,
        key,
      });
    case 'denied':
      return l10n.t('The user that runs etcdscope cannot open {socket}, where {key} listens. Usually only root can.', {
        socket,
        key,
      });
    case 'refused':
      return l10n.t('Nothing listens on {socket}: {key} is not running. Start it.', { socket, key });
    case 'timeout':
      return l10n.t('No answer came from {key} on {socket} in time. Try again, or check its log.', { key, socket });
    case 'notKms':
      return l10n.t(
        'The process that listens on {socket} is not a KMS v2 plugin such as {key}. Choose a different socket.',
        { socket, key },
      );
    case 'answer':
      return (
        ending(fact('status'), status =>
          l10n.t('The call to {key} failed with gRPC status {status}. Check the log of the plugin.', { key, status }),
        ) ?? l10n.t('The call to {key} failed. Check the log of the plugin.', { key })
      );
    case 'badKeyLength':
      return l10n.t('The response of {key} is not a valid key: it has {bytes} bytes.', {
        key,
        bytes: fact('bytes') ?? '0',
      });
    case 'badAnswer':
      return l10n.t('The response of {key} is not valid in KMS v2. An API server would reject it.', { key });
    default:
      return l10n.t('No answer came from {key}. Check that it is running and listens on {socket}.', { key, socket });
  }
}

/**
 * Returns what is wrong at a place of an EncryptionConfiguration, and what is expected there: one sentence for each
 * code. Undefined for an unknown code.
 */
function configurationProblemText(fact: ErrorSubject['fact']): string | undefined {
  const code = fact('reason') ?? '';
  const expected = fact('expected') ?? '';
  const texts: Readonly<Record<ConfigurationProblemCode, string>> = {
    syntax: l10n.t('This is not valid YAML or JSON.'),
    notJson: l10n.t(
      'An API server reads a file that begins with a brace as JSON, and this is not valid JSON. Check for comments, missing double quotes, and a comma after the last item.',
    ),
    badCharacter: l10n.t('This is a control character, or the file is not in UTF-8. An API server refuses both.'),
    leadingTab: l10n.t('The line begins with a tab. Replace it with spaces.'),
    yamlVersion: l10n.t('An API server reads only YAML 1.1. Remove this line.'),
    tooLarge: l10n.t(
      'The file has too many values. Save only its EncryptionConfiguration in a separate file, without the keys that are not in use.',
    ),
    wrongType: l10n.t('The type must be {expected}.', { expected }),
    wrongKind: l10n.t('The kind must be {expected}.', { expected }),
    wrongApiVersion: l10n.t('The apiVersion must be {expected}.', { expected }),
    unknownField: l10n.t('Unknown field.'),
    duplicateField: l10n.t('Duplicate field.'),
    missingField: l10n.t('A field is missing or empty.'),
    emptyList: l10n.t('This list must not be empty.'),
    noProvider: l10n.t('No provider is set. For no encryption, use identity: {}.'),
    severalProviders: l10n.t('Several providers share one list item. Use a separate item for each.'),
    badBase64: l10n.t('The secret is not valid base64.'),
    redactedSecret: l10n.t('The secret was removed from this copy. Choose the original file.'),
    badKeyLength: l10n.t('The key has {bytes} bytes, but must have {expected}.', {
      bytes: fact('bytes') ?? '',
      expected,
    }),
    badKmsVersion: l10n.t('The apiVersion of a plugin must be one of: {expected}.', { expected }),
    badKmsName: l10n.t('The name of a plugin must not contain a colon.'),
    duplicateKmsName: l10n.t('Another plugin already has this name.'),
    badEndpoint: l10n.t('The endpoint of a plugin must be a socket: {expected}.', { expected }),
    badTimeout: l10n.t('The timeout must be a duration above zero, such as {expected}.', { expected }),
    badCacheSize: l10n.t('The cachesize must be a whole number other than zero, and is only valid for v1.'),
    capitalLetters: l10n.t('The name of a resource must be in lowercase.'),
    bareStar: l10n.t('A single * is not valid. Use *. for the core group, or *.* for all resources.'),
    notServed: l10n.t('This resource is not part of the API and cannot be encrypted.'),
    goneGroup: l10n.t('Nothing is stored in this API group. Use events instead.'),
    acrossGroups: l10n.t('A single resource cannot be selected in all groups. Enter it for each group.'),
    duplicateResource: l10n.t('Duplicate resource.'),
    overlappingResources: l10n.t('This includes another resource of the same list.'),
    maskedResource: l10n.t('An earlier entry already includes this resource, so this one has no effect.'),
  };
  return Object.hasOwn(texts, code) ? texts[code as ConfigurationProblemCode] : undefined;
}
