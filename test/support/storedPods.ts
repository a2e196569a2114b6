import { bytesFromText } from '#core/base/bytes';

export interface PodFacts {
  readonly namespace: string;
  readonly name: string;
  /** `Running`, `Pending`, or the reason for which its container waits. */
  readonly status?: string;
  readonly restarts?: number;
  readonly node?: string;
  readonly labels?: Readonly<Record<string, string>>;
  /** Milliseconds since 1970. */
  readonly createdAt?: number;
}

export function podKey({ namespace, name }: PodFacts): Uint8Array {
  return bytesFromText(`/registry/pods/${namespace}/${name}`);
}

/** Returns a Pod as an API server stores it in JSON, with the fields that its table shows. */
export function podValue(facts: PodFacts): Uint8Array {
  const {
    namespace,
    name,
    status = 'Running',
    restarts = 0,
    node = 'worker-1',
    labels,
    createdAt = Date.now(),
  } = facts;
  const ready = status === 'Running';
  const state = ready ? { running: {} } : { waiting: { reason: status } };
  const creationTimestamp = new Date(createdAt).toISOString().replace(/\.\d+/, '');
  const started = {
    phase: 'Running',
    podIP: '10.244.1.17',
    conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
    containerStatuses: [{ name: 'main', ready, restartCount: restarts, state }],
  };
  return bytesFromText(
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, namespace, labels, creationTimestamp },
      spec: { nodeName: node, containers: [{ name: 'main', image: 'web:1' }] },
      status: status === 'Pending' ? { phase: status } : started,
    }),
  );
}
