/**
 * The text of an object has the revision at which it was read as its `resourceVersion`, as with kubectl. So a file that
 * is written back later cannot take back what others have changed in between.
 */

import * as l10n from '@vscode/l10n';
import { bytesFromText, emptyBytes, textFromBytes } from '#core/base/bytes';
import { throwUnless } from '#core/base/errors';
import type { CallOptions, KeyValue } from '#core/base/keyValue';
import { isJsonObject, objectAt } from '#core/formats/json';
import { entryOf } from '#core/formats/textNode';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { type PastKey, readKey } from '#core/keyspace/readKey';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { readNodesInThread } from '#core/values/textThread';
import { quoted } from '#report/keyInput';
import { isKubernetesObject, isObjectKey } from './documentFormat';
import { languageOf } from './encodeDocument';

/** Elsewhere, JSON or YAML is a manifest that an application keeps, with a `resourceVersion` of its own. */
function isOfApiServer(key: Uint8Array, { format }: DecodedValue, etcdPrefixes: EtcdPrefixes): boolean {
  return format === 'kubernetes-protobuf' || isObjectKey(key, etcdPrefixes);
}

/** Returns an object with the field that the API server adds when it reads one, and any other value as it is. */
export function withResourceVersion(
  content: DecodedValue,
  { key, modRevision }: Pick<KeyValue, 'key' | 'modRevision'>,
  etcdPrefixes: EtcdPrefixes,
): DecodedValue {
  const { object } = content;
  if (!isKubernetesObject(content) || !isJsonObject(object) || !isOfApiServer(key, content, etcdPrefixes)) {
    return content;
  }
  const metadata = { ...objectAt(object, 'metadata'), resourceVersion: String(modRevision) };
  return { ...content, object: { ...object, metadata } };
}

/** As {@link withResourceVersion}, for the text that an editor shows. */
export function withResourceVersionLine(content: Uint8Array, stored: KeyValue, etcdPrefixes: EtcdPrefixes): Uint8Array {
  const { key, value, modRevision } = stored;
  const text = textFromBytes(content);
  if (text === undefined || !isOfApiServer(key, decodeValue(key, value), etcdPrefixes)) {
    return content;
  }
  return bytesFromText(
    languageOf(text) === 'json'
      ? text.replace(/^ {2}"metadata": \{\n/m, `$&    "resourceVersion": "${modRevision}",\n`)
      : text.replace(/^metadata:\n(?= {2}\w)/m, `$&  resourceVersion: "${modRevision}"\n`),
  );
}

interface WrittenText {
  readonly key: Uint8Array;
  readonly text: Uint8Array;
  /** Undefined if the key does not exist. */
  readonly current: KeyValue | undefined;
}

/** Returns the refusal of a text whose object was changed or deleted since it was read; nothing if it was not. */
export async function outdatedTextSentences(
  reader: KeyspaceReader,
  { key, text, current }: WrittenText,
  options: CallOptions,
): Promise<readonly string[]> {
  if (!isOfApiServer(key, decodeValue(key, current?.value ?? emptyBytes), reader.etcdPrefixes)) {
    return [];
  }
  const version = await readResourceVersion(text);
  if (version === undefined || version === current?.modRevision) {
    return [];
  }
  if (current) {
    return [
      l10n.t(
        'Nothing was written: {0} was changed since the resourceVersion in this text. Read it again.',
        quoted(key),
      ),
      // --skip-validation would also skip the checks that have not run yet.
      l10n.t('To overwrite that change, remove metadata.resourceVersion from the text.'),
    ];
  }
  if (!(await mayHaveExisted(reader, { key, revision: version }, options))) {
    return [];
  }
  return [
    l10n.t(
      'Nothing was written: this text has a resourceVersion, but {0} does not exist. It may have been deleted since.',
      quoted(key),
    ),
    l10n.t('To create it, remove metadata.resourceVersion from the text.'),
  ];
}

/** A key that did not exist at the revision of a text gets a copy of a different object. */
async function mayHaveExisted(
  reader: KeyspaceReader,
  { key, revision }: PastKey,
  { signal }: CallOptions,
): Promise<boolean> {
  try {
    return (await readKey(reader, key, { revision, keysOnly: true, signal })) !== undefined;
  } catch (error) {
    throwUnless(error, 'revision.compacted', 'revision.future');
    return error.code === 'revision.compacted';
  }
}

/** Reads the text as an edit is read. `decodeValue` knows only YAML as programs store it. */
async function readResourceVersion(content: Uint8Array): Promise<bigint | undefined> {
  const text = textFromBytes(content)?.replace(/^\ufeff/, '');
  const root = text?.includes('resourceVersion')
    ? await readNodesInThread(text, languageOf(text), Infinity)
    : undefined;
  const field = entryOf(entryOf(root, 'metadata')?.value, 'resourceVersion')?.value;
  const version = field?.kind === 'scalar' ? String(field.value) : '';
  return /^[1-9]\d{0,17}$/.test(version) ? BigInt(version) : undefined;
}
