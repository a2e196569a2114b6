import type { FormerValue } from '#core/keyspace/heldStates';
import type { Services } from '../services';

/** What a list gets from the page History. */
export interface ListOwner {
  readonly services: Services;
  readonly connectionId: string;
  /** Fires when the page is closed. */
  readonly signal: AbortSignal;
  /** To be called when the lines or the summary have changed. */
  changed(): void;
  /** Returns the values of deleted keys that the list of writes has read. The cluster can have compacted them since. */
  listDeletedValues(): readonly FormerValue[];
}
