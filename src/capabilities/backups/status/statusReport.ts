import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { DamageReason } from '#core/snapshot/damageReport';
import type { KineOrigin, SnapshotDescription } from '#core/snapshot/snapshotDescription';
import { buildTable } from '#report/buildTable';
import { bytesText, keysText, numberText, shortened, textLanguage } from '#report/messageText';
import { shareText } from '#report/quantityText';
import {
  againAction,
  exportAction,
  type Prose,
  prose,
  type ReportAction,
  type ReportSection,
  type ReportView,
} from '#report/reportView';
import { goodIfSeen } from '#report/verdict';

/** The file that a status is about. */
export interface StatusSubject {
  readonly name: string;
  readonly path: string;
  /** True if the file has changed since it was opened. */
  readonly isChanged: boolean;
  /** Present if only the keys are those of the file, because it is the SQLite database of kine. */
  readonly kine?: KineOrigin;
  /** False if it is known to have no objects of Kubernetes. */
  readonly hasKubernetes?: boolean | undefined;
}

/** The maximum number of leases, users, roles and pages that are listed. Their total number is always shown. */
const maxNamed = 50;

/** Returns the status of a snapshot file as a report. */
export function statusReport(subject: StatusSubject, description: SnapshotDescription): ReportView {
  const header = { title: l10n.t('Snapshot Status'), facts: [subject.name, subject.path] };
  const audit: readonly ReportAction[] =
    subject.hasKubernetes === false ? [] : [{ id: 'auditEncryption', label: l10n.t('Audit Encryption…') }];
  if (subject.kine) {
    const detail = contentText(description.status.keys, description.status.revision);
    const verdict: ReportView['verdict'] =
      subject.kine.isCorrupted || subject.kine.walFile === 'corrupted'
        ? {
            level: 'bad',
            sentence: l10n.t('This database of k3s is corrupted'),
            detail: `${detail} ${l10n.t('The report covers only the readable part.')}`,
          }
        : { level: 'information', sentence: l10n.t('This is a database of k3s, not a snapshot of etcd'), detail };
    return { ...header, verdict, sections: [], actions: audit };
  }
  return {
    ...header,
    ...(subject.isChanged && {
      notice: [
        l10n.t('The file has changed since it was opened in the view. This report is about its current content.'),
      ],
    }),
    verdict: verdict(description),
    // What was in the missing part is unknown, and must not look like nothing.
    sections: isCutOff(description)
      ? [integritySection(description)]
      : [
          statusSection(description),
          integritySection(description),
          clusterSection(description),
          ...memberSection(description),
          accessSection(description),
          ...spaceSections(description),
        ],
    actions: [
      ...audit,
      { id: exportAction, label: l10n.t('Export…') },
      { id: againAction, label: l10n.t('Read Again'), isRefresh: true },
    ],
  };
}

/** Returns true if the file ends before its database does, for example after an interrupted copy. */
export function isCutOff({ fileSize, pages, pageSize }: SnapshotDescription): boolean {
  return fileSize < pages * pageSize;
}

function contentText(keys: number, revision: number | bigint): string {
  return l10n.t('{keys} at revision {revision}.', { revision: numberText(revision), keys: keysText(keys) });
}

/** Returns the worst thing that is true about the file, and what that means. */
function verdict(description: SnapshotDescription): ReportView['verdict'] {
  const { status, damage, digest, extraBytes } = description;
  const content = contentText(status.keys, Number(status.revision));
  const partial = l10n.t('The report covers only the readable part.');
  if (isCutOff(description)) {
    const detail = l10n.t('Only the keys in the remaining part can be recovered.');
    return { level: 'bad', sentence: l10n.t('Incomplete: the file ends before its database does'), detail };
  }
  if (damage.unreadablePages > 0) {
    const pages = numberText(damage.unreadablePages);
    const sentence =
      damage.unreadablePages === 1
        ? l10n.t('Corrupted: 1 page is unreadable')
        : l10n.t('Corrupted: {pages} pages are unreadable', { pages });
    return { level: 'bad', sentence, detail: partial };
  }
  if (description.invalidBuckets.length > 0) {
    const names = description.invalidBuckets.join(', ');
    return {
      level: 'bad',
      sentence: l10n.t('Corrupted: records are missing or invalid in these buckets: {0}', names),
      detail: l10n.t('etcd may not start with it, or may serve wrong data.'),
    };
  }
  if (extraBytes > 0) {
    const sentence = l10n.t('Readable, but the file has {size} after its end', { size: bytes(extraBytes) });
    return { level: 'bad', sentence, detail: content };
  }
  if (digest === 'wrong') {
    return { level: 'bad', sentence: l10n.t('Changed after it was saved: the digest is wrong'), detail: content };
  }
  return goodIfSeen(
    digest === 'right',
    { sentence: l10n.t('The snapshot is intact'), detail: content },
    { level: 'information', sentence: l10n.t('The database is readable. It has no digest'), detail: content },
  );
}

/** Returns what is known about a file with additional bytes after its end. */
function extensionText({ digest, extraBytes }: SnapshotDescription): string {
  const size = bytes(extraBytes);
  return digest === 'right'
    ? l10n.t(
        'The file has {size} after its end: something was appended after it was saved. The database before that matches its SHA-256 digest. `etcdutl snapshot restore` refuses the file. Use a different copy.',
        { size },
      )
    : l10n.t(
        'The file has {size} after its end: its length is neither that of a saved snapshot nor that of a database. It has no SHA-256 digest that matches. Use a different copy.',
        { size },
      );
}

function statusSection({ status, damage }: SnapshotDescription): ReportSection {
  const { hash, revision, totalKey, totalSize, version } = status;
  const isWhole = damage.unreadablePages === 0;
  return {
    title: l10n.t('Content'),
    text: prose(
      isWhole
        ? l10n.t('As reported by `etcdutl snapshot status` of etcd 3.6:')
        : l10n.t('Of the readable part. `etcdutl snapshot status` fails.'),
    ),
    table: {
      rows: [
        [[l10n.t('Hash')], [{ code: hash.toString(16) }, ` (${hash})`]],
        [[l10n.t('Revision')], [isWhole || revision > 0n ? numberText(Number(revision)) : l10n.t('unknown')]],
        [[l10n.t('Total keys')], [numberText(totalKey)]],
        [[l10n.t('Total size')], [bytes(totalSize)]],
        [[l10n.t('Version')], [version === '' ? l10n.t('none (etcd before 3.6)') : code(version)]],
      ],
    },
  };
}

function integritySection(description: SnapshotDescription): ReportSection {
  const { digest, extraBytes, damage, validMetaPages, pages, pageSize, fileSize } = description;
  const digestTexts = {
    right: l10n.t('The SHA-256 digest matches the content of the file.'),
    absent: isCutOff(description)
      ? l10n.t(
          'The file ends before its database does: it has {size} of {whole}, as after an interrupted copy. Use a different copy.',
          { size: bytes(fileSize), whole: bytes(pages * pageSize) },
        )
      : l10n.t(
          'The file has no SHA-256 digest, like any copy from a data directory. `etcdutl snapshot restore` accepts it only with `--skip-hash-check`.',
        ),
    wrong: l10n.t(
      'The SHA-256 digest is wrong: the file was changed or truncated after it was saved. `etcdutl snapshot restore` rejects it. Use a different copy.',
    ),
  };
  const reasons = damageReasons();
  const damaged = damage.firstPages
    .slice(0, maxNamed)
    .map(({ page, reason }) => l10n.t('page {page} ({reason})', { page: numberText(page), reason: reasons[reason] }));
  return {
    title: l10n.t('Integrity'),
    items: presentItems([
      extraBytes > 0 ? extensionText(description) : digestTexts[digest],
      damage.unreadablePages === 0
        ? l10n.t('All pages in use are readable ({pages} pages in total).', { pages: numberText(pages) })
        : l10n.t('Unreadable pages: {count}, including {pages}.', {
            count: numberText(damage.unreadablePages),
            pages: damaged.join(', '),
          }),
      validMetaPages === 1 &&
        l10n.t('One of the two meta pages is corrupted, as after a crash. The other one is used.'),
    ]).map(prose),
  };
}

function damageReasons(): Readonly<Record<DamageReason, string>> {
  return {
    outOfRange: l10n.t('it is beyond the end of the file'),
    wrongId: l10n.t('it contains a different page'),
    wrongType: l10n.t('it has the wrong type'),
    badCount: l10n.t('it lists more entries than fit'),
    badOverflow: l10n.t('it claims more pages than the file has'),
    badElement: l10n.t('an entry is outside the page'),
    badRecord: l10n.t('an entry is not a revision of a key'),
    badOrder: l10n.t('its entries are out of order'),
    referencedTwice: l10n.t('it is referenced twice'),
    tooDeep: l10n.t('it is nested too deeply'),
    badFreelist: l10n.t('the list of free pages is wrong'),
    lostPage: l10n.t('it is neither used nor free'),
  };
}

function clusterSection(description: SnapshotDescription): ReportSection {
  const { clusterVersion, storageVersion, consistentIndex, term, removedMembers, alarms } = description;
  const { scheduledCompactRevision, finishedCompactRevision, downgradeTarget } = description;
  const unknown = l10n.t('not recorded');
  const count = (value: bigint | undefined, otherwise: string) => (value === undefined ? otherwise : numberText(value));
  const rows: readonly (readonly [string, Prose])[] = presentItems([
    [l10n.t('Cluster version'), [clusterVersion === undefined ? unknown : code(clusterVersion)]],
    [l10n.t('Storage version'), [storageVersion === undefined ? unknown : code(storageVersion)]],
    downgradeTarget !== undefined && ([l10n.t('Downgrade target'), [code(downgradeTarget)]] as const),
    [l10n.t('Consistent index'), [count(consistentIndex, unknown)]],
    [l10n.t('Term'), [count(term, unknown)]],
    [l10n.t('Compacted revision'), [count(finishedCompactRevision, l10n.t('none'))]],
    scheduledCompactRevision !== finishedCompactRevision &&
      ([l10n.t('Compaction in progress to'), [count(scheduledCompactRevision, unknown)]] as const),
    [l10n.t('Alarms'), named(alarms.map(({ alarm, memberId }) => `${alarm} (${memberId.toString(16)})`))],
    removedMembers.length !== 0 &&
      ([l10n.t('Removed members'), named(removedMembers.map(id => id.toString(16)))] as const),
  ]);
  return { title: l10n.t('Cluster'), table: { rows: rows.map(([name, value]) => [[name], value]) } };
}

function memberSection({ members }: SnapshotDescription): readonly ReportSection[] {
  const table = buildTable(members.slice(0, maxNamed), [
    { title: l10n.t('Name'), cell: ({ name }) => [name === undefined ? l10n.t('not started') : code(name)] },
    { title: l10n.t('ID'), cell: ({ id }) => [{ code: id.toString(16) }] },
    { title: l10n.t('Peer URLs'), cell: ({ peerUrls }) => named(peerUrls) },
    { title: l10n.t('Client URLs'), cell: ({ clientUrls }) => named(clientUrls) },
    { title: l10n.t('Role'), cell: ({ isLearner }) => (isLearner ? l10n.t('learner') : l10n.t('voting member')) },
  ]);
  return members.length === 0 ? [] : [{ title: l10n.t('Members'), table }];
}

function accessSection({ isAuthEnabled, authRevision, users, roles, leases }: SnapshotDescription): ReportSection {
  const state = isAuthEnabled ? l10n.t('on') : l10n.t('off');
  const authentication =
    authRevision === undefined
      ? state
      : l10n.t('{state}, at revision {revision}', { state, revision: numberText(authRevision) });
  const leaseNames = leases.map(({ id, timeToLive }) =>
    l10n.t('{id} (TTL {time})', { id: BigInt.asUintN(64, id).toString(16), time: spanText(Number(timeToLive)) }),
  );
  return {
    title: l10n.t('Authentication and Leases'),
    table: {
      rows: [
        [[l10n.t('Authentication')], [authentication]],
        [[l10n.t('Users')], named(users)],
        [[l10n.t('Roles')], named(roles)],
        [[l10n.t('Leases')], named(leaseNames)],
      ],
    },
  };
}

function spaceSections(description: SnapshotDescription): readonly ReportSection[] {
  const { buckets, pages, freePages, pageSize, fileSize, status } = description;
  const largest = buckets.toSorted((one, other) => other.bytes - one.bytes).slice(0, maxNamed);
  const totalSize = Math.max(1, status.totalSize);
  const table = buildTable(largest, [
    { title: l10n.t('Bucket'), cell: ({ name }) => [code(name)] },
    { title: l10n.t('Entries'), cell: ({ entries }) => numberText(entries), isNumber: true },
    {
      title: l10n.t('Size'),
      cell: bucket => (bucket.bytes === 0 ? l10n.t('inline') : bytesText(bucket.bytes)),
      isNumber: true,
    },
    {
      title: l10n.t('Share'),
      cell: bucket => (bucket.bytes === 0 ? '' : shareText(bucket.bytes / totalSize, textLanguage)),
      isNumber: true,
    },
  ]);
  const all = { pages: numberText(pages), size: bytesText(pageSize) };
  const free = { pages: numberText(freePages), share: shareText(freePages / Math.max(1, pages), textLanguage) };
  const pageRows = [
    [[l10n.t('File')], [bytes(fileSize)]],
    [[l10n.t('Pages')], [l10n.t('{pages} of {size}', all)]],
    [[l10n.t('Free pages')], [l10n.t('{pages} ({share}), which defragmentation frees', free)]],
  ];
  return [
    { title: l10n.t('Space by Bucket'), table },
    { title: l10n.t('Pages'), table: { rows: pageRows } },
  ];
}

/** Returns a text from the file, of any length. */
function code(text: string): Prose[number] {
  return { code: shortened(text) };
}

/** Returns the number of names, and the first of them. */
function named(names: readonly string[]): Prose {
  if (names.length === 0) {
    return [l10n.t('none')];
  }
  const first = names.slice(0, maxNamed).flatMap((name, index) => presentItems([index !== 0 && ', ', code(name)]));
  return names.length > maxNamed ? [`${numberText(names.length)}: `, ...first, ', …'] : first;
}

const day = 24 * 60 * 60;

/** Returns a time to live. Leases that are not meant to expire last for years. */
function spanText(seconds: number): string {
  return seconds >= 2 * day
    ? l10n.t('{days} days', { days: numberText(Math.round(seconds / day)) })
    : l10n.t('{seconds} s', { seconds: numberText(seconds) });
}

/** Returns a size with the exact number, which `ls -l` and etcdutl show. */
function bytes(size: number): string {
  const exact = l10n.t('{size} bytes', { size: numberText(size) });
  return size < 1024 ? exact : `${bytesText(size)} (${exact})`;
}
