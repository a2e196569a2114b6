/**
 * The setting `etcdscope.protobufTypes`, which says what the values below a prefix are. It applies to all connections
 * and open files.
 */

import * as l10n from '@vscode/l10n';
import { LRUCache } from 'lru-cache';
import * as vscode from 'vscode';
import { isRecord } from '#core/base/collections';
import { EtcdscopeError, isEtcdscopeError, throwIfUnexpected } from '#core/base/errors';
import { fileVersion } from '#core/base/regularFile';
import type { MessageSchemaFile } from '#core/formats/messageType';
import { type MessageType, type MessageTypeOf, matchesMessagePrefix } from '#core/formats/messageType';
import { describeRegistryKey, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import { describeChange } from '#core/values/describeChange';
import { readSchemaFileInThread } from '#core/values/textThread';
import { settings } from '#manifest/ids';
import { errorSentence } from '#report/errors/errorSentences';
import { offerCommands, showWarningMessage } from '../dialogs/dialogs';

export interface MessageTypeEntry {
  /** See `matchesMessagePrefix`. */
  readonly prefix: string;
  /** A `.proto` file or a descriptor set, on the machine where the extension runs. */
  readonly file: string;
  readonly message: string;
}

/** Each key of a search is compared with all entries. */
const maxEntries = 200;

/** By path. */
const schemaFiles = new LRUCache<string, MessageSchemaFile>({ max: 16 });

/** Returns the entries that are complete, the longest prefix first. VS Code marks the others in the settings. */
export function messageTypeEntries(): readonly MessageTypeEntry[] {
  const isEntry = (entry: unknown): entry is MessageTypeEntry =>
    isRecord(entry) && [entry.prefix, entry.file, entry.message].every(field => typeof field === 'string');
  return writtenEntries()
    .filter(isEntry)
    .slice(0, maxEntries)
    .sort((a, b) => b.prefix.length - a.prefix.length);
}

/** Returns the entry that applies to a key. The keys of an API server have none: its objects name their own type. */
export function entryOfKey(
  key: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
  entries = messageTypeEntries(),
): MessageTypeEntry | undefined {
  const entry = entries.find(({ prefix }) => matchesMessagePrefix(key, prefix));
  return entry && !describeRegistryKey(key, etcdPrefixes) ? entry : undefined;
}

/** Adds an entry to the user's settings, in place of one for the same prefix. */
export async function setMessageType(entry: MessageTypeEntry): Promise<void> {
  const others = writtenEntries().filter(each => !isRecord(each) || each.prefix !== entry.prefix);
  await vscode.workspace
    .getConfiguration(settings.section)
    .update(settings.protobufTypes, [...others, entry], vscode.ConfigurationTarget.Global);
}

/** Returns the type of the values of a key. If its file cannot be read, shows why and returns undefined. */
export async function loadMessageType(key: Uint8Array, etcdPrefixes: EtcdPrefixes): Promise<MessageType | undefined> {
  const entry = entryOfKey(key, etcdPrefixes);
  return entry && (await loadMessageTypes(etcdPrefixes, [entry]))(key);
}

/**
 * Like {@link loadMessageType}, for many keys. Each file that cannot be read is reported once, with the first key that
 * requires it.
 */
export async function loadMessageTypes(
  etcdPrefixes: EtcdPrefixes,
  entries = messageTypeEntries(),
): Promise<MessageTypeOf> {
  const types = new Map<MessageTypeEntry | undefined, MessageType | EtcdscopeError>();
  for (const entry of entries) {
    types.set(entry, await typeOfEntry(entry));
  }
  return key => {
    const entry = entryOfKey(key, etcdPrefixes, entries);
    const type = types.get(entry);
    if (!isEtcdscopeError(type)) {
      return type;
    }
    types.delete(entry);
    void warn(type);
    return undefined;
  };
}

/** Returns `describeChange`, which then also names the changed fields of protobuf messages. */
export async function loadDescribeChange(ofConnection: EtcdPrefixes): Promise<typeof describeChange> {
  const typeOf = await loadMessageTypes(ofConnection);
  if (messageTypeEntries().length === 0) {
    return describeChange;
  }
  const { readableChange } = await import('#core/values/messageDocument');
  return (change, etcdPrefixes, options) => {
    const type = typeOf(change.key);
    return describeChange(type ? readableChange(change, type) : change, etcdPrefixes, options);
  };
}

/** Like `readSchemaFile`, but reads a file again only if it has changed, or one of its imports. */
export async function loadSchemaFile(path: string): Promise<MessageSchemaFile> {
  const kept = schemaFiles.get(path);
  if (kept && kept.versions.join() === (await Promise.all(kept.paths.map(fileVersion))).join()) {
    return kept;
  }
  const file = await readSchemaFileInThread(path);
  schemaFiles.set(path, file);
  return file;
}

async function typeOfEntry({ file, message }: MessageTypeEntry): Promise<MessageType | EtcdscopeError> {
  try {
    const { schema, messageNames } = await loadSchemaFile(file);
    return messageNames.includes(message)
      ? { name: message, schema }
      : new EtcdscopeError('file.unreadable', { file: 'protobuf', path: file, reason: 'noMessage', message });
  } catch (error) {
    throwIfUnexpected(error);
    return error;
  }
}

async function warn(error: EtcdscopeError): Promise<void> {
  const open = l10n.t('Open Settings');
  const sentence = l10n.t('Protobuf values are read without their type. {0}', errorSentence(error, { all: [] }));
  const setting = `${settings.section}.${settings.protobufTypes}`;
  await offerCommands(showWarningMessage, sentence, [open, 'workbench.action.openSettings', setting]);
}

function writtenEntries(): readonly unknown[] {
  const setting = vscode.workspace.getConfiguration(settings.section).get<unknown>(settings.protobufTypes);
  return Array.isArray(setting) ? setting : [];
}
