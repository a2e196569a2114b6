/** The account of a rebuilt snapshot: what is certain, what is not, and what to do next. */

import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import { groupBy, presentItems } from '#core/base/collections';
import { shellWord } from '#core/base/shellQuoting';
import { isShortLived } from '#core/kubernetes/registryObjects';
import { describeRegistryKey, resourceNameOf } from '#core/kubernetes/registryPath';
import type { DatabaseAccount, KeyList, LostEnd, RebuildAccount } from '#core/rebuild/rebuildAccount';
import type { RevisionRange } from '#core/snapshot/revisionRanges';
import type { WalFileState } from '#core/snapshot/snapshotDescription';
import type { PlainButton } from '#report/buttons';
import { keyItems, maxNamed } from '#report/foundObjects';
import { frontEnd } from '#report/frontEnd';
import { quoted } from '#report/keyInput';
import {
  experimentalText,
  firstNames,
  keysText,
  nameText,
  numberText,
  numberTexts,
  shortened,
} from '#report/messageText';
import {
  exportAction,
  offeredActions,
  type Prose,
  paragraph,
  type ReportFinding,
  type ReportSection,
  type ReportView,
} from '#report/reportView';
import { goodIfSeen, type Level } from '#report/verdict';
import { utcTimeText } from '../../timeSpanTexts';
import { digestText } from '../digestText';

export interface Rebuilt extends RebuildAccount {
  /** Absent if nothing was written. */
  readonly path: string | undefined;
  /** Their names, by the numbers that the account uses. */
  readonly sources: readonly string[];
  readonly isCertain: boolean;
  /** Why a backup among them is not usable as it is, as sentences. */
  readonly faults?: readonly string[];
  /** The last revision of a store, if its later parts were not read. */
  readonly unreadUpTo?: number | undefined;
  /**
   * If a time was asked for: when the revision is last known to have been the current one, in milliseconds since 1970.
   */
  readonly knownAt?: number | undefined;
}

export type RebuildButton = PlainButton<'write' | 'plan' | 'add' | 'remove' | 'moment' | 'smaller' | 'include'>;

export function rebuildView(rebuilt: Rebuilt): ReportView<RebuildButton> {
  const { path, revision, digest, sources, knownAt, members } = rebuilt;
  const { unmatched } = rebuilt.keys;
  const notices = [
    knownAt !== undefined &&
      l10n.t(
        'etcd stores no times. This is the last revision that is known to be before the given time: it is from {0}. Writes in between are discarded too. To be exact, find the revision with etcdscope changes.',
        utcTimeText(knownAt),
      ),
    revision === rebuilt.lastRevision &&
      countMembers(rebuilt) < members.length &&
      l10n.t(
        'The cluster had {0} members. One that is not among the sources can have later writes.',
        numberText(members.length),
      ),
    rebuilt.unreadUpTo !== undefined &&
      l10n.t(
        'The backups continue to revision {0}. A restore also discards those writes, which are not listed here.',
        numberText(rebuilt.unreadUpTo),
      ),
    rebuilt.raisedRevision !== undefined &&
      l10n.t('A cluster that is restored from it starts at revision {0}.', numberText(rebuilt.raisedRevision)),
    unmatched.length > 0 &&
      l10n.t('Nothing was left out for {0}: no key has this prefix.', firstNames(unmatched, maxNamed, quoted)),
  ].filter(notice => notice !== false);
  const findings = [...keyFindings(rebuilt), ...otherFindings(rebuilt)].filter(finding => finding !== false);
  const sections: readonly (ReportSection<RebuildButton> | false)[] = [
    findings.length > 0 && { title: l10n.t('What Is Not Certain'), findings },
    revision < rebuilt.lastRevision && discardedSection(rebuilt),
    { title: l10n.t('What It Has'), items: contentTexts(rebuilt).map(text => [text]) },
    { title: l10n.t('What Was Read and Checked'), items: sourceTexts(rebuilt) },
    path !== undefined &&
      rebuilt.raisedRevision === undefined && {
        title: l10n.t('Next'),
        text: [
          l10n.t(
            'The plan lists the commands that restore a cluster from this file. Keep the sources until everything works again.',
          ),
        ],
        commands: [`etcdscope snapshot restore-plan ${shellWord(path)} --system SYSTEM`],
      },
  ];
  return {
    title: l10n.t('Rebuild Snapshot'),
    facts: presentItems([
      path ?? basename(sources[0] ?? ''),
      experimentalText(),
      l10n.t('revision {0}', numberText(revision)),
      digest ? digestText(digest) : undefined,
    ]),
    ...(notices.length > 0 && { notice: [notices.join(' ')] }),
    verdict: decideVerdict(rebuilt, findings),
    verdictActions: [
      path === undefined
        ? { id: 'write', label: l10n.t('Write Snapshot…'), isPrimary: true }
        : { id: 'plan', label: l10n.t('Plan a Restore…'), isPrimary: true },
    ],
    sections: sections.filter(section => section !== false),
    actions: [
      { id: 'add', label: l10n.t('Add Source…') },
      ...offeredActions([sources.length > 1, 'remove', l10n.t('Remove Source…')]),
      { id: 'moment', label: l10n.t('Choose Moment…') },
      { id: 'smaller', label: l10n.t('Make Smaller…') },
      { id: exportAction, label: l10n.t('Export…') },
    ],
  };
}

/** A backup beside the log of a member is not a second member. */
function countMembers({ log }: Rebuilt): number {
  return 1 + (log ? log.others.used.length + log.others.unused.length : 0);
}

/** The headline is the worst finding. */
function decideVerdict(
  { path, keys, revision, isCertain }: Rebuilt,
  findings: readonly ReportFinding<RebuildButton>[],
): ReportView['verdict'] {
  const names = { ...numberTexts({ revision, certain: keys.certain }), keys: keysText(keys.total) };
  const state =
    path === undefined
      ? l10n.t('Nothing was written yet.')
      : l10n.t('The snapshot was written, read again and checked.');
  if (keys.total === 0 && revision <= 1n) {
    return {
      level: 'bad',
      sentence: l10n.t('The sources have no keys: they are of a new, empty cluster'),
      detail: `${state} ${l10n.t('Do not restore it. Use the other members, an older data directory or a backup.')}`,
    };
  }
  const worst = findings.find(({ level }) => level === 'bad') ?? findings[0];
  return goodIfSeen(
    isCertain,
    {
      sentence: l10n.t('{keys} at revision {revision}, all certain', names),
      detail:
        keys.unchecked > 0
          ? `${state} ${l10n.t('No checksum covers the values of {0}.', keysText(keys.unchecked))}`
          : state,
    },
    {
      level: worst?.level === 'bad' ? 'bad' : 'warning',
      sentence: worst?.title ?? '',
      detail: `${state} ${l10n.t('It has {keys} at revision {revision}. Certain: {certain}.', names)}`,
    },
  );
}

function finding(level: Level, title: string, text: string, list?: KeyList): ReportFinding {
  const texts = [text, ...(list ? resourcesText(list) : [])];
  return {
    level,
    title,
    items: list ? keyItems({ ...list, keys: importantFirst(list), resource: '' }) : [],
    paragraphs: texts.map(each => paragraph(each)),
    commands: [],
  };
}

/** Nobody misses Events and Leases. */
function importantFirst({ keys }: KeyList): readonly Uint8Array[] {
  const lasting = keys.filter(key => !isShortLived(key, undefined));
  return lasting.length >= maxNamed ? lasting : [...new Set([...lasting, ...keys])];
}

/** Returns true if objects of Kubernetes are among the listed keys. */
function hasObjects({ keys }: KeyList): boolean {
  return keys.some(key => describeRegistryKey(key, undefined) !== undefined);
}

function resourcesText({ keys, count }: KeyList): readonly string[] {
  const named = count > maxNamed && count === keys.length ? keys : [];
  const objects = named.flatMap(key => describeRegistryKey(key, undefined) ?? []);
  const sorted = [...groupBy(objects, resourceNameOf)].sort(([, a], [, b]) => b.length - a.length);
  // `paragraph` takes these two characters for markup.
  const names = firstNames(
    sorted,
    maxNamed,
    ([resource, own]) => `${nameText(resource).replaceAll(/[`*]/g, '?')} ${numberText(own.length)}`,
  );
  return sorted.length > 0 ? [l10n.t('Objects: {0}.', names)] : [];
}

function rangesText(ranges: readonly RevisionRange[]): string {
  return firstNames(ranges, maxNamed, ({ from, to }) =>
    from === to ? numberText(from) : `${numberText(from)}–${numberText(to)}`,
  );
}

function keyFindings({ keys, lostRevisions }: Rebuilt): readonly (ReportFinding<RebuildButton> | false)[] {
  const { outdated, estimated, suspect, withheld, included, lost } = keys;
  const about = (list: KeyList, level: Level, title: (keys: string) => string, text: string) =>
    list.count > 0 && finding(level, title(keysText(list.count)), text, list);
  const left = about(
    withheld,
    'bad',
    count => l10n.t('Left out because they may have been deleted: {0}', count),
    presentItems([
      l10n.t('Only an older source or an unreferenced page has them, and what happened to them later is unreadable.'),
      hasObjects(withheld) && l10n.t('A revoked role binding can be among them.'),
      frontEnd.isTerminal && l10n.t('To get them back, add `--include PREFIX`.'),
    ]).join(' '),
  );
  return [
    keys.total === 0 &&
      finding(
        'bad',
        l10n.t('The result has no keys'),
        l10n.t('A cluster that is restored from it is empty. Check the sources and the options.'),
      ),
    left && { ...left, action: { id: 'include', label: l10n.t('Include…') } },
    lostRevisions.length > 0 &&
      finding(
        'bad',
        l10n.t('Keys can be lost: no source has the revisions {0}', rangesText(lostRevisions)),
        l10n.t(
          'A key that was last written in them is missing or has an earlier value, and its name is lost with it. Add a backup, or the data directory of a different member.',
        ),
      ),
    about(
      lost,
      'bad',
      count => l10n.t('Missing, although the log may have written them: {0}', count),
      l10n.t('It is unknown whether etcd carried out these requests.'),
    ),
    about(
      suspect,
      'bad',
      count => l10n.t('The values may be corrupted: {0}', count),
      presentItems([
        l10n.t(
          'They have a page of zeros, differ from another copy, or are from a file that fails its own check. Check them in the result.',
        ),
        frontEnd.isTerminal && l10n.t('To leave one out, add `--without KEY`.'),
      ]).join(' '),
    ),
    about(
      outdated,
      'warning',
      count => l10n.t('May be outdated: {0}', count),
      l10n.t(
        'They can have been changed or deleted in the unreadable revisions. The snapshot has their last readable values.',
      ),
    ),
    about(
      included,
      'warning',
      count => l10n.t('Included although they may have been deleted: {0}', count),
      hasObjects(included)
        ? l10n.t('Check them after the restore, above all role bindings and Secrets.')
        : l10n.t('Check them after the restore.'),
    ),
    about(
      estimated,
      'warning',
      count => l10n.t('Replayed from the log without proof: {0}', count),
      l10n.t('etcd may have refused these writes, or given them different revisions and versions.'),
    ),
  ];
}

function otherFindings(rebuilt: Rebuilt): readonly (ReportFinding | false)[] {
  const { log, revision, usersFrom, usersWithoutPassword, assumedLeases, disputed, contradiction, sources } = rebuilt;
  const unrelated = rebuilt.databases.flatMap(({ isUnrelated, source }) =>
    isUnrelated ? (sources[source] ?? []) : [],
  );
  return [
    ...(rebuilt.faults ?? []).map(text => finding('bad', l10n.t('The backup is not usable as it is'), text)),
    log?.isOfRemovedMember === true &&
      finding(
        'bad',
        l10n.t('This member was removed from its cluster, which has continued without it'),
        l10n.t(
          'Everything that was written since is missing. Add the data directory of a member that stayed, or a newer backup.',
        ),
      ),
    log?.origin !== undefined &&
      finding(
        'warning',
        l10n.t('The cluster is assumed to have been restored from {0}', nameText(sources[log.origin] ?? '')),
        l10n.t(
          'The log begins with a restore, and does not say from which snapshot. With a different one, the keys are wrong. Revisions can be lower than they were if the restore raised them.',
        ),
      ),
    log?.missingEntries !== undefined &&
      finding(
        'bad',
        l10n.t('The writes after revision {0} are missing: the log does not continue from there', numberText(revision)),
        l10n.t(
          'No source has the Raft entries {0} in a usable form, so the later ones were not applied. Add a newer backup, or the data directory of a different member. These keys were written later; read their values with `etcdscope get KEY --wal`.',
          rangesText([log.missingEntries]),
        ),
        log.unapplied,
      ),
    revision === rebuilt.lastRevision &&
      log?.missingEntries !== undefined &&
      rebuilt.discardedUserChanges > 0 &&
      userChangesFinding(rebuilt.discardedUserChanges),
    usersFrom === 'lost' &&
      finding(
        'bad',
        l10n.t('Users and roles are unreadable, so authentication is off'),
        l10n.t('If the cluster used authentication, add any backup, or set it up again before clients connect.'),
      ),
    rebuilt.unprovenAfter !== undefined &&
      finding(
        'warning',
        l10n.t('Nothing confirms the writes after revision {0}', numberText(rebuilt.unprovenAfter)),
        l10n.t(
          'The log does not show whether etcd carried out a request there, or clients have seen different revisions. Later writes can be missing or wrong. Add a newer backup, or the data directory of a different member.',
        ),
      ),
    rebuilt.lostEnd !== undefined &&
      finding(
        'warning',
        l10n.t('Writes after revision {0} can be lost', numberText(revision)),
        lostEndText(rebuilt.lostEnd),
      ),
    (log?.uncommitted.requests ?? 0) > 0 &&
      !log?.isRestUnacknowledged &&
      finding(
        'warning',
        l10n.t('Writes that may not have been committed are left out'),
        l10n.t('The log of a different member can confirm them.'),
        log?.uncommitted,
      ),
    contradiction !== undefined &&
      finding(
        'warning',
        l10n.t('A database and its log disagree at revision {0}', numberText(contradiction)),
        l10n.t('One of them is corrupted, or was copied while etcd was running. Compare the result with a backup.'),
      ),
    disputed.count > 0 &&
      finding(
        'warning',
        l10n.t('Different in two files: {0}', keysText(disputed.count)),
        l10n.t(
          'Of two values, the one with a checksum was taken. Their versions and leases can be those of either file. The disk may have changed others too.',
        ),
        disputed,
      ),
    rebuilt.areUsersDisputed &&
      finding('warning', l10n.t('The sources have different users or roles'), l10n.t('Check them after the restore.')),
    unrelated.length > 0 &&
      finding(
        'warning',
        l10n.t('Nothing shows that {0} is of the same cluster', firstNames(unrelated, maxNamed, nameText)),
        l10n.t('It has no change in common with another source. Leave it out unless you are sure.'),
      ),
    typeof usersFrom === 'number' &&
      finding(
        'warning',
        l10n.t('Users and roles are those of revision {0}', numberText(usersFrom)),
        l10n.t('No log shows how they changed in between. Check them after the restore.'),
      ),
    usersWithoutPassword.length > 0 &&
      finding(
        'warning',
        l10n.t('These users have no password: {0}', firstNames(usersWithoutPassword, maxNamed, nameText)),
        l10n.t('etcd 3.4 does not log the hashes of passwords. Add a backup that has these users.'),
      ),
    rebuilt.areLeasesUnproven &&
      finding(
        'warning',
        l10n.t('Leases can be missing, or have a different TTL'),
        l10n.t(
          'No source shows all leases at this revision, or two sources disagree. Each key in the snapshot has its lease.',
        ),
      ),
    assumedLeases > 0 &&
      finding(
        'warning',
        l10n.t('Leases whose TTL is unknown: {0}', numberText(assumedLeases)),
        l10n.t('They expire one hour after the restore.'),
      ),
  ];
}

function lostEndText(lostEnd: LostEnd): string {
  switch (lostEnd) {
    case 'unreadable':
      return l10n.t(
        'The end of the log or of the database is cut off or unreadable. After a power cut, the last record of a log is often incomplete, and was never acknowledged.',
      );
    case 'noLog':
      return l10n.t(
        'No write-ahead log reaches the end of the database. Unless etcd was stopped cleanly, the newest writes are only in the log. Add the data directory with its folder `member/wal`, or that of a different member.',
      );
    case 'walFile':
      return l10n.t(
        'kine keeps its newest writes in the `-wal` file beside its database, and that file is missing or corrupted. Stop k3s, and copy both files again. If the server has no such file, nothing is missing.',
      );
  }
}

function walFileText(state: WalFileState): string {
  switch (state) {
    case 'read':
      return l10n.t('its -wal file was read, and matches its checksums.');
    case 'absent':
      return l10n.t('no -wal file was found beside it.');
    case 'corrupted':
      return l10n.t('its -wal file is corrupted or cut off, and was read only up to the fault.');
  }
}

function discardedSection({ keys, revision, lastRevision, discardedUserChanges }: Rebuilt): ReportSection {
  const names = {
    ...numberTexts({ writes: keys.discardedWrites, from: revision + 1, to: lastRevision }),
    keys: keysText(keys.discarded.count),
  };
  return {
    title: l10n.t('What Is Discarded'),
    findings: presentItems([
      finding(
        'warning',
        l10n.t('Later writes in the revisions {from} to {to}: {writes}, to {keys}', names),
        l10n.t(
          'Restoring the cluster undoes all of them. If only some objects were affected, restore those with `etcdscope restore` instead: the cluster keeps running, and all other writes stay.',
        ),
        keys.discarded,
      ),
      discardedUserChanges > 0 && userChangesFinding(discardedUserChanges),
    ]),
  };
}

function userChangesFinding(count: number): ReportFinding {
  return finding(
    'warning',
    l10n.t('Later changes of users, roles and authentication: {0}', numberText(count)),
    l10n.t(
      'Permissions and passwords that were revoked since are valid again. Repeat these changes after the restore.',
    ),
  );
}

function contentTexts({
  keys,
  revision,
  compactRevision,
  isAuthEnabled,
  clearedAlarms,
  log,
}: Rebuilt): readonly string[] {
  return presentItems([
    compactRevision >= revision
      ? l10n.t('No history: it is compacted at its last revision.')
      : l10n.t('The history of the revisions {0}.', rangesText([{ from: Math.max(1, compactRevision), to: revision }])),
    keys.omitted > 0 && l10n.t('Left out on request: {0}.', keysText(keys.omitted)),
    log?.isRestUnacknowledged &&
      log.uncommitted.requests > 0 &&
      l10n.t(
        'Requests that are omitted because they never reached a majority of the members: {0}.',
        numberText(log.uncommitted.requests),
      ),
    isAuthEnabled
      ? l10n.t('Leases, users and roles. Authentication is on.')
      : l10n.t('Leases, users and roles. Authentication is off.'),
    clearedAlarms.length > 0 && l10n.t('These alarms are cleared: {0}.', firstNames(clearedAlarms, maxNamed, nameText)),
  ]);
}

function sourceTexts({ sources, databases, log, keys }: Rebuilt): readonly Prose[] {
  const about = (source: number, text: string): Prose => [{ code: shortened(sources[source] ?? '') }, `: ${text}`];
  const entries = rangesText(log?.entries ?? []);
  const logText = log?.isCorrupted
    ? l10n.t('a corrupted log. The Raft entries {0} match their checksums.', entries)
    : l10n.t('a log with the Raft entries {0}, which match their checksums.', entries);
  return presentItems([
    ...databases.map(database => about(database.source, databaseText(database))),
    ...databases.flatMap(({ source, walFile }) => (walFile ? [about(source, walFileText(walFile))] : [])),
    log && about(log.source, logText),
    ...(log?.others.used ?? []).map(source => about(source, l10n.t('its log completes and confirms that one.'))),
    ...(log?.others.unused ?? []).map(source =>
      about(source, l10n.t('its log ends before the other one begins, and was not used.')),
    ),
    [
      keys.unchecked === 0
        ? l10n.t('Every value matches a digest, a checksum of the log, or another copy.')
        : l10n.t(
            'A database has no checksums, so a changed byte would not show in the values of {0}. The others match a digest, the log, or another copy.',
            keysText(keys.unchecked),
          ),
    ],
  ]);
}

function databaseText({ revisions, digest, isCorrupted }: DatabaseAccount): string {
  if (!revisions) {
    return l10n.t('no revision of its database is readable.');
  }
  const range = rangesText([revisions]);
  if (isCorrupted || digest === 'wrong') {
    return l10n.t('a corrupted database, up to revision {0}.', numberText(revisions.to));
  }
  return digest === 'right'
    ? l10n.t('a snapshot with the revisions {0}, which matches its digest.', range)
    : l10n.t('a database with the revisions {0}. All its pages are readable.', range);
}
