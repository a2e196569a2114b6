import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { maxRankedKeys, RankedKeys } from '../../../capabilities/search';
import { keyQuery } from '../../../capabilities/search/keyQuery';
import type { Source } from '../../../capabilities/source';
import { bytesFromText, emptyBytes, hexFromBytes } from '../../../core/base/bytes';
import { DisposableStore } from '../../../core/base/disposable';
import { hasCode } from '../../../core/base/errors';
import { isRecord } from '../../../core/base/isRecord';
import { prefixRange } from '../../../core/base/keyValue';
import { readCached } from '../../../core/keyspace/cache/readCached';
import { keyText } from '../../../core/keyspace/keyText';
import { isReadable } from '../../../core/keyspace/readableKeyspace';
import {
  describeRegistryKey,
  type EtcdPrefixes,
  registryOfKey,
  registryPrefixes,
} from '../../../core/kubernetes/registryPath';
import { commands } from '../../../manifest/commands';
import { errorSentence, errorSummary } from '../../../report/errors/errorSentences';
import { readableKeysText } from '../../../report/errors/errorSubject';
import { numberText, shortened } from '../../../report/messageText';
import { shownSource } from '../../shared/connections/connectedSource';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import { keyCacheOf } from '../../shared/connections/keyCacheOf';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import { createQuickPick } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { appearanceOfKey } from '../../shared/targets/keyAppearance';
import { isPrefixTarget, type KeyTarget } from '../../shared/targets/keyTarget';
import { KeyListTitle } from './keyListTitle';
import { whileUnavailable } from './whileUnavailable';

interface SearchItem extends vscode.QuickPickItem {
  /** Absent for rows that only show information. */
  readonly target?: KeyTarget;
}

/** Milliseconds without typing before the store is asked. Keys that are kept are searched at once. */
const typingPause = 250;

/**
 * Milliseconds for each kept key before the same list asks again what has changed: a minute for a million keys. etcd 3.5 reads all
 * values to answer that.
 */
const freshPerKey = 0.06;

/** Milliseconds between updates of the list while results come in. */
const updateInterval = 150;

/**
 * Asks for part of a key and lists the matching keys as they are found. Searches the keys that earlier searches have kept,
 * and then the store for the others and for changes. Changing the text or closing the list cancels the search.
 */
export async function searchKeys(services: Services, target: unknown): Promise<void> {
  const title = l10n.t('Search Keys');
  const connection = await chooseConnection(services, target, { title });
  if (connection) {
    const { id, name } = connection.configuration;
    const prefix = isPrefixTarget(target) ? target.prefix : emptyBytes;
    const where = prefix.length === 0 ? name : `${name} · ${shortened(keyText(prefix))}`;
    // See `SearchTarget`.
    const { query, showsHistory } = isRecord(target) ? target : {};
    const command = showsHistory === true ? commands.showHistory : commands.openKey;
    new KeySearch(services, id, prefix, `${title} · ${where}`).show(typeof query === 'string' ? query : '', command);
  }
}

class KeySearch {
  private readonly disposables = new DisposableStore();
  private readonly pick = this.disposables.add(createQuickPick<SearchItem>());
  private readonly shownTitle = this.disposables.add(new KeyListTitle(this.pick));
  private readonly revealButton = {
    iconPath: new vscode.ThemeIcon('list-tree'),
    tooltip: l10n.t('Reveal in etcd View'),
  };
  private readonly watchButton = { iconPath: new vscode.ThemeIcon('eye'), tooltip: l10n.t('Watch…') };
  private search = new AbortController();
  private query = '';
  /** Set if Enter was pressed before the list had a match of the text: the command to run if there turns out to be only one. */
  private earlyCommand: string | undefined;
  private readonly openedAt = Date.now();
  /** The same one for each query, so that keys are also kept at an earlier revision. */
  private keyspace: Source | undefined;
  /** The rows of the list by their keys, so that the active one stays active. */
  private rows = new Map<string, SearchItem>();

  constructor(
    private readonly services: Services,
    private readonly connectionId: string,
    private readonly prefix: Uint8Array,
    private readonly title: string,
  ) {}

  /** @param command Runs with the key that the user chooses. */
  show(text: string, command: string): void {
    const { pick } = this;
    pick.title = this.title;
    pick.placeholder = l10n.t('Parts of a key with * and ?, or as for kubectl: svc, cm app-config, deploy/web -n shop');
    pick.keepScrollPosition = true;
    this.disposables.add(pick.onDidChangeValue(query => this.searchSoon(query)));
    this.disposables.add(pick.onDidAccept(() => this.acceptActive(command)));
    this.disposables.add(
      pick.onDidTriggerItemButton(({ item, button }) =>
        this.accept(item, button === this.watchButton ? commands.watch : commands.revealInTree),
      ),
    );
    this.disposables.add(pick.onDidHide(() => this.end()));
    pick.value = text;
    pick.show();
    this.searchSoon(text);
  }

  private end(): void {
    this.search.abort();
    this.disposables.dispose();
  }

  /** The list follows the text with a delay, so the active row can still be a match of the former one. */
  private get etcdPrefixes(): EtcdPrefixes {
    return etcdPrefixesOf(this.services.connections, this.connectionId);
  }

  private acceptActive(command: string): void {
    const [active] = this.pick.activeItems;
    if (active?.target && keyQuery(this.query, this.etcdPrefixes).matchOf(active.target.key)) {
      this.accept(active, command);
    } else if (active?.target || this.pick.busy) {
      this.earlyCommand = command;
      this.acceptOnly();
    }
  }

  private acceptOnly(): void {
    const [only, other] = this.rows.values();
    if (this.earlyCommand && !this.pick.busy && !other) {
      this.accept(only, this.earlyCommand);
    }
  }

  private accept(item: SearchItem | undefined, command: string): void {
    if (item?.target) {
      this.pick.hide();
      void vscode.commands.executeCommand(command, item.target);
    }
  }

  private searchSoon(query: string): void {
    // VS Code also reports the text that the list begins with.
    if (query === this.query) {
      return;
    }
    this.query = query;
    this.earlyCommand = undefined;
    // The best match of the new text becomes active, and not that of the former one.
    this.rows.clear();
    this.search.abort();
    this.search = new AbortController();
    const { signal } = this.search;
    this.pick.busy = query !== '';
    if (query === '') {
      this.shownTitle.show(this.titleOfRange());
      this.list([]);
    } else {
      const { connections } = this.services;
      void whileUnavailable({ connections, id: this.connectionId, signal }, () => this.run(query, signal));
    }
  }

  /** Returns the error that it has shown, if any. */
  private async run(query: string, signal: AbortSignal): Promise<unknown> {
    const found = new RankedKeys(query, this.etcdPrefixes);
    // VS Code would move names that resemble the text to the top. Its types lack the property, and a version without it ignores it.
    Object.assign(this.pick, { sortByLabel: !found.query.isForKubectl });
    let earlier: readonly Uint8Array[] = [];
    let readAt: number | undefined;
    const show = (keys: readonly Uint8Array[], last?: SearchItem, note?: string) => {
      if (!signal.aborted) {
        this.shownTitle.show(this.titleOfRange(), { readAt, note });
        this.list(keys, last);
      }
    };
    const best = () => (earlier.length > found.keys.length ? earlier : found.keys);
    try {
      const { reader } = await this.currentKeyspace();
      const kept = keyCacheOf(reader).keys;
      const first = new RankedKeys(query, reader.etcdPrefixes);
      readAt = await first.addCached(kept, this.prefix, signal);
      earlier = first.keys;
      // After a failure, the list has these keys already, and says why they are not current.
      if (readAt !== undefined && this.pick.busy) {
        show(earlier, first.hasMore ? moreItem() : undefined);
      }
      await sleep(typingPause, undefined, { signal });
      const freshSince = Math.max(this.openedAt, Date.now() - kept.count * freshPerKey);
      const startedAt = Date.now();
      let [oldest, shownAt] = [startedAt, startedAt];
      for await (const step of readCached(reader, kept, [prefixRange(this.prefix)], { signal, freshSince })) {
        found.add(step.page);
        oldest = Math.min(oldest, step.readAt);
        if (found.isFull) {
          break;
        }
        if (Date.now() - shownAt > updateInterval) {
          shownAt = Date.now();
          show(best(), undefined, l10n.t('{0} of {1} keys searched', numberText(step.walked), numberText(step.total)));
        }
      }
      readAt = oldest < startedAt ? oldest : undefined;
      show(found.keys, found.hasMore ? moreItem() : found.keys.length === 0 ? nothingItem() : undefined);
      if (!signal.aborted) {
        this.pick.busy = false;
        this.acceptOnly();
      }
      return undefined;
    } catch (error) {
      if (!signal.aborted && !hasCode(error, 'cancelled')) {
        this.services.log.error('Searching keys', error);
      }
      show(best(), this.problemItem(error), errorSummary(error));
      if (!signal.aborted) {
        this.pick.busy = false;
        this.earlyCommand = undefined;
      }
      return error;
    }
  }

  private async currentKeyspace(): Promise<Source> {
    const shown = await shownSource(this.services.connections, this.connectionId);
    if (shown.revision === undefined || shown.revision !== this.keyspace?.revision) {
      this.keyspace = shown;
    }
    return this.keyspace as Source;
  }

  /** Returns the title, including which keys are searched if the user can read only some. That is unknown before the first search. */
  private titleOfRange(): string {
    const connection = this.services.connections.find(this.connectionId);
    const parts = connection?.source?.readable?.knownParts;
    if (!parts || isReadable(prefixRange(this.prefix), parts)) {
      return this.title;
    }
    const readable = readableKeysText(connection) ?? '';
    return `${this.title} · ${l10n.t('only the keys that you can read: {0}', readable)}`;
  }

  /** Replaces the list if it is different, and keeps the active row. */
  private list(keys: readonly Uint8Array[], last?: SearchItem): void {
    const revision = this.keyspace?.revision;
    this.rows = new Map(
      keys.map(key => {
        const id = `${revision} ${hexFromBytes(key)}`;
        return [id, this.rows.get(id) ?? this.itemOf(key, revision)];
      }),
    );
    const items = [...this.rows.values(), ...(last ? [last] : [])];
    const {
      items: before,
      activeItems: [active],
    } = this.pick;
    const isSame = (item: SearchItem, index: number) =>
      item.target ? item === before[index] : item.label === before[index]?.label;
    if (items.length !== before.length || !items.every(isSame)) {
      this.pick.items = items;
      if (active && items.includes(active)) {
        this.pick.activeItems = [active];
      }
    }
  }

  private itemOf(key: Uint8Array, revision: bigint | undefined): SearchItem {
    const { icon, note } = appearanceOfKey(key, this.etcdPrefixes);
    const name = describeRegistryKey(key, this.etcdPrefixes)?.name;
    const registry = registryOfKey(key, this.etcdPrefixes);
    const place = [note, ...(registry === registryPrefixes[0] ? [] : [registry])].filter(part => part !== undefined);
    return {
      // The name comes first, because a narrow list cuts off the end. Other keys have nothing better than their text.
      label: shortened(keyText(note === undefined || name === undefined ? key : bytesFromText(name))),
      ...(place.length > 0 && { description: shortened(place.join(' · ')) }),
      iconPath: new vscode.ThemeIcon(icon),
      // VS Code's own filter supports neither wildcards nor escapes.
      alwaysShow: true,
      buttons: [this.watchButton, this.revealButton],
      target: { connectionId: this.connectionId, key, revision },
    };
  }

  private problemItem(error: unknown): SearchItem {
    return {
      label: errorSummary(error),
      detail: errorSentence(error, this.services.connections),
      iconPath: new vscode.ThemeIcon('error'),
      alwaysShow: true,
    };
  }
}

function moreItem(): SearchItem {
  return {
    label: l10n.t(
      'Only the first {0} matches are listed. Enter more of the key to find others.',
      numberText(maxRankedKeys),
    ),
    iconPath: new vscode.ThemeIcon('info'),
    alwaysShow: true,
  };
}

function nothingItem(): SearchItem {
  return { label: l10n.t('No key matches'), iconPath: new vscode.ThemeIcon('info'), alwaysShow: true };
}
