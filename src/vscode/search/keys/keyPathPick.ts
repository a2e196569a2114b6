import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { equalBytes } from '../../../core/base/bytes';
import { DisposableStore } from '../../../core/base/disposable';
import { hasCode, isOutage } from '../../../core/base/errors';
import { prefixRange } from '../../../core/base/keyValue';
import { cachedReader } from '../../../core/keyspace/cache/cachedReader';
import { delimiterAtEnd, delimitersFrom, parentOf } from '../../../core/keyspace/delimiters';
import type { KeyspaceReader } from '../../../core/keyspace/keyspaceReader';
import { keyText } from '../../../core/keyspace/keyText';
import type { LevelChild } from '../../../core/keyspace/level';
import { listLevel } from '../../../core/keyspace/listLevel';
import type { EtcdPrefixes } from '../../../core/kubernetes/registryPath';
import type { ConnectionConfiguration } from '../../../report/connectionConfiguration';
import { errorSentence, errorSummary } from '../../../report/errors/errorSentences';
import { keyFromInput, prefixFromInput, prefixProblem } from '../../../report/keyInput';
import { keysText, shortened } from '../../../report/messageText';
import { shownSource } from '../../shared/connections/connectedSource';
import { keyCacheOf } from '../../shared/connections/keyCacheOf';
import { createQuickPick } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { delimiterOf } from '../../shared/settings';
import { appearanceOfDirectory, appearanceOfKey } from '../../shared/targets/keyAppearance';
import { isObjectSearch } from '../../shared/targets/objectSearch';
import { type KeyListState, KeyListTitle } from './keyListTitle';
import { whileUnavailable } from './whileUnavailable';

/** Maximum number of keys and directories that are offered. To see others, users type more. */
const maxOffered = 200;
/** Milliseconds without typing before the next level is listed. */
const typingPause = 80;
/** Milliseconds without an answer after which the rows of the former text are replaced, by kept keys if there are any. */
const slowAnswer = 500;
/** Pages of kept keys, of about 1,000 each, from which they are shown at once. etcd counts that many keys in 10 to 40 ms. */
const minKeptPages = 50;

interface PathItem extends vscode.QuickPickItem {
  /** Absent for what the user has typed, and for rows that only show information. */
  readonly child?: LevelChild;
  readonly isTyped?: boolean;
}

interface Offer extends Pick<KeyListState, 'readAt'> {
  readonly items: readonly PathItem[];
}

/** A list that completes a key while the user types it, one level after the other. */
export class KeyPathPick {
  private readonly disposables = new DisposableStore();
  private readonly pick = this.disposables.add(createQuickPick<PathItem>());
  private readonly shownTitle = this.disposables.add(new KeyListTitle(this.pick));
  private listing = new AbortController();
  private title = '';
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
    this.title = title;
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
    const source = { connections: this.services.connections, id: this.configuration.id, signal };
    this.pause = setTimeout(() => void whileUnavailable(source, () => this.list(text, signal)), typingPause);
  }

  /** Returns the error that it has shown, if any. */
  private async list(text: string, signal: AbortSignal): Promise<unknown> {
    const show = (items: readonly PathItem[], state?: KeyListState) => {
      if (!signal.aborted) {
        this.show(text, items, state);
      }
    };
    let early: Offer = { items: text === '' ? [] : [this.itemOfTyped(text)] };
    // After a failure, the list has these rows already, and says why they are not current.
    const showEarly = () => this.pick.busy && (this.pick.items.length > 0 || early.readAt) && show(early.items, early);
    const timer = setTimeout(showEarly, slowAnswer);
    try {
      const problem = prefixProblem(text);
      if (problem) {
        show([informationItem(problem)]);
        return undefined;
      }
      const { reader } = await shownSource(this.services.connections, this.configuration.id);
      const kept = keyCacheOf(reader).keys;
      const span = prefixRange(prefixFromInput(text));
      const pages = kept.covers(span) ? kept.pagesIn(span) : [];
      if (pages.length > 0) {
        const readAt = pages.reduce((time, page) => Math.min(time, page.readAt), Date.now());
        early = { items: await this.itemsFor(cachedReader(pages, reader), text, signal), readAt };
      }
      if (pages.length >= minKeptPages) {
        showEarly();
      }
      show(await this.itemsFor(reader, text, signal));
      return undefined;
    } catch (error) {
      if (hasCode(error, 'cancelled')) {
        show([]);
        return undefined;
      }
      this.services.log.error('Completing a key', error);
      const note = errorSummary(error);
      const detail = errorSentence(error, this.services.connections);
      // The user may no longer be permitted to read the kept keys.
      const { items, readAt }: Offer = isOutage(error) ? early : { items: early.items.filter(item => item.isTyped) };
      show([...items, { ...informationItem(note), detail }], { readAt, note });
      return error;
    } finally {
      clearTimeout(timer);
      this.pick.busy &&= signal.aborted;
    }
  }

  /** Replaces the rows, and keeps the active one if the user had a choice. */
  private show(text: string, items: readonly PathItem[], state?: KeyListState): void {
    const { pick } = this;
    const active = this.listedFor === text && pick.items.length > 1 ? pick.activeItems[0] : undefined;
    this.shownTitle.show(this.title, state);
    pick.items = items;
    const same = items.filter(({ label }) => label === active?.label);
    if (same.length === 1) {
      pick.activeItems = same;
    }
    this.listedFor = text;
  }

  private async itemsFor(reader: KeyspaceReader, text: string, signal: AbortSignal): Promise<readonly PathItem[]> {
    const typed = prefixFromInput(text);
    const delimiter = delimiterOf(this.configuration);
    const typedItem = this.itemOfTyped(text);
    const { children, next } = await listLevel(reader, typed, { delimiter, limit: maxOffered, signal });
    if (children.length === 0 && (await isObjectSearch(reader, text))) {
      return [{ ...typedItem, label: l10n.t('Search for These Objects'), iconPath: new vscode.ThemeIcon('search') }];
    }
    const delimiters = delimitersFrom(delimiter);
    const isAtEnd = delimiterAtEnd(typed, delimiters) !== undefined;
    const parent = isAtEnd ? typed : parentOf(typed, delimiters);
    const items = children.map(child => itemOfChild(child, parent, reader.etcdPrefixes));
    const rest = next ? [informationItem(l10n.t('Type more of the key to see others.'))] : [];
    // Enter accepts the first row: what is complete already, or else the first completion.
    const isComplete = isAtEnd && children.length > 0 && !children.some(({ key }) => equalBytes(key, typed));
    return text === ''
      ? [...items, ...rest]
      : isComplete
        ? [typedItem, ...items, ...rest]
        : [...items, ...rest, typedItem];
  }

  private itemOfTyped(text: string): PathItem {
    return {
      // Not in the label: VS Code moves labels that contain the typed text to the top.
      label: l10n.t('Go to What Was Typed'),
      description: shortened(text),
      iconPath: new vscode.ThemeIcon('arrow-right'),
      alwaysShow: true,
      isTyped: true,
    };
  }
}

/** Names the child by what comes after the directory that the user is in. */
function itemOfChild(child: LevelChild, parent: Uint8Array, etcdPrefixes: EtcdPrefixes): PathItem {
  const { key, isLeaf, count } = child;
  const { icon, note } = isLeaf ? appearanceOfKey(key, etcdPrefixes) : appearanceOfDirectory(key, etcdPrefixes);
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
