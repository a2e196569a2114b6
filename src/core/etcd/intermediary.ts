/** A gRPC proxy or a load balancer between this machine and the members. */
import type { Members } from './memberStatus';

/** A program between this machine and the members, because of which a call cannot be sent to a chosen member. */
export interface Intermediary {
  /** The endpoint at which it listens. */
  readonly url: string;
  /**
   * `grpcProxy` is `etcd grpc-proxy`, which also hides the member list. `callBalancer` chooses a member for each call,
   * as `grpc_pass` of nginx does. `connectionBalancer` chooses one for each connection, as `etcd gateway` and a Service
   * of Kubernetes do.
   */
  readonly kind: 'grpcProxy' | 'callBalancer' | 'connectionBalancer';
  /** Set for a gRPC proxy with `--namespace`, whose keys are only a part of those in the cluster. */
  readonly hasNamespace?: true;
}

/**
 * Returns true for the answer of a gRPC proxy, which lists itself or all registered proxies, without ids and peer URLs
 * (etcd-io/etcd, server/proxy/grpcproxy/cluster.go).
 */
export function isListOfProxies({ header, members }: Members): boolean {
  return (
    header.clusterId === 0n &&
    members.length > 0 &&
    members.every(({ id, name, peerUrls }) => id === 0n && peerUrls.length === 0 && name !== 'kine')
  );
}
