import type { KubernetesPresence } from '#report/kubernetesAdvice';
import { storesKubernetes } from './knownRegistries';
import type { Source } from './source';
import { sourceGaps } from './sourceGaps';

/** Returns whether advice about Kubernetes applies to a source. Never rejects: a failure leaves the answer unknown. */
export async function detectKubernetes(source: Source): Promise<KubernetesPresence> {
  const isFound = await storesKubernetes(source.reader).catch(() => undefined);
  // The objects can be among the keys that the user may not read, or that a file lacks.
  return isFound === false && sourceGaps(source).length > 0 ? undefined : isFound;
}
