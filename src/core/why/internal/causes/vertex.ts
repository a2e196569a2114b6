import type { TimelineObject } from '../../changeTimeline';
import type { Change } from '../change';
import type { Dependent, Use } from '../dependencies';
import type { Traits } from '../objectTraits';

/** An object of the graph: one that has changed, is unhealthy, or was read because an unhealthy one depends on it. */
export interface Vertex {
  /** See `idOf`. */
  readonly id: string;
  readonly object: TimelineObject;
  /** Of each state that is known. An edge exists if it did in any of them. */
  readonly traits: Traits[];
  /** The objects that its fields name, by their ids. */
  readonly references: Map<string, Use>;
  /** In their order, with those that a controller has made because of a different change. */
  readonly changes: Change[];
  readonly problems: Dependent[];
}
