import * as l10n from '@vscode/l10n';
import type * as vscode from 'vscode';
import { detailsOfValue } from '#capabilities/keys/shared/objectDetails';
import { isObjectKey, type ObjectForm } from '#capabilities/values/shared/documentFormat';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import type { MessageType } from '#core/formats/messageType';
import { readKey } from '#core/keyspace/readKey';
import { describeRegistryKey, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import type { MessageText } from '#core/values/messageDocument';
import { decodeContentInThread, renderInThread, textOfMessageInThread } from '#core/values/textThread';
import { errorSentence } from '#report/errors/errorSentences';
import { shortened } from '#report/messageText';
import { type Connections, etcdPrefixesOf } from '../../shared/connections/connection';
import { readWritePermissions } from '../../shared/connections/writePermissions';
import type { Services } from '../../shared/services';
import { type DocumentOptions, targetFromUri } from '../../shared/targets/keyUri';
import { heldValues } from '../../shared/values/heldValues';
import { loadMessageType } from '../../shared/values/messageTypeSettings';
import { pendingKeys } from '../../shared/values/pendingKeys';
import { fromEncoding } from '../../shared/values/textEncoding';
import { fileReader } from '../fileSystem/fileReader';
import { findOpenDocument, hasEditor } from '../openDocuments';
import type { LoadedDocument, RenderedValue } from './loadedDocument';
import type { ObjectForms } from './objectForms';
import { renderAs } from './renderAs';
import { renderDataEntry } from './renderDataEntry';
import { renderValue, withoutManyBrackets } from './renderDocument';
import { findPartsToHide, renderHidden } from './renderHidden';

/**
 * Renders the value of a key as a document, in its default form or in the format that its URI specifies. An encrypted
 * value is decrypted if possible. The values of Secrets are hidden if the form says so.
 */
export async function renderKey(
  connectionId: string,
  keyValue: KeyValue,
  form: ObjectForm,
  { connections, atRest }: Pick<DocumentSources, 'connections' | 'atRest'>,
  { format, entry }: DocumentOptions = {},
): Promise<LoadedDocument> {
  const { key, value } = keyValue;
  const etcdPrefixes = etcdPrefixesOf(connections, connectionId);
  const { plaintext, protection } = await atRest.open({ connectionId, key }, value);
  const content = await decodeContentInThread(key, plaintext, etcdPrefixes);
  const decoded = form.isStored || entry || format === 'hex' ? decodeValue(key, plaintext) : content;
  const locked = protection?.kind === 'locked' ? whyLocked(protection.error, connections) : undefined;
  const render = async () => {
    if (entry) {
      return renderDataEntry(key, decoded, entry, etcdPrefixes);
    }
    if (format !== undefined) {
      return renderAs(decoded, format, form);
    }
    const isChosen = form.isStored || form.notation || form.encoding;
    const type = isChosen || locked ? undefined : await loadMessageType(key, etcdPrefixes);
    const message = type && (await textOfMessageInThread(plaintext, type));
    if (message) {
      const layers = message.mayBePacked ? undefined : decoded.layers;
      // What the type lacks would be invisible otherwise.
      const stored =
        message.lostField && !message.mayBePacked && decoded.structure
          ? `\n${await renderInThread(decoded, 'yaml')}`
          : '';
      return { ...renderMessage({ ...message, text: message.text + stored }, type, form), ...(layers && { layers }) };
    }
    const otherType = type && l10n.t('It cannot be read as {0}, the type of its prefix.', shortened(type.name));
    return renderValue(key, decoded, form, etcdPrefixes, locked ?? otherType, fromEncoding);
  };
  const shown = { key, content: entry ? decoded : content, etcdPrefixes, format, entry };
  const secretParts = findPartsToHide(shown);
  const rendered: RenderedValue =
    secretParts && form.placeholderKey
      ? await renderHidden(shown, secretParts, form, form.placeholderKey)
      : { ...(await withoutManyBrackets(await render(), decoded)), ...(secretParts && { secretValues: 'revealed' }) };
  const isEditable = rendered.isEditable && (protection?.kind !== 'opened' || protection.canSeal);
  const { isPlaintextSecret } = detailsOfValue(key, value, etcdPrefixes) ?? {};
  return {
    keyValue,
    plaintext,
    rendered: { ...rendered, isEditable, isPlaintextSecret, ...(protection && { protection }) },
  };
}

/** Returns why a value is not decrypted, in a sentence that does not repeat the name of its document. */
function whyLocked(error: unknown, connections: Connections): string {
  if (error === undefined) {
    return l10n.t('To decrypt it, set the EncryptionConfiguration of the API server for this connection.');
  }
  return errorSentence(error, connections);
}

export interface DocumentSources extends Pick<Services, 'atRest' | 'connections'> {
  readonly forms: ObjectForms;
}

/**
 * Reads the document of a URI, and connects first if necessary. Undefined for a key that neither exists nor is being
 * created.
 */
export async function loadDocument(uri: vscode.Uri, sources: DocumentSources): Promise<LoadedDocument | undefined> {
  const { connections, forms } = sources;
  const { connectionId, key, revision, format, entry } = targetFromUri(uri);
  const held = revision === undefined ? undefined : heldValues.find({ connectionId, key }, revision);
  const reader = held ? undefined : await fileReader(connections, uri);
  // Before the key is read: if the cluster is replaced in the meantime, the reader fails.
  const generation = connections.find(connectionId)?.generation;
  const keyValue = reader
    ? await readKey(reader, key, { revision }).catch(error => readWithoutQuorum(uri, connections, error))
    : held;
  if (revision === undefined && format === undefined) {
    await readWritePermissions(connections.find(connectionId));
  }
  if (keyValue) {
    return { ...(await renderKey(connectionId, keyValue, forms.formOf(uri), sources, { format, entry })), generation };
  }
  const text = pendingKeys.get(uri.toString());
  return text === undefined
    ? undefined
    : {
        generation,
        rendered: await newDocument(key, text, forms.formOf(uri), etcdPrefixesOf(connections, connectionId)),
      };
}

/**
 * Returns the value that a single member has, for an editor that would otherwise show nothing. While the quorum is
 * lost, a code lens reports that the value may be outdated, see documentLenses.ts.
 * @throws `error` if the read did not fail for lack of a quorum, or if it is for anything else than a new editor: an
 * open document may show a newer value, and a copy would not show that it is outdated.
 */
async function readWithoutQuorum(uri: vscode.Uri, connections: Connections, error: unknown): Promise<KeyValue> {
  const { connectionId, key, revision } = targetFromUri(uri);
  const id = uri.toString();
  const store = connections.find(connectionId)?.source?.store;
  const isForNewEditor = revision === undefined && hasEditor(id) && !findOpenDocument(id);
  const found =
    store && isForNewEditor && hasCode(error, 'cluster.noLeader')
      ? await store.getWithoutQuorum(key).catch(() => undefined)
      : undefined;
  if (!found) {
    throw error;
  }
  // The code lens must be there when the document is.
  await connections.check(connectionId);
  return found;
}

/**
 * Returns the document of a new key. At a key where an API server would store an object, the user is about to write
 * one. A Secret is marked as such from the beginning, so that no other extension suggests or collects what the user
 * types.
 */
export async function newDocument(
  key: Uint8Array,
  text: string,
  form: ObjectForm,
  etcdPrefixes: EtcdPrefixes,
): Promise<RenderedValue> {
  const { language } = form;
  const type = await loadMessageType(key, etcdPrefixes);
  if (type) {
    // A message with required fields cannot be empty.
    const empty = await textOfMessageInThread(emptyBytes, type);
    return renderMessage(empty ?? { text: '\n' }, type, form);
  }
  return {
    content: bytesFromText(text),
    isEditable: true,
    format: 'text',
    ...(isObjectKey(key, etcdPrefixes) && { language }),
    ...(describeRegistryKey(key, etcdPrefixes)?.what === 'secret' && {
      apiVersion: 'v1',
      kind: 'Secret',
      isSecret: true,
    }),
  };
}

/**
 * Renders a protobuf message whose type is known. The comment has one line, because searches count the lines of the
 * text.
 */
function renderMessage(message: MessageText, messageType: MessageType, form: ObjectForm): RenderedValue {
  const { text, lostField, mayBePacked } = message;
  const comment = describeMessage(message, messageType);
  return {
    content: bytesFromText(`# ${comment}${text}`),
    language: 'yaml',
    format: 'protobuf',
    isEditable: lostField === undefined && !mayBePacked,
    form: { ...form, messageType },
  };
}

function describeMessage({ lostField, mayBePacked }: MessageText, messageType: MessageType): string {
  const type = shortened(messageType.name);
  if (mayBePacked) {
    return l10n.t('Read-only: these bytes are both a valid {type} and a value that is compressed with Snappy.', {
      type,
    });
  }
  if (lostField === undefined) {
    return type;
  }
  return l10n.t(
    'Read-only: saving as {type} would lose the field {field}. Is the type right, and its file up to date?',
    { type, field: shortened(lostField) },
  );
}
