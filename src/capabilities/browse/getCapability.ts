import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '../../core/base/errors';
import { type KeyValue, leaseText } from '../../core/base/keyValue';
import type { ShapeType } from '../../core/base/shape';
import { recordFields } from '../../core/keyspace/keyRecord';
import { isIncompleteAt } from '../../core/keyspace/keyspaceReader';
import { keyText } from '../../core/keyspace/keyText';
import { type AtRestNames, isEncryptedAtRest, readAtRestNames } from '../../core/kubernetes/atRest/atRestNames';
import type { DecodedValue } from '../../core/kubernetes/decodedValue';
import { decodeContent } from '../../core/kubernetes/layers/decodeContent';
import { renderYaml, writeJson } from '../../core/kubernetes/render/renderValue';
import { keyFromInput } from '../../report/keyInput';
import { nameText, numberText, textLanguage } from '../../report/messageText';
import { quantityText } from '../../report/quantityText';
import type { ReportView } from '../../report/reportView';
import { argument, type Capability, field, inputOf, type RunContext, required } from '../capability';
import { atField, contentOf, readerAt } from '../keyContent';
import type { Source } from '../source';
import { type SourceFacts, sourceFacts, sourceHeader } from '../sourceFacts';

const input = inputOf({
  key: argument(required(field.key(l10n.t('The key, such as /registry/deployments/shop/web.')))),
  at: atField(),
  showManagedFields: field.flag(l10n.t('Includes metadata.managedFields.')),
});
type Input = ShapeType<typeof input>;

export interface ReadValue {
  readonly source: SourceFacts;
  /** The key with its stored value. If the front end hides secrets, it has the concealed value instead. */
  readonly keyValue: KeyValue;
  /** The size of the stored value, in bytes. */
  readonly size: number;
  readonly encryption?: AtRestNames;
  readonly content: DecodedValue;
  /** The content as YAML, as text, or as a hex dump in comments. */
  readonly text: string;
}

async function run(source: Source, input: Input, context: RunContext): Promise<ReadValue> {
  const key = keyFromInput(input.key);
  const reader = await readerAt(source.reader, input.at, context);
  const { keyValues, revision } = await reader.range({ key }, context);
  const [stored] = keyValues;
  if (!stored) {
    throw new EtcdscopeError('key.notFound', { key: input.key, isUncertain: isIncompleteAt(reader, revision) });
  }
  const value = await contentOf(stored, context);
  const content = decodeContent(key, value, reader.etcdPrefixes);
  const { provider, version = '', keyName = '' } = readAtRestNames(stored.value) ?? {};
  return {
    source: sourceFacts(source, revision),
    keyValue: context.conceal ? { ...stored, value } : stored,
    size: stored.value.length,
    ...(provider !== undefined && { encryption: { provider, version, keyName } }),
    content,
    text: renderYaml(content, { hideManagedFields: !input.showManagedFields }),
  };
}

export const getCapability: Capability<'keyspace', Input, ReadValue> = {
  title: l10n.t('Open Key'),
  description: l10n.t('Prints the value of a key. Kubernetes objects are decoded, as kubectl shows them.'),
  needs: 'keyspace',
  effect: 'reads',
  // A key that the log has is current, and a missing one is an error.
  ignoredGaps: ['startsLate'],
  input,
  run,
  report: valueView,
  formats: [
    { ending: 'json', description: l10n.t('the stored bytes, the revisions and the object'), write: valueJson },
  ],
  preferredStream: 'yaml',
  streams: {
    async *yaml(...given) {
      const { keyValue, content, text } = await run(...given);
      // This fails instead of printing a hex dump, which a script could mistake for the object.
      if (isEncryptedAtRest(content.value)) {
        throw new EtcdscopeError('encryption.locked', { key: keyText(keyValue.key), ...content.atRest });
      }
      yield text.endsWith('\n') ? text : `${text}\n`;
    },
    async *raw(...given) {
      yield (await run(...given)).keyValue.value;
    },
    async *name(...given) {
      yield `${keyText((await run(...given)).keyValue.key)}\n`;
    },
  },
};

/** Returns JSON with the fields of a line of Export Keys, so that Import Keys can read it. */
function valueJson({ keyValue, content: { object }, encryption }: ReadValue): string {
  const { createRevision, modRevision, version } = keyValue;
  return writeJson({
    ...recordFields(keyValue),
    createRevision: String(createRevision),
    modRevision: String(modRevision),
    version: String(version),
    ...(encryption && { encryption: { ...encryption } }),
    ...(object !== undefined && { object }),
  });
}

function valueView({ source, keyValue, size, encryption, content, text }: ReadValue): ReportView {
  const { key, createRevision, modRevision, version, lease } = keyValue;
  const isLocked = isEncryptedAtRest(content.value);
  const label = encryption && [encryption.provider, encryption.version, encryption.keyName].map(nameText).join(' ');
  const rows = [
    [l10n.t('Size'), quantityText(size, 'bytes', textLanguage)],
    [l10n.t('Created at revision'), numberText(createRevision)],
    [l10n.t('Last written at revision'), numberText(modRevision)],
    ...(version === 0n ? [] : [[l10n.t('Writes'), numberText(version)]]),
    ...(lease === 0n ? [] : [[l10n.t('Lease'), leaseText(lease)]]),
    [l10n.t('Encrypted at rest'), label ?? l10n.t('no')],
  ];
  return {
    ...sourceHeader(source),
    title: l10n.t('Key'),
    verdict: {
      level: content.problem ? 'warning' : 'information',
      sentence: keyText(key),
      detail: isLocked
        ? l10n.t('The value cannot be decrypted with the keys of this connection.')
        : content.problem
          ? l10n.t('A part of the value cannot be decoded.')
          : '',
    },
    sections: [
      { title: l10n.t('Details'), table: { rows: rows.map(row => row.map(cell => [cell])) } },
      ...(isLocked ? [] : [{ title: l10n.t('Value'), commands: [text.trimEnd()] }]),
    ],
  };
}
