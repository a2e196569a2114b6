/**
 * The only file of the extension that imports the large folders of `core` by value. Each import becomes a separate file
 * (scripts/build.mjs), so that gRPC and the Kubernetes schema load on first use and not at activation.
 */

export function loadEtcd(): Promise<typeof import('./etcd')> {
  return import('./etcd');
}

/** Runs long jobs in threads, from dist/snapshot.js. */
export function loadSnapshot(): Promise<typeof import('./snapshot')> {
  return import('./snapshot');
}

export function loadKubernetes(): Promise<typeof import('./kubernetes')> {
  return import('./kubernetes');
}

/** Parses long texts in a thread, dist/kubernetesThread.js. */
export function loadKubernetesThread(): Promise<typeof import('./kubernetes/thread')> {
  return import('./kubernetes/thread');
}

export function loadBlame(): Promise<typeof import('./kubernetes/blame')> {
  return import('./kubernetes/blame');
}

export function loadHealth(): Promise<typeof import('./health')> {
  return import('./health');
}

/** Runs the checks of a saved snapshot in threads, as {@link loadSnapshot}. */
export function loadOperations(): Promise<typeof import('./operations')> {
  return import('./operations');
}

export function loadInspection(): Promise<typeof import('./inspection')> {
  return import('./inspection');
}

export function loadChanges(): Promise<typeof import('./writes')> {
  return import('./writes');
}

export function loadEncryption(): Promise<typeof import('./encryption')> {
  return import('./encryption');
}
