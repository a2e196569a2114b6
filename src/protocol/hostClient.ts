import type { Contract, EventData, EventHandlers, EventName, Params, RequestName, Result } from './contract';
import type { Failure, MessageToHost, MessageToPanel, Port } from './messages';

/** The error of a failed or cancelled request, on the side of the page. */
export class RequestError extends Error {
  override readonly name = 'RequestError';

  constructor(readonly failure: Failure) {
    super(failure.message);
  }
}

export interface HostClientOptions<C extends Contract> {
  readonly port: Port;
  readonly handlers: EventHandlers<C['toPanel']>;
  /** Called with an error of a handler. */
  readonly onError: (error: unknown) => void;
}

type Answer = Exclude<MessageToPanel, { readonly type: 'event' }>;

/**
 * The page's side of the connection to the extension: sends requests and events, and handles the events that it
 * receives.
 */
export class HostClient<C extends Contract> {
  private readonly pending = new Map<string, (answer: Answer) => void>();
  /**
   * VS Code recreates a page when it is displayed again. This prevents a response to the earlier page from settling a
   * request of the new one.
   */
  private readonly session = crypto.getRandomValues(new Uint32Array(2)).join('');
  private nextId = 0;

  constructor(private readonly options: HostClientOptions<C>) {
    options.port.onMessage(message => this.receive(message));
  }

  /**
   * Sends a request.
   * @throws RequestError, with the code `cancelled` if the signal fires.
   */
  request<N extends RequestName<C['toHost']>>(
    name: N,
    params: Params<C['toHost'], N>,
    signal?: AbortSignal,
  ): Promise<Result<C['toHost'], N>> {
    const cancelled = () => new RequestError({ code: 'cancelled', message: `${name} was cancelled` });
    if (signal?.aborted) {
      return Promise.reject(cancelled());
    }
    const id = `${this.session}-${this.nextId++}`;
    return new Promise((resolve, reject) => {
      const cancel = () => {
        this.pending.delete(id);
        this.send({ type: 'cancel', id });
        reject(cancelled());
      };
      this.pending.set(id, answer => {
        this.pending.delete(id);
        signal?.removeEventListener('abort', cancel);
        if (answer.type === 'result') {
          resolve(answer.result as Result<C['toHost'], N>);
        } else {
          reject(new RequestError(answer.failure));
        }
      });
      signal?.addEventListener('abort', cancel, { once: true });
      this.send({ type: 'request', id, name, params });
    });
  }

  /** Sends an event. Many events have no data. */
  post<N extends EventName<C['toHost']>>(
    name: N,
    ...[data]: undefined extends EventData<C['toHost'], N> ? [] : [data: EventData<C['toHost'], N>]
  ): void {
    this.send({ type: 'event', name, data });
  }

  private send(message: MessageToHost): void {
    this.options.port.post(message);
  }

  /** The frame around a page also posts messages of VS Code, which have none of these types. */
  private receive(message: unknown): void {
    const received = message as MessageToPanel | null | undefined;
    if (received?.type === 'result' || received?.type === 'failure') {
      // A cancelled request is no longer pending.
      this.pending.get(received.id)?.(received);
    } else if (received?.type === 'event') {
      const handlers = this.options.handlers as Readonly<Record<string, (data: unknown) => void>>;
      try {
        handlers[received.name]?.(received.data);
      } catch (error) {
        this.options.onError(error);
      }
    }
  }
}
