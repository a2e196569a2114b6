/** The sentences of What Changed. They distinguish what follows from a cause from what only came after it. */
import * as l10n from '@vscode/l10n';
import { leaseText } from '../core/base/keyValue';
import type { ChangeStory, StoryEffect, StoryLine } from '../core/inspection/whatChanged/changeStory';
import { keyText } from '../core/keyspace/keyText';
import { changeWords } from './changeWords';
import { kindText } from './kindText';
import { durationText, firstNames, keysText, nameText, numberText } from './messageText';

/** The maximum number of effects in one sentence. */
const maxEffects = 10;

/** Returns what began a line, such as `Deployment shop/web: spec.replicas 4 → 0 (kubectl)`. */
export function causeText(line: StoryLine): string {
  const { writer, lastManager } = line.cause;
  const text = actionText(line);
  if (writer !== undefined) {
    return l10n.t('{0} (by {1})', text, nameText(writer));
  }
  return lastManager === undefined ? text : l10n.t('{0} (last manager: {1})', text, nameText(lastManager));
}

function actionText({ cause, times, duration }: StoryLine): string {
  const { key, object, fields, omittedFields: omitted = 0, reason, silence, lease } = cause;
  const subject = object
    ? `${nameText(object.kind)} ${nameText([object.namespace, object.name].filter(Boolean).join('/'))}`
    : nameText(keyText(key.subarray(0, 1000)));
  const words = {
    subject,
    times: numberText(times),
    duration: durationText(duration ?? 0),
    silence: durationText(silence ?? 0),
    lease: leaseText(lease ?? 0n),
    fields: changeWords({ change: { what: 'fields', fields, omitted } }).trim(),
  };
  const because = (text: string) => (reason === undefined ? text : `${text}: ${reason}`);
  const withFields = (text: string) => (fields.length === 0 ? text : `${text}: ${words.fields}`);
  switch (cause.action) {
    case 'created':
      return lease
        ? l10n.t('{subject} was created with the lease {lease}', words)
        : l10n.t('{subject} was created', words);
    case 'deleted':
      return l10n.t('{subject} was deleted', words);
    case 'changed':
      return times > 1
        ? withFields(l10n.t('{subject} was changed {times} times', words))
        : withFields(fields.length > 0 ? subject : l10n.t('{subject} was changed', words));
    case 'hot':
      return withFields(
        duration
          ? l10n.t('{subject} is a hot key, with {times} writes in {duration}', words)
          : l10n.t('{subject} is a hot key, with {times} writes', words),
      );
    case 'flood':
      return because(l10n.t('A flood of {times} Events, such as {subject}', words));
    case 'failed':
      return silence === undefined
        ? because(l10n.t('{subject} stopped being ready', words))
        : l10n.t('{subject} stopped being ready, {silence} after the last renewal of its Lease', words);
    case 'silent':
      return l10n.t('{subject} was not renewed for the last {silence}', words);
    case 'takenOver':
      return times > 1
        ? l10n.t('{subject} changed its holder {times} times', words)
        : l10n.t('{subject} has a new holder', words);
    case 'leaseEnded':
      return l10n.t('{subject} was deleted; its lease {lease} may have expired or been revoked', words);
  }
}

function effectText({ kind, action, count, reason }: StoryEffect): string {
  const name = kind === '*' ? l10n.t('other objects') : kindText(kind, count);
  const objects = kind === '' ? keysText(count) : `${numberText(count)} ${name}`;
  const texts = {
    created: () => l10n.t('{0} created', objects),
    changed: () => l10n.t('{0} changed', objects),
    deleted: () => l10n.t('{0} deleted', objects),
    notReady: () => l10n.t('{0} not ready', objects),
    terminating: () => l10n.t('{0} still terminating', objects),
    emptied: () => l10n.t('{0} without a ready endpoint', objects),
    recovered: () => l10n.t('{0} ready again', objects),
    warned: () => l10n.t('warnings'),
  };
  return reason === undefined ? texts[action]() : `${texts[action]()} (${reason})`;
}

/** Returns the effects of a line, grouped by how certain their link to the cause is. */
export function effectTexts({ effects }: StoryLine): readonly { readonly label: string; readonly text: string }[] {
  const labels = {
    alongside: l10n.t('At the same time'),
    follows: l10n.t('Then'),
    possible: l10n.t('Possibly related'),
  };
  // Harmful effects come first, because the list can be cut.
  const sorted = effects.toSorted((a, b) => Number(isHarm(b)) - Number(isHarm(a)));
  return Object.entries(labels).flatMap(([link, label]) => {
    const own = sorted.filter(effect => effect.link === link);
    return own.length > 0 ? [{ label, text: firstNames(own, maxEffects, effectText) }] : [];
  });
}

export function isHarm({ action }: StoryEffect): boolean {
  return /^(notReady|terminating|emptied|warned)$/.test(action);
}

/** Returns a whole line without its time. */
export function lineText(line: StoryLine): string {
  return [causeText(line), ...effectTexts(line).map(({ label, text }) => `${label}: ${text}`)].join('. ');
}

/** Returns a sentence that counts the routine writes; none if there are no such writes. */
export function routineTexts({ routine, routineKinds }: ChangeStory): readonly string[] {
  const names = {
    leases: l10n.t('Leases'),
    status: l10n.t('status'),
    events: l10n.t('Events'),
    bookkeeping: l10n.t('bookkeeping'),
    unread: l10n.t('not classified, because the earlier value is missing'),
  };
  const counts = (Object.keys(names) as (keyof typeof names)[])
    .filter(kind => routineKinds[kind] > 0)
    .map(kind => `${names[kind]} ${numberText(routineKinds[kind])}`);
  return routine > 0 ? [l10n.t('Routine writes are only counted: {0}.', counts.join(', '))] : [];
}
