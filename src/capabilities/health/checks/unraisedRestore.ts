import type { EtcdReader } from '../../../core/etcd/etcdStore';
import { restoredRevision } from '../../../core/health/checkFindings';
import { collectFacts } from '../../../core/health/checkHealth';
import { defaultThresholds } from '../../../core/health/checkResult';

/** Returns true if the health check would find a restore that has not raised the revision. It skips the slow checks. */
export async function hasUnraisedRestore(store: EtcdReader, signal: AbortSignal | undefined): Promise<boolean> {
  const facts = await collectFacts(store, { signal, isLight: true, skipsHandshakes: true });
  return restoredRevision.evaluate(facts, defaultThresholds) !== undefined;
}
