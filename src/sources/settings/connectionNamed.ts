import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';

/** Finds a connection by its id, or by a name that only one has. */
export function connectionNamed<T extends Pick<ConnectionConfiguration, 'id' | 'name'>>(
  all: readonly T[],
  name: string,
): T | undefined {
  const named = all.filter(each => each.name === name);
  return all.find(({ id }) => id === name) ?? (named.length === 1 ? named[0] : undefined);
}
