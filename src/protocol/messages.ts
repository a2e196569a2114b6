import type { Disposable } from '#core/base/disposable';
import { anything, oneOf, record, type Shape, type ShapeType, text } from '#core/base/shape';

/** A connection to the other side: `postMessage` and its event. */
export interface Port {
  post(message: unknown): void;
  onMessage(listener: (message: unknown) => void): Disposable;
}

/** The reason why a request has no result. */
export interface Failure {
  readonly code: /** The request failed. The message can be displayed to the user. */
    | 'failed'
    | 'cancelled'
    /** The request does not have the shape that the contract defines. */
    | 'malformed'
    /** There are more concurrent requests than the extension accepts. */
    | 'tooMany';
  readonly message: string;
}

/** A message from the extension. The id is that of the request. */
export type MessageToPanel =
  | { readonly type: 'result'; readonly id: string; readonly result: unknown }
  | { readonly type: 'failure'; readonly id: string; readonly failure: Failure }
  | { readonly type: 'event'; readonly name: string; readonly data: unknown };

const id = text(100);
const name = text(100);
const request = record({ type: oneOf('request'), id, name, params: anything });
const cancel = record({ type: oneOf('cancel'), id });
const event = record({ type: oneOf('event'), name, data: anything });

/** A message from a page. */
export type MessageToHost = ShapeType<typeof request> | ShapeType<typeof cancel> | ShapeType<typeof event>;

export const isMessageToHost: Shape<MessageToHost> = (value): value is MessageToHost =>
  request(value) || cancel(value) || event(value);
