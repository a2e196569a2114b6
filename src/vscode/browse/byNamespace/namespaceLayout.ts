/**
 * Shows a keyspace as *namespace › resource › object*.
 *
 * The first level of the tree is then a flat list of real directories in key order: `/registry/pods/shop/` for each
 * expanded namespace, `/registry/minions/`, and so on. Commands, refreshing and following changes treat them like any
 * other directory. The row of a namespace only groups them for display: it has no prefix, and is not the target of any
 * command.
 */
import { knownRegistries } from '#capabilities/knownRegistries';
import { bytesFromText, compareBytes, concatBytes, startsWithBytes } from '#core/base/bytes';
import { throwUnless } from '#core/base/errors';
import { isInRange, type KeyRange, nextKey, prefixRange } from '#core/base/keyRange';
import { type KeyspaceReader, readerAtRevision } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import type { LevelChild } from '#core/keyspace/levelChild';
import { readRangesInBatches } from '#core/keyspace/limitedReader';
import type { LevelPage } from '#core/keyspace/listLevel';
import { describeRegistryKey, registryPrefixes } from '#core/kubernetes/registryPath';
import type { ConnectionTree } from '../connectionTree';
import { maxRowsOfLevel, rowsOfChildren } from '../levelPages';
import {
  bytesOfNode,
  type GroupNode,
  type LevelNode,
  type LoadedLevel,
  type Scope,
  type TreeLayout,
  type TreeNode,
} from '../treeNode';
import { namespaceIn, type RegistryOutline, readOutline } from './registryOutline';

/** The resources that are listed first, because people look for them most often. The others follow by name. */
const commonResources = `deployments statefulsets daemonsets cronjobs jobs pods services ingresses configmaps secrets
  persistentvolumeclaims nodes namespaces persistentvolumes storageclasses customresourcedefinitions`.split(/\s+/);

interface Listing extends RegistryOutline {
  /** The directories of the Namespace objects. */
  readonly namespaceDirectories: readonly Uint8Array[];
  readonly namespaces: ReadonlySet<string>;
  readonly hasAllNamespaces: boolean;
  /** The namespaces whose directories are in the first level. */
  readonly listed: Set<string>;
}

export class NamespaceLayout implements TreeLayout {
  /** Undefined if the keyspace cannot be grouped, and is shown as it is stored. */
  private listing: Listing | undefined;
  private readonly opened = new Set<string>();
  /** The rows of groups are reused, because VS Code identifies a row by its object. */
  private readonly groups = new Map<string, GroupNode>();

  constructor(private readonly tree: ConnectionTree) {}

  /** Lists the first level. Returns undefined if there are no namespaces that the user can read. */
  async listTop(reader: KeyspaceReader): Promise<LevelPage | undefined> {
    const { tree } = this;
    const { signal } = tree;
    const found = await this.readNamespaces().catch(error => {
      throwUnless(error, 'auth.permissionDenied');
    });
    if (!found) {
      this.listing = undefined;
      return undefined;
    }
    const { registries, revision, ...namespaces } = found;
    const outline = await readOutline(readerAtRevision(reader, revision), registries, { signal });
    const listing = { ...outline, ...namespaces, listed: new Set(this.opened) };
    const inNamespaces = await this.directoriesOf([...listing.listed], listing, revision);
    this.listing = listing;
    const children = [...inNamespaces.children, ...outline.clusterWide, ...outline.others];
    return { children: children.sort((a, b) => compareBytes(a.key, b.key)), revision };
  }

  /** Reads the namespaces of the first registries that have any; undefined if the user can read none. */
  private async readNamespaces() {
    const { reader, source, delimiter, signal } = this.tree;
    // The API servers of OpenShift share their namespaces. Several tenants do not, so their keys are not grouped.
    const others = (await knownRegistries(source)).filter(prefix => !registryPrefixes.includes(prefix));
    for (const prefixes of delimiter === '/' ? [registryPrefixes, others.length === 1 ? others : []] : []) {
      const namespaceDirectories = prefixes.map(prefix => bytesFromText(`${prefix}/namespaces/`));
      const requests = namespaceDirectories.map(key => ({
        ...prefixRange(key),
        limit: maxRowsOfLevel,
        keysOnly: true,
      }));
      const results = await readRangesInBatches(reader, requests, { signal });
      const revision = results.find(({ count }) => count > 0)?.revision;
      if (revision !== undefined) {
        const keys = results.flatMap(({ keyValues }) => keyValues);
        return {
          registries: prefixes.map(prefix => bytesFromText(`${prefix}/`)),
          revision,
          namespaceDirectories,
          namespaces: new Set(keys.flatMap(({ key }) => describeRegistryKey(key, reader.etcdPrefixes)?.name || [])),
          hasAllNamespaces: results.every(({ count }) => count <= maxRowsOfLevel),
        };
      }
    }
    return undefined;
  }

  /** Counts the objects of each resource in some namespaces, and returns the directories that have any. */
  private async directoriesOf(
    namespaces: readonly string[],
    outline: RegistryOutline,
    at?: bigint,
  ): Promise<LevelPage> {
    const { reader, signal } = this.tree;
    const all = namespaces.flatMap(namespace =>
      outline.namespaced.map(each => ({ ...each, key: concatBytes(each.key, bytesFromText(`${namespace}/`)) })),
    );
    const requests = all.map(({ key }) => ({ ...prefixRange(key), countOnly: true }));
    const counts = await readRangesInBatches(at ? readerAtRevision(reader, at) : reader, requests, { signal });
    const children = all.map((each, index): LevelChild => ({ ...each, count: counts[index]?.count ?? 0 }));
    return { children: children.filter(({ count }) => count > 0), revision: counts[0]?.revision ?? 0n };
  }

  /** Returns the rows to show below the connection; undefined if the keyspace is not grouped. */
  topRows(): readonly TreeNode[] | undefined {
    if (!this.listing) {
      return undefined;
    }
    const { namespaces, seenNamespaces, hasAllNamespaces, isComplete } = this.listing;
    const { root } = this.tree;
    const hasRows = (name: string) => namespaces.has(name) || this.rowsIn(this.group('namespace', name)).length > 0;
    const names = new Set([...namespaces, ...seenNamespaces, ...[...this.opened].filter(hasRows)]);
    const notice = { kind: 'notice', connectionId: root.connectionId, parent: root, notice: 'partlyGrouped' } as const;
    const groups = [
      ...[...names].sort().map(name => this.group('namespace', name)),
      this.group('clusterWide'),
      this.group('others'),
    ];
    for (const [id, group] of this.groups) {
      if (group.scope?.kind === 'namespace' && !names.has(group.scope.name)) {
        this.groups.delete(id);
      }
    }
    return hasAllNamespaces && isComplete ? groups : [notice, ...groups];
  }

  /** Returns the row that a row of the first level is shown in. */
  groupOf(row: TreeNode): GroupNode | undefined {
    if (!this.listing || (row.kind !== 'prefix' && row.kind !== 'key') || this.tree.parentOf(row) !== this.tree.root) {
      return undefined;
    }
    const bytes = bytesOfNode(row);
    const namespace = this.namespaceOf(bytes);
    if (namespace !== undefined) {
      return this.group('namespace', namespace);
    }
    return this.group(
      this.listing.clusterWide.some(({ key }) => startsWithBytes(bytes, key)) ? 'clusterWide' : 'others',
    );
  }

  /**
   * Loads the directories of the namespace of a key or a prefix. Returns false for a prefix that has no row, because
   * its keys are in several groups.
   */
  async prepareFor(kind: LevelNode['kind'], bytes: Uint8Array): Promise<boolean> {
    await this.tree.level(this.tree.root);
    const namespace = this.namespaceOf(bytes);
    if (namespace !== undefined) {
      await this.open(namespace);
    }
    const { namespaced = [], clusterWide = [] } = this.listing ?? {};
    const isAbove = (directory: LevelChild) => startsWithBytes(directory.key, bytes);
    const isSpread =
      namespaced.some(isAbove) || clusterWide.some(each => isAbove(each) && each.key.length > bytes.length);
    return kind === 'key' || !isSpread;
  }

  /** Returns true if writing these keys can add or remove the row of a namespace. */
  changesGroups({ key, rangeEnd = nextKey(key) }: KeyRange): boolean {
    return (this.listing?.namespaceDirectories ?? []).some(
      directory => startsWithBytes(key, directory) || isInRange(directory, { key, rangeEnd }),
    );
  }

  private namespaceOf(bytes: Uint8Array): string | undefined {
    const directory = this.listing?.namespaced.find(({ key }) => startsWithBytes(bytes, key));
    return directory && namespaceIn(directory.key, bytes);
  }

  /** Adds the directories of a namespace to the first level, without listing the rest again. */
  private async open(namespace: string): Promise<void> {
    const { tree } = this;
    // This comes first, so that every listing that starts from now on includes the namespace.
    this.opened.add(namespace);
    await tree.level(tree.root);
    if (this.listing?.listed.has(namespace)) {
      return;
    }
    await this.settledTop();
    const { listing } = this;
    if (!listing || listing.listed.has(namespace)) {
      return;
    }
    const { children, revision } = await this.directoriesOf([namespace], listing);
    const level = await this.settledTop();
    if (this.listing === listing && !listing.listed.has(namespace)) {
      listing.listed.add(namespace);
      const rows = tree.adopt(level, rowsOfChildren(tree.root, children, [], tree.delimiter, revision));
      level.rows = [...level.rows, ...rows].sort((a, b) => compareBytes(bytesOfNode(a), bytesOfNode(b)));
    }
  }

  /** Also waits for a listing in the background, which would replace the rows that are added now. */
  private async settledTop(): Promise<LoadedLevel> {
    const level = await this.tree.level(this.tree.root);
    await level.loading;
    return level;
  }

  private group(kind: Scope['kind'], name = ''): GroupNode {
    const { root } = this.tree;
    // The NUL keeps this id apart from the names of groups of connections.
    const id = `\0${root.connectionId} ${kind} ${keyText(bytesFromText(name))}`;
    const isGone = () => kind === 'namespace' && this.isKnownToBeGone(name);
    const children = async () => {
      if (kind === 'namespace') {
        await this.open(name);
      } else {
        await this.tree.level(root);
      }
      return this.rowsIn(group);
    };
    const group: GroupNode = this.groups.get(id) ?? {
      kind: 'group',
      connectionId: '',
      group: id,
      scope: { kind, name, parent: root, isGone, children },
    };
    this.groups.set(id, group);
    return group;
  }

  private isKnownToBeGone(namespace: string): boolean {
    const { listing, tree } = this;
    if (!listing?.hasAllNamespaces || listing.namespaces.has(namespace)) {
      return false;
    }
    const keys = listing.namespaceDirectories.map(directory => concatBytes(directory, bytesFromText(namespace)));
    return keys.some(key => tree.canReadAny({ key }));
  }

  private rowsIn(group: GroupNode): LevelNode[] {
    const { tree } = this;
    const { kind, name } = group.scope as Scope;
    const ending = bytesFromText(`/${name}/`);
    // This is a cheap first filter, because there can be thousands of rows of other namespaces.
    const mayBeInside = (bytes: Uint8Array) =>
      kind !== 'namespace' || startsWithBytes(bytes.subarray(-ending.length), ending);
    const rank = (row: LevelNode) => commonResources.indexOf(row.name) + 1 || commonResources.length + 1;
    const rows = (tree.loadedLevel(tree.root)?.rows ?? []).filter(
      row => mayBeInside(bytesOfNode(row)) && this.groupOf(row) === group,
    );
    for (const row of rows) {
      if (row.kind === 'prefix') {
        row.isAlone = false;
        row.isResource = kind !== 'others';
      }
    }
    return kind === 'others' ? rows : rows.sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name));
  }
}
