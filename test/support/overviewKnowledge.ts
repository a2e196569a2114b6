import type { OverviewKnowledge } from '#capabilities/health/overview/overviewView';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { storedKeys } from './kubernetesA';

/** Returns what an Overview knows of a connected cluster. */
export function knowledge(known: Partial<OverviewKnowledge>): OverviewKnowledge {
  const wording = { connections: { all: [] } };
  const now = Math.max(known.live?.takenAt ?? 0, known.health?.kind === 'examined' ? known.health.facts.takenAt : 0);
  return { name: 'production', state: 'connected', kept: {}, changes: [], thresholds: {}, wording, now, ...known };
}

/** Writes the keys of test/fixtures/kubernetes-a. */
export async function putKubernetesKeys(store: EtcdStore): Promise<void> {
  const keys = storedKeys();
  for (let from = 0; from < keys.length; from += 50) {
    await Promise.all(keys.slice(from, from + 50).map(({ key, value }) => store.put(key, value)));
  }
}
