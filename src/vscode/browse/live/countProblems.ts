/** Carries unhealthy objects and Secrets in plaintext up to the rows above them. It reads nothing for that. */
import { isDeepStrictEqual } from 'node:util';
import { countPlaintextBelow, type SecretsReading } from '#capabilities/encryption/shared/secretsReading';
import { bytesFromText } from '#core/base/bytes';
import { groupBy, sumOf } from '#core/base/collections';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import type { ConnectionTree } from '../connectionTree';
import { exists, type GroupNode, type KeyNode, type LevelNode, type PrefixNode, type Problems } from '../treeNode';

const none: Problems = { unhealthy: 0, plaintext: 0, readAt: undefined };

/**
 * Sets the problems of all loaded directories and namespaces. Returns the rows whose problems have changed.
 * @param secrets Stands in for the Secrets that the tree has not read, or has read earlier.
 */
export function countProblems(
  tree: ConnectionTree,
  secrets: SecretsReading | undefined,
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
    if (level?.readAt === undefined) {
      return withSecrets(none, secrets, [directory.prefix]);
    }
    const sum = addUp(level.rows.map(countRow));
    return withSecrets({ ...sum, readAt: earlier(sum.readAt, level.seenAt) }, secrets, [directory.prefix]);
  };

  const { layout } = tree;
  const topRows = tree.loadedLevel(tree.root)?.rows ?? [];
  const counted = topRows.map(row => ({ row, problems: countRow(row) }));
  for (const favorite of tree.favorites) {
    countRow(favorite);
  }
  const byGroup = groupBy(counted, ({ row }) => layout?.groupOf(row));
  for (const group of layout?.topRows()?.filter(row => row.kind === 'group') ?? []) {
    const members = byGroup.get(group);
    const sum = addUp(members?.map(({ problems }) => problems) ?? []);
    const { kind, name } = group.scope ?? {};
    const registries = [...new Set([...registryPrefixes, ...(tree.reader.etcdPrefixes ?? [])])];
    const prefixes = registries.map(registry => bytesFromText(`${registry}/secrets/${name}/`));
    assign(group, kind === 'namespace' ? withSecrets(sum, secrets, prefixes) : sum);
  }
  return changed;
}

function judgeKey({ details }: KeyNode): Problems {
  const isUnhealthy = details?.health === 'bad' || details?.isCorrupted === true;
  return { unhealthy: Number(isUnhealthy), plaintext: Number(details?.isPlaintextSecret === true), readAt: undefined };
}

/** Replaces the Secrets that the tree has counted below some prefixes with those that are known for the whole cluster. */
function withSecrets(read: Problems, secrets: SecretsReading | undefined, prefixes: readonly Uint8Array[]): Problems {
  if (!secrets?.plaintextKeys) {
    return read;
  }
  const plaintext = sumOf(prefixes, prefix => countPlaintextBelow(secrets, prefix) ?? 0);
  const isTreeNewer = !secrets.isLive && (read.readAt ?? Date.now()) > secrets.at;
  if (read.plaintext > plaintext && (isTreeNewer || secrets.sampled < secrets.count)) {
    return read;
  }
  const ofSecrets = plaintext > 0 && !secrets.isLive ? secrets.at : undefined;
  return { ...read, plaintext, readAt: earlier(read.unhealthy > 0 ? read.readAt : undefined, ofSecrets) };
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
