import * as l10n from '@vscode/l10n';
import type { DiagnosedCluster } from '#core/diagnosis/diagnosedCluster';
import { findProofOfRemoval } from '#core/diagnosis/findingDetails';
import {
  type DataDirectory,
  type DirectoryProblem,
  directoryPreventsStart,
  findNewestDirectory,
} from '#core/diagnosis/memberDirectory';
import { keysText, nameText, numberText, shortened } from '#report/messageText';
import type { ReportFinding, ReportSection } from '#report/reportView';

/** Returns the data directories in the diagnostic data, with the names of their members. */
export function directoriesOf(
  cluster: DiagnosedCluster,
): readonly (DataDirectory & { readonly member: string | undefined })[] {
  return cluster.members.flatMap(({ name, isNamed, files }) =>
    files
      .flatMap(({ directory }) => directory ?? [])
      .map(directory => ({
        ...directory,
        problem: directory.problem ?? (findProofOfRemoval(cluster.files, directory) && 'removed'),
        member: isNamed ? name : undefined,
      })),
  );
}

/** Returns the verdict on each data directory. */
export function directorySection(cluster: DiagnosedCluster): readonly ReportSection[] {
  const directories = directoriesOf(cluster);
  const newest = findNewestDirectory(directories);
  const findings = directories.map((directory): ReportFinding => {
    const { name, member, problem, log, release } = directory;
    const ids = log && [member ? nameText(member) : '?', log.memberId.toString(16), log.clusterId.toString(16)];
    const isEqual = log?.lastIndex === newest?.log?.lastIndex && log?.lastTerm === newest?.log?.lastTerm;
    const facts = [
      ids && l10n.t('Member {0}, ID {1}, of cluster {2}.', ...ids),
      release && l10n.t('It needs etcd {0}, or the next minor release.', release),
      newest &&
        log &&
        (isEqual ? l10n.t('No other copy is newer.') : l10n.t('The copy in {0} is newer.', shortened(newest.name))),
    ];
    return {
      level: rateProblem(problem),
      title: `${shortened(name)}: ${verdictText(problem)}`,
      items: [databaseText(directory), snapsText(directory), logText(directory)].map(text => [text]),
      paragraphs: facts.some(Boolean) ? [{ text: [facts.filter(Boolean).join(' ')] }] : [],
      commands: [],
    };
  });
  return findings.length > 0 ? [{ title: l10n.t('Data Directories'), findings }] : [];
}

function rateProblem(problem: DirectoryProblem | undefined): ReportFinding['level'] {
  if (problem === undefined) {
    return 'information';
  }
  return directoryPreventsStart(problem) ? 'bad' : 'warning';
}

function verdictText(problem: DirectoryProblem | undefined): string {
  return {
    none: l10n.t('etcd starts with these files'),
    databaseDamaged: l10n.t('etcd does not start, because the database is corrupted'),
    databaseBehind: l10n.t('etcd does not start, because the database is missing or too old for the log'),
    logDamaged: l10n.t('etcd does not start, because the log is corrupted'),
    snapMissing: l10n.t(
      'etcd does not start, because the snap file from which the log continues is missing or corrupted',
    ),
    removed: l10n.t('etcd does not keep running, because this member was removed from its cluster'),
    logMissing: l10n.t('etcd starts as a new member, unless its log is in a separate folder (--wal-dir)'),
    logEndsEarly: l10n.t(
      'etcd starts, but can hang or drop writes, because its log lacks entries that it has confirmed',
    ),
  }[problem ?? 'none'];
}

function databaseText({ database }: DataDirectory): string {
  if (typeof database !== 'object') {
    return database === 'missing'
      ? l10n.t('Database: missing')
      : l10n.t('Database: not readable, its first pages are corrupted');
  }
  const { status, consistentIndex = 0n, damage } = database;
  const facts = [keysText(status.keys), numberText(status.revision), numberText(consistentIndex)];
  return damage.unreadablePages > 0
    ? l10n.t(
        'Database: corrupted pages: {0}. Still readable: {1}',
        numberText(damage.unreadablePages),
        keysText(status.keys),
      )
    : l10n.t('Database: {0} at revision {1}, applied up to entry {2}', ...facts);
}

function snapsText({ snaps }: DataDirectory): string {
  const intact = snaps.filter(({ isIntact }) => isIntact);
  return snaps.length === 0
    ? l10n.t('Snap files: none')
    : l10n.t(
        'Snap files: {0} of {1} intact, the newest of them at entry {2}',
        ...[intact.length, snaps.length, intact.at(-1)?.index ?? 0].map(numberText),
      );
}

function logText({ log }: DataDirectory): string {
  if (!log) {
    return l10n.t('Write-ahead log: missing');
  }
  const { damage, files, lastIndex, lastTerm } = log;
  const end = [numberText(lastIndex), numberText(lastTerm), files[damage?.segment ?? 0] ?? ''];
  return {
    none: l10n.t('Write-ahead log: intact, up to entry {0} of term {1}', ...end),
    torn: l10n.t(
      'Write-ahead log: up to entry {0} of term {1}. etcd drops an incomplete record after it, as is usual after a crash',
      ...end,
    ),
    hole: l10n.t(
      'Write-ahead log: etcd reads it up to entry {0} of term {1}, and drops what follows a gap in {2}',
      ...end,
    ),
    corrupted: l10n.t('Write-ahead log: corrupted after entry {0} of term {1}, in {2}', ...end),
  }[damage?.kind ?? 'none'];
}
