/** How members are reached that this machine cannot dial. `core` gets an address for each of them, and knows nothing else of it. */
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import type { EtcdscopeError } from '../base/errors';
import type { Endpoint } from './endpoint';

/** A Unix socket, or a port of this machine. */
export type LocalAddress = { readonly path: string } | { readonly host: string; readonly port: number };

/** An endpoint and where to dial it. Its host remains the name that the certificate must contain. */
export interface Target extends Endpoint {
  /** Absent to dial the endpoint itself. */
  readonly address?: LocalAddress;
}

/** An address for one attempt to connect. It can lead nowhere: only the answer of etcd shows that it works. */
export interface Route {
  readonly address: LocalAddress;
  answered(): void;
  /** Reports a failed attempt. Returns the error for the caller, because the way can know the reason better. */
  failed(error: EtcdscopeError): EtcdscopeError;
}

/** With a way, no endpoint and no advertised address is dialed from this machine. */
export interface Way {
  /** Has a deadline of its own. @throws {EtcdscopeError} `connection.…` */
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

/** Returns the TLS option that compares the certificate with the endpoint, and not with the address that was dialed. */
export function identityCheckOf({ address, host }: Target, serverName: string | undefined) {
  const check = (_: string, certificate: PeerCertificate) => checkServerIdentity(serverName ?? host, certificate);
  return address ? { checkServerIdentity: check } : {};
}
