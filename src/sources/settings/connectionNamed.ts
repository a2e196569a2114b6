import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';

/** Finds a connection by its id, or by a name that only one has. */
export function connectionNamed<T extends Pick<ConnectionConfiguration, 'id' | 'name'>>(
  all: readonly T[],
  name: string,
): T | undefined {
  const named = all.filter(each => each.name === name);
  return all.find(({ id }) => id === name) ?? (named.length === 1 ? named[0] : undefined);
}

/** Returns connections of which those with one of the names or ids are production. It removes no mark. */
export function markAsProduction(
  all: readonly ConnectionConfiguration[],
  names: readonly string[],
): readonly ConnectionConfiguration[] {
  return all.map(each => (names.includes(each.name) || names.includes(each.id) ? { ...each, production: true } : each));
}
