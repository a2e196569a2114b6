import * as l10n from '@vscode/l10n';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { DescribedChange } from '#core/values/describeChange';
import { changeWords } from '#report/changeWords';
import { eventWords } from '#report/eventWords';
import { nameOfKey } from '../shared/writeLists/rowNames';
import type { EventEntry } from './listEntry';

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
