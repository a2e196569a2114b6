/** Checked by the compiler, and never run: what VS Code can reach has no method that changes a cluster. */

import type { ApplyContext } from '#capabilities/clusterChange';
import type { ChangedCluster } from '#capabilities/keys/shared/changedCluster';
import type { ClusterSource } from '#capabilities/source';
import { applyChanges, runPlan } from '#core/index';
import type { Plan } from '#core/operations/plan';
import type { ChangePlan } from '#core/writes/changePlan';
import type { liveStore } from '#vscode/shared/connections/connectedSource';
import type { Connections } from '#vscode/shared/connections/connection';

declare const key: Uint8Array;
declare const changePlan: ChangePlan;
declare const plan: Plan;

export function writeThroughSource(source: ClusterSource, cluster: ChangedCluster): void {
  // @ts-expect-error
  source.store.put(key, key);
  // @ts-expect-error
  source.reader.put(key, key);
  // @ts-expect-error
  source.wholeReader.put(key, key);
  // @ts-expect-error
  cluster.store.put(key, key);
}

export async function writeThroughStore(store: Awaited<ReturnType<typeof liveStore>>): Promise<void> {
  // @ts-expect-error
  store.delete(key);
  // @ts-expect-error
  store.deleteRange({ key });
  // @ts-expect-error
  store.deletePrefix(key);
  // @ts-expect-error
  store.writeTogether([]);
  // @ts-expect-error
  store.leases.grant(1);
  // @ts-expect-error
  store.leases.revoke(1n);
  // @ts-expect-error
  store.access.write({ kind: 'AuthEnable' });
  // @ts-expect-error
  store.maintenance;
  // @ts-expect-error
  store.memberAccess.change;
  // @ts-expect-error
  await applyChanges(store, changePlan);
  // @ts-expect-error
  await runPlan(store, plan);
}

export async function writeThroughConnections(connections: Connections): Promise<void> {
  // @ts-expect-error
  connections.writer('id');
  // @ts-expect-error
  (await connections.reader('id')).put(key, key);
  // @ts-expect-error
  connections.find('id')?.source?.store?.put(key, key);
}

export function forgeContext({ store }: ClusterSource): ApplyContext {
  // @ts-expect-error
  return { writer: async () => store };
}

/** Shows that the calls above fail only for lack of a writer. */
export async function writeInChange(source: ClusterSource, { writer }: ApplyContext): Promise<void> {
  const store = await writer(source);
  await store.put(key, key);
  await store.delete(key);
  await store.deleteRange({ key });
  await store.deletePrefix(key);
  await store.writeTogether([]);
  await store.leases.revoke(await store.leases.grant(1));
  await store.access.write({ kind: 'AuthEnable' });
  await applyChanges(store, changePlan);
  await runPlan(store, plan);
}
