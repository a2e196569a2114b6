import * as l10n from '@vscode/l10n';
import { type ErrorTexts, ending, sentences } from './errorText';

/** Returns the texts of errors about the input of a capability, which a command line or an agent has written. */
export function inputTexts(): ErrorTexts<'input'> {
  return {
    'input.badTime': {
      summary: l10n.t('unknown time'),
      sentence: ({ fact }) => {
        const time = fact('time') ?? l10n.t('this time');
        const oldest = fact('oldest');
        if (fact('reason') === 'malformed') {
          return l10n.t(
            "'{0}' is neither a revision nor a past time. Write 1469, 30m, 02:40 or 2026-12-24T02:40:00Z.",
            time,
          );
        }
        if (fact('reason') === 'reversed') {
          return l10n.t('The span ends before it begins.');
        }
        const newest = fact('newest');
        if (newest !== undefined) {
          return l10n.t(
            'The file ends at {0}, before {1}. Give the time with its date, as in 2026-12-24T02:40:00Z.',
            newest,
            time,
          );
        }
        return oldest === undefined
          ? l10n.t(
              'The revision of {0} is unknown: etcd stores no times, and no key of this cluster shows them. Give a revision.',
              time,
            )
          : l10n.t(
              'The history does not reach back to {0}. It begins at about {1}. For earlier times, read a write-ahead log or a snapshot.',
              time,
              oldest,
            );
      },
    },
    'input.badCondition': {
      summary: l10n.t('not a condition'),
      sentence: ({ fact }) =>
        ({
          path: l10n.t('Write a field as names with dots, without list items such as [0]: spec.containers.image.'),
          combined: l10n.t('Conditions cannot be combined. If this is one value, put it in quotes.'),
          pattern: l10n.t(
            'A condition has one of = != > >= < <= ~ (contains), and no wildcards. Put a literal value in quotes.',
          ),
          unit: l10n.t('Write a size as 1Gi or 500M. Put a literal value in quotes.'),
          order: l10n.t(
            'Only numbers, quantities and times have an order. Write them without quotes: 3, 1Gi, 2026-12-24.',
          ),
        })[fact('reason') ?? ''] ??
        l10n.t('Write a field, one of = != > >= < <= ~ and a value, such as spec.replicas > 3.'),
    },
    'input.cannotWatch': {
      summary: l10n.t('cannot be watched'),
      sentence: ({ fact }) => {
        switch (fact('reason')) {
          case 'file':
            return l10n.t('A file does not change: omit --watch, or name a cluster.');
          case 'past':
            return l10n.t('An earlier revision does not change: omit --at, or use etcdscope watch --since.');
          case 'severalTypes':
            return l10n.t('Only one type can be watched at a time, as in get pods --watch.');
          default:
            return l10n.t(
              'A table can be watched only with the default output and -o wide: for JSON, use etcdscope watch -o jsonl.',
            );
        }
      },
    },
    'input.noEarlierState': {
      summary: l10n.t('nothing to compare with'),
      sentence: () =>
        l10n.t(
          'There is nothing to compare with. Name a snapshot, a write-ahead log or a connection, or give a revision or a time.',
        ),
    },
    'input.badLease': {
      summary: l10n.t('unknown lease'),
      sentence: ({ fact }) => {
        const name = fact('name') ?? '';
        switch (fact('reason')) {
          case 'ambiguous':
            return l10n.t(
              "'{0}' names two leases: {1} if it is hexadecimal, and {2} if it is decimal. Write one of these IDs.",
              name,
              fact('found') ?? '',
              fact('meant') ?? '',
            );
          case 'rounded':
            return l10n.t(
              "No lease has the ID '{0}'. It looks rounded, as jq before 1.7 prints large numbers. Take the ID from etcdscope lease list.",
              name,
            );
          default:
            return l10n.t("No lease has the ID '{0}'. The lease may have expired or been revoked.", name);
        }
      },
    },
    'input.badOption': {
      summary: l10n.t('options that do not fit'),
      sentence: ({ fact }) => {
        const name = fact('name') ?? l10n.t('This option');
        switch (fact('reason')) {
          case 'conflict':
            return l10n.t('{0} cannot be combined with {1}.', name, fact('found') ?? '');
          case 'requires':
            return l10n.t('{0} requires {1}.', name, fact('found') ?? '');
          case 'jsonPath':
            return l10n.t(
              "etcdscope does not support the JSONPath '{0}'. It reads fields, indexes, [*], filters and range, as in .items[*].metadata.name. It does not read '..' or lists of names in brackets.",
              name,
            );
          case 'columns':
            return l10n.t("'{0}' is not a column. Write each one as TITLE:PATH, as in NAME:.metadata.name.", name);
          case 'field':
            return l10n.t(
              "etcdscope does not support the field selector '{0}' for this type. It supports =, == and != with these fields: {1}.",
              name,
              fact('found') ?? '',
            );
          case 'template':
            return l10n.t(
              'A template requires one of the formats jsonpath and custom-columns, and they require a template, as in -o jsonpath={0}. etcdscope does not support Go templates.',
              '{.metadata.name}',
            );
          case 'sortField':
            return l10n.t("None of the objects has the field '{0}', so they cannot be sorted by it.", name);
          case 'sortTarget':
            return l10n.t("Keys cannot be sorted by '{0}'. Choose KEY, VALUE, CREATE, MODIFY or VERSION.", name);
          case 'tooLarge':
            return l10n.t('{0} keeps everything in memory, and there is too much. Select fewer keys or objects.', name);
          default:
            return l10n.t('{0} requires Kubernetes objects, such as pods -n shop.', name);
        }
      },
    },
    'input.notOneObject': {
      summary: l10n.t('not one object'),
      sentence: ({ fact }) => {
        const name = fact('name') ?? '';
        const found = fact('found');
        switch (fact('reason')) {
          case 'type':
            return l10n.t("Kubernetes has no type of objects for '{0}'. Check its spelling, or use the key.", name);
          case 'syntax':
            return l10n.t(
              "'{0}' names no Kubernetes objects. Write a key alone, or a type with an optional name: deploy/web -n shop, svc -A.",
              name,
            );
          case 'namespace':
            return l10n.t(
              "Nothing was changed: '{0}' requires a namespace. Add one with -n. For a key of this spelling, write '{1}'.",
              name,
              fact('escaped') ?? '',
            );
          case 'keyOrObject':
            return l10n.t(
              "Nothing was changed: '{0}' can mean two things. For Kubernetes, write {1}. For a key of this spelling, write '{2}'.",
              name,
              found ?? '',
              fact('escaped') ?? '',
            );
          case 'layout':
            return sentences(
              l10n.t(
                "'{0}' cannot be turned into keys, because their layout is unknown: they do not fit the names in their values, as on kcp.",
                name,
              ),
              ending(found, keys => l10n.t('These keys may be meant: {0}.', keys)),
              l10n.t('To see all keys, list {0} with --recursive.', fact('prefix') ?? ''),
            );
          case 'namespaceLayout':
            return unknownLayoutText();
          case 'clusterScope':
            return l10n.t(
              "Nothing was changed: '{0}' has a namespace, but objects of this type belong to the whole cluster.",
              name,
            );
          case 'directory':
            return l10n.t("'{0}' names all objects of a type. Add the name of one, as in deploy/web.", name);
          case 'keyAndPrefix':
            return l10n.t("Give either '{0}' or a prefix, not both.", name);
          case 'withoutPrefix':
            return l10n.t("'{0}' names all objects of a type. Add the name of one, or --prefix for all.", name);
          case 'selector':
            return l10n.t(
              "A selector chooses among the objects of a type, as in pods -l app=web. '{0}' is no type.",
              name,
            );
          case 'table':
            return l10n.t(
              "The options of a table, such as -o wide, --show-labels and --watch, require a type or an object, such as pods. For the key '{0}', use get without them, or watch.",
              name,
            );
          case 'scope':
            return l10n.t('Give either the name of one namespace, or -A for all.');
          case 'prefix':
            return l10n.t("Nothing was changed: '{0}' names one object, which is no prefix.", name);
          default:
            return found
              ? l10n.t('This name is ambiguous. Use one of these keys: {0}', found)
              : l10n.t("No Kubernetes object is named '{0}'. Check its spelling and its type, as in deploy/web.", name);
        }
      },
    },
    'input.noDiagnostics': {
      summary: l10n.t('nothing to diagnose'),
      sentence: ({ fact }) =>
        `${l10n.t('There is nothing to diagnose: no log, settings, certificate or data directory of etcd was found.')} ${fact('reasons') ?? ''}`.trim(),
    },
    'input.severalRegistries': {
      summary: l10n.t('several Kubernetes clusters'),
      sentence: () =>
        l10n.t('Several API servers have a namespace of this name. Also give the prefix of one, such as /registry/.'),
    },
    'input.wrongSource': {
      summary: l10n.t('wrong kind of source'),
      sentence: ({ fact }) => {
        const name = fact('name') ?? '';
        switch (fact('needs')) {
          case 'cluster':
            return l10n.t("This requires a cluster, but '{0}' is a file.", name);
          case 'snapshot':
            return l10n.t("This requires a snapshot file, which '{0}' is not.", name);
          default:
            return l10n.t("This requires a snapshot or a write-ahead log, but '{0}' is a cluster.", name);
        }
      },
    },
  };
}

export function unknownLayoutText(): string {
  return l10n.t(
    'A namespace cannot be selected here, because the layout of the keys is unknown: they do not fit the names in their values, as on kcp. Give a key or a prefix instead.',
  );
}
