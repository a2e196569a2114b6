/** One input of a diagnosis. */

import type { NodeProfile } from '../nodes/nodeProfile';
import type { Inquiry } from './liveAnswer';
import type { MemberPosition } from './memberPosition';
import type { PortAnswer } from './probePort';

/** Why something was not read. `unknown`: it was read, but has nothing of etcd. */
export type UnreadDiagnosticReason =
  | 'unknown'
  | 'binary'
  | 'link'
  | 'privateKey'
  | 'unreadable'
  | 'tooMany'
  | 'snapshot';

/** `name` is the path as the user knows it, with `/` between its segments. Its folders say whose file it is. */
export type DiagnosticFile = { readonly name: string } & (
  | { readonly kind: 'text'; readonly content: AsyncIterable<Uint8Array> | Iterable<Uint8Array> }
  /** `path` is the folder `member` on this machine. */
  | { readonly kind: 'dataDirectory'; readonly path: string }
  | { readonly kind: 'port'; readonly answer: PortAnswer }
  /** The names of all files of the node begin with its `name`, which ends with a slash. */
  | { readonly kind: 'node'; readonly profile: NodeProfile }
  /** A machine without a trace of a member. */
  | { readonly kind: 'emptyNode'; readonly profile: NodeProfile }
  /** `name` is the folder `member` on a node. */
  | { readonly kind: 'position'; readonly position: MemberPosition }
  | { readonly kind: 'inquiry'; readonly inquiry: Inquiry }
  /** A machine from which ssh got no packet. */
  | { readonly kind: 'silentHost'; readonly message: string }
  /** `error` is an `EtcdscopeError` that says more. */
  | { readonly kind: 'unread'; readonly reason: UnreadDiagnosticReason; readonly error?: unknown }
);
