import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { allSearched, fieldHint, unsearchedSentences } from '#capabilities/search/index';
import { isPartlyReadable } from '#capabilities/sourceGaps';
import { equalBytes, hexFromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { DisposableOwner } from '#core/base/disposable';
import { EtcdscopeError } from '#core/base/errors';
import { visibleText } from '#core/base/visibleText';
import type { FoundValue } from '#core/inspection/searchValues';
import { keyText } from '#core/keyspace/keyText';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { FoundLine } from '#core/values/valueQuery';
import { fieldQueryOrProblem, type ValueQuery } from '#core/values/valueQuery';
import { contextKeys, views } from '#manifest/ids';
import { errorSentence } from '#report/errors/errorSentences';
import { shortenedKey } from '#report/keyInput';
import { keysText, numberText, shortened } from '#report/messageText';
import { wildcardInValueText } from '#report/wildcardTexts';
import { setContext } from '../../shared/commandRegistry';
import { type Connections, etcdPrefixesOf } from '../../shared/connections/connection';
import { titleOfDocument } from '../../shared/targets/documentTitle';
import { appearanceOfKey } from '../../shared/targets/keyAppearance';
import { type KeyTarget, keepsFocus } from '../../shared/targets/keyTarget';
import { uriFromKey } from '../../shared/targets/keyUri';
import { maxFound, type ValueSearch } from './valueSearch';

/** The row of a key. It is a `KeyTarget`, so that commands for keys accept it. */
export interface KeyNode extends KeyTarget {
  readonly kind: 'key';
  readonly lines: readonly FoundLine[];
  readonly count: number;
}

/** A line with a match. */
export interface LineNode extends KeyTarget {
  readonly kind: 'line';
  readonly line: FoundLine;
}

export type ResultNode = KeyNode | LineNode;

/** The view that lists what a search in values has found. It is visible while there is a search. */
export class ResultsView extends DisposableOwner implements vscode.TreeDataProvider<ResultNode> {
  private readonly changes = this.disposables.add(new vscode.EventEmitter<undefined>());
  readonly tree: vscode.TreeView<ResultNode>;
  private search: ValueSearch | undefined;
  private drawn: readonly FoundValue[] = [];

  readonly onDidChangeTreeData = this.changes.event;

  constructor(readonly connections: Connections) {
    super();
    const options = { treeDataProvider: this, showCollapseAll: true, canSelectMany: true, ...keepsFocus };
    this.tree = this.disposables.add(vscode.window.createTreeView(views.search, options));
  }

  /** Shows a search, or hides the view if there is none. */
  async show(search: ValueSearch | undefined): Promise<void> {
    this.search = search;
    await setContext(contextKeys.hasSearch, search !== undefined);
    this.update();
    if (search) {
      await vscode.commands.executeCommand(`${views.search}.focus`);
      // The Keyspace tree takes the focus back if it is refreshed at that moment: see `update`.
      await vscode.commands.executeCommand(`${views.search}.focus`);
    }
  }

  /** Updates the view to the current state of the search. */
  update(): void {
    const { search } = this;
    this.tree.description = search && this.titleOf(search);
    this.tree.message = search && this.messageOf(search);
    const isRunning = search?.state.kind === 'running';
    void setContext(contextKeys.isSearching, isRunning);
    void setContext(contextKeys.canReplace, !isRunning && search?.request.query.kind !== 'field');
    // After each refresh, VS Code focuses a tree that had the focus a moment ago, also if a result has just opened
    // (`doRefresh` of its `TreeView`, 1.139). So progress alone refreshes nothing.
    const found = search?.found ?? [];
    if (found.length !== this.drawn.length || found.some((value, index) => value !== this.drawn[index])) {
      this.drawn = [...found];
      this.changes.fire(undefined);
    }
  }

  getChildren(node?: ResultNode): ResultNode[] {
    if (!node) {
      const { search } = this;
      return search
        ? search.found.map(({ key, lines, count }) => ({ kind: 'key', ...search.place, key, lines, count }))
        : [];
    }
    const { connectionId, revision, key } = node;
    return node.kind === 'key' ? node.lines.map(line => ({ kind: 'line', connectionId, revision, key, line })) : [];
  }

  /** VS Code requires this to select a row. */
  getParent(node: ResultNode): ResultNode | undefined {
    return node.kind === 'key' ? undefined : this.getChildren().find(({ key }) => equalBytes(key, node.key));
  }

  /** Gives the focus to the key at a place in the list, or to the last one. */
  async focus(index: number): Promise<void> {
    const keys = this.getChildren();
    const next = keys[index] ?? keys.at(-1);
    if (next) {
      await this.tree.reveal(next, { select: true, focus: true });
    }
  }

  getTreeItem(node: ResultNode): vscode.TreeItem {
    return node.kind === 'key' ? keyItem(node, etcdPrefixesOf(this.connections, node.connectionId)) : lineItem(node);
  }

  private titleOf(search: ValueSearch): string {
    const { connectionId, prefix, text } = search.request;
    const name = this.connections.find(connectionId)?.configuration.name ?? connectionId;
    return presentItems([
      (search.isPartial ||
        (search.state.kind !== 'running' && isPartlyReadable(this.connections.find(connectionId)?.source, prefix))) &&
        l10n.t('partial'),
      shortened(text),
      shortened(name),
      prefix.length > 0 && shortenedKey(prefix),
    ]).join(' · ');
  }

  private messageOf(search: ValueSearch): string {
    const { state, progress, found } = search;
    const keys = found.length === 1 ? l10n.t('1 key found') : l10n.t('{0} keys found', numberText(found.length));
    const read = progress
      ? l10n.t('{0} of {1} keys searched', numberText(progress.inspected), numberText(progress.total))
      : l10n.t('Searching…');
    switch (state.kind) {
      case 'running':
        return `${read} · ${keys}`;
      case 'done':
        return [found.length > 0 ? `${keys}.` : l10n.t('No value matches.'), ...this.gapsOf(search)].join(' ');
      case 'stopped':
        return [l10n.t('Stopped: {0}.', `${read}, ${keys}`), ...this.gapsOf(search)].join(' ');
      case 'full':
        return l10n.t(
          'At least {0} keys. Search for something more specific to see those that are not listed.',
          numberText(maxFound),
        );
      case 'failed':
        return errorSentence(state.error, this.connections);
    }
  }

  /** Returns sentences about keys that were not searched. */
  private gapsOf({ request, progress, dismissed, found }: ValueSearch): readonly string[] {
    return [
      dismissed.size > 0 ? l10n.t('Dismissed, and not listed: {0}.', keysText(dismissed.size)) : undefined,
      ...unsearchedSentences(progress ?? allSearched),
      progress?.notText ? l10n.t('To read one in a different encoding, use "Open As…".') : undefined,
      isPartlyReadable(this.connections.find(request.connectionId)?.source, request.prefix)
        ? l10n.t('Only the keys that you can read were searched.')
        : undefined,
      found.length + dismissed.size === 0 ? hintFor(request.query, this.connections) : undefined,
    ].filter(sentence => sentence !== undefined);
  }
}

/** Returns why a condition, or a text that resembles one, may have found nothing. */
function hintFor(query: ValueQuery, connections: Connections): string | undefined {
  if (query.kind === 'field') {
    return fieldHint();
  }
  if (query.kind !== 'text') {
    return undefined;
  }
  const reason = fieldQueryOrProblem(query.text);
  return typeof reason === 'string' && reason !== 'form'
    ? `${l10n.t('This was searched as text, not as a field.')} ${errorSentence(new EtcdscopeError('input.badCondition', { reason }), connections)}`
    : wildcardInValueText(query.text);
}

/** A key with more matching lines starts collapsed. */
const maxExpandedLines = 5;

function keyItem(node: KeyNode, etcdPrefixes: EtcdPrefixes): vscode.TreeItem {
  const { key, lines, count } = node;
  // The end of a key comes first, because a narrow view cuts off the end of a row.
  const text = keyText(key);
  const nameStart = text.lastIndexOf('/', text.length - 2) + 1;
  const item = new vscode.TreeItem(shortened(text.slice(nameStart)), chooseCollapsibleState(lines.length));
  item.id = `key ${hexFromBytes(key)}`;
  item.iconPath = new vscode.ThemeIcon(appearanceOfKey(key, etcdPrefixes).icon);
  const matches = count > 1 ? l10n.t('{0} matches', numberText(count)) : undefined;
  item.description = [shortened(text.slice(0, nameStart)), matches].filter(Boolean).join(' · ');
  item.tooltip = shortened(text);
  // package.json matches this with `viewItem`.
  item.contextValue = 'found key';
  item.command = openingAt(node, lines[0]);
  return item;
}

function chooseCollapsibleState(lines: number): vscode.TreeItemCollapsibleState {
  const { Collapsed, None, Expanded } = vscode.TreeItemCollapsibleState;
  if (lines === 0) {
    return None;
  }
  return lines > maxExpandedLines ? Collapsed : Expanded;
}

/** Characters before a match, so that a narrow view shows it. */
const maxBefore = 24;

function lineItem(node: LineNode): vscode.TreeItem {
  const { key, line } = node;
  const text = visibleText(line.text.replaceAll('\t', ' '));
  const indentation = text.length - text.trimStart().length;
  const isCut = line.start - indentation > maxBefore;
  const from = isCut ? line.start - maxBefore : indentation;
  const added = isCut ? '…' : '';
  const [start, end] = [line.start, line.end].map(at => Math.max(0, at - from) + added.length) as [number, number];
  const item = new vscode.TreeItem({ label: added + text.slice(from), highlights: [[start, end]] });
  item.id = `line ${line.line} ${hexFromBytes(key)}`;
  item.contextValue = 'found line';
  item.command = openingAt(node, line);
  return item;
}

/** VS Code's own command keeps the focus in the list after a single click, as its own search does. */
function openingAt(target: KeyTarget, line: FoundLine | undefined): vscode.Command {
  const { revision } = target;
  const selection = line && new vscode.Range(line.line, line.column, line.line, line.column + line.end - line.start);
  return {
    command: 'vscode.open',
    title: l10n.t('Open Key'),
    arguments: [uriFromKey(target, { revision }), selection && { selection }, titleOfDocument(target)],
  };
}
