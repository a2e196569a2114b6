import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { explainWildcard } from '#capabilities/literalWildcard';
import { keyQuery } from '#capabilities/search/shared/keyQuery';
import { noMatchReason } from '#capabilities/search/shared/noMatchReason';
import { maxRankedKeys, RankedKeys } from '#capabilities/search/shared/rankedKeys';
import { resolveName } from '#capabilities/search/shared/resolveName';
import type { Source } from '#capabilities/source';
import { emptyBytes, equalBytes, hexFromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { DisposableStore } from '#core/base/disposable';
import { EtcdscopeError, hasCode, isOutage, throwIfAborted, throwUnless } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { cachedReader } from '#core/keyspace/cachedReader';
import type { KeyCache } from '#core/keyspace/keyCache';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { isReadable } from '#core/keyspace/readableKeyspace';
import { readCached } from '#core/keyspace/readCached';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { commands } from '#manifest/commands';
import { errorSentence, errorSummary } from '#report/errors/errorSentences';
import { readableKeysText } from '#report/errors/errorSubject';
import { prefixFromInput, prefixProblem, quoted } from '#report/keyInput';
import { numberText, shortened } from '#report/messageText';
import { shownSource } from '../connections/connectedSource';
import { etcdPrefixesOf } from '../connections/connection';
import { keyCacheOf } from '../connections/keyCacheOf';
import { createQuickPick, showInformationMessage } from '../dialogs/dialogs';
import type { Services } from '../services';
import { delimiterOf } from '../settings';
import type { KeyTarget, PrefixTarget } from '../targets/keyTarget';
import { type KeyListState, KeyListTitle } from './keyListTitle';
import { type Completions, informationItem, itemOfMatch, listCompletions, type PickerItem } from './pickerItems';
import { whileUnavailable } from './whileUnavailable';

export interface KeyQuestion {
  readonly title: string;
  readonly text?: string;
  /** Only searches the keys with this prefix. */
  readonly prefix?: Uint8Array;
  /**
   * `existing` asks for a key or a directory, `past` for a key that can be deleted, and `watch` for any key or prefix.
   */
  readonly use: 'existing' | 'past' | 'watch';
  readonly placeholder?: string;
  /** The keys to search instead of those of the store. */
  readonly among?: readonly Uint8Array[];
  /** Returns the tasks to offer above the keys. */
  readonly tasksFor?: (text: string) => readonly PickerItem[];
}

/**
 * The one picker of keys. It completes a path level by level, and searches for any other text while the user types:
 * first in the keys that earlier searches have kept, then in the store.
 * @returns undefined if the user closes it, or runs a command from it.
 * @throws EtcdscopeError what `resolveName` throws for the typed text.
 */
export async function pickKey(
  services: Services,
  configuration: ConnectionConfiguration,
  question: KeyQuestion,
): Promise<KeyTarget | PrefixTarget | undefined> {
  const { id: connectionId } = configuration;
  const chosen = await new KeyPicker(services, configuration, question).choose();
  if (typeof chosen !== 'string') {
    return chosen && { connectionId, key: chosen };
  }
  const { use } = question;
  const source = await shownSource(services.connections, connectionId);
  const advice = await explainWildcard(source.reader, chosen);
  if (advice) {
    void showInformationMessage(advice);
  }
  const { key, kind, isNamespaceGuessed } = await resolveName(source, chosen, { use: use === 'watch' ? use : 'read' });
  if (isNamespaceGuessed && use === 'watch') {
    void showInformationMessage(l10n.t("'{0}' is taken as {1}.", shortened(chosen), quoted(key)));
  }
  if (use === 'past' && kind === 'directory') {
    throw new EtcdscopeError('input.notOneObject', { name: chosen, reason: 'directory' });
  }
  return kind === 'directory' || (kind === 'typed' && use === 'watch')
    ? { connectionId, prefix: key }
    : { connectionId, key };
}

export interface KeyFilter {
  readonly text: string;
  readonly matches: (key: Uint8Array) => boolean;
}

/** The same picker, for the keys of a page. The filter is the typed text, or exactly the key of a row. */
export async function pickFilter(
  services: Services,
  connectionId: string,
  question: Pick<KeyQuestion, 'title' | 'among' | 'text'>,
): Promise<KeyFilter | undefined> {
  const { configuration, etcdPrefixes } = services.connections.find(connectionId) ?? {};
  const chosen =
    configuration && (await new KeyPicker(services, configuration, { ...question, use: 'watch' }).choose());
  return typeof chosen === 'string'
    ? { text: chosen.trim(), matches: keyQuery(chosen.trim(), etcdPrefixes).matches }
    : chosen && { text: keyText(chosen), matches: key => equalBytes(key, chosen) };
}

/** Milliseconds without typing before a level is listed. */
const levelPause = 80;
/** Milliseconds without typing before the store is searched. Keys that are kept are searched at once. */
const typingPause = 170;

/**
 * Milliseconds for each kept key before the same list asks again what has changed: a minute for a million keys. etcd
 * 3.5 reads all values to answer that.
 */
const freshPerKey = 0.06;

/** Milliseconds between updates of the list while results come in. */
const updateInterval = 150;

/** What the picker has found for a text. */
interface Found extends KeyListState {
  readonly completions?: Completions;
  readonly keys?: readonly Uint8Array[];
  readonly last?: PickerItem | undefined;
}

interface FoundKeys extends Found {
  readonly keys: readonly Uint8Array[];
}

class KeyPicker {
  private readonly disposables = new DisposableStore();
  private readonly pick = this.disposables.add(createQuickPick<PickerItem>());
  private readonly shownTitle = this.disposables.add(new KeyListTitle(this.pick));
  private readonly buttons = [
    { iconPath: new vscode.ThemeIcon('eye'), tooltip: l10n.t('Watch…') },
    { iconPath: new vscode.ThemeIcon('list-tree'), tooltip: l10n.t('Reveal in etcd View') },
  ];
  private readonly openedAt = Date.now();
  private readonly connectionId: string;
  private readonly prefix: Uint8Array;
  private readonly title: string;
  private search = new AbortController();
  private text: string | undefined;
  /** Undefined while the rows are those of a former text. */
  private found: Found | undefined;
  /** True if Enter was pressed before the search had a result. */
  private isAccepted = false;
  private chosen: Uint8Array | string | undefined;
  /** The same one for each text, so that keys are also kept at an earlier revision. */
  private keyspace: Source | undefined;

  constructor(
    private readonly services: Services,
    private readonly configuration: ConnectionConfiguration,
    private readonly question: KeyQuestion,
  ) {
    this.connectionId = configuration.id;
    this.prefix = question.prefix ?? emptyBytes;
    this.title = [question.title, configuration.name, keyText(this.prefix)].filter(Boolean).map(shortened).join(' · ');
  }

  /** Returns the key of a row, or the typed text. */
  choose(): Promise<Uint8Array | string | undefined> {
    const { pick, question, connectionId } = this;
    Object.assign(pick, {
      title: this.title,
      value: question.text ?? '',
      placeholder:
        question.placeholder ?? l10n.t('A key, parts of it with * and ?, or as for kubectl: deploy/web -n shop'),
      keepScrollPosition: true,
      // The user may look something up in a panel or a document.
      ignoreFocusOut: true,
      // VS Code would move names that resemble the text to the top. Its types lack the property, and a version without
      // it ignores it.
      sortByLabel: false,
    });
    return new Promise(resolve => {
      this.disposables.addAll(
        pick.onDidChangeValue(text => this.searchSoon(text)),
        pick.onDidAccept(() => this.acceptActive()),
        pick.onDidTriggerItemButton(({ item: { key }, button }) => {
          pick.hide();
          void vscode.commands.executeCommand(button === this.buttons[0] ? commands.watch : commands.revealInTree, {
            connectionId,
            key,
          });
        }),
        pick.onDidHide(() => {
          this.search.abort();
          this.disposables.dispose();
          resolve(this.chosen);
        }),
      );
      pick.show();
      this.searchSoon(pick.value);
    });
  }

  private get etcdPrefixes(): EtcdPrefixes {
    return etcdPrefixesOf(this.services.connections, this.connectionId);
  }

  private acceptActive(): void {
    const { pick, question } = this;
    this.searchSoon(pick.value);
    // For a moment after the list was replaced, VS Code still reports the active row of the former one.
    const active = this.found && pick.activeItems.find(each => pick.items.includes(each));
    const isTyped = question.use === 'watch' || (this.prefix.length === 0 && /^\/[^*?]*$/.test(pick.value));
    const item =
      active ??
      question.tasksFor?.(pick.value).find(({ command }) => command) ??
      (isTyped ? this.typedItem() : undefined);
    this.isAccepted = !item;
    this.accept(item ?? (pick.busy ? undefined : this.onlyMeant()));
  }

  /** Returns the row that a text means beyond doubt. The user has not seen the list. */
  private onlyMeant(): PickerItem | undefined {
    const { value, items } = this.pick;
    const query = keyQuery(value, this.etcdPrefixes);
    const matches = items.filter(({ key }) => key);
    const exact = matches.filter(({ key = emptyBytes }) => keyText(key) === value || query.matchOf(key) === 'name');
    const isOfPast = this.question.use === 'past' && (query.isForKubectl || matches.length === 0);
    if (exact.length === 0 && (isOfPast || this.found?.completions?.isPath)) {
      return value === '' ? undefined : this.typedItem();
    }
    return [exact, matches].find(({ length }) => length === 1)?.[0];
  }

  private accept({ key, directory, isTyped, command, commandArguments = [] }: Partial<PickerItem> = {}): void {
    const { pick } = this;
    if (directory) {
      pick.value = keyText(directory);
      this.searchSoon(pick.value);
    } else if (command) {
      pick.hide();
      void vscode.commands.executeCommand(command, ...commandArguments);
    } else if (key || (isTyped && prefixProblem(pick.value) === undefined)) {
      this.chosen = key ?? pick.value;
      pick.hide();
    }
  }

  private searchSoon(text: string): void {
    // VS Code also reports the text that the list begins with.
    if (text === this.text) {
      return;
    }
    this.text = text;
    this.found = undefined;
    this.isAccepted = false;
    this.search.abort();
    this.search = new AbortController();
    const { signal } = this.search;
    this.pick.busy = true;
    const { connections } = this.services;
    void whileUnavailable({ connections, id: this.connectionId, signal }, () => this.run(text, signal));
  }

  /** Returns the error that it has shown, if any. */
  private async run(text: string, signal: AbortSignal): Promise<unknown> {
    try {
      for await (const found of this.find(text, signal)) {
        throwIfAborted(signal);
        this.show(text, found);
      }
      this.accept(this.isAccepted && !signal.aborted ? this.onlyMeant() : undefined);
      return undefined;
    } catch (error) {
      if (!signal.aborted && !hasCode(error, 'cancelled')) {
        this.services.log.error('Searching keys', error);
        const note = errorSummary(error);
        const last = { ...informationItem(note), detail: errorSentence(error, this.services.connections) };
        // The user may no longer be permitted to read the kept keys.
        this.show(text, { ...(isOutage(error) && this.found), note, last });
        this.isAccepted = false;
      }
      return error;
    } finally {
      this.pick.busy &&= signal.aborted;
    }
  }

  /** Yields better and better results. */
  private async *find(text: string, signal: AbortSignal, isFull = false): AsyncGenerator<Found> {
    const problem = prefixProblem(text);
    const completes = this.prefix.length === 0 && !(text === '' && this.question.tasksFor);
    if (problem || (text === '' && !completes)) {
      yield { last: problem ? informationItem(problem) : undefined };
      return;
    }
    const { matchOf } = keyQuery(text, this.etcdPrefixes);
    const among = this.question.among?.filter(key => matchOf(key) !== undefined);
    if (among) {
      yield { keys: among.slice(0, maxRankedKeys), last: lastItem(among, among.length > maxRankedKeys) };
      if (among.length === 0) {
        await sleep(typingPause, undefined, { signal });
        yield* this.afterNoMatch(text, {}, signal, isFull);
      }
      return;
    }
    if (this.question.tasksFor && !this.found) {
      // Tasks must not wait for a cluster that does not answer.
      yield {};
    }
    yield* this.findInKeyspace(text, completes, signal, isFull);
  }

  /** Yields what the kept keys have, then the completions of the store, then its matches. */
  private async *findInKeyspace(
    text: string,
    completes: boolean,
    signal: AbortSignal,
    isFull: boolean,
  ): AsyncGenerator<Found> {
    const { reader } = await this.currentKeyspace();
    const kept = keyCacheOf(reader);
    const complete = async (from: KeyspaceReader) =>
      completes ? listCompletions(from, text, delimiterOf(this.configuration), signal) : undefined;
    const span = prefixRange(prefixFromInput(text));
    const pages = kept.covers(span) ? kept.pagesIn(span) : [];
    const earlier = new RankedKeys(text, reader.etcdPrefixes);
    let completions = pages.length > 0 ? await complete(cachedReader(pages, reader)) : undefined;
    const readAt = completions?.isPath
      ? pages.reduce((time, page) => Math.min(time, page.readAt), Date.now())
      : await earlier.addCached(kept, this.prefix, signal);
    // After a failure, the list has these keys already, and says why they are not current.
    if (readAt !== undefined && this.pick.busy) {
      yield { completions, keys: earlier.keys, readAt, last: earlier.hasMore ? moreItem() : undefined };
    }
    await sleep(levelPause, undefined, { signal });
    completions = (await complete(reader).catch(error => throwUnless(error, 'auth.permissionDenied'))) ?? undefined;
    if (completions?.isPath) {
      yield { completions };
      return;
    }
    await sleep(typingPause, undefined, { signal });
    const result = yield* this.searchStore(reader, kept, text, earlier, { completions, readAt }, signal);
    if (result.keys.length === 0) {
      yield* this.afterNoMatch(text, result, signal, isFull);
    } else {
      yield result;
    }
  }

  /** Yields the progress of the search, and returns its result. */
  private async *searchStore(
    reader: KeyspaceReader,
    kept: KeyCache,
    text: string,
    earlier: RankedKeys,
    { completions, readAt }: Found,
    signal: AbortSignal,
  ): AsyncGenerator<Found, FoundKeys> {
    const found = new RankedKeys(text, reader.etcdPrefixes);
    const freshSince = Math.max(this.openedAt, Date.now() - kept.count * freshPerKey);
    const startedAt = Date.now();
    let oldest = startedAt;
    let shownAt = startedAt;
    for await (const step of readCached(reader, kept, [prefixRange(this.prefix)], { signal, freshSince })) {
      found.add(step.page);
      oldest = Math.min(oldest, step.readAt);
      if (found.isFull) {
        break;
      }
      if (Date.now() - shownAt > updateInterval) {
        shownAt = Date.now();
        const { keys } = earlier.keys.length > found.keys.length ? earlier : found;
        yield {
          completions,
          keys,
          readAt,
          note: l10n.t('{0} of {1} keys searched', numberText(step.walked), numberText(step.total)),
        };
      }
    }
    const { keys, hasMore } = found;
    return { completions, keys, last: lastItem(keys, hasMore), readAt: oldest < startedAt ? oldest : undefined };
  }

  /**
   * Tries the text as the short name of a custom type. That reads all definitions, so it is not done for each letter.
   */
  private async *afterNoMatch(text: string, found: Found, signal: AbortSignal, isFull: boolean): AsyncGenerator<Found> {
    const { full, reason } = await noMatchReason(await this.currentKeyspace(), text, { signal });
    if (full && !isFull) {
      yield* this.find(full, signal, true);
      return;
    }
    // A deleted key is not listed, but has a past.
    const none = this.question.use === 'past' ? undefined : lastItem([], false);
    yield { ...found, last: reason ? informationItem(reason) : none };
  }

  private async currentKeyspace(): Promise<Source> {
    const shown = await shownSource(this.services.connections, this.connectionId);
    if (shown.revision === undefined || shown.revision !== this.keyspace?.revision) {
      this.keyspace = shown;
    }
    return this.keyspace as Source;
  }

  /**
   * Returns the title, including which keys are searched if the user can read only some. That is unknown before the
   * first search.
   */
  private titleOfRange(): string {
    const connection = this.services.connections.find(this.connectionId);
    const parts = connection?.source?.readable?.knownParts;
    if (!parts || isReadable(prefixRange(this.prefix), parts)) {
      return this.title;
    }
    const readable = readableKeysText(connection) ?? '';
    return `${this.title} · ${l10n.t('only the keys that you can read: {0}', readable)}`;
  }

  /** Replaces the list if it is different, and keeps a row active that the user has moved to. */
  private show(text: string, found: Found): void {
    const { pick, question, buttons } = this;
    const { completions, keys = [], last } = found;
    const rows = [
      ...(completions?.items ?? []),
      ...keys.map(key => ({ ...itemOfMatch(key, this.etcdPrefixes), ...(!question.among && { buttons }) })),
    ];
    // Enter accepts the first row: what is complete already, or else the first completion.
    // `cm/web` can name a deleted object, and the rows are then only `web-2` and the like.
    const { matches } = keyQuery(text, this.etcdPrefixes);
    const areOthers = question.use === 'past' && keys.length > 0 && !keys.some(matches);
    const isTypedFirst =
      question.use === 'watch' || areOthers || (completions?.isDirectory && question.use === 'existing');
    const hasTyped = text !== '' && (question.use === 'past' || completions?.isPath || text.startsWith('/'));
    const items = presentItems([
      ...(question.tasksFor?.(text) ?? []),
      isTypedFirst && this.typedItem(),
      ...rows,
      hasTyped && !isTypedFirst && this.typedItem(),
      last,
    ]);
    const idOf = (item: PickerItem | undefined) =>
      `${item?.label} ${item?.description} ${hexFromBytes(item?.key ?? item?.directory ?? emptyBytes)}`;
    const active = this.found && pick.activeItems.find(each => each !== pick.items[0]);
    this.shownTitle.show(this.titleOfRange(), found);
    if (
      !this.found ||
      items.length !== pick.items.length ||
      items.some((item, at) => idOf(item) !== idOf(pick.items[at]))
    ) {
      pick.items = items;
      const same = active ? items.filter(item => idOf(item) === idOf(active)) : [];
      if (same.length > 0) {
        pick.activeItems = same;
      }
    }
    this.found = found;
  }

  private typedItem(): PickerItem {
    return {
      label: this.question.use === 'existing' ? l10n.t('Go to What Was Typed') : l10n.t('Use What Was Typed'),
      description: shortened(this.pick.value) || l10n.t('All keys'),
      iconPath: new vscode.ThemeIcon('arrow-right'),
      alwaysShow: true,
      isTyped: true,
    };
  }
}

function lastItem(keys: readonly Uint8Array[], hasMore: boolean): PickerItem | undefined {
  if (hasMore) {
    return moreItem();
  }
  return keys.length === 0 ? informationItem(l10n.t('No key matches')) : undefined;
}

function moreItem(): PickerItem {
  return informationItem(
    l10n.t('Only the first {0} matches are listed. Enter more of the key to find others.', numberText(maxRankedKeys)),
  );
}
