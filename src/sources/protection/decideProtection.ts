/** Read-only and production are set on a connection, but protect its cluster, however that is reached. */

import type { Protection } from '#capabilities/protection';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { type Membership, matchCluster } from './matchCluster';

/**
 * Returns what other connections add to the marks of a connection. If none of them has a mark that it lacks, the answer
 * is `unmarked`, and neither the cluster nor a name server is asked.
 * @param entries All connections of the settings, also the invalid ones.
 * @throws EtcdscopeError as `matchCluster` does.
 */
export async function decideProtection(
  given: ConnectionConfiguration,
  entries: readonly ConnectionConfiguration[],
  membership: Membership,
): Promise<Protection> {
  const stricter = entries.filter(each => !each.file && addsMark(each, given));
  const match = await matchCluster(given, stricter, membership);
  const { same, unresolvedHost } = match;
  const production = same.find(each => each.production);
  const readOnly = same.find(each => each.readOnly);
  const source = readOnly ?? production;
  const marks = source && {
    protectedBy: source.name || given.name,
    ...(production && { production: true }),
    ...(readOnly && { readOnly: true }),
  };
  const known = { ...given, ...marks };
  // Nothing is stricter than read-only.
  const stillStricter = (connections: readonly ConnectionConfiguration[]) =>
    known.readOnly ? [] : connections.filter(each => addsMark(each, known));
  const possible = stillStricter(match.undecided);
  const namesOf = (connections: readonly ConnectionConfiguration[]) => [
    ...new Set(connections.map(({ name }) => name || given.name)),
  ];
  const sameId = namesOf(stillStricter(match.sameId));
  const withoutId = namesOf(stillStricter(match.withoutId));
  const gaps = {
    uncompared: namesOf(match.unresolved),
    ...(withoutId.length > 0 && { withoutId }),
  };
  if (possible.length > 0 || sameId.length > 0) {
    const doubt = {
      readOnly: namesOf(possible.filter(each => each.readOnly)),
      production: known.production ? [] : namesOf(possible.filter(each => each.production)),
      unresolvedHost,
      ...(sameId.length > 0 && { sameId }),
    };
    return { state: 'unknown', marks, doubt, ...gaps };
  }
  return marks ? { state: 'marked', marks, ...gaps } : { state: 'unmarked', ...gaps };
}

function addsMark(other: ConnectionConfiguration, own: ConnectionConfiguration): boolean {
  return Boolean((other.production && !own.production) || (other.readOnly && !own.readOnly));
}
