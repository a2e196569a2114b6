import * as l10n from '@vscode/l10n';
import type { ShapeType } from '../../../core/base/shape';
import type { TimeSpan } from '../../../core/keyspace/history/revisionClock';
import { keyText } from '../../../core/keyspace/keyText';
import type { FoundUser } from '../../../core/kubernetes/audit/auditLog';
import { userWords } from '../../../report/changeWords';
import { prefixFromInput } from '../../../report/keyInput';
import { keysText, numberText } from '../../../report/messageText';
import type { ReportSection, ReportView } from '../../../report/reportView';
import { revisionText } from '../../../report/revisionText';
import { beforeThisSections, filesOf } from '../../backups/rebuild/earlierMoment';
import { type Capability, inputOf, jsonFormat } from '../../capability';
import { usersOf } from '../../history/auditUsers';
import { timeOfRevision } from '../../history/revisionTimes';
import { utcSpanText } from '../../history/timeSpanTexts';
import { isNamed } from '../../keyContent';
import { prefixesOfSources } from '../../knownRegistries';
import { collectPage, type Listed, pageFields, pageText } from '../../listed';
import { nameField, namespaceFields, prefixOption } from '../../nameFields';
import { keyQuery } from '../../search/keyQuery';
import { noMatchReason } from '../../search/noMatchReason';
import { type SourceFacts, sourceFacts, sourceHeader } from '../../sourceFacts';
import { findDeleted } from './findDeleted';
import { revisionBeforeDeletions } from './revisionBeforeDeletions';

const input = inputOf({
  text: nameField('query', l10n.t('Words that the keys contain, with * and ?, or objects as for kubectl: cm -n shop.')),
  ...namespaceFields(),
  prefix: prefixOption(),
  ...pageFields(),
});

interface Deleted {
  readonly key: Uint8Array;
  /** The last revision at which the key existed. */
  readonly revision: bigint;
  readonly isEstimate: boolean;
  readonly hasValue: boolean;
  /** True if only unused parts of a snapshot have the key. Later values of it can be missing. */
  readonly isRemnant: boolean;
  /** Who has deleted it, according to an audit log. */
  readonly user?: FoundUser | undefined;
}

export interface DeletedKeys {
  readonly source: SourceFacts;
  /** The keys, in the order in which they were deleted. */
  readonly keys: Listed<Deleted>;
  /** The first revision that was searched. */
  readonly since: bigint;
  /** When the first and the last of the listed keys were deleted. */
  readonly time?: TimeSpan | undefined;
  /** The number of omitted Events, Leases, and keys that had a lease. */
  readonly expired: number;
  /** The number of all keys with `isRemnant`. */
  readonly remnants: number;
  /** Why the text cannot match what the user means. */
  readonly hint?: string | undefined;
  /** The last revision before the first of the listed keys was deleted or marked for deletion, and the files to rebuild it from. */
  readonly before?: { readonly revision: bigint; readonly files: readonly string[] } | undefined;
}

export const deletedCapability: Capability<'keyspace', ShapeType<typeof input>, DeletedKeys> = {
  title: l10n.t('Show Deleted'),
  description: l10n.t(
    'Lists the keys that were deleted and do not exist again, with the revision that has their last value.',
  ),
  needs: 'keyspace',
  effect: 'reads',
  usesAuditLog: true,
  input,
  run: async (source, input, context) => {
    const { signal } = context;
    const { matches } = keyQuery(input.text ?? '', await prefixesOfSources(source), input);
    // A namespace includes its objects, as it does for a restore.
    const namespace = /^(?:ns|namespaces?)[/ ]([a-z\d-]+)$/i.exec(input.text ?? '')?.[1];
    const isInside = namespace ? keyQuery('', source.etcdPrefixes, { namespace }).matches : () => false;
    const { searched, keys: found } = await findDeleted(source, {
      prefix: prefixFromInput(input.prefix ?? ''),
      includes: key => isNamed(context, key) && (matches(key) || isInside(key)),
      signal,
    });
    const all: Deleted[] = [];
    let expired = 0;
    for await (const deleted of found) {
      const { key, leftRevision, isLikely = false, isValueMissing, isRemnant = false } = deleted;
      if (deleted.isExpired) {
        expired++;
      } else {
        all.push({ key, revision: leftRevision, isEstimate: isLikely, hasValue: !isValueMissing, isRemnant });
      }
    }
    const { reason: hint } =
      all.length + expired === 0 ? await noMatchReason(source, input.text ?? '', { ...input, signal }) : {};
    if (!searched.isComplete) {
      context.completeness?.omit(l10n.t('There can be more: not all deletions were read.'));
    }
    const keys = await collectPage(
      all.sort((a, b) => Number(a.revision - b.revision)),
      input,
    );
    const inHistory = keys.items.filter(({ isRemnant }) => !isRemnant);
    const [first, last] = await Promise.all(
      [inHistory[0], inHistory.at(-1)].map(
        each => each && timeOfRevision(source.reader, each.revision + 1n, { signal, isExact: true }),
      ),
    );
    const { since, revision } = searched;
    const time = first && last && { ...last, from: first.from };
    const users = await usersOf(
      keys.items.map(({ key }) => ({ key, action: 'deleted', to: time?.to })),
      source.etcdPrefixes,
      context,
    );
    const before = await revisionBeforeDeletions(
      source,
      inHistory.map(({ key, revision }) => ({ key, leftRevision: revision })),
      { signal },
    );
    return {
      before: before === undefined ? undefined : { revision: before, files: filesOf(source.configuration) },
      source: sourceFacts(source, revision),
      keys: { ...keys, items: keys.items.map((each, index) => ({ ...each, user: users[index] })) },
      since,
      time,
      expired,
      hint,
      remnants: all.filter(({ isRemnant }) => isRemnant).length,
    };
  },
  report: deletedReport,
  fails: ({ hint }) => hint !== undefined,
  formats: [jsonFormat(l10n.t('the keys, with their last revisions'))],
};

/** Returns where to search for a value that was written before a write-ahead log begins. */
export function missingValueHint(): string {
  return l10n.t(
    'Unused parts of member/snap/db can still have a missing value: open a copy of that file as a snapshot.',
  );
}

function deletedReport({ source, keys, since, time, expired, remnants, hint, before }: DeletedKeys): ReportView {
  const names = { keys: keysText(keys.total - remnants), revision: numberText(since) };
  return {
    ...sourceHeader(source),
    title: l10n.t('Deleted'),
    verdict: {
      level: hint ? 'warning' : 'information',
      sentence: hint
        ? `${l10n.t('Nothing was found')}. ${hint}`
        : l10n.t('Deleted since revision {revision} and still missing: {keys}', names),
      detail: [
        ...(remnants > 0
          ? [
              l10n.t(
                'Only in unused parts of the file: {0}. Later values of them can be missing. Their revisions are compacted, but you can restore these keys from this file.',
                numberText(remnants),
              ),
            ]
          : []),
        ...(keys.items.some(({ hasValue }) => hasValue)
          ? [l10n.t('To restore one, run {0}. From a file, add {1}.', 'etcdscope restore KEY', '--from FILE')]
          : []),
        ...(keys.items.some(({ hasValue }) => !hasValue) ? [missingValueHint()] : []),
        ...(since > 1n && !source.isKine
          ? [
              l10n.t(
                'For earlier deletions, read a write-ahead log, compare with a snapshot, or run {0}.',
                'etcdscope changes --audit-log FILE',
              ),
            ]
          : []),
        ...(expired > 0 ? [l10n.t('Not listed, because they expire by design: {0}.', keysText(expired))] : []),
      ].join(' '),
    },
    sections: [
      ...keySection(time ? l10n.t('Deleted {0}', utcSpanText(time)) : l10n.t('Keys'), keys, false),
      ...(before
        ? beforeThisSections(source, before.files, [
            { name: l10n.t('Before the first of these keys was deleted'), revision: before.revision },
          ])
        : []),
      ...keySection(l10n.t('Deleted Earlier: Only in Unused Parts of the File'), keys, true),
    ],
  };
}

/** Remnants get their own section, because neither the time nor the revision before the other deletions applies to them. */
function keySection(title: string, keys: Listed<Deleted>, areRemnants: boolean): readonly ReportSection[] {
  const rows = keys.items
    .filter(({ isRemnant }) => isRemnant === areRemnants)
    .map(({ key, revision, isEstimate, hasValue, user }) => [
      [hasValue ? revisionText(revision, isEstimate) : l10n.t('no value')],
      [{ code: keyText(key) }, ...(user ? [` (${userWords(user)})`] : [])],
    ]);
  const head = [[l10n.t('Last value at')], [l10n.t('Key')]];
  return rows.length > 0 ? [{ title, text: pageText(keys), table: { head, rows, numbers: [0] } }] : [];
}
