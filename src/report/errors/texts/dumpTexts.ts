import * as l10n from '@vscode/l10n';
import { type DumpFormat, maxYamlBytes } from '#core/inspection/keyDump';
import { bytesText, numberText } from '../../messageText';
import { type ErrorTexts, sentences } from './errorText';

/** Returns the texts of errors about a text file with keys. */
export function dumpTexts(): ErrorTexts<'dump'> {
  return {
    'dump.ambiguous': {
      summary: l10n.t('unclear format'),
      sentence: ({ fact }) => {
        const { reason, formats } = describeAmbiguity(fact('reason'), fact('path') ?? l10n.t('The input'));
        const meanings = {
          jsonl: l10n.t('--format jsonl takes the fields "key" and "value" as they are written.'),
          etcdctl: l10n.t('--format etcdctl decodes the fields "key" and "value" from base64.'),
          map: l10n.t('--format map takes the name of each field as a key, as it is written.'),
        };
        return sentences(reason, l10n.t('State its format:'), ...formats.map(format => meanings[format]));
      },
    },
    'dump.invalid': {
      summary: l10n.t('invalid file'),
      sentence: ({ fact }) =>
        sentences(
          l10n.t('{0} was read as {1}.', fact('path') ?? l10n.t('The input'), nameDumpFormat(fact('format'))),
          describeProblem(fact('reason'), fact('line') ?? '1', fact('from') ?? '1'),
        ),
    },
    'dump.partial': {
      summary: l10n.t('incomplete export'),
      sentence: ({ fact }) =>
        sentences(
          describeMissingLines(fact('path') ?? l10n.t('The input'), fact('reason'), fact('count'), fact('needed')),
          l10n.t('Export the keys again. If you have filtered the file on purpose, add --partial.'),
        ),
    },
    'dump.unsupported': {
      summary: l10n.t('not a file of keys'),
      sentence: ({ fact }) => describeOtherFormat(fact('format'), fact('path') ?? l10n.t('The input')),
    },
  };
}

/** Returns the name of a format for the middle of a sentence. */
export function nameDumpFormat(format: string | undefined): string {
  switch (format) {
    case 'jsonl':
      return l10n.t('the JSON Lines of etcdscope');
    case 'etcdctl':
      return l10n.t('the JSON of etcdctl');
    case 'map':
      return l10n.t('a flat map of keys and values');
    case 'yaml':
      return l10n.t('a flat map in YAML');
    default:
      return 'JSON';
  }
}

/** Returns why the format of a file is unclear, and the formats that it can have. */
export function describeAmbiguity(
  reason: string | undefined,
  path: string,
): { readonly reason: string; readonly formats: readonly DumpFormat[] } {
  switch (reason) {
    case 'noValues':
      return {
        reason: l10n.t(
          '{0} is the JSON of etcdctl without any values, as --keys-only prints it. Continue only if all values are really empty.',
          path,
        ),
        formats: ['etcdctl'],
      };
    case 'decoded':
      return {
        reason: l10n.t(
          '{0} has the fields of etcdctl, but its keys do not look like base64. Keys and values must be both decoded, or both unchanged.',
          path,
        ),
        formats: ['jsonl', 'etcdctl'],
      };
    case 'singleObject':
      return {
        reason: l10n.t('{0} has one object with a field "key", which can be one key or a map of several.', path),
        formats: ['jsonl', 'etcdctl', 'map'],
      };
    case 'encodedMap':
      return {
        reason: l10n.t(
          '{0} is a flat map whose keys look like base64. If they are, use the unchanged output of etcdctl get -w json instead.',
          path,
        ),
        formats: ['map'],
      };
    default:
      return {
        reason: l10n.t(
          '{0} has only keys that can be base64, as etcdctl prints them. Keys and values must be both decoded, or both unchanged.',
          path,
        ),
        formats: ['etcdctl', 'jsonl'],
      };
  }
}

/** Returns how the marks of an export show that the file is not whole. */
export function describeMissingLines(path: string, reason: unknown, found: unknown, exported: unknown): string {
  switch (reason) {
    case 'noEnd':
      return l10n.t('{0} has the beginning of an export, but not its end, so keys are missing.', path);
    case 'noBeginning':
      return l10n.t('{0} has the end of an export, but not its beginning, so keys are missing.', path);
    default:
      return l10n.t(
        '{0} has only {1} of the {2} keys that were exported.',
        path,
        numberText(Number(found ?? 0)),
        numberText(Number(exported ?? 0)),
      );
  }
}

function describeProblem(reason: string | undefined, line: string, firstLine: string): string {
  switch (reason) {
    case 'noKey':
      return l10n.t('Line {0} has no key, or an empty key.', line);
    case 'noValue':
      return l10n.t('The key in line {0} has no value. For an empty value, write "".', line);
    case 'duplicateKey':
      return l10n.t('Line {0} repeats the key of line {1}.', line, firstLine);
    case 'duplicateField':
      return l10n.t('The object in line {0} has its key, its value or its lease twice.', line);
    case 'unknownField':
      return l10n.t(
        'The object in line {0} has a field of a different format. To ignore such fields, run etcdscope import with --format jsonl for text, or --format etcdctl for base64.',
        line,
      );
    case 'nested':
      return l10n.t(
        'The value in line {0} is an object or a list, but etcd stores only bytes. Write the value as one string, or give each of its parts a key.',
        line,
      );
    case 'notString':
      return l10n.t('The key or the value in line {0} is not a plain string.', line);
    case 'notBase64':
      return l10n.t('The key or the value of the object in line {0} is not base64.', line);
    case 'lease':
      return l10n.t('The object in line {0} has an invalid lease, or a time to live without a lease.', line);
    case 'mark':
      return l10n.t('In line {0}, the field "exportVersion" or "exportedKeys" is not a number.', line);
    case 'laterVersion':
      return l10n.t(
        'The export in line {0} is from a later version of etcdscope. Update etcdscope. To ignore the fields that this version does not know, run etcdscope import with --format jsonl.',
        line,
      );
    case 'severalMaps':
      return l10n.t('The file must have exactly one map, but something else begins in line {0}.', line);
    default:
      return l10n.t('Line {0} has a syntax error, or the file is cut off there.', line);
  }
}

function describeOtherFormat(format: string | undefined, path: string): string {
  const exportAgain = l10n.t('Export the keys as JSON Lines instead.');
  const dumpAgain = l10n.t('If etcdctl has written it, run etcdctl get again with -w json.');
  switch (format) {
    case 'plan':
      return l10n.t('{0} is a saved plan. Write it with etcdscope apply.', path);
    case 'empty':
      return l10n.t('{0} is empty.', path);
    case 'yamlExport':
      return sentences(
        l10n.t('{0} is a YAML export, which cannot be imported, because its values are decoded for reading.', path),
        exportAgain,
      );
    case 'script':
      return l10n.t(
        '{0} is an exported script, which cannot be imported. Run it with bash, or export JSON Lines.',
        path,
      );
    case 'folder':
      return l10n.t(
        '{0} is a folder, which cannot be imported. For a folder of keys, use etcdscope apply. From a data directory, export the keys first, with etcdscope export --snapshot DIRECTORY.',
        path,
      );
    case 'objects':
      return l10n.t('{0} has manifests of Kubernetes objects, not keys. Apply them with kubectl apply.', path);
    case 'fields':
      return l10n.t('{0} is the output of etcdctl get -w fields. Run etcdctl get again with -w json.', path);
    case 'snapshot':
      return l10n.t(
        '{0} is a snapshot, not a text file of keys. Restore its keys with etcdscope restore --from FILE, or export them first with etcdscope export --snapshot FILE.',
        path,
      );
    case 'packed':
      return l10n.t('{0} is compressed, encrypted or an archive. Unpack it first.', path);
    case 'largeText':
      return sentences(
        l10n.t(
          '{0} is not JSON, and is larger than {1}, which is the limit for YAML. Convert it to JSON, or split it.',
          path,
          bytesText(maxYamlBytes),
        ),
        dumpAgain,
      );
    case 'binary':
      return sentences(l10n.t('{0} is not a text file.', path), dumpAgain);
    default:
      return sentences(
        l10n.t('{0} is not JSON Lines of etcdscope, the JSON of etcdctl, or a flat map in JSON or YAML.', path),
        dumpAgain,
      );
  }
}
