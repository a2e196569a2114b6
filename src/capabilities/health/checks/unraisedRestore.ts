import type { EtcdReader } from '#core/etcd/etcdReader';
import { collectFacts } from '#core/health/collectFacts';
import { findRestoredRevision, restoredRevisionCheck } from '#core/health/restoredRevisionCheck';
import { defaultThresholds } from '#core/health/thresholds';

/** Returns true if the health check would find a restore that has not raised the revision. It skips the slow checks. */
export async function hasUnraisedRestore(store: EtcdReader, signal: AbortSignal | undefined): Promise<boolean> {
  const options = { signal, isLight: true, skipsHandshakes: true };
  // Usually the members alone rule it out, in a third of the round trips.
  const { members } = await collectFacts(store, { ...options, skipsKeys: true });
  if (findRestoredRevision(members) === undefined) {
    return false;
  }
  const facts = await collectFacts(store, { ...options, samplesSecrets: true });
  return restoredRevisionCheck.evaluate(facts, defaultThresholds) !== undefined;
}
