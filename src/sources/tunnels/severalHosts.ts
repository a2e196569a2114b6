/** Several nodes of one cluster, of which any can be down. */

import { EtcdscopeError, hasCode } from '#core/base/errors';
import type { Endpoint } from '#core/etcd/endpoint';
import type { Route, Transport } from '#core/etcd/transport';

/** Returns the hosts in what a user has typed, with spaces or commas between them. */
export function splitHosts(text: string): readonly string[] {
  return text.split(/[\s,]+/).filter(Boolean);
}

/**
 * Returns the result of the first host that answers. They are tried one at a time, because ssh can ask for a password.
 * @throws {EtcdscopeError} if all fail, the first refusal, or else the error of the first host; at once if the user
 * declines a question.
 */
export async function onFirstHost<T>(hosts: readonly string[], work: (host: string) => Promise<T>): Promise<T> {
  let failure: EtcdscopeError | undefined;
  for (const host of hosts) {
    try {
      return await work(host);
    } catch (error) {
      if (!hasCode(error, 'connection.tunnelDown', 'connection.tunnelRefused') || error.facts.reason === 'declined') {
        throw error;
      }
      if (!failure || (failure.code === 'connection.tunnelDown' && error.code === 'connection.tunnelRefused')) {
        failure = error;
      }
    }
  }
  throw failure ?? new EtcdscopeError('configuration.invalid', { field: 'ssh', reason: 'empty' });
}

/** Each host has its own tunnels, so that one that is down or refuses the sign-in does not stop the others. */
export class SeveralHosts implements Transport {
  readonly hosts: readonly string[];
  /** The host through which etcd has answered last. It dials the addresses that name no host. */
  private working: string | undefined;

  constructor(private readonly transports: ReadonlyMap<string, Transport>) {
    this.hosts = [...transports.keys()];
  }

  routeTo(endpoint: Endpoint): Promise<Route> {
    const inOrder = this.hosts.toSorted((a, b) => Number(b === this.working) - Number(a === this.working));
    return onFirstHost(endpoint.via === undefined ? inOrder : [endpoint.via], host => this.routeFrom(host, endpoint));
  }

  close(): void {
    for (const transport of this.transports.values()) {
      transport.close();
    }
  }

  private async routeFrom(host: string, endpoint: Endpoint): Promise<Route> {
    const route = await this.transports.get(host)?.routeTo(endpoint);
    if (!route) {
      throw new EtcdscopeError('configuration.invalid', { field: 'endpoint', reason: 'unknown' });
    }
    return {
      ...route,
      answered: () => {
        this.working = host;
        route.answered();
      },
    };
  }
}
