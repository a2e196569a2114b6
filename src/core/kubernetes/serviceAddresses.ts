/** The cluster IPs and node ports of a Service. */
import type { JsonObject } from '../formats/json';
import { objectAt, objectsAt } from '../formats/json';

export interface ServiceAddress {
  /** The port of a node is one of `spec.ports`, or that of the health check. */
  readonly kind: 'clusterIp' | 'nodePort' | 'host';
  /** An IP address, a port, or a host with a path. */
  readonly text: string;
  /** The class of an Ingress. Those of different classes have different controllers, and can have the same host. */
  readonly ingressClass?: string;
}

/** Maximum number of addresses of one object. */
export const maxServiceAddresses = 1000;

/** Returns the cluster IPs and the node ports of a Service. */
export function addressesOfService(object: JsonObject): readonly ServiceAddress[] {
  const spec = objectAt(object, 'spec');
  const { clusterIPs, clusterIP, healthCheckNodePort } = spec;
  // A headless Service has the cluster IP "None".
  const ips = (Array.isArray(clusterIPs) ? clusterIPs : [clusterIP]).filter(
    ip => typeof ip === 'string' && /^[\da-f.:]{2,45}$/i.test(ip),
  );
  const ports = [...objectsAt(spec, 'ports').map(({ nodePort }) => nodePort), healthCheckNodePort].filter(
    port => typeof port === 'number' && port > 0,
  );
  return [
    ...distinct(ips).map(text => ({ kind: 'clusterIp' as const, text })),
    ...distinct(ports).map(text => ({ kind: 'nodePort' as const, text })),
  ].slice(0, maxServiceAddresses);
}

function distinct(values: readonly unknown[]): readonly string[] {
  return [...new Set(values.map(String))];
}
