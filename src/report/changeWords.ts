import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { AuditUser } from '#core/kubernetes/auditLog';
import type { AtRestNames } from '#core/kubernetes/decodedValue';
import type { FieldChange } from '#core/kubernetes/fieldChange';
import type { FieldChanges } from '#core/kubernetes/fieldChanges';
import { isCompanion, isRestart } from '#core/kubernetes/fieldChanges';
import type { FieldManager, WriteOrigin } from '#core/kubernetes/writeOrigin';
import type { DescribedChange, ValueChange } from '#core/values/describeChange';
import { nameText, numberText, shortened } from './messageText';

/** The maximum number of fields that a row names. */
const maxNamed = 4;
/** The maximum length of a row's text in characters. The details are complete. */
const maxWords = 400;

/** Returns what a write changed, in one line. With `isShort`, details that a narrow row has no room for are omitted. */
export function changeWords({ change, kind }: DescribedChange, isShort = false): string {
  const words = wordsOf(isShort ? withoutDays(change) : change, kind);
  return words.length > maxWords ? `${words.slice(0, maxWords)}…` : words;
}

/** Returns a change without the status and the counters that have changed along with other fields. */
export function withoutCompanions(change: ValueChange): ValueChange {
  if (change.what !== 'fields' || change.isPlain) {
    return change;
  }
  const fields = change.fields.filter(({ path }) => !isCompanion(path));
  // The other fields come first, so the omitted ones are companions too if one is listed.
  return fields.length > 0 && fields.length < change.fields.length ? { ...change, fields, omitted: 0 } : change;
}

/** Returns the text for an event whose previous value could not be read. */
export function unreadText(): string {
  return l10n.t('the previous value is not available');
}

function wordsOf(change: ValueChange, kind: string | undefined): string {
  switch (change.what) {
    case 'created':
      if (change.text !== undefined) {
        return l10n.t('created: {0}', change.text);
      }
      return kind === undefined ? '' : l10n.t('new {kind}', { kind: nameText(kind) });
    case 'deleted':
      if (change.text !== undefined) {
        return l10n.t('last value: {0}', change.text);
      }
      return kind === undefined ? '' : l10n.t('{kind} deleted', { kind: nameText(kind) });
    case 'same':
      return l10n.t('written without changes');
    case 'fields':
      return isRestart(change.fields) ? l10n.t('restarted') : fieldsText(change);
    case 'text':
      return `${change.before} → ${change.after}`;
    case 'encrypted':
      return encryptedText(change);
    case 'bytes':
      return change.text === undefined ? l10n.t('new value') : l10n.t('new value: {0}', change.text);
  }
}

/** Returns the position of a change: the field, or a line in it. */
export function placeText({ path, line }: FieldChange): string {
  return line === undefined ? path : `${path} ${l10n.t('line {line}', { line: String(line) })}`.trimStart();
}

/** Returns a text for one changed field, such as `status.readyReplicas 2 → 3`. */
export function fieldText(field: FieldChange): string {
  const { what, before, after } = field;
  const path = placeText(field);
  switch (what) {
    case 'added':
      return after === undefined
        ? l10n.t('{path} added', { path })
        : l10n.t('{path} added: {value}', { path, value: after });
    case 'removed':
      return l10n.t('{path} removed', { path });
    case 'changed':
      return before === undefined || after === undefined
        ? l10n.t('{path} changed', { path })
        : `${path} ${before} → ${after}`;
  }
}

/** A timestamp as Kubernetes writes it (RFC 3339, in UTC). */
const timestamp = /^(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)(?:\.\d+)?Z$/;

/** Shortens two timestamps of the same day to their time: the frequent renewals of a Lease change nothing else. */
function withoutDays(change: ValueChange): ValueChange {
  return change.what === 'fields' ? { ...change, fields: change.fields.map(withoutDay) } : change;
}

function withoutDay(field: FieldChange): FieldChange {
  const [, day, before] = timestamp.exec(field.before ?? '') ?? [];
  const [, dayAfter, after] = timestamp.exec(field.after ?? '') ?? [];
  return day !== undefined && day === dayAfter && before !== after ? { ...field, before, after } : field;
}

function fieldsText({ fields, omitted }: FieldChanges): string {
  if (fields.length === 0) {
    return l10n.t('no field changed');
  }
  // A manager is named after the last of its fields in a row.
  const named = fields
    .slice(0, maxNamed)
    .map((field, index, all) =>
      field.manager === all[index + 1]?.manager
        ? fieldText(field)
        : `${fieldText(field)} (${field.manager === undefined ? l10n.t('writer not recorded') : l10n.t('managed by {0}', nameText(field.manager))})`,
    );
  const others = fields.length - named.length + omitted;
  return presentItems([...named, others > 0 && l10n.t('{count} more', { count: numberText(others) })]).join(' · ');
}

function encryptedText({ before, after }: { readonly before?: AtRestNames; readonly after?: AtRestNames }): string {
  const [from, to] = [before, after].map(
    names => names && [names.provider, names.version, names.keyName].map(nameText).join(' '),
  );
  if (from === to) {
    return l10n.t('encrypted, new value');
  }
  return l10n.t('encrypted: {before} → {after}', {
    before: from ?? l10n.t('plaintext'),
    after: to ?? l10n.t('plaintext'),
  });
}

/** Returns who made the change, for the column with this title. */
export function writerWords(origin: WriteOrigin | undefined): string {
  switch (origin?.kind) {
    case 'writer':
      return nameText(origin.manager.name);
    case 'lastManager':
      return l10n.t('unknown (last manager: {manager})', { manager: nameText(origin.manager.name) });
    case 'thisWindow':
      return l10n.t('etcdscope (this window)');
    case 'unknown':
      return l10n.t('not recorded');
    case undefined:
      return '';
  }
}

/** Returns the user of a write. A match by object, verb and time alone is called probable. */
export function userWords({ names, impersonator, isCertain }: AuditUser): string {
  const users = names.map(nameText).reduce((first, second) => l10n.t('{0} or {1}', first, second));
  const user = impersonator === undefined ? users : l10n.t('{0}, impersonated by {1}', users, nameText(impersonator));
  return isCertain ? l10n.t('user {0}', user) : l10n.t('probably user {0}', user);
}

/** Returns why a write of these fields can have left no manager in `managedFields`. Observed with Kubernetes 1.34.3. */
export function unrecordedReason(fields: readonly FieldChange[]): string {
  const own = fields.filter(({ path }) => !isCompanion(path));
  if (own.length > 0 && own.every(({ path }) => path === 'spec.replicas')) {
    return l10n.t(
      'Kubernetes records no manager for a scale to zero or any scaling after it, nor for the same client scaling again.',
    );
  }
  return own.length > 0 && own.every(({ what }) => what === 'removed')
    ? l10n.t('Kubernetes records no manager for the removal of a field.')
    : l10n.t(
        'Kubernetes records no manager for a direct write to etcd, a second write within a second, or an object that was created with only a name.',
      );
}

interface WriterFact {
  readonly name: string;
  readonly value: string;
}

/** Returns who made the change, with all known details. */
export function writerFacts(origin: WriteOrigin | undefined): readonly WriterFact[] {
  if (!origin) {
    return [];
  }
  const name = l10n.t('written by');
  if (origin.kind === 'writer') {
    return [{ name, value: managerWords(origin.manager) }];
  }
  if (origin.kind === 'thisWindow') {
    return [{ name, value: writerWords(origin) }];
  }
  const { notBefore } = origin;
  return presentItems([
    { name, value: l10n.t('unknown') },
    origin.kind !== 'unknown' && lastManagerFact(origin),
    notBefore !== undefined && { name: l10n.t('not before'), value: new Date(notBefore).toISOString() },
  ]);
}

function lastManagerFact({ manager, field }: Extract<WriteOrigin, { kind: 'lastManager' }>): WriterFact {
  const words = managerWords(manager);
  return {
    name: l10n.t('last manager'),
    value: field === undefined ? words : l10n.t('{manager} of {field}', { manager: words, field: shortened(field) }),
  };
}

function managerWords({ name, subresource }: FieldManager): string {
  return subresource === undefined ? nameText(name) : `${nameText(name)}, ${nameText(subresource)}`;
}
