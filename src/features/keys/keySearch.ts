import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { bytesFromText, emptyBytes } from '../../core/base/bytes';
import { DisposableStore } from '../../core/base/disposable';
import { hasCode } from '../../core/base/errors';
import { prefixRange } from '../../core/base/keyValue';
import { keyText } from '../../core/keyspace/keyText';
import { isReadable } from '../../core/keyspace/readableKeyspace';
import { searchKeys as findKeys, type SearchProgress } from '../../core/keyspace/searchKeys';
import { describeRegistryKey, registryOfKey, registryPrefixes } from '../../core/kubernetes/registryPath';
import { shownKeyspace } from '../../host/connections/shownKeyspace';
import { chooseConnection } from '../../host/dialogs/chooseConnection';
import { createQuickPick } from '../../host/dialogs/dialogs';
import { commands } from '../../host/ids';
import { appearanceOfKey } from '../../host/keys/keyAppearance';
import { isPrefixTarget, type KeyTarget } from '../../host/keys/keyTarget';
import type { Services } from '../../host/services';
import { errorSentence, errorSummary } from '../../report/errors/errorSentences';
import { readableKeysText } from '../../report/errors/errorSubject';
import { shortened } from '../../report/messageText';
import { numberText } from '../../report/numberText';

interface SearchItem extends vscode.QuickPickItem {
  /** Absent for rows that only show information. */
  readonly target?: KeyTarget;
}

/** Maximum number of keys that are listed for a query. To find others, users enter a longer query. */
const maxFound = 1000;

/** Milliseconds without typing before a search starts. */
const typingPause = 250;

/** Milliseconds between updates of the list while results come in. */
const updateInterval = 150;

/**
 * Asks for part of a key and lists the matching keys as they are found. Searches the store itself, including keys that are not
 * loaded in the tree. Changing the text or closing the list cancels the search.
 */
export async function searchKeys(services: Services, target: unknown): Promise<void> {
  const title = l10n.t('Search Keys');
  const connection = await chooseConnection(services, target, { title });
  if (connection) {
    const { id, name } = connection.configuration;
    const prefix = isPrefixTarget(target) ? target.prefix : emptyBytes;
    const where = prefix.length === 0 ? name : `${name} · ${shortened(keyText(prefix))}`;
    new KeySearch(services, id, prefix, `${title} · ${where}`).show();
  }
}

class KeySearch {
  private readonly disposables = new DisposableStore();
  private readonly pick = this.disposables.add(createQuickPick<SearchItem>());
  private readonly revealButton = {
    iconPath: new vscode.ThemeIcon('list-tree'),
    tooltip: l10n.t('Reveal in etcd View'),
  };
  private readonly watchButton = { iconPath: new vscode.ThemeIcon('eye'), tooltip: l10n.t('Watch…') };
  private search = new AbortController();
  private pause: NodeJS.Timeout | undefined;

  constructor(
    private readonly services: Services,
    private readonly connectionId: string,
    private readonly prefix: Uint8Array,
    private readonly title: string,
  ) {}

  show(): void {
    const { pick } = this;
    pick.title = this.title;
    pick.placeholder = l10n.t('Parts of a key, in any order; * matches any characters, ? matches one');
    pick.keepScrollPosition = true;
    this.disposables.add(pick.onDidChangeValue(query => this.searchSoon(query)));
    this.disposables.add(pick.onDidAccept(() => this.accept(pick.activeItems[0], commands.openKey)));
    this.disposables.add(
      pick.onDidTriggerItemButton(({ item, button }) =>
        this.accept(item, button === this.watchButton ? commands.watch : commands.revealInTree),
      ),
    );
    this.disposables.add(pick.onDidHide(() => this.end()));
    pick.show();
  }

  private end(): void {
    clearTimeout(this.pause);
    this.search.abort();
    this.disposables.dispose();
  }

  private accept(item: SearchItem | undefined, command: string): void {
    if (item?.target) {
      this.pick.hide();
      void vscode.commands.executeCommand(command, item.target);
    }
  }

  private searchSoon(query: string): void {
    clearTimeout(this.pause);
    this.search.abort();
    this.search = new AbortController();
    const { signal } = this.search;
    this.pick.busy = query !== '';
    if (query === '') {
      this.pick.items = [];
    } else {
      this.pause = setTimeout(() => void this.run(query, signal), typingPause);
    }
  }

  private async run(query: string, signal: AbortSignal): Promise<void> {
    const objects: SearchItem[] = [];
    // Each object has many Events, whose names begin with its own, so they are listed last.
    const events: SearchItem[] = [];
    const found = () => [...objects, ...events].slice(0, maxFound);
    let shownAt = Date.now();
    const onProgress = ({ searched, total }: SearchProgress) => {
      if (!signal.aborted && Date.now() - shownAt > updateInterval) {
        shownAt = Date.now();
        this.pick.title = `${this.titleOfRange()} · ${l10n.t('{0} of {1} keys searched', numberText(searched), numberText(total))}`;
        this.list(found());
      }
    };
    try {
      const { reader, revision } = await shownKeyspace(this.services.connections, this.connectionId);
      const options = { prefix: this.prefix, signal, onProgress };
      for await (const { key } of findKeys(reader, query, options)) {
        if (signal.aborted) {
          return;
        }
        const group = describeRegistryKey(key)?.what === 'event' ? events : objects;
        if (group.length <= maxFound) {
          group.push(this.itemOf(key, revision));
        }
        if (objects.length > maxFound) {
          break;
        }
      }
      const count = objects.length + events.length;
      this.finish(found(), count === 0 ? nothingItem() : count > maxFound ? moreItem() : undefined, signal);
    } catch (error) {
      if (!signal.aborted && !hasCode(error, 'cancelled')) {
        this.services.log.error('Searching keys', error);
      }
      this.finish(found(), this.problemItem(error), signal);
    }
  }

  private finish(found: readonly SearchItem[], last: SearchItem | undefined, signal: AbortSignal): void {
    if (!signal.aborted) {
      this.pick.title = this.titleOfRange();
      this.list(last ? [...found, last] : found);
      this.pick.busy = false;
    }
  }

  /**
   * Returns the title, including which keys are searched if the user can read only some. That is unknown before the first search.
   */
  private titleOfRange(): string {
    const connection = this.services.connections.find(this.connectionId);
    const state = connection?.state;
    const parts = state?.kind === 'connected' ? state.readable?.knownParts : undefined;
    if (!parts || isReadable(prefixRange(this.prefix), parts)) {
      return this.title;
    }
    const readable = readableKeysText(connection) ?? '';
    return `${this.title} · ${l10n.t('only the keys that you can read: {0}', readable)}`;
  }

  /** Replaces the list and keeps the active row. */
  private list(items: readonly SearchItem[]): void {
    const [active] = this.pick.activeItems;
    this.pick.items = items;
    if (active && items.includes(active)) {
      this.pick.activeItems = [active];
    }
  }

  private itemOf(key: Uint8Array, revision: bigint | undefined): SearchItem {
    const { icon, note } = appearanceOfKey(key);
    const name = describeRegistryKey(key)?.name;
    const registry = registryOfKey(key);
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
    label: l10n.t('Only the first {0} matches are listed. Enter more of the key to find others.', numberText(maxFound)),
    iconPath: new vscode.ThemeIcon('info'),
    alwaysShow: true,
  };
}

function nothingItem(): SearchItem {
  return {
    label: l10n.t('No key matches'),
    iconPath: new vscode.ThemeIcon('info'),
    alwaysShow: true,
  };
}
