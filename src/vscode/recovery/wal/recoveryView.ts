import * as l10n from '@vscode/l10n';
import type { ExistingKeys, LogCopy, SearchedSource } from '../../../capabilities/recovery';
import { keyText } from '../../../core/keyspace/keyText';
import { counted } from '../../../report/foundObjects';
import { andMore, nameText, numberText, shortened, textLanguage } from '../../../report/messageText';
import { againAction, prose, type ReportAction, type ReportFinding, type ReportView } from '../../../report/reportView';
import { dateTimeText } from '../../../report/timeText';

/** What the tab of a cluster shows. */
export interface RecoveryContent {
  readonly name: string;
  /** What the user has searched for; empty for everything. */
  readonly text: string;
  readonly sources: readonly SearchedSource[];
  /** Present if no deleted key matches the text, but others do. */
  readonly existing?: ExistingKeys;
  readonly copy: LogCopy;
  /** How far the log reaches back, as text. */
  readonly reach?: string;
}

export const recoveryActions = {
  show: 'show ',
  openExisting: 'openExisting',
  saveSnapshot: 'saveSnapshot',
  openLog: 'openLog',
  openSnapshot: 'openSnapshot',
} as const;

export function recoveryView(content: RecoveryContent): ReportView {
  const { name, text, sources } = content;
  const answer = answerOf(content);
  return {
    title: l10n.t('Recover Deleted Keys'),
    facts: [
      name,
      text === '' ? l10n.t('all deleted keys') : l10n.t("keys that contain '{text}'", { text: shortened(text) }),
    ],
    verdict: verdictOf(content),
    verdictActions: answer ? [answer] : [],
    sections: [
      {
        title: l10n.t('Where They Were Searched'),
        findings: sources.map((source, index) => findingOf(source, index, answer === undefined)),
      },
      {
        title: l10n.t('Copy the Write-Ahead Log'),
        isFolded: true,
        text: [
          content.reach === undefined
            ? l10n.t('The log has the last 256 MB of writes or more: a day in a small cluster, an hour in a large one.')
            : l10n.t('At the average rate of writes since the member started, a full log reaches back about {time}.', {
                time: content.reach,
              }),
        ],
        items: stepsOf(content.copy).map(prose),
        commands: [content.copy.command],
      },
    ],
    actions: [
      { id: againAction, label: l10n.t('Search Again…') },
      { id: recoveryActions.openSnapshot, label: l10n.t('Open Snapshot File…') },
      { id: recoveryActions.saveSnapshot, label: l10n.t('Save Snapshot…') },
      { id: recoveryActions.openLog, label: l10n.t('Open Write-Ahead Log…') },
    ],
  };
}

/** Returns the button for what the verdict names, unless that is only a doubt or has to be compared first. */
function answerOf({ sources, existing }: RecoveryContent): ReportAction | undefined {
  const best = bestOf(sources.filter(({ relation }) => relation === 'same'));
  if (best && best.kind !== 'snapshot') {
    const label = counted(best.found, l10n.t('Show 1 Deleted Key'), count =>
      l10n.t('Show {count} Deleted Keys', { count: numberText(count) }),
    );
    return { id: `${recoveryActions.show}${sources.indexOf(best)}`, label, isPrimary: true };
  }
  return existing?.count === 1
    ? { id: recoveryActions.openExisting, label: l10n.t('Open Existing Key'), isPrimary: true }
    : undefined;
}

function verdictOf(content: RecoveryContent): ReportView['verdict'] {
  const { sources } = content;
  const number = (value: number) => value.toLocaleString(textLanguage);
  const best = bestOf(sources.filter(({ relation }) => relation === 'same'));
  const doubtful = bestOf(sources.filter(({ relation }) => relation !== 'same'));
  const since =
    sources[0]?.since === undefined ? l10n.t('the last compaction') : dateTimeText(sources[0].since, textLanguage);
  if (best) {
    const detail = {
      history: l10n.t(
        'Show them, select the ones that you need, and restore them. What was deleted before {since} is not among them: for that, copy the write-ahead log.',
        { since },
      ),
      log:
        best.deletedLater > 0
          ? l10n.t(
              'Some were deleted after it was copied, so that later changes are not in it. Copy the log again to get them.',
            )
          : l10n.t('Show them, select the ones that you need, and restore them.'),
      snapshot: l10n.t(
        'Their values are from the time when it was saved. The write-ahead log of a member can have later ones.',
      ),
    }[best.kind];
    const other =
      doubtful && doubtful.found > best.found
        ? l10n.t("'{name}' has {count}, but it may be from a different cluster.", {
            name: shortened(doubtful.name),
            count: number(doubtful.found),
          })
        : undefined;
    return {
      // Whether these are all is not known.
      level: 'information',
      sentence:
        best.found === 1
          ? l10n.t("1 deleted key can be read in '{name}'", { name: shortened(best.name) })
          : l10n.t("{count} deleted keys can be read in '{name}'", {
              count: number(best.found),
              name: shortened(best.name),
            }),
      detail: [detail, ...(other === undefined ? [] : [other])].join(' '),
    };
  }
  if (doubtful) {
    return {
      level: 'warning',
      sentence:
        doubtful.found === 1
          ? l10n.t("'{name}' has 1 key that this cluster does not have", { name: shortened(doubtful.name) })
          : l10n.t("'{name}' has {count} keys that this cluster does not have", {
              name: shortened(doubtful.name),
              count: number(doubtful.found),
            }),
      detail: doubtText(doubtful) ?? '',
    };
  }
  const [file] = sources.filter(({ remnants }) => remnants > 0).toSorted((a, b) => b.remnants - a.remnants);
  if (file) {
    return {
      level: 'information',
      sentence:
        file.remnants === 1
          ? l10n.t("1 deleted key is still in unused parts of '{name}'", { name: shortened(file.name) })
          : l10n.t("{count} deleted keys are still in unused parts of '{name}'", {
              count: number(file.remnants),
              name: shortened(file.name),
            }),
      detail: [
        l10n.t('Show them, and check their values before you restore them: later ones can be missing.'),
        doubtText(file),
      ]
        .filter(text => text !== undefined)
        .join(' '),
    };
  }
  return nothingFound(content, since);
}

/** Returns the verdict if no source has a value. A slip of the finger must not lead to copying a log. */
function nothingFound({ text, sources, existing }: RecoveryContent, since: string): ReportView['verdict'] {
  const earlier = l10n.t(
    'What was deleted before that can be in the write-ahead log of a member. Copy it soon: etcd overwrites the oldest part all the time.',
  );
  const name = shortened(text);
  const withoutValue = Math.max(0, ...sources.map(source => source.withoutValue));
  if (withoutValue > 0) {
    return {
      level: 'warning',
      sentence:
        withoutValue === 1
          ? l10n.t('1 deleted key was found, but not its value')
          : l10n.t('{count} deleted keys were found, but not their values', {
              count: withoutValue.toLocaleString(textLanguage),
            }),
      detail: l10n.t('Open an older snapshot, or the write-ahead log of a member.'),
    };
  }
  if (existing) {
    const { count, isMore, first } = existing;
    const number = count.toLocaleString(textLanguage);
    return {
      level: 'information',
      sentence:
        count === 1
          ? l10n.t("'{key}' exists", { key: shortened(keyText(first)) })
          : isMore
            ? l10n.t("More than {count} existing keys contain '{name}'", { count: number, name })
            : l10n.t("{count} existing keys contain '{name}'", { count: number, name }),
      detail: [l10n.t('No deletion since {since} was found that matches.', { since }), earlier].join(' '),
    };
  }
  if (sources.some(({ isPartial }) => isPartial)) {
    return {
      level: 'warning',
      sentence: l10n.t('No matching deletion was found, but the search is incomplete'),
      detail: l10n.t('The cluster did not confirm that it has sent all deletions. Search again.'),
    };
  }
  const expired = sources.some(source => source.expired > 0)
    ? [l10n.t('Events and other keys that expire are not counted.')]
    : [];
  return text === ''
    ? {
        level: 'information',
        sentence: l10n.t('Nothing that can be restored was deleted since {since}', { since }),
        detail: [...expired, earlier].join(' '),
      }
    : {
        level: 'information',
        sentence: l10n.t("Nothing that was deleted since {since} matches '{name}'", { since, name }),
        detail: [l10n.t('No existing key matches either. Check the spelling.'), ...expired, earlier].join(' '),
      };
}

/** Returns the source with the most keys whose values are the latest ones; undefined if none has any. */
function bestOf(sources: readonly SearchedSource[]): SearchedSource | undefined {
  return sources.filter(({ found }) => found > 0).toSorted((a, b) => b.found - b.outdated - (a.found - a.outdated))[0];
}

/** Returns why a source may not be of this cluster; undefined if it is. Only the user can know which file is the right one. */
function doubtText({ relation }: SearchedSource): string | undefined {
  return {
    same: undefined,
    different: l10n.t(
      'It was saved before this cluster was set up anew, or it is from a different cluster. Check where the file is from before you restore its keys.',
    ),
    unknown: l10n.t(
      'Nothing shows that it is from this cluster. Check where the file is from before you restore its keys.',
    ),
  }[relation];
}

/** Returns true for a snapshot whose last state has all that was found. A comparison shows these keys, and also those that were changed. */
export function isForComparison({ kind, found, deletedLater, remnants }: SearchedSource): boolean {
  return kind === 'snapshot' && remnants === 0 && found === deletedLater;
}

function findingOf(source: SearchedSource, index: number, isPrimary: boolean): ReportFinding {
  const { name, kind, found, outdated, deletedLater, hasDiverged, remnants, withoutValue, expired, since } = source;
  const { firstKeys } = source;
  const doubt = doubtText(source);
  const titles = {
    history: l10n.t('History of the cluster'),
    log: l10n.t('Write-ahead log {name}', { name: nameText(name) }),
    snapshot: l10n.t('Snapshot {name}', { name: nameText(name) }),
  };
  const some = (count: number, one: string, more: (count: string) => string) =>
    count === 0 ? undefined : counted(count, one, () => more(numberText(count)));
  const sentences = [
    found + remnants === 0 ? l10n.t('None of the deleted keys.') : undefined,
    doubt === undefined
      ? some(found, l10n.t('1 deleted key.'), count => l10n.t('{0} deleted keys.', count))
      : some(found, l10n.t('1 key that this cluster does not have.'), count =>
          l10n.t('{0} keys that this cluster does not have.', count),
        ),
    some(
      remnants,
      l10n.t('Unused parts of this file still have a value of 1 deleted key. Later values of it can be missing.'),
      count =>
        l10n.t(
          'Unused parts of this file still have values of {0} deleted keys. Later values of them can be missing.',
          count,
        ),
    ),
    doubt,
    hasDiverged && doubt === undefined
      ? l10n.t('The cluster was restored since then: these can be keys that it never had. Compare them first.')
      : undefined,
    some(outdated, l10n.t('1 key is outdated: a different source here has a later value.'), count =>
      l10n.t('{0} keys are outdated: a different source here has later values.', count),
    ),
    some(deletedLater, l10n.t('1 key was deleted after this file was saved. Its last changes can be missing.'), count =>
      l10n.t('{0} keys were deleted after this file was saved. Their last changes can be missing.', count),
    ),
    some(
      withoutValue,
      l10n.t('It has only the name of 1 other key. Open an older snapshot, then the log again.'),
      count => l10n.t('It has only the names of {0} other keys. Open an older snapshot, then the log again.', count),
    ),
    some(expired, l10n.t('Not counted: 1 Event or other key that expires.'), count =>
      l10n.t('Not counted: {0} Events and other keys that expire.', count),
    ),
    since === undefined ? undefined : l10n.t('It reaches back to {time}.', { time: dateTimeText(since, textLanguage) }),
  ];
  return {
    level:
      found > 0 && (doubt !== undefined || hasDiverged || outdated + deletedLater > 0)
        ? 'warning'
        : found > 0
          ? 'good'
          : 'information',
    title: titles[kind],
    items: [
      ...firstKeys.map(key => [{ code: shortened(key) }]),
      ...andMore(found - firstKeys.length).map(text => [text]),
    ],
    paragraphs: sentences.filter(text => text !== undefined).map(text => ({ text: [text] })),
    commands: [],
    ...(found + remnants + withoutValue > 0 && {
      action: {
        id: `${recoveryActions.show}${index}`,
        label: isForComparison(source) ? l10n.t('Compare With the Cluster…') : l10n.t('Show Deleted Keys'),
        isPrimary,
      },
    }),
  };
}

function stepsOf({ home }: LogCopy): readonly string[] {
  return [
    l10n.t(
      'Save a snapshot now, and open it. For some minutes it still has values that were deleted, until etcd overwrites them. If you have an older backup, open that too.',
    ),
    home === 'other'
      ? l10n.t(
          'Copy the log from the node of any member, with the command below. Replace `DATA_DIRECTORY` with the value of its flag `--data-dir`.',
        )
      : l10n.t('Copy the log from the node of any member, with the command below.'),
    l10n.t('Ignore a message that a file changed while it was read. In PowerShell, run the command in `cmd`.'),
    l10n.t('Open `member.tgz` with **Open Write-Ahead Log…**. Its timeline shows what was deleted, and when.'),
    l10n.t('The copy contains every Secret that was written in that time. Delete it when you no longer need it.'),
  ];
}
