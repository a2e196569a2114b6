/**
 * The tunnels of a connection, one for each member. A tunnel counts as working only if etcd answers through it, not
 * because its process runs.
 */

import { backoffPause } from '#core/base/backoff';
import { getOrCreate } from '#core/base/collections';
import { EtcdscopeError, hasCode, isEtcdscopeError } from '#core/base/errors';
import type { Endpoint } from '#core/etcd/endpoint';
import type { LocalAddress, Route, Transport } from '#core/etcd/transport';
import { type Destination, maxStartMilliseconds, programError } from './tunnelPrograms';

export interface ForwardListener {
  onReady(address: LocalAddress): void;
  /** Called if the remote end could not connect to the member, which shows that the tunnel itself works. */
  onRefused(error: EtcdscopeError): void;
}

export interface Forwarder extends Destination {
  /** Forwards to a member until the signal fires or the program ends. Throws as `superviseProgram`. */
  forward(endpoint: Endpoint, listener: ForwardListener, signal: AbortSignal): Promise<void>;
}

/** One run of the program of a tunnel. */
interface Run {
  readonly controller: AbortController;
  address?: Promise<LocalAddress>;
  isReady?: boolean;
  lastRefusal?: EtcdscopeError;
}

interface Tunnel {
  run?: Run | undefined;
  /** The number of failures since etcd last answered through the tunnel. */
  failures: number;
  backoff?: { readonly until: number; readonly error: EtcdscopeError };
}

/** The time before a restart, in milliseconds. The first one is immediate; each further one doubles it. */
const minBackoff = 250;
const maxBackoff = 15_000;

export class Tunnels implements Transport {
  private readonly tunnels = new Map<string, Tunnel>();
  /** An error after which no program is started again. */
  private finalError: EtcdscopeError | undefined;

  constructor(
    private readonly forwarder: Forwarder,
    private readonly log?: (line: string) => void,
  ) {}

  get isPerMember(): boolean {
    return this.forwarder.program === 'kubectl';
  }

  async routeTo(endpoint: Endpoint): Promise<Route> {
    const tunnel = getOrCreate(this.tunnels, endpoint.url, () => ({ failures: 0 }));
    const run = tunnel.run ?? this.start(tunnel, endpoint);
    const address = await (run.address as Promise<LocalAddress>);
    const earlierRefusal = run.lastRefusal;
    return {
      address,
      answered: () => {
        tunnel.failures = 0;
      },
      failed: error => {
        if (!isSilence(error)) {
          return error;
        }
        if (run.lastRefusal && run.lastRefusal !== earlierRefusal) {
          return at(endpoint, run.lastRefusal);
        }
        // The tunnel is restarted, because a member that hangs cannot be distinguished from a tunnel that hangs.
        const problem = error.code === 'connection.timeout' ? error : programError(this.forwarder, 'silent');
        this.end(tunnel, run, at(endpoint, problem));
        return at(endpoint, problem);
      },
    };
  }

  close(): void {
    this.finalError = new EtcdscopeError('connection.closed');
    for (const { run } of this.tunnels.values()) {
      run?.controller.abort();
    }
    this.tunnels.clear();
  }

  private start(tunnel: Tunnel, endpoint: Endpoint): Run {
    const { backoff } = tunnel;
    const obstacle = this.finalError ?? (backoff && performance.now() < backoff.until ? backoff.error : undefined);
    if (obstacle) {
      throw at(endpoint, obstacle);
    }
    const run: Run = { controller: new AbortController() };
    tunnel.run = run;
    run.address = new Promise((resolve, reject) => {
      const fail = (cause?: unknown) => {
        clearTimeout(timer);
        const error = isEtcdscopeError(cause) ? cause : programError(this.forwarder, 'ended');
        if (error.code === 'connection.tunnelRefused') {
          this.refuse(error);
        }
        const problem = at(endpoint, this.finalError ?? error);
        this.end(tunnel, run, problem);
        reject(problem);
      };
      const timer = setTimeout(fail, maxStartMilliseconds);
      const listener: ForwardListener = {
        onReady: address => {
          clearTimeout(timer);
          run.isReady = true;
          this.log?.(`The tunnel to ${endpoint.url} is open`);
          resolve(address);
        },
        onRefused: error => {
          run.lastRefusal = error;
        },
      };
      this.forwarder.forward(endpoint, listener, run.controller.signal).then(fail, fail);
    });
    return run;
  }

  /** Stops the tunnels that are still starting, because they would fail in the same way or ask the same question. */
  private refuse(error: EtcdscopeError): void {
    this.finalError ??= error;
    for (const { run } of this.tunnels.values()) {
      if (!run?.isReady) {
        run?.controller.abort();
      }
    }
  }

  private end(tunnel: Tunnel, run: Run, error: EtcdscopeError): void {
    if (tunnel.run === run) {
      const delay = backoffPause(tunnel.failures, minBackoff, maxBackoff);
      tunnel.run = undefined;
      tunnel.failures++;
      tunnel.backoff = { until: performance.now() + delay, error };
      run.controller.abort();
      this.log?.(`A tunnel has ended: ${error.message}`);
    }
  }
}

function at({ url }: Endpoint, { code, facts }: EtcdscopeError): EtcdscopeError {
  return new EtcdscopeError(code, { ...facts, endpoint: url });
}

/** Returns true if nothing came through the tunnel. */
function isSilence(error: EtcdscopeError): boolean {
  return (
    error.facts.answer === 'closed' ||
    hasCode(error, 'connection.timeout', 'connection.refused', 'connection.unreachable', 'connection.lost')
  );
}
