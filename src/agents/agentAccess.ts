import { isRecord } from '../core/base/isRecord';
import type { ConnectionConfiguration } from '../report/connectionConfiguration';

/**
 * Returns true if agents may read a connection. A production connection must be allowed by its id or name. An invalid setting denies
 * access.
 * @param setting `etcdscope.agents.connections`: true or false for the id or the name of a connection, or for `*`, which means all others
 * except production.
 */
export function agentsMayUse({ id, name, production }: ConnectionConfiguration, setting: unknown = {}): boolean {
  if (!isRecord(setting)) {
    return false;
  }
  const given = [id, name].filter(each => each !== '*' && Object.hasOwn(setting, each)).map(each => setting[each]);
  return given.length > 0 ? given.every(value => value === true) : !production && (setting['*'] ?? true) === true;
}
