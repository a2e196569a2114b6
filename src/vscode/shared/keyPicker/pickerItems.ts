import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { bytesFromText, equalBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { delimiterAtEnd, delimitersFrom, parentByDelimiter } from '#core/keyspace/delimiters';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import type { LevelChild } from '#core/keyspace/levelChild';
import { listLevel } from '#core/keyspace/listLevel';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { describeRegistryKey, registryOfKey, registryPrefixes } from '#core/kubernetes/registryPath';
import { prefixFromInput } from '#report/keyInput';
import { keysText, shortened } from '#report/messageText';
import { appearanceOfDirectory, appearanceOfKey } from '../targets/keyAppearance';

/** A row of the key picker. One without these fields only shows information. */
export interface PickerItem extends vscode.QuickPickItem {
  readonly key?: Uint8Array;
  /** Enter completes the text to this. */
  readonly directory?: Uint8Array;
  /** True if it stands for the text itself. */
  readonly isTyped?: boolean;
  /** A task to run, instead of a key. */
  readonly command?: string;
  readonly commandArguments?: readonly unknown[];
}

/** Maximum number of keys and directories that complete a text. To see others, users type more. */
const maxOffered = 200;

export interface Completions {
  readonly items: readonly PickerItem[];
  /** True if the text is the beginning of a path, so that no search is needed. */
  readonly isPath: boolean;
  /** True if the text is a whole directory. */
  readonly isDirectory?: boolean;
}

/** Returns the keys and directories that begin with a text. @throws what the reader throws. */
export async function listCompletions(
  reader: KeyspaceReader,
  text: string,
  delimiter: string,
  signal: AbortSignal,
): Promise<Completions> {
  const typed = prefixFromInput(text);
  const { children, next } = await listLevel(reader, typed, { delimiter, limit: maxOffered, signal });
  const delimiters = delimitersFrom(delimiter);
  const isAtEnd = delimiterAtEnd(typed, delimiters) !== undefined;
  const parent = isAtEnd ? typed : parentByDelimiter(typed, delimiters);
  const items = children.map(child => itemOfChild(child, parent, reader.etcdPrefixes));
  if (text !== '' && (parent.length === 0 || children.length === 0)) {
    // A search finds the keys among them.
    return { items: items.filter(({ directory }) => directory), isPath: false };
  }
  return {
    items: presentItems([...items, next && informationItem(l10n.t('Type more of the key to see others.'))]),
    isPath: true,
    isDirectory: isAtEnd && !children.some(({ key }) => equalBytes(key, typed)),
  };
}

/** Returns the row of a key that a search has found. */
export function itemOfMatch(key: Uint8Array, etcdPrefixes: EtcdPrefixes): PickerItem {
  const { icon, note } = appearanceOfKey(key, etcdPrefixes);
  const name = describeRegistryKey(key, etcdPrefixes)?.name;
  const registry = registryOfKey(key, etcdPrefixes);
  const place = presentItems([note, registry !== registryPrefixes[0] && registry]);
  return {
    // The name comes first, because a narrow list cuts off the end. Other keys have nothing better than their text.
    label: shortened(keyText(note === undefined || name === undefined ? key : bytesFromText(name))),
    ...(place.length > 0 && { description: shortened(place.join(' · ')) }),
    iconPath: new vscode.ThemeIcon(icon),
    // VS Code's own filter supports neither wildcards nor escapes.
    alwaysShow: true,
    key,
  };
}

/** Names the child by what comes after the directory that the user is in. */
function itemOfChild(child: LevelChild, parent: Uint8Array, etcdPrefixes: EtcdPrefixes): PickerItem {
  const { key, isLeaf, count } = child;
  const { icon, note } = isLeaf ? appearanceOfKey(key, etcdPrefixes) : appearanceOfDirectory(key, etcdPrefixes);
  const details = [note, isLeaf ? undefined : keysText(count)].filter(part => part !== undefined);
  return {
    label: shortened(keyText(key.subarray(parent.length)) || keyText(key)),
    description: details.join(' · '),
    iconPath: new vscode.ThemeIcon(icon),
    // VS Code would filter by the whole text.
    alwaysShow: true,
    ...(isLeaf ? { key } : { directory: key }),
  };
}

export function informationItem(label: string): PickerItem {
  return { label, iconPath: new vscode.ThemeIcon('info'), alwaysShow: true };
}
