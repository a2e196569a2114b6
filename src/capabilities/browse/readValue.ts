/** Reads and prints the value of one key. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError, throwUnless } from '#core/base/errors';
import { formatLeaseId, type KeyValue } from '#core/base/keyValue';
import { numberReadings } from '#core/formats/renderHex';
import { countKeys } from '#core/keyspace/countKeys';
import { recordFields } from '#core/keyspace/keyRecord';
import { isIncompleteAt } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { type AtRestNames, type DecodedValue, isLineWithEnd } from '#core/kubernetes/decodedValue';
import { renderYaml } from '#core/kubernetes/renderValue';
import { isEncryptedAtRest, readAtRestNames } from '#core/values/atRestLabel';
import { decodeValue } from '#core/values/decodeValue';
import { listUnnamedFields, type UnnamedField } from '#core/values/unnamedFields';
import { decodeContent } from '#core/values/unpackValue';
import { compressionProblemText } from '#report/compressedTexts';
import { keyFromInput, prefixFromInput } from '#report/keyInput';
import { bytesText, nameText, numberText } from '#report/messageText';
import type { ReportView } from '#report/reportView';
import { jsonText } from '#report/writers/dataFormats';
import type { RunContext } from '../capability';
import { readerAt, readPlaintext, readShownContent } from '../keyContent';
import { refuseOptions } from '../refuseOptions';
import type { Source } from '../source';
import { type SourceFacts, sourceFacts, sourceHeader } from '../sourceFacts';
import { describeUndecodedPart } from '../undecodedParts';
import { breaksList, chooseEditMode } from '../values/shared/documentFormat';
import { withResourceVersion } from '../values/shared/resourceVersion';
import type { GetInput } from './getInput';

export interface ReadValue {
  readonly source: SourceFacts;
  /** The key with its stored value. If the front end hides secrets, it has the concealed value instead. */
  readonly keyValue: KeyValue;
  /** The size of the stored value, in bytes. */
  readonly size: number;
  readonly encryption?: AtRestNames;
  readonly content: DecodedValue;
  /**
   * The content as `put` takes it: an object of Kubernetes as YAML, any other text as it is. Other bytes are a hex dump
   * in comments.
   */
  readonly text: string;
  /** False for the keys of other programs, whose encryption cannot be recognized. */
  readonly isObject: boolean;
  /** True if the API server probably cannot decode the object, although all of its text may look right. */
  readonly isUndecodable: boolean;
  readonly unnamedFields: readonly UnnamedField[];
}

export async function readNamedValue(source: Source, input: GetInput, context: RunContext): Promise<ReadValue> {
  if (context.named?.kind === 'directory') {
    throw new EtcdscopeError('input.notOneObject', { name: input.key, reason: 'directory' });
  }
  if ((input.selector ?? input.fieldSelector) !== undefined) {
    throw new EtcdscopeError('input.notOneObject', { name: input.key, reason: 'selector' });
  }
  refuseOptions(input, ['skip'], l10n.t('One key'));
  const key = keyFromInput(input.key);
  const reader = await readerAt(source.reader, input.at, context, key);
  const current = input.at === undefined ? context.named?.read : undefined;
  const { keyValues, revision } = current ?? (await reader.range({ key }, context));
  const [stored] = keyValues;
  if (!stored) {
    const below = countKeys(reader, prefixFromInput(input.key.replace(/\/?$/, '/')), context);
    throw new EtcdscopeError('key.notFound', {
      key: input.key,
      isPrefix: Boolean(await below.catch(error => throwUnless(error, 'auth.permissionDenied'))),
      lastRevision: context.named?.lastRevision,
      isUncertain: isIncompleteAt(reader, revision),
    });
  }
  return readValue(source, stored, revision, input, context);
}

export async function readValue(
  source: Source,
  stored: KeyValue,
  revision: bigint,
  input: GetInput,
  context: RunContext,
): Promise<ReadValue> {
  const { key } = stored;
  const { reader } = source;
  const value = await readShownContent(stored, context);
  const shown = decodeContent(key, value, reader.etcdPrefixes);
  // A concealed object is written anew, and would look intact.
  const isObject = shown.kind !== undefined || shown.format === 'kubernetes-compressed';
  const isRewritten = context.conceal !== undefined && isObject;
  const actual = isRewritten ? decodeValue(key, await readPlaintext(stored, context)) : shown;
  const decoded = actual.problem ? { ...shown, problem: actual.problem } : shown;
  const content = withResourceVersion(decoded, stored, reader.etcdPrefixes);
  const { provider, version = '', keyName = '' } = readAtRestNames(stored.value) ?? {};
  return {
    source: sourceFacts(source, revision),
    keyValue: context.conceal ? { ...stored, value } : stored,
    size: stored.value.length,
    ...(provider !== undefined && { encryption: { provider, version, keyName } }),
    content,
    text: (chooseEditMode(key, content, reader.etcdPrefixes) === 'text' && content.text) || yamlOf(content, input),
    isObject,
    isUndecodable: isObject && breaksList(key, actual, reader.etcdPrefixes),
    unnamedFields: listUnnamedFields(actual),
  };
}

/** Notes what the decoded form of a value lacks. Call it for each value that is shown in that form. */
export function noteUndecodedParts({ keyValue, content, unnamedFields }: ReadValue, context: RunContext): void {
  context.unnamedFields?.add(keyValue.key, unnamedFields);
  const gap = describeUndecodedPart(content);
  if (gap) {
    context.completeness?.omit(gap);
  }
}

export function undecodableText(): string {
  return l10n.t(
    'The API server probably cannot decode this object, and then cannot list its resource. Check that with kubectl get.',
  );
}

export function yamlOf(content: DecodedValue, { showManagedFields }: GetInput): string {
  // A number can be valid protobuf by chance, which has no hex dump.
  const readings = content.format === 'protobuf' ? numberReadings(content.value) : [];
  return renderYaml(content, { hideManagedFields: !showManagedFields }) + readings.map(line => `# ${line}\n`).join('');
}

/** @throws EtcdscopeError `encryption.locked`, because a script could mistake a hex dump for the object. */
export function printed({ keyValue, content }: ReadValue, text: string): string {
  if (isEncryptedAtRest(content.value)) {
    throw new EtcdscopeError('encryption.locked', { key: keyText(keyValue.key), ...content.atRest });
  }
  return text.endsWith('\n') ? text : `${text}\n`;
}

/** Returns what the printed value does not show. */
export function lineEndText(content: DecodedValue): string {
  return isLineWithEnd(content) ? l10n.t('The stored value ends with a line break.') : '';
}

/** Returns JSON with the fields of a line of Export Keys, so that Import Keys can read it. */
export function recordJson({ keyValue, encryption }: ReadValue): string {
  const { createRevision, modRevision: revision, version } = keyValue;
  return jsonText({ ...recordFields(keyValue), createRevision, revision, version, encryption });
}

export function valueView(read: ReadValue): ReportView {
  const { source, keyValue, size, encryption, content, text, isObject, isUndecodable } = read;
  const { key, createRevision, modRevision, version, lease } = keyValue;
  const isLocked = isEncryptedAtRest(content.value) || content.format === 'kubernetes-compressed';
  const label = encryption && [encryption.provider, encryption.version, encryption.keyName].map(nameText).join(' ');
  const rows = presentItems([
    [l10n.t('Size'), bytesText(size)],
    [l10n.t('Created at revision'), numberText(createRevision)],
    [l10n.t('Last written at revision'), numberText(modRevision)],
    version !== 0n && [l10n.t('Writes'), numberText(version)],
    lease !== 0n && [l10n.t('Lease'), formatLeaseId(lease)],
    label || isObject ? [l10n.t('Encrypted at rest'), label ?? l10n.t('no')] : undefined,
  ]);
  return {
    ...sourceHeader(source),
    title: l10n.t('Key'),
    verdict: {
      level: content.problem || isUndecodable ? 'warning' : 'information',
      sentence: keyText(key),
      detail: isUndecodable
        ? presentItems([compressionProblemText(content.problem), undecodableText()]).join(' ')
        : describeContent(content),
    },
    sections: presentItems([
      { title: l10n.t('Details'), table: { rows: rows.map(row => row.map(cell => [cell])) } },
      !isLocked && { title: l10n.t('Value'), commands: [text.trimEnd()] },
    ]),
  };
}

function describeContent(content: DecodedValue): string {
  const rest = content.problem ? l10n.t('A part of the value cannot be decoded.') : lineEndText(content);
  return describeUndecodedPart(content) ?? rest;
}
