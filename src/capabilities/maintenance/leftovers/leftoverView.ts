import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { Leftover, LeftoverReason, LeftoverReport, TerminatingNamespace } from '#core/inspection/leftoverReport';
import { isResourceName } from '#core/kubernetes/registryObjects';
import { about, type PlainButton } from '#report/buttons';
import {
  counted,
  gapText,
  notCurrentText,
  type ObjectsButton,
  otherRegistriesText,
  undecodableText,
} from '#report/foundObjects';
import { keysText, numberText, textLanguage } from '#report/messageText';
import { againAction, exportAction, type ReportAction, type ReportView } from '#report/reportView';
import { dateTimeText } from '#report/timeText';
import { goodIfSeen, type NotGoodVerdict } from '#report/verdict';
import { undecryptableText } from '../../values/undecryptable';
import { leftoverFinding, levelOf, terminatingFinding } from './leftoverFindings';

/** What a search for leftovers found, and in which cluster or file. */
export interface LeftoverCheck {
  readonly name: string;
  readonly report: LeftoverReport;
  /** The time of the search, in milliseconds since 1970. */
  readonly time: number;
  /** True if the user of the connection cannot read all keys. */
  readonly isPartial: boolean;
  /** The prefixes of the API servers that were found. Defaults to the usual ones. */
  readonly registries?: readonly string[];
  /** True if there can be objects of further API servers. */
  readonly hasOtherRegistries: boolean;
  /** False for a snapshot and for an earlier revision. */
  readonly isCurrent: boolean;
}

export type LeftoverButton = ObjectsButton | PlainButton<'setConfiguration'>;

/** A page with thousands of findings would take seconds to draw. */
const maxFindings = 50;

/** Reasons that depend on objects that do not exist. If some could not be read, they may exist after all. */
const needsEverything: ReadonlySet<LeftoverReason> = new Set([
  'namespaceGone',
  'definitionGone',
  'ownerGone',
  'nodeGone',
]);

type Entry = Leftover | TerminatingNamespace;

/** Returns what has a finding, the worst first. */
function shownEntries(check: LeftoverCheck): readonly Entry[] {
  return entriesOf(check).slice(0, maxFindings);
}

function entriesOf(check: LeftoverCheck): readonly Entry[] {
  const leftovers = certainLeftovers(check);
  const { terminating } = check.report;
  return [
    // Anybody can write keys that look like those of hundreds of resources. They must not hide a Secret.
    ...leftovers
      .filter(isCorrupted)
      .sort((a, b) => Number(isResourceName(b.resource)) - Number(isResourceName(a.resource))),
    ...terminating.filter(({ isStuck }) => isStuck),
    ...leftovers.filter(leftover => !isCorrupted(leftover)),
    ...terminating.filter(({ isStuck }) => !isStuck),
  ];
}

function isCorrupted(entry: Entry): boolean {
  return 'reason' in entry && entry.reason === 'corrupted';
}

/** Returns the text of a search. */
export function leftoverView(check: LeftoverCheck): ReportView<LeftoverButton> {
  const { name, report, time } = check;
  const { keys, revision } = report;
  const findings = shownEntries(check).map(entry => ({
    ...('reason' in entry ? leftoverFinding(entry) : terminatingFinding(entry, isWhole(check), check.registries)),
    // Since then, other objects can have got these names.
    ...(!check.isCurrent && { commands: [] }),
    ...(entry.keys.length > 0 && { action: objectsAction(entry) }),
  }));
  const omitted = entriesOf(check).length - findings.length;
  const more = l10n.t('{count} more are in the exported JSON.', { count: numberText(omitted) });
  const notes = notesOf(check);
  return {
    title: l10n.t('Leftovers'),
    facts: [
      name,
      l10n.t('{keys} at revision {revision}', { keys: keysText(keys), revision: numberText(revision) }),
      dateTimeText(time, textLanguage),
    ],
    ...(notes.length > 0 && { notice: [notes.join(' ')] }),
    verdict: decideVerdict(check),
    ...(report.encrypted.count > 0 && {
      verdictActions: [{ id: 'setConfiguration', label: l10n.t('Set EncryptionConfiguration…') }],
    }),
    sections:
      findings.length === 0 ? [] : [{ title: l10n.t('Findings'), findings, ...(omitted > 0 && { items: [[more]] }) }],
    actions: [
      { id: exportAction, label: l10n.t('Export…') },
      { id: againAction, label: l10n.t('Search Again'), isRefresh: true },
    ],
  };
}

function objectsAction(entry: Entry): ReportAction<ObjectsButton> {
  return isCorrupted(entry)
    ? { id: 'showObjectHistory', label: l10n.t('History…'), [about]: entry }
    : { id: 'showObjects', label: l10n.t('Show Objects…'), [about]: entry };
}

function certainLeftovers(check: LeftoverCheck): readonly Leftover[] {
  return check.report.leftovers.filter(({ reason }) => isWhole(check) || !needsEverything.has(reason));
}

function isWhole({ report, isPartial }: LeftoverCheck): boolean {
  return report.isAtOneRevision && !report.isIncomplete && report.withoutValue === 0 && !isPartial;
}

/** Returns what limits the whole report. */
function notesOf(check: LeftoverCheck): readonly string[] {
  const missing = l10n.t('Objects whose owner, namespace, definition or node is gone cannot be recognized.');
  return presentItems([
    check.isPartial && gapText('permissions'),
    ...searchGaps(check),
    !isWhole(check) && missing,
    !check.isCurrent && notCurrentText(),
  ]);
}

/** Returns why the search has not seen or checked every object that the user can read. */
export function searchGaps({ report, hasOtherRegistries }: LeftoverCheck): readonly string[] {
  return presentItems([
    (report.isIncomplete || report.withoutValue > 0) && gapText('file'),
    !report.isAtOneRevision && l10n.t('The revision was compacted during the search.'),
    !report.isEachChecked && l10n.t('There are too many objects or owners to check each object.'),
    hasOtherRegistries && otherRegistriesText(),
  ]);
}

export function uncheckedText(encrypted: number): string {
  return counted(encrypted, l10n.t('1 encrypted object could not be checked without its encryption key.'), count =>
    l10n.t('{count} encrypted objects could not be checked without their encryption keys.', { count }),
  );
}

/** Returns the worst thing that is true. */
function decideVerdict(check: LeftoverCheck): ReportView['verdict'] {
  const { terminating, encrypted, keys } = check.report;
  const leftovers = certainLeftovers(check);
  const total = (some: readonly Leftover[]) => some.reduce((sum, { count }) => sum + count, 0);
  const unchecked = presentItems([encrypted.count > 0 && uncheckedText(encrypted.count)]);
  const verdict = (level: NotGoodVerdict['level'], sentence: string, ...details: readonly string[]) => ({
    level,
    sentence,
    detail: [...details, ...unchecked].filter(Boolean).join(' '),
  });
  const count = total(leftovers);
  const leftOver = counted(count, l10n.t('1 leftover object'), count => l10n.t('{count} leftover objects', { count }));
  const readFirst = l10n.t('Read each finding before you delete anything.');
  const corrupted = total(leftovers.filter(isCorrupted));
  if (corrupted > 0) {
    return verdict(
      'bad',
      undecodableText(corrupted),
      l10n.t('If the API server cannot read them either, every list that contains them fails.'),
      readFirst,
    );
  }
  const undecryptable = total(leftovers.filter(({ reason }) => reason === 'undecryptable'));
  if (undecryptable > 0) {
    return verdict('bad', undecryptableText(undecryptable), readFirst);
  }
  const unconvertible = total(leftovers.filter(({ reason }) => reason === 'versionGone'));
  if (unconvertible > 0) {
    return verdict('bad', undecodableText(unconvertible), readFirst);
  }
  const stuck = terminating.filter(({ isStuck }) => isStuck).length;
  if (stuck > 0) {
    return verdict(
      'warning',
      counted(stuck, l10n.t('1 namespace cannot be deleted'), count =>
        l10n.t('{count} namespaces cannot be deleted', { count }),
      ),
      ...presentItems([count > 0 && `${leftOver}.`]),
    );
  }
  if (count > 0) {
    const isWarning = leftovers.some(({ reason }) => levelOf[reason] === 'warning');
    return verdict(isWarning ? 'warning' : 'information', leftOver, readFirst);
  }
  if (terminating.length > 0) {
    return verdict(
      'information',
      counted(terminating.length, l10n.t('1 namespace is being deleted'), count =>
        l10n.t('{count} namespaces are being deleted', { count }),
      ),
      l10n.t('Search again in 10 minutes: until then, this can be under way.'),
    );
  }
  if (keys === 0) {
    return isWhole(check) && !check.hasOtherRegistries
      ? verdict('information', l10n.t('There are no Kubernetes objects here'))
      : verdict('warning', l10n.t('No Kubernetes objects were found in the part that could be read'));
  }
  const isEachSeen =
    isWhole(check) && !check.hasOtherRegistries && check.report.isEachChecked && unchecked.length === 0;
  return goodIfSeen(
    isEachSeen && check.isCurrent,
    { sentence: l10n.t('There are no leftovers'), detail: '' },
    isEachSeen
      ? verdict('information', l10n.t('There are no leftovers at this revision'))
      : verdict(
          isWhole(check) ? 'information' : 'warning',
          l10n.t('No leftovers in the objects that could be checked'),
        ),
  );
}
