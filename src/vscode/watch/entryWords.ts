import * as l10n from '@vscode/l10n';
import { decodeValue } from '#core/kubernetes/decodeValue';
import type { DescribedChange } from '#core/kubernetes/describeChange';
import { textAt } from '#core/kubernetes/json';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { shownMessage } from '#core/kubernetes/shownValue';
import { changeWords } from '#report/changeWords';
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
 * Returns what a description of the change omits: the reason and the message of a Kubernetes Event. Undefined for all
 * other events, and for an Event that is encrypted.
 */
export function contentWords(
  { key, change, before, after }: EventEntry,
  etcdPrefixes: EtcdPrefixes,
): string | undefined {
  const value = change === 'deleted' ? before : after;
  return value && nameOfKey(key, etcdPrefixes).resource === 'events' ? eventWords(key, value) : undefined;
}

function eventWords(key: Uint8Array, value: Uint8Array): string | undefined {
  if (value.length > maxEventBytes) {
    return undefined;
  }
  const { kind, object } = decodeValue(key, value);
  const parts = [textAt(object, 'reason'), textAt(object, 'message')].filter(Boolean);
  return kind === 'Event' && parts.length > 0 ? shownMessage(parts.join(': '), []) : undefined;
}
