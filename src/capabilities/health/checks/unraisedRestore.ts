import type { EtcdReader } from '#core/etcd/etcdReader';
import { collectFacts } from '#core/health/collectFacts';
import { restoredRevisionCheck } from '#core/health/restoredRevisionCheck';
import { defaultThresholds } from '#core/health/thresholds';

/** Returns true if the health check would find a restore that has not raised the revision. It skips the slow checks. */
export async function hasUnraisedRestore(store: EtcdReader, signal: AbortSignal | undefined): Promise<boolean> {
  const facts = await collectFacts(store, { signal, isLight: true, skipsHandshakes: true });
  return restoredRevisionCheck.evaluate(facts, defaultThresholds) !== undefined;
}
