import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { formatLeaseId } from '#core/base/keyValue';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { DetailsView } from '#protocol/watch';
import { unreadText, writerFacts } from '#report/changeWords';
import { bytesText, textLanguage } from '#report/messageText';
import { keyAndFields, maxDetailFields } from '../shared/writeLists/detailParts';
import { describeOpened, originOf, withBefore } from './describeEntry';
import type { RowTools } from './entryRows';
import { contentWords, entryWords } from './entryWords';
import type { EventEntry } from './listEntry';

/** Returns all details of one event, with its values decrypted if the connection has the keys. */
export async function eventDetails(
  bare: EventEntry,
  isPinned: boolean,
  tools: RowTools,
  etcdPrefixes: EtcdPrefixes,
): Promise<DetailsView> {
  const whole = await withBefore(bare, tools);
  const entry = whole ?? bare;
  const described = await describeOpened(entry, tools, maxDetailFields, etcdPrefixes);
  const shown = keyAndFields(entry.key, described?.change);
  let summary = contentWords(entry, etcdPrefixes) ?? '';
  if (shown.fields.length === 0) {
    summary = whole ? entryWords(entry, described, etcdPrefixes) : unreadText();
  }
  return {
    ...shown,
    facts: [...factsOf(entry), ...writerFacts(originOf(entry, described, tools))],
    summary,
    isPinned,
  };
}

function factsOf(entry: EventEntry): DetailsView['facts'] {
  const { modRevision, createRevision, version, lease, change, size, before } = entry;
  return presentItems([
    { name: l10n.t('revision'), value: modRevision.toLocaleString(textLanguage) },
    ...(change === 'deleted'
      ? []
      : presentItems([
          { name: l10n.t('created at'), value: createRevision.toLocaleString(textLanguage) },
          version !== 0n && { name: l10n.t('version'), value: version.toLocaleString(textLanguage) },
          {
            name: l10n.t('value'),
            value: before ? `${bytesText(before.length)} → ${bytesText(size)}` : bytesText(size),
          },
        ])),
    change === 'deleted' && before && { name: l10n.t('value'), value: bytesText(before.length) },
    lease !== 0n && { name: l10n.t('lease'), value: formatLeaseId(lease) },
  ]);
}
