/** Carries unhealthy objects and Secrets in plaintext up to the rows above them. It reads nothing for that. */
import { isDeepStrictEqual } from 'node:util';
import { groupBy } from '#core/base/collections';
import { describeRegistryKey } from '#core/kubernetes/registryPath';
import type { PlaintextFindings } from '../../shared/atRest/plaintextSecrets';
import { hasPage } from '../adjacentPages';
import type { ConnectionTree } from '../connectionTree';
import { exists, type GroupNode, type KeyNode, type LevelNode, type PrefixNode, type Problems } from '../treeNode';

const none: Problems = { unhealthy: 0, plaintext: 0, readAt: undefined };

/**
 * Sets the problems of all loaded directories and namespaces. Returns the rows whose problems have changed.
 * @param audit Stands in for the Secrets that the tree has not read, or has read earlier.
 */
export function countProblems(
  tree: ConnectionTree,
  audit: PlaintextFindings | undefined,
): readonly (PrefixNode | GroupNode)[] {
  const changed: (PrefixNode | GroupNode)[] = [];
  const assign = (row: PrefixNode | GroupNode, found: Problems) => {
    const problems = found.unhealthy + found.plaintext > 0 ? found : undefined;
    if (!isDeepStrictEqual(problems, row.problems)) {
      row.problems = problems;
      changed.push(row);
    }
    return problems ?? none;
  };
  const countRow = (row: LevelNode): Problems => {
    if (!exists(row)) {
      return row.kind === 'prefix' ? assign(row, none) : none;
    }
    return row.kind === 'key' ? judgeKey(row) : assign(row, countDirectory(row));
  };
  const countDirectory = (directory: PrefixNode): Problems => {
    const level = tree.loadedLevel(directory);
    const audited = findAudited(tree, directory, audit);
    if (level?.readAt === undefined) {
      return audited ?? none;
    }
    const sum = addUp(level.rows.map(countRow));
    const read = { ...sum, readAt: earlier(sum.readAt, level.seenAt) };
    const isUnread = (row: LevelNode) =>
      row.kind === 'key' ? exists(row) && row.details === undefined : audit?.byNamespace === undefined;
    const isPartial = hasPage(level, 'previous') || hasPage(level, 'next') || level.rows.some(isUnread);
    const isAuditNewer = level.seenAt !== undefined && level.seenAt < (audit?.at ?? 0);
    if (audited && (isAuditNewer || (isPartial && audited.plaintext > read.plaintext))) {
      return audited;
    }
    return read;
  };

  const { layout } = tree;
  const topRows = tree.loadedLevel(tree.root)?.rows ?? [];
  const counted = topRows.map(row => ({ row, problems: countRow(row) }));
  const byGroup = groupBy(counted, ({ row }) => layout?.groupOf(row));
  for (const group of layout?.topRows()?.filter(row => row.kind === 'group') ?? []) {
    const members = byGroup.get(group);
    const plaintext = group.scope?.kind === 'namespace' ? (audit?.byNamespace?.get(group.scope.name) ?? 0) : 0;
    assign(group, members ? addUp(members.map(({ problems }) => problems)) : { ...none, plaintext, readAt: audit?.at });
  }
  return changed;
}

function judgeKey({ details }: KeyNode): Problems {
  const isUnhealthy = details?.health === 'bad' || details?.isCorrupted === true;
  return { unhealthy: Number(isUnhealthy), plaintext: Number(details?.isPlaintextSecret === true), readAt: undefined };
}

/** Returns what the audit has found in a directory of Secrets; undefined if it says nothing about that one. */
function findAudited(
  { reader }: ConnectionTree,
  { prefix }: PrefixNode,
  audit: PlaintextFindings | undefined,
): Problems | undefined {
  const described = audit && describeRegistryKey(prefix, reader.etcdPrefixes);
  if (described?.what !== 'secret' || described.name !== undefined) {
    return undefined;
  }
  const { namespace } = described;
  if (namespace === undefined) {
    return { ...none, plaintext: audit?.count ?? 0, readAt: audit?.at };
  }
  return audit?.byNamespace && { ...none, plaintext: audit.byNamespace.get(namespace) ?? 0, readAt: audit.at };
}

function addUp(all: readonly Problems[]): Problems {
  return all.reduce(
    (sum, each) => ({
      unhealthy: sum.unhealthy + each.unhealthy,
      plaintext: sum.plaintext + each.plaintext,
      readAt: earlier(sum.readAt, each.readAt),
    }),
    none,
  );
}

function earlier(one: number | undefined, other: number | undefined): number | undefined {
  return one === undefined || other === undefined ? (one ?? other) : Math.min(one, other);
}
