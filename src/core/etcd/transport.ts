/**
 * How an endpoint is dialed: directly, or through a tunnel.
 *
 * The interface of tunnels, for members that this machine cannot dial. `core` only asks a tunnel for a local address of
 * each endpoint.
 */
import type { EtcdscopeError } from '../base/errors';
import type { Endpoint } from './endpoint';

/** A Unix socket, or a port of this machine. */
export type LocalAddress = { readonly path: string } | { readonly host: string; readonly port: number };

/** An endpoint and where to dial it. Its host remains the name that the certificate must contain. */
export interface Target extends Endpoint {
  /** Absent to dial the endpoint itself. */
  readonly address?: LocalAddress;
}

/** A local address for one attempt to connect. Only a response from etcd proves that the tunnel behind it works. */
export interface Route {
  readonly address: LocalAddress;
  answered(): void;
  /** Reports a failed attempt. Returns the error for the caller, because the tunnel can know a more precise reason. */
  failed(error: EtcdscopeError): EtcdscopeError;
}

/** A tunnel. If a connection has one, neither its endpoints nor advertised addresses are dialed directly. */
export interface Transport {
  /** True if each route ends on the machine of its member, as a port forward does. Otherwise, they end on a host. */
  readonly isPerMember?: boolean;
  /** Set if there are several hosts. Each endpoint of the connection is then dialed from each of them. */
  readonly hosts?: readonly string[];
  /**
   * Returns a local address that leads to an endpoint. The call has its own deadline.
   * @throws {EtcdscopeError} `connection.…`
   */
  routeTo(endpoint: Endpoint): Promise<Route>;
  close(): void;
}

/** Returns the options of `net.connect`. */
export function addressOf({ address, host, port, socketPath }: Target): LocalAddress {
  return address ?? (socketPath ? { path: socketPath } : { host, port });
}

/** Returns the options of an HTTP request. */
export function requestAddressOf(target: Target) {
  const address = addressOf(target);
  return 'path' in address ? { socketPath: address.path } : address;
}
