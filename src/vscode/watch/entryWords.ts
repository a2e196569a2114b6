import * as l10n from '@vscode/l10n';
import { detailsOfPlainKey } from '#capabilities/keys/shared/objectDetails';
import { isListedByApiServer } from '#capabilities/values/shared/documentFormat';
import { decodeValue } from '#core/kubernetes/decodeValue';
import type { DescribedChange } from '#core/kubernetes/describeChange';
import { textAt } from '#core/kubernetes/json';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { shownMessage } from '#core/kubernetes/shownValue';
import { changeWords } from '#report/changeWords';
import { shortened } from '#report/messageText';
import { type EventEntry, nameOfKey } from './listEntry';

/** The maximum size of an Event that is decoded, in bytes. Those of Kubernetes have about 1 KiB. */
const maxEventBytes = 16 * 1024;

/**
 * Returns the text of an event in one line: its content if that says more, and what has changed.
 * @param described Undefined if the values are no longer available.
 * @param isShort As for {@link changeWords}.
 */
export function entryWords(
  entry: EventEntry,
  described: DescribedChange | undefined,
  etcdPrefixes: EtcdPrefixes,
  isShort = false,
): string {
  if (!described) {
    return l10n.t('the values are no longer known');
  }
  const content = contentWords(entry, etcdPrefixes);
  const change = changeWords(described, isShort);
  if (content === undefined) {
    return change;
  }
  return entry.change === 'updated' ? `${content} · ${change}` : content;
}

/**
 * Returns what a description of the change omits: the reason and the message of a Kubernetes Event, and the short value
 * of a key that was created or deleted. Undefined for all other events, and for values that are secret or encrypted.
 */
export function contentWords(entry: EventEntry, etcdPrefixes: EtcdPrefixes): string | undefined {
  const { key, change } = entry;
  const value = change === 'deleted' ? entry.before : entry.after;
  if (!value) {
    return undefined;
  }
  if (nameOfKey(key, etcdPrefixes).resource === 'events') {
    return eventWords(key, value);
  }
  if (change === 'updated' || isListedByApiServer(key, etcdPrefixes)) {
    return undefined;
  }
  const preview = detailsOfPlainKey({ ...entry, value }, etcdPrefixes)?.preview;
  if (preview === undefined) {
    return undefined;
  }
  return change === 'created'
    ? l10n.t('value: {0}', shortened(preview))
    : l10n.t('last value: {0}', shortened(preview));
}

function eventWords(key: Uint8Array, value: Uint8Array): string | undefined {
  if (value.length > maxEventBytes) {
    return undefined;
  }
  const { kind, object } = decodeValue(key, value);
  const parts = [textAt(object, 'reason'), textAt(object, 'message')].filter(Boolean);
  return kind === 'Event' && parts.length > 0 ? shownMessage(parts.join(': '), []) : undefined;
}
