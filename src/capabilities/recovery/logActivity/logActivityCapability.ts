import * as l10n from '@vscode/l10n';
import { equalBytes } from '../../../core/base/bytes';
import { delimitersFrom } from '../../../core/keyspace/delimiters';
import { isIncompleteAt } from '../../../core/keyspace/keyspaceReader';
import { shellWord } from '../../../report/etcdctlCommand';
import { nameText, numberText } from '../../../report/messageText';
import type { ReportSection, ReportView } from '../../../report/reportView';
import { revisionText } from '../../../report/revisionText';
import { jsonText } from '../../../report/writers/dataFormats';
import { beforeThisSections, filesOf } from '../../backups/rebuild/earlierMoment';
import { type Capability, inputOf } from '../../capability';
import { keyWord } from '../../commandText';
import { utcSpanText } from '../../history/timeSpanTexts';
import type { FileSource } from '../../source';
import { isOfKine } from '../../sourceFacts';
import { deletionRequest } from './deletionRequest';
import { type LostKey, readLogActivity } from './logActivity';
import {
  contentsOf,
  deletedNamespaces,
  firstSelection,
  groupsOf,
  type LogActivityContent,
  logActivityView,
  maxGroups,
  revisionBefore,
} from './logActivityView';
import { fileProblemsOf, unconfirmedText } from './logProblems';

export const logActivityCapability: Capability<'file', object, LogActivityContent> = {
  title: l10n.t('Show Timeline'),
  description: l10n.t('Shows what was deleted in a write-ahead log or a snapshot, when, and the revision before it.'),
  needs: 'file',
  effect: 'reads',
  input: inputOf({}),
  run: async (source, _input, { signal }) => {
    const { name, delimiter = '/' } = source.configuration;
    const { file } = source;
    const timeline = await readLogActivity(file, { delimiters: delimitersFrom(delimiter), signal });
    const log = source.kind === 'wal' ? source.file : undefined;
    const text = log && unconfirmedText(log);
    const hasDeletion = log?.report.unconfirmed?.newest.isDeletion === true;
    const namespaces = deletedNamespaces(timeline.lost).slice(0, maxNamespaces);
    const requests = await Promise.all(namespaces.map(({ key }) => deletionRequest(file, key, { signal })));
    return {
      requests: requests.filter(request => request !== undefined),
      name,
      timeline,
      selected: firstSelection(timeline),
      isPartial: log !== undefined && (isIncompleteAt(log, 0n) || fileProblemsOf(log).length > 0),
      ...(text !== undefined && { unconfirmed: { text, hasDeletion } }),
      limits: limitsOf(file),
      files: isOfKine(source) ? undefined : filesOf(source.configuration),
    };
  },
  report: wholeLogActivity,
  formats: [{ ending: 'json', description: l10n.t('all periods and deleted keys'), write: jsonText }],
};

/** The maximum number of namespaces for which the report lists commands. */
const maxNamespaces = 3;

/**
 * Returns the report for a terminal or an agent. Unlike the tab, it has no selected time: it lists all deletions, each with the revision
 * before it.
 */
function wholeLogActivity(content: LogActivityContent): ReportView {
  const { lost, known } = content.timeline;
  const view = logActivityView(content);
  const groups = groupsOf(lost);
  const requestOf = (keys: readonly LostKey[]) =>
    content.requests?.find(request => keys.some(({ key }) => equalBytes(key, request.key)));
  const rows = groups.slice(0, maxGroups).map(({ name, keys }) => {
    const sorted = keys.toSorted((a, b) => Number(a.revision - b.revision));
    const [first = 1n, last = 1n] = [sorted[0]?.revision, sorted.at(-1)?.revision];
    const [from, to] = [known.findLast(each => each.revision < first), known.find(each => each.revision >= last)];
    return [
      [{ code: name }],
      [numberText(keys.length)],
      [revisionText(revisionBefore(keys, content.requests), sorted[0]?.isEstimate ?? false)],
      [utcSpanText(from && to && { from: from.time, to: to.time })],
      [contentsOf(keys)],
    ];
  });
  const deleted: ReportSection = {
    title: l10n.t('Deleted, and Missing at the End'),
    text:
      groups.length > rows.length
        ? [
            l10n.t('The largest {shown} of {count}:', {
              shown: numberText(rows.length),
              count: numberText(groups.length),
            }),
          ]
        : [],
    table: {
      head: [
        l10n.t('Namespace or directory'),
        l10n.t('Keys'),
        l10n.t('Revision before'),
        l10n.t('Time'),
        l10n.t('What'),
      ].map(title => [title]),
      rows,
      numbers: [1, 2],
    },
  };
  const namespaces = groups.flatMap(({ keys }) => (keys.some(({ isNamespace }) => isNamespace) ? [keys] : []));
  const commands = namespaces.slice(0, maxNamespaces).flatMap(keys => {
    const { key, namespace = '' } = keys.find(({ isNamespace }) => isNamespace) as LostKey;
    return [
      `etcdscope manifests --namespace=${shellWord(namespace)} --at=${revisionBefore(keys, content.requests)} --include-secrets SOURCE`,
      `etcdscope restore ${keyWord(key)} --from=FILE CLUSTER`,
    ];
  });
  const advice = l10n.t(
    'The first command prints the objects for kubectl apply, the second one writes them directly to etcd. SOURCE is --wal or --snapshot as for this report, FILE is each of these files, and CLUSTER is --endpoints or --connection.',
  );
  const requested = namespaces.flatMap(keys => {
    const { time } = requestOf(keys) ?? {};
    return time === undefined
      ? []
      : [
          l10n.t(
            "The deletion of '{0}' was requested at {1}.",
            nameText(keys[0]?.namespace ?? ''),
            utcSpanText({ from: time, to: time }),
          ),
        ];
  });
  const moments = groups
    .toSorted((a, b) => Number(namespaces.includes(b.keys)) - Number(namespaces.includes(a.keys)))
    .slice(0, maxNamespaces)
    .map(({ name, keys }) => ({
      name: l10n.t('The deletions in {0}', name),
      revision: revisionBefore(keys, content.requests),
    }));
  const who = requested.length > 0 ? [l10n.t('Only the audit log of the API server records by whom.')] : [];
  return {
    ...view,
    verdict: { ...view.verdict, detail: [...requested, ...who, view.verdict.detail].join(' ') },
    facts: [...view.facts, l10n.t('time zone {0}', Intl.DateTimeFormat().resolvedOptions().timeZone)],
    // The first two sections, the chart and the deletions of the selected time, are useful only in the tab.
    sections: [
      ...(rows.length > 0 ? [deleted] : []),
      ...(commands.length > 0 ? [{ title: l10n.t('To Restore a Namespace'), text: [advice], commands }] : []),
      ...beforeThisSections({}, content.files ?? [], content.files ? moments : []),
      ...view.sections.slice(2),
    ],
    actions: [],
  };
}

/** Returns what the file cannot show, which the user needs to know if a key seems to be missing. */
function limitsOf(file: FileSource['file']): readonly string[] {
  const first = revisionText(file.compactRevision, file.hasEstimates(file.compactRevision));
  return [
    ...('report' in file ? fileProblemsOf(file) : []),
    ...(file.compactRevision > 1n ? [l10n.t('Everything from before revision {0}.', first)] : []),
    ...('report' in file && file.isIncomplete
      ? [
          l10n.t(
            'Keys that were last written before the log begins, unless the log names them. To add them, open an older snapshot or the log of another member, then open this log again.',
          ),
        ]
      : file.completeSince > 0n
        ? [
            l10n.t(
              'Before revision {0}: keys that expired or were deleted together with others.',
              numberText(file.completeSince),
            ),
          ]
        : []),
    ...('report' in file && file.report.likely > 0
      ? [l10n.t('The exact revisions of {0} changes: they are estimates.', numberText(file.report.likely))]
      : []),
  ];
}
