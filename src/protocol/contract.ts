import type { Shape, ShapeType } from '#core/base/shape';

/**
 * Carries only a type. A page can trust the messages of the extension. Messages from a page are checked when they
 * arrive, because a page displays untrusted text.
 */
export interface Unchecked<T> {
  readonly type?: T;
}

export function unchecked<T>(): Unchecked<T> {
  return {};
}

/** The messages from a page to the extension, with the shapes that the extension checks. */
export interface ToHost {
  /** Each request receives one result or one failure. */
  readonly requests: Readonly<Record<string, { readonly params: Shape<unknown>; readonly result: Unchecked<unknown> }>>;
  /** Events receive no response. */
  readonly events: Readonly<Record<string, Shape<unknown>>>;
}

/** Events from the extension to a page, by name. */
export type ToPanel = Unchecked<object>;

/**
 * All messages between a page and the extension. A page sends `ready` each time it starts. VS Code stores the data of
 * `keep` and returns it to the extension after the window is reloaded.
 */
export interface Contract {
  readonly toHost: ToHost & { readonly events: { readonly ready: Shape<undefined> } };
  readonly toPanel: Unchecked<{ readonly keep: unknown }>;
}

/** Returns a contract with its exact type, including every shape. */
export function contract<const C extends Contract>(messages: C): C {
  return messages;
}

export type RequestName<M extends ToHost> = keyof M['requests'] & string;
export type Params<M extends ToHost, N extends RequestName<M>> = ShapeType<M['requests'][N]['params']>;
export type Result<M extends ToHost, N extends RequestName<M>> = TypeOf<M['requests'][N]['result']>;

type TypeOf<U> = U extends Unchecked<infer T> ? T : never;
type Events<M> = M extends ToHost ? { readonly [N in keyof M['events']]: ShapeType<M['events'][N]> } : TypeOf<M>;
export type EventName<M extends ToHost | ToPanel> = keyof Events<M> & string;
export type EventData<M extends ToHost | ToPanel, N extends EventName<M>> = Events<M>[N];
export type EventHandlers<M extends ToHost | ToPanel> = {
  readonly [N in EventName<M>]: (data: EventData<M, N>) => void;
};

/** The functions of the extension that handle the messages of a page. */
export interface Handlers<M extends ToHost> {
  readonly requests: {
    readonly [N in RequestName<M>]: (params: Params<M, N>, signal: AbortSignal) => Result<M, N> | Promise<Result<M, N>>;
  };
  readonly events: EventHandlers<M>;
}

/** The data that every page receives when it starts. */
export interface StartData {
  /** A BCP 47 language tag. */
  readonly language: string;
  /** The translations by their English message: `vscode.l10n.bundle`, which is undefined for English. */
  readonly translations: Readonly<Record<string, string>> | undefined;
}

/** The id of the element that contains the start-up data of a page. */
export const startDataId = 'start';

/**
 * Returns the start-up data of a page as inert JSON. Every `<` is escaped, so that the data cannot end the element that
 * contains it (HTML Living Standard, script data state).
 */
export function serializeStartData(data: unknown): string {
  return JSON.stringify(data).replaceAll('<', '\\u003c');
}
