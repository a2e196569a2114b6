import * as l10n from '@vscode/l10n';
import type { SpaceArea } from '#core/inspection/spaceTotals';
import { roomyQuotaUse } from '#core/operations/plan';
import { shownKey } from '#report/keyInput';
import { bytesText, durationText, keysText, nameText, numberText, textLanguage } from '#report/messageText';
import { shareText } from '#report/quantityText';
import type { ReportView } from '#report/reportView';
import { withoutPeriod } from '#report/sentences';
import { goodIfSeen, unconfirmed } from '#report/verdict';
import { concernVerdict } from '../../health/checks/concernVerdict';
import { type SpaceAnalysis, timeLeft } from './spaceAnalysis';

/** Milliseconds. */
const day = 86_400_000;
/** Milliseconds. A database that is full within this time needs attention, however small it is now. */
const soon = 30 * day;

/** Returns the worst thing that is true about the space. */
export function spaceVerdict(analysis: SpaceAnalysis): ReportView['verdict'] {
  const measured = ownVerdict(analysis);
  const gap = unaskedMembersText();
  const own = analysis.lacksMembers ? unconfirmed({ ...measured, detail: `${gap} ${measured.detail}` }) : measured;
  // A good headline says that nothing is to be done.
  const detail = own.level === 'good' ? own.detail : `${withoutPeriod(own.sentence)}. ${own.detail}`;
  return concernVerdict(analysis.concern, own, detail ?? '');
}

export function unaskedMembersText(): string {
  return l10n.t('Not checked: the database files of members that could not be asked.');
}

function ownVerdict(analysis: SpaceAnalysis): ReportView['verdict'] {
  const { report, database } = analysis;
  const { root } = report;
  if (root.keys === 0) {
    const sentence =
      report.isIncomplete || analysis.isPartial
        ? l10n.t('There are no keys in the part that could be read')
        : l10n.t('There are no keys here');
    return { level: 'information', sentence, detail: '' };
  }
  if (analysis.prefix) {
    const sentence = l10n.t(
      '{0} has {1} with {2}',
      nameText(shownKey(analysis.prefix)),
      keysText(root.keys),
      bytesText(root.bytes),
    );
    return { level: 'information', sentence, detail: '' };
  }
  const main = mainArea(root);
  const share = main ? main.bytes / root.bytes : 0;
  const largest = main
    ? l10n.t('{name} takes {share} of the {size} of current keys', {
        name: nameText(shownKey(main.key)),
        share: shareText(share, textLanguage),
        size: bytesText(root.bytes),
      })
    : l10n.t('{count} keys take {size}, and none of them stands out', {
        count: numberText(root.keys),
        size: bytesText(root.bytes),
      });
  if (database === undefined) {
    const past = l10n.t('Older revisions take another {size} until the next compaction.', {
      size: bytesText(root.past),
    });
    return { level: 'information', sentence: largest, detail: root.past > root.bytes * notablePast ? past : '' };
  }
  const { size, quota } = database;
  const used = size / quota;
  const file = l10n.t('The database file is {size}, {share} of its {quota} quota.', {
    size: bytesText(size),
    share: shareText(used, textLanguage),
    quota: bytesText(quota),
  });
  const other = { other: bytesText(size - root.bytes), size: bytesText(size) };
  const isMostlyOther = size > minNotable && size > 2 * root.bytes;
  const rest = l10n.t('{other} of the {size} in the database file are not current keys', other);
  const advice = l10n.t(
    'They are older revisions, indexes and free pages. Compaction and defragmentation free most of that.',
  );
  const left = timeLeft(analysis);
  const forecast =
    left === undefined
      ? undefined
      : l10n.t('At the rate since the last analysis, the database reaches its quota in about {time}.', {
          time: durationText(left),
        });
  const details = (...sentences: readonly (string | undefined)[]) => sentences.filter(text => text).join(' ');
  const others = isMostlyOther ? `${rest}. ${advice}` : undefined;
  if (used >= warningShare) {
    return {
      level: used >= badShare ? 'bad' : 'warning',
      sentence: file,
      detail: details(`${largest}.`, others, forecast),
    };
  }
  if (forecast && (left ?? 0) < day) {
    return { level: 'bad', sentence: forecast, detail: details(file, `${largest}.`, others) };
  }
  if (used < roomyQuotaUse && (left ?? soon) >= soon) {
    const sizes = { size: bytesText(size), quota: bytesText(quota) };
    const remainder = l10n.t('The rest of the file is older revisions, indexes and free pages.');
    const detail = details(`${largest}.`, others ?? remainder, forecast);
    return goodIfSeen(
      database.isCertain === true && !analysis.isPartial && !report.isIncomplete,
      { sentence: l10n.t('{size} on disk, of a quota of {quota}: nothing to do', sizes), detail },
      { level: 'information', sentence: file, detail },
    );
  }
  return isMostlyOther
    ? { level: 'information', sentence: rest, detail: details(advice, `${largest}.`, file, forecast) }
    : { level: 'information', sentence: file, detail: details(`${largest}.`, forecast) };
}

/** Bytes. In a smaller file, indexes and free pages are most of it without any history. */
const minNotable = 32 * 1024 ** 2;
/** The share of the current keys from which older revisions are worth a sentence. */
const notablePast = 0.1;
/** Shares of the quota. */
const warningShare = 0.8;
const badShare = 0.95;

/** If a part has at least this share of its parent, the part is named instead. */
const nearlyAll = 0.9;
const max = 0.75;
/** Below this share of a resource, its largest part is not named. */
const few = 0.1;
/** The share of everything from which a part is worth a headline. */
const smallest = 0.02;

/**
 * Returns the prefix or key to name first: below the prefix that has nearly all keys, such as `/registry/`, the largest
 * part, and in it whatever has most of that. Undefined if all parts are small.
 */
function mainArea(root: SpaceArea): SpaceArea | undefined {
  const largestIn = (area: SpaceArea) => area.parts[0];
  let area = root;
  for (let next = largestIn(area); next?.isPrefix && next.bytes >= area.bytes * nearlyAll; next = largestIn(area)) {
    area = next;
  }
  const part = largestIn(area);
  // A flood that is spread over many namespaces has no culprit below its resource.
  const isSpread = area !== root && area !== largestIn(root) && (part?.bytes ?? 0) < area.bytes * few;
  const main = part && !isSpread ? part : area;
  if (main === root || main.bytes < root.bytes * smallest) {
    return undefined;
  }
  area = main;
  for (let next = largestIn(area); next && next.bytes >= area.bytes * max; next = largestIn(area)) {
    area = next;
  }
  return area;
}
