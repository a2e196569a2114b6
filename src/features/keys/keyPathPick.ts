import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { equalBytes } from '../../core/base/bytes';
import { DisposableStore } from '../../core/base/disposable';
import { hasCode } from '../../core/base/errors';
import { delimiterAtEnd, delimitersFrom, parentOf } from '../../core/keyspace/delimiters';
import { keyText } from '../../core/keyspace/keyText';
import type { LevelChild } from '../../core/keyspace/level';
import { listLevel } from '../../core/keyspace/listLevel';
import { shownKeyspace } from '../../host/connections/shownKeyspace';
import { createQuickPick } from '../../host/dialogs/dialogs';
import { appearanceOfDirectory, appearanceOfKey } from '../../host/keys/keyAppearance';
import { keyFromInput, prefixFromInput, prefixProblem } from '../../host/keys/keyInput';
import { keysText } from '../../host/keys/objectDetailTexts';
import type { Services } from '../../host/services';
import { delimiterOf } from '../../host/settings';
import type { ConnectionConfiguration } from '../../report/connectionConfiguration';
import { errorSentence, errorSummary } from '../../report/errors/errorSentences';
import { shortened } from '../../report/messageText';

/** Maximum number of keys and directories that are offered. To see others, users type more. */
const maxOffered = 200;
/** Milliseconds without typing before the next level is listed. */
const typingPause = 80;

interface PathItem extends vscode.QuickPickItem {
  /** Absent for what the user has typed, and for rows that only show information. */
  readonly child?: LevelChild;
  readonly isTyped?: boolean;
}

/** A list that completes a key while the user types it, one level after the other. */
export class KeyPathPick {
  private readonly disposables = new DisposableStore();
  private readonly pick = this.disposables.add(createQuickPick<PathItem>());
  private listing = new AbortController();
  private pause: NodeJS.Timeout | undefined;
  /** The text that the list belongs to. While it is being updated, Enter accepts what was typed. */
  private listedFor: string | undefined;

  constructor(
    private readonly services: Services,
    private readonly configuration: ConnectionConfiguration,
  ) {}

  /** Returns a key or a prefix, whether it exists or not; undefined if the user closes the list. */
  choose(title: string, start: string): Promise<Uint8Array | undefined> {
    const { pick, disposables } = this;
    pick.title = title;
    pick.placeholder = l10n.t('A key or a prefix. Enter completes a directory.');
    pick.value = start;
    // The user may look something up in a panel or a document.
    pick.ignoreFocusOut = true;
    return new Promise(resolve => {
      const end = (key?: Uint8Array) => {
        resolve(key);
        pick.hide();
      };
      disposables.add(pick.onDidChangeValue(text => this.listSoon(text)));
      disposables.add(pick.onDidAccept(() => this.accept(end)));
      disposables.add(
        pick.onDidHide(() => {
          clearTimeout(this.pause);
          this.listing.abort();
          disposables.dispose();
          resolve(undefined);
        }),
      );
      pick.show();
      this.listSoon(start);
    });
  }

  private accept(end: (key: Uint8Array) => void): void {
    const { value } = this.pick;
    // For a moment after the list was replaced, VS Code still reports the active row of the former one.
    const active = this.pick.activeItems.find(each => this.pick.items.includes(each));
    const item = this.listedFor === value ? active : undefined;
    if (item?.child?.isLeaf) {
      end(item.child.key);
    } else if (item?.child) {
      this.pick.value = keyText(item.child.key);
      this.listSoon(this.pick.value);
    } else if (value !== '' && (!item || item.isTyped) && prefixProblem(value) === undefined) {
      end(keyFromInput(value));
    }
  }

  private listSoon(text: string): void {
    clearTimeout(this.pause);
    this.listing.abort();
    this.listing = new AbortController();
    const { signal } = this.listing;
    this.pick.busy = true;
    this.pause = setTimeout(() => void this.list(text, signal), typingPause);
  }

  private async list(text: string, signal: AbortSignal): Promise<void> {
    const problem = prefixProblem(text);
    const items = problem ? [informationItem(problem)] : await this.itemsFor(text, signal);
    if (!signal.aborted) {
      this.pick.items = items;
      this.listedFor = text;
      this.pick.busy = false;
    }
  }

  private async itemsFor(text: string, signal: AbortSignal): Promise<readonly PathItem[]> {
    const typed = prefixFromInput(text);
    const delimiter = delimiterOf(this.configuration);
    const typedItem = { ...this.itemOfTyped(text), isTyped: true };
    try {
      const { reader, revision } = await shownKeyspace(this.services.connections, this.configuration.id);
      const options = { delimiter, limit: maxOffered, signal, ...(revision !== undefined && { revision }) };
      const { children, next } = await listLevel(reader, typed, options);
      const delimiters = delimitersFrom(delimiter);
      const isAtEnd = delimiterAtEnd(typed, delimiters) !== undefined;
      const parent = isAtEnd ? typed : parentOf(typed, delimiters);
      const items = children.map(child => itemOfChild(child, parent));
      const rest = next ? [informationItem(l10n.t('Type more of the key to see others.'))] : [];
      // Enter accepts the first row: what is complete already, or else the first completion.
      const isComplete = isAtEnd && children.length > 0 && !children.some(({ key }) => equalBytes(key, typed));
      return text === ''
        ? [...items, ...rest]
        : isComplete
          ? [typedItem, ...items, ...rest]
          : [...items, ...rest, typedItem];
    } catch (error) {
      if (hasCode(error, 'cancelled')) {
        return [];
      }
      this.services.log.error('Completing a key', error);
      const detail = errorSentence(error, this.services.connections);
      return [...(text === '' ? [] : [typedItem]), { ...informationItem(errorSummary(error)), detail }];
    }
  }

  private itemOfTyped(text: string): PathItem {
    return {
      // Not in the label: VS Code moves labels that contain the typed text to the top.
      label: l10n.t('Go to What Was Typed'),
      description: shortened(text),
      iconPath: new vscode.ThemeIcon('arrow-right'),
      alwaysShow: true,
    };
  }
}

/** Names the child by what comes after the directory that the user is in. */
function itemOfChild(child: LevelChild, parent: Uint8Array): PathItem {
  const { key, isLeaf, count } = child;
  const { icon, note } = isLeaf ? appearanceOfKey(key) : appearanceOfDirectory(key);
  const details = [note, isLeaf ? undefined : keysText(count)].filter(part => part !== undefined);
  return {
    label: shortened(keyText(key.subarray(parent.length)) || keyText(key)),
    description: details.join(' · '),
    iconPath: new vscode.ThemeIcon(icon),
    // VS Code would filter by the whole text.
    alwaysShow: true,
    child,
  };
}

function informationItem(label: string): PathItem {
  return { label, iconPath: new vscode.ThemeIcon('info'), alwaysShow: true };
}
