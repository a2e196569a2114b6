import type { EtcdscopeError } from '#core/base/errors';
import { listRoutes } from '#core/base/routeName';
import { type ConnectionConfiguration, sshHosts } from '#core/connections/connectionConfiguration';
import type { ReadableKeyspace, WritableKeys } from '#core/keyspace/readableKeyspace';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';

/** What the sentence about an error can say of its connection. */
export interface KnownConnection {
  readonly configuration: ConnectionConfiguration;
  /** Present while it is open. */
  readonly source?:
    | {
        readonly readable?: ReadableKeyspace;
        readonly writable?: WritableKeys;
        readonly store?: { readonly user: string | undefined };
      }
    | undefined;
  readonly etcdPrefixes?: EtcdPrefixes;
  /** The last `cluster.replaced`. */
  readonly replacement?: EtcdscopeError | undefined;
}

/** The connections of a front end. Errors name one by its id or by an endpoint. */
export interface KnownConnections {
  readonly all: readonly KnownConnection[];
}

/** Returns true if the fact `endpoint` of an error is one of the routes of a connection. */
export function hasRoute(configuration: ConnectionConfiguration, endpoint: unknown): boolean {
  return listRoutes(configuration.endpoints, sshHosts(configuration)).some(route => route === endpoint);
}
