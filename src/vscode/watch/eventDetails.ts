import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { formatLeaseId } from '#core/base/keyValue';
import { keyText } from '#core/keyspace/keyText';
import type { FieldChange } from '#core/kubernetes/fieldChange';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { DetailsView, FieldView } from '#protocol/watch';
import { placeText, unreadText, writerFacts } from '#report/changeWords';
import { bytesText, textLanguage } from '#report/messageText';
import { describeOpened, originOf, withBefore } from './describeEntry';
import type { RowTools } from './entryRows';
import { contentWords, entryWords } from './entryWords';
import type { EventEntry } from './listEntry';

/** The maximum number of fields that the details list. */
const maxFields = 100;
/** The maximum number of bytes of the key that the details show. */
const maxKeyBytes = 1000;
const maxValueLength = 200;

/** Returns all details of one event, with its values decrypted if the connection has the keys. */
export async function eventDetails(
  bare: EventEntry,
  isPinned: boolean,
  tools: RowTools,
  etcdPrefixes: EtcdPrefixes,
): Promise<DetailsView> {
  const whole = await withBefore(bare, tools);
  const entry = whole ?? bare;
  const described = await describeOpened(entry, tools, maxFields, etcdPrefixes);
  const { change } = described ?? {};
  const fields = change?.what === 'fields' ? change.fields : [];
  let summary = contentWords(entry, etcdPrefixes) ?? '';
  if (fields.length === 0) {
    summary = whole ? entryWords(entry, described, etcdPrefixes) : unreadText();
  }
  return {
    key: keyText(entry.key.subarray(0, maxKeyBytes)),
    facts: [...factsOf(entry), ...writerFacts(originOf(entry, described, tools))],
    summary,
    fields: fields.map(field => fieldView(field)),
    omitted: change?.what === 'fields' ? change.omitted : 0,
    isPinned,
  };
}

function fieldView(field: FieldChange): FieldView {
  const { what, before, after } = field;
  return {
    path: placeText(field).slice(0, 500),
    what,
    ...(before !== undefined && { before: short(before) }),
    ...(after !== undefined && { after: short(after) }),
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

function short(text: string): string {
  return text.length > maxValueLength ? `${text.slice(0, maxValueLength)}…` : text;
}
