import * as l10n from '@vscode/l10n';
import type { ClusterCondition } from '#core/health/clusterCondition';
import { nameText, numberText } from './messageText';

/** Returns the members that serve nothing in a few words, such as "etcd-2 not reachable"; undefined if there are none. */
export function describeMissingMembers(condition: ClusterCondition | undefined): string | undefined {
  const { unreachable = [], cutOff = [] } = condition ?? {};
  const [name, ...others] = [...unreachable, ...cutOff];
  if (name === undefined) {
    return undefined;
  }
  if (others.length === 0) {
    return cutOff.length > 0
      ? l10n.t('{0} has no leader', nameText(name))
      : l10n.t('{0} not reachable', nameText(name));
  }
  const count = numberText(others.length + 1);
  return cutOff.length > 0 ? l10n.t('{0} members not available', count) : l10n.t('{0} members not reachable', count);
}
