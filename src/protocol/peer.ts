import type { Disposable } from '#core/base/disposable';
import type { EventData, EventName, Handlers, RequestName, ToHost, ToPanel } from './contract';
import { type Failure, isMessageToHost, type MessageToHost, type MessageToPanel, type Port } from './messages';

export interface PeerOptions<Out extends ToPanel, In extends ToHost> {
  readonly port: Port;
  /** Determines the types of {@link Peer.post}. */
  readonly sends: Out;
  /** The shapes that messages from the page must have. */
  readonly receives: In;
  readonly handlers: Handlers<In>;
  /** Converts an error of a handler to the information that the page may receive. */
  readonly describe: (error: unknown) => Failure;
  /** Called for each message with an unknown name or the wrong shape, without its content. */
  readonly onDropped: (what: string) => void;
  /** Called with an error of an event handler, because an event has no response. */
  readonly onError: (what: string, error: unknown) => void;
}

/** The maximum number of concurrent requests of a page: more than a panel has controls. */
const maxRequests = 64;

/** The extension's side of the connection to a page: checks and answers its requests, and sends events. */
export class Peer<Out extends ToPanel, In extends ToHost> implements Disposable {
  private readonly running = new Map<string, AbortController>();
  private readonly subscription: Disposable;
  private isDisposed = false;

  constructor(private readonly options: PeerOptions<Out, In>) {
    this.subscription = options.port.onMessage(message => this.receive(message));
  }

  post<N extends EventName<Out>>(name: N, data: EventData<Out, N>): void {
    if (!this.isDisposed) {
      this.send({ type: 'event', name, data });
    }
  }

  /** Cancels all requests. Call this when a new page starts: the page that sent them no longer exists. */
  reset(): void {
    for (const controller of this.running.values()) {
      controller.abort();
    }
    this.running.clear();
  }

  dispose(): void {
    this.isDisposed = true;
    this.subscription.dispose();
    this.reset();
  }

  private send(message: MessageToPanel): void {
    this.options.port.post(message);
  }

  private receive(message: unknown): void {
    if (!isMessageToHost(message)) {
      this.options.onDropped('not a message');
    } else if (message.type === 'request') {
      void this.answer(message);
    } else if (message.type === 'cancel') {
      this.running.get(message.id)?.abort();
    } else {
      this.handle(message);
    }
  }

  private async answer({ id, name, params }: Extract<MessageToHost, { type: 'request' }>): Promise<void> {
    const refuse = (failure: Failure) => this.send({ type: 'failure', id, failure });
    const { receives, handlers, describe, onDropped } = this.options;
    const request = Object.hasOwn(receives.requests, name) ? receives.requests[name] : undefined;
    if (!request?.params(params)) {
      onDropped(`request ${name}`);
      refuse({ code: 'malformed', message: `${name} is not a request of the agreed shape` });
      return;
    }
    if (this.running.size >= maxRequests || this.running.has(id)) {
      refuse({ code: 'tooMany', message: `Too many requests are running to accept ${name}` });
      return;
    }
    const controller = new AbortController();
    this.running.set(id, controller);
    const isAwaited = () => !controller.signal.aborted && this.running.get(id) === controller;
    try {
      // The check above ensures that the types of the handlers are correct.
      const handler = handlers.requests[name as RequestName<In>] as (params: unknown, signal: AbortSignal) => unknown;
      const result = await handler(params, controller.signal);
      if (isAwaited()) {
        this.send({ type: 'result', id, result });
      }
    } catch (error) {
      if (isAwaited()) {
        refuse(describe(error));
      }
    } finally {
      if (this.running.get(id) === controller) {
        this.running.delete(id);
      }
    }
  }

  private handle({ name, data }: Extract<MessageToHost, { type: 'event' }>): void {
    const { receives, handlers, onDropped, onError } = this.options;
    const shape = Object.hasOwn(receives.events, name) ? receives.events[name] : undefined;
    if (!shape?.(data)) {
      onDropped(`event ${name}`);
      return;
    }
    try {
      (handlers.events as Readonly<Record<string, (data: unknown) => void>>)[name]?.(data);
    } catch (error) {
      onError(name, error);
    }
  }
}
