/**
 * Stage 2: one graph of the objects that have changed, are unhealthy, or were read. Its edges are computed when they
 * are followed.
 */

import { textAt } from '../../../formats/json';
import type { EdgeType, TimelineObject, TimelinePathStep } from '../../changeTimeline';
import { type Change, inOrder } from '../change';
import type { Dependent, ReadObject } from '../dependencies';
import { maxName } from '../timelineFacts';
import { edgeTypes } from './edgeTypes';
import type { Vertex } from './vertex';

/** The edges to follow, one after the other. A list in the place of one has alternatives. */
export type Route = readonly (EdgeType | readonly EdgeType[])[];

export interface Reached {
  readonly vertex: Vertex;
  readonly path: readonly TimelinePathStep[];
}

/** Of one object, the last changes and states that count. */
const maxStates = 50;
/** From how many objects a route continues. */
const maxBranches = 50;

export class ObjectGraph {
  private readonly vertices = new Map<string, Vertex>();
  private readonly byKinds = new Map<RegExp, readonly Vertex[]>();

  constructor(changes: readonly Change[], problems: readonly Dependent[]) {
    for (const change of changes.toSorted(inOrder)) {
      const vertex = change.cause.object && this.add(change.id, change.cause.object);
      vertex?.changes.push(change);
      vertex?.traits.push(change.traits);
    }
    for (const problem of problems) {
      this.add(problem.root, problem.object).problems.push(problem);
      for (const read of [problem.own, ...problem.surroundings]) {
        this.addState(read);
      }
    }
    for (const { changes: own, traits } of this.vertices.values()) {
      own.splice(0, own.length - maxStates);
      traits.splice(0, traits.length - maxStates);
    }
  }

  find(id: string): Vertex | undefined {
    return this.vertices.get(id);
  }

  /** Returns a function that follows routes from the unhealthy object, as it was when it failed. */
  from(problem: Dependent): (route: Route) => readonly Reached[] {
    const { own, state, object } = problem;
    const name = state?.kind === 'Pod' ? textAt(state, 'metadata', 'name')?.slice(0, maxName) : undefined;
    const shown = name ? { ...object, kind: 'Pod', name } : object;
    const start = {
      id: own.id,
      object: shown,
      traits: [own.traits],
      references: new Map(own.references),
      changes: [],
      problems: [],
    };
    const known = new Map<string, readonly Reached[]>([['', [{ vertex: start, path: [] }]]]);
    const follow = (route: Route): readonly Reached[] => {
      const id = route.join(' ');
      const edges = route.slice(-1).flat();
      const found =
        known.get(id) ??
        follow(route.slice(0, -1))
          .slice(0, maxBranches)
          .flatMap(from => edges.flatMap(edge => this.step(from, edge, problem)));
      known.set(id, found);
      return found;
    };
    return follow;
  }

  private step({ vertex: from, path }: Reached, edge: EdgeType, problem: Dependent): readonly Reached[] {
    const type = edgeTypes[edge];
    const prefix = `${problem.registry} `;
    const ends =
      typeof type === 'function'
        ? type(from, problem).flatMap(id => this.find(id) ?? [])
        : this.listKinds(type.kinds).filter(
            other => other.id.startsWith(prefix) && type.connects(from, other, problem),
          );
    return ends.map(vertex => ({ vertex, path: [...path, { from: from.object, edge, to: vertex.object }] }));
  }

  private listKinds(kinds: RegExp): readonly Vertex[] {
    const found =
      this.byKinds.get(kinds) ?? [...this.vertices.values()].filter(({ object }) => kinds.test(object.kind));
    this.byKinds.set(kinds, found);
    return found;
  }

  private addState({ id, object, traits, references }: ReadObject): void {
    const vertex = this.add(id, object);
    vertex.traits.push(traits);
    for (const [other, use] of references) {
      vertex.references.set(other, use);
    }
  }

  private add(id: string, object: TimelineObject): Vertex {
    const vertex = this.find(id) ?? { id, object, traits: [], references: new Map(), changes: [], problems: [] };
    this.vertices.set(id, vertex);
    return vertex;
  }
}
