import { isRecord } from '#core/base/collections';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { type ClusterMatch, type Membership, matchCluster } from '#sources/protection/matchCluster';
import type { SettingsFile } from '#sources/settings/userSettings';

/**
 * Returns true if the setting does not keep agents out of a connection. They still need the permission of the user. A
 * production connection must be allowed by its id or name. An invalid setting denies access.
 * @param setting `etcdscope.agents.connections`: true or false for the id or the name of a connection, or for `*`,
 * which means all others except production.
 */
export function agentsMayUse(connection: ConnectionConfiguration, setting: unknown = {}): boolean {
  if (!isRecord(setting)) {
    return false;
  }
  return namedAccess(connection, setting) ?? (!connection.production && (setting['*'] ?? true) === true);
}

/** Returns what the setting says about a connection by its id or name; undefined if it does not name it. */
export function namedAccess({ id, name }: ConnectionConfiguration, setting: unknown): boolean | undefined {
  const named = isRecord(setting) ? [id, name].filter(each => each !== '*' && Object.hasOwn(setting, each)) : [];
  return named.length === 0 ? undefined : named.every(each => isRecord(setting) && setting[each] === true);
}

/**
 * Compares a connection with those that keep agents out of their clusters, because they are production, or are excluded
 * by their names. A connection that the user has allowed by its own name stays allowed: it can have a user with fewer
 * permissions.
 * @param setting The one that applies to `connection`.
 * @param membership That of its open cluster, to recognize the endpoints of other members.
 */
export async function matchExcluded(
  connection: ConnectionConfiguration,
  setting: unknown,
  files: readonly SettingsFile[],
  membership?: Membership,
): Promise<ClusterMatch<ConnectionConfiguration>> {
  // The cluster of the command line's options can have the name of an entry by chance.
  const isEntry = files.some(({ entries }) =>
    entries.some(({ id, endpoints }) => id === connection.id && `${endpoints}` === `${connection.endpoints}`),
  );
  const isExempt = connection.file || (isEntry && namedAccess(connection, setting) === true);
  const excluded = files.flatMap(({ entries, agentAccess }) =>
    entries.filter(each => !(namedAccess(each, agentAccess) ?? !each.production)),
  );
  return matchCluster(connection, isExempt ? [] : excluded, membership);
}
