import { pluralOfKind } from '#core/kubernetes/objectKinds';
import { nameText } from './messageText';

/** Returns a kind for use after a number, such as "Pod" or "NetworkPolicies". Kinds are English in every language. */
export function kindText(kind: string, count: number): string {
  // Some kinds are already plural, such as Endpoints and the names of resources. Ingress and ComponentStatus are not.
  const isPlural = /^[a-z].*s$|[^su]s$/.test(kind);
  const stem = kind.slice(0, -1);
  return nameText(count === 1 || kind === '' || isPlural ? kind : stem + pluralOfKind(kind).slice(stem.length));
}
