import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { valueCodec } from '../../../capabilities/encryption/atRest/connectionCodec';
import {
  type ComparedConnection,
  type ComparisonRequest,
  type DifferenceList,
  differenceLines,
  type ListedDifference,
  limitedText,
  mappingFrom,
  noFilter,
  type Side,
  unlistedText,
} from '../../../capabilities/recovery';
import { hexFromBytes } from '../../../core/base/bytes';
import { type Disposable, DisposableStore } from '../../../core/base/disposable';
import { hasCode } from '../../../core/base/errors';
import { keyText } from '../../../core/keyspace/keyText';
import { isInNamespace, namespaceOfKey } from '../../../core/kubernetes/registryObjects';
import { commands } from '../../../manifest/commands';
import { lastSegment } from '../../../report/keyInput';
import { numberText, shortened } from '../../../report/messageText';
import { showError } from '../../shared/commandRegistry';
import { connectedSource } from '../../shared/connections/connectedSource';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import { pickWritableConnection } from '../../shared/dialogs/chooseConnection';
import { showInformationMessage, withCancellableProgress } from '../../shared/dialogs/dialogs';
import { saveText } from '../../shared/dialogs/saveText';
import type { Services } from '../../shared/services';
import { givenTarget } from '../../shared/targets/commandTarget';
import type { CopyTarget } from '../../shared/targets/copyTarget';
import { isKeyTarget, type KeysTarget, type KeyTarget, rowsOf } from '../../shared/targets/keyTarget';
import { uriFromKey } from '../../shared/targets/keyUri';
import type { KeyChange } from '../../shared/writes/keyChanges';
import { askRestoration } from '../restore/formerKeys';
import { restoreKey } from '../restore/restoreKey';
import { restoreKeys } from '../restore/restoreKeys';
import { askComparison, askKinds, askText } from './askComparison';
import { placeName } from './comparedPlaces';
import { Comparison } from './comparison';
import { differenceDecorations, kindText } from './differenceItem';
import { DifferencesView } from './differencesView';
import type { DifferenceNode, DirectoryNode } from './differenceTree';
import { offerMessageType } from './offerMessageType';
import { nameOf, openDifference } from './openDifference';

/** The number of calls of KMS plugins that a comparison can make for each side, to recognize restored objects. */
const maxPluginCalls = 100;

/** The comparison of this window and the commands for it. There is at most one comparison at a time. */
export class Comparisons implements Disposable {
  private readonly disposables = new DisposableStore();
  private readonly view: DifferencesView;
  private current: Comparison | undefined;
  /** The generation of the right side when it was compared: see `Connection.generation`. */
  private generation: number | undefined;
  /** Resolves when the comparison has followed the last write. Until then, its list can be incomplete. Never rejects. */
  private following: Promise<unknown> = Promise.resolve();

  constructor(private readonly services: Services) {
    this.view = this.disposables.add(new DifferencesView(services.connections));
    this.disposables.add(vscode.window.registerFileDecorationProvider(differenceDecorations));
    this.disposables.add(services.keyChanges.event(change => this.followChange(change)));
    this.disposables.add(services.connections.onDidChangeList(() => this.followConnections()));
  }

  dispose(): void {
    this.current?.dispose();
    this.disposables.dispose();
  }

  /** Asks what to compare, then compares. Returns false if the user dismissed a prompt. */
  async compareWith(target: unknown): Promise<boolean> {
    const request = await askComparison(this.services.connections, target);
    if (request) {
      await this.start(request);
    }
    return request !== undefined;
  }

  async refreshComparison(): Promise<void> {
    const { current } = this;
    if (current) {
      await this.start(current.request, current.list.filter);
    }
  }

  /** Swaps the two sides: a key that was listed as created is then listed as deleted. */
  async swapComparison(): Promise<void> {
    const { current } = this;
    if (current) {
      const { left, right, prefix, leftPrefix = prefix } = current.request;
      const swapped = { ...current.request, left: right, right: left, prefix: leftPrefix, leftPrefix: prefix };
      await this.start(swapped, current.list.filter);
    }
  }

  async clearComparison(): Promise<void> {
    this.current?.dispose();
    this.current = undefined;
    await this.view.show(undefined);
  }

  /** Compares the values of two selected keys, also of different connections. */
  async compareSelected(row: unknown, selected: unknown): Promise<void> {
    await compareSelected(this.services, row, selected);
  }

  async openDifference(node: unknown): Promise<void> {
    const difference = this.differenceOf(node);
    if (this.current && difference) {
      await openDifference(this.services, this.current.request, difference);
    }
  }

  /** Restores the key of a row, or the keys of all selected rows. */
  async restoreKey(node: unknown, selected: unknown): Promise<boolean> {
    await this.untilCurrent();
    const rows = rowsOf(node, selected);
    if (this.current && rows.length > 1) {
      await this.restoreAll(this.current, this.differencesOf(rows));
      return true;
    }
    const difference = this.differenceOf(node);
    if (!this.current || !difference) {
      return false;
    }
    const { etcdPrefixes } = this.current.list;
    const namespace = difference.kind === 'deleted' ? namespaceOfKey(difference.key, etcdPrefixes) : undefined;
    const inside =
      namespace && this.current.list.listed.filter(({ key }) => isInNamespace(key, namespace, etcdPrefixes));
    if (inside && inside.length > 1) {
      // A namespace stands for everything in it, as in the tree.
      await this.restoreAll(this.current, inside);
      return true;
    }
    return restoreKey(this.services, this.current.request, difference);
  }

  /** Restores a key as it was at an earlier revision: that of a row in the history, or of the active editor. */
  async restoreRevision(given: unknown): Promise<boolean> {
    const target = givenTarget(given);
    if (target?.revision === undefined) {
      void showInformationMessage(l10n.t('Open an earlier revision of a key first.'));
      return false;
    }
    const { connectionId, key, revision } = target;
    const { connections } = this.services;
    const to = connections.find(connectionId)?.configuration.file
      ? await pickWritableConnection(connections, l10n.t('Restore To'))
      : connections.find(connectionId);
    if (!to) {
      return false;
    }
    const request = { left: { connectionId, revision }, right: { connectionId: to.configuration.id }, prefix: key };
    return restoreKey(this.services, request, { kind: 'changed', key, leftRevision: revision, rightRevision: 0n });
  }

  /** Restores the selected rows, or all differences that match the filter. */
  async restoreKeys(node: unknown, selected: unknown): Promise<void> {
    await this.untilCurrent();
    if (this.current) {
      await this.restoreAll(this.current, this.differencesOf(rowsOf(node, selected)));
    }
  }

  copyToLeft(node: unknown, selected: unknown): Promise<void> {
    return this.copyTo('left', rowsOf(node, selected));
  }

  copyToRight(node: unknown, selected: unknown): Promise<void> {
    return this.copyTo('right', rowsOf(node, selected));
  }

  /** Copies the keys of some rows to the other side, or those of all that match the filter. */
  private async copyTo(side: Side, nodes: readonly unknown[]): Promise<void> {
    await this.untilCurrent();
    if (!this.current) {
      return;
    }
    const { request, list } = this.current;
    const { connections } = this.services;
    const source = side === 'left' ? 'right' : 'left';
    const { connectionId, revision } = request[source];
    const rows = this.differencesOf(nodes)
      .filter(difference => difference[source])
      .map(({ key, leftKey = key }) => ({ connectionId, key: source === 'left' ? leftKey : key }));
    if (rows.length === 0) {
      const name = placeName(connections, request, source);
      void showInformationMessage(l10n.t('There is nothing to copy: these keys do not exist in {0}.', name));
      return;
    }
    const target: CopyTarget = {
      rows,
      ...(revision !== undefined && { revision }),
      to: request[side].connectionId,
      mapping: mappingFrom(source, request),
      notes: [unlistedText(list.unlisted)].filter(note => note !== undefined),
    };
    await vscode.commands.executeCommand(commands.copyToConnection, target);
  }

  /** Restores the selected rows of a tree that shows former keys, after comparing them with the current ones. */
  async restoreFrom(given: unknown, selected: unknown): Promise<void> {
    const { request, key } = (await askRestoration(this.services, given, selected)) ?? {};
    if (!request) {
      return;
    }
    if (key) {
      const reader = await this.services.connections.reader(request.left.connectionId);
      const leftRevision = request.left.revision ?? (await reader.range({ key, countOnly: true })).revision;
      await restoreKey(this.services, request, { kind: 'changed', key, leftRevision, rightRevision: 0n });
      return;
    }
    await this.start(request, { text: '', kinds: new Set(['changed', 'deleted']) });
    const { current } = this;
    if (current?.request !== request || current.state.kind !== 'done') {
      return;
    }
    if (current.list.visible.length + current.list.unlisted === 0) {
      void showInformationMessage(l10n.t('There is nothing to restore: all of these keys are as they were.'));
      return;
    }
    await this.restoreAll(current, current.list.visible);
  }

  private restoreAll(
    { request, list, isLimited }: Comparison,
    differences: readonly ListedDifference[],
  ): Promise<void> {
    const compared = { ...request, differences, notes: [unlistedText(list.unlisted), isLimited && limitedText()] };
    return restoreKeys(this.services, request, compared, this.generation);
  }

  /** Exports the selected rows, or all that match the filter, as they are on the left side. */
  async exportDifferenceManifests(node: unknown, selected: unknown): Promise<void> {
    await this.untilCurrent();
    if (this.current) {
      const former = this.differencesOf(rowsOf(node, selected)).filter(({ kind }) => kind !== 'created');
      const { connectionId } = this.current.request.left;
      const keys = former.map(({ key, leftRevision: revision }) => ({ key, revision }));
      await vscode.commands.executeCommand(commands.exportManifests, { connectionId, keys } satisfies KeysTarget);
    }
  }

  async exportDifferences(): Promise<void> {
    await this.untilCurrent();
    if (this.current) {
      await exportDifferences(this.current.list);
    }
  }

  async filterDifferences(): Promise<void> {
    const { current } = this;
    const text = current && (await askText(current.list));
    if (text !== undefined) {
      current?.setFilter({ ...current.list.filter, text });
    }
  }

  async filterDifferenceKinds(): Promise<void> {
    const { current } = this;
    const kinds =
      current && (await askKinds(current.list, kind => kindText(kind, this.view.placesOf(current.request))));
    if (kinds) {
      current.setFilter({ ...current.list.filter, kinds });
    }
  }

  clearDifferenceFilter(): void {
    this.current?.setFilter(noFilter);
  }

  /** Resolves when the comparison ends. */
  private async start(request: ComparisonRequest, filter = noFilter): Promise<void> {
    const { connections, log } = this.services;
    this.current?.dispose();
    const codecOf = ({ connectionId }: ComparedConnection) => valueCodec(this.services, connectionId, maxPluginCalls);
    const comparison = new Comparison(request, id => connectedSource(connections, id), {
      left: codecOf(request.left),
      right: codecOf(request.right),
    });
    comparison.setFilter(filter);
    this.current = comparison;
    comparison.onDidChange(() => {
      if (this.current === comparison) {
        this.view.update();
      }
    });
    await this.view.show(comparison);
    await runWithProgress(comparison);
    this.generation = connections.find(request.right.connectionId)?.generation;
    const { state, progress } = comparison;
    if (state.kind === 'failed') {
      log.error('Comparing', state.error);
    } else if (progress) {
      const { leftRevision, rightRevision, compared, basis, found } = progress;
      log.info(
        `Compared ${request.left.connectionId} at ${leftRevision} with ${request.right.connectionId} at ${rightRevision} by ${basis}: ` +
          `${compared} keys, ${found.created} created, ${found.changed} changed, ${found.deleted} deleted (${state.kind})`,
      );
    }
  }

  /** Returns the differences of some rows, in key order and each once; those that match the filter if there are no rows. */
  private differencesOf(nodes: readonly unknown[]): readonly ListedDifference[] {
    const visible = this.current?.list.visible ?? [];
    const rows = nodes.filter(node => isDifferenceNode(node) || isDirectoryNode(node));
    if (rows.length === 0) {
      return visible;
    }
    const chosen = new Set(
      rows.flatMap(row => (row.kind === 'directory' ? visible.slice(row.from, row.to) : [row.difference])).map(idOf),
    );
    // A row can be older than the list.
    return visible.filter(difference => chosen.has(idOf(difference)));
  }

  private differenceOf(node: unknown): DifferenceNode['difference'] | undefined {
    const given = node ?? this.view.selection[0];
    return isDifferenceNode(given) ? given.difference : undefined;
  }

  /** A write in the background starts the comparison again. A command must not act on the part that is listed so far. */
  private async untilCurrent(): Promise<void> {
    for (let awaited: unknown; awaited !== this.following; ) {
      awaited = this.following;
      await awaited;
    }
  }

  /** Compares a single key again. After a write to a range, compares everything, because any number of keys can differ. */
  private followChange(change: KeyChange): void {
    const { current } = this;
    if (!current?.isTouchedBy(change)) {
      return;
    }
    const following =
      change.rangeEnd === undefined
        ? Promise.all(current.keysTouchedBy(change).map(key => current.compareAgain(key)))
        : this.refreshComparison();
    this.following = following.catch(error => {
      // A newer comparison has replaced this one.
      if (!hasCode(error, 'cancelled')) {
        this.services.log.error('Following a change', error);
        void showError(this.services, error);
      }
    });
  }

  /** Closes the comparison if one of its connections was removed, because its differences can no longer be opened. */
  private followConnections(): void {
    const { current } = this;
    const sides = current ? [current.request.left, current.request.right] : [];
    if (sides.some(({ connectionId }) => !this.services.connections.find(connectionId))) {
      this.clearComparison().catch(error => this.services.log.error('Clearing a comparison', error));
    } else if (current) {
      this.view.update();
    }
  }
}

/** Runs a comparison and shows a progress notification that can cancel it. */
function runWithProgress(comparison: Comparison): Promise<void> {
  return withCancellableProgress(l10n.t('Comparing keys'), undefined, (report, signal) => {
    signal.addEventListener('abort', () => comparison.cancel());
    comparison.onDidChange(() => {
      const { compared = 0, total = 0 } = comparison.progress ?? {};
      report({ share: total === 0 ? 0 : compared / total });
    });
    return comparison.run();
  });
}

function idOf({ key }: Pick<ListedDifference, 'key'>): string {
  return hexFromBytes(key);
}

function isDifferenceNode(value: unknown): value is DifferenceNode {
  return typeof value === 'object' && value !== null && 'kind' in value && value.kind === 'difference';
}

function isDirectoryNode(value: unknown): value is DirectoryNode {
  return typeof value === 'object' && value !== null && 'kind' in value && value.kind === 'directory';
}

/** Asks for a file, writes the visible differences to it and opens it. Informs the user if some differences are not included. */
async function exportDifferences({ visible, listed, unlisted }: DifferenceList): Promise<void> {
  const question = {
    title: l10n.t('Export Differences'),
    name: 'differences',
    ending: 'jsonl',
    format: l10n.t('JSON lines'),
  };
  if (await saveText(question, () => differenceLines(visible))) {
    const found = listed.length + unlisted;
    if (visible.length < found) {
      void showInformationMessage(
        l10n.t(
          'The file holds {0} of {1} differences, those that are listed.',
          numberText(visible.length),
          numberText(found),
        ),
      );
    }
  }
}

/** Opens a diff of the values of two selected keys. */
export async function compareSelected(services: Services, row: unknown, selected: unknown): Promise<void> {
  const [left, right, ...others] = rowsOf(row, selected).filter(isKeyTarget);
  if (!left || !right || others.length > 0) {
    void showInformationMessage(l10n.t('Select two keys to compare their values.'));
    return;
  }
  const uris = [left, right].map(target => uriFromKey(target, { revision: target.revision }));
  await vscode.commands.executeCommand('vscode.diff', ...uris, titleOf(services, left, right), { preview: true });
  void offerMessageType([left.key, right.key], etcdPrefixesOf(services.connections, right.connectionId));
}

/** Names the keys by what distinguishes them: their last segment, the whole key, or the connection. */
function titleOf({ connections }: Services, left: KeyTarget, right: KeyTarget): string {
  const namings = [
    ({ key }: KeyTarget) => lastSegment(key),
    ({ key }: KeyTarget) => shortened(keyText(key)),
    ({ key, connectionId }: KeyTarget) => `${lastSegment(key)} (${nameOf(connections, connectionId)})`,
  ];
  const naming = namings.find(name => name(left) !== name(right)) ?? (({ key }) => lastSegment(key));
  return `${naming(left)} ↔ ${naming(right)}`;
}
