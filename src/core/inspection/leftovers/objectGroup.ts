import { BoundedMap } from '../../base/collections';
import type { FoundObjects, Leftover, LeftoverReason } from './leftoverReport';

/** The keys that a group keeps. A cluster can have ten thousand namespaces, and each is a group until the end. */
const maxKeys = 50;
const maxGroups = 50_000;

export interface StoredObject {
  readonly key: Uint8Array;
  readonly resource: string;
}

/** Counts objects and keeps the first of their keys. */
export class ObjectGroup {
  private resource = '';
  private count = 0;
  private readonly keys: Uint8Array[] = [];

  constructor(readonly cause: string) {}

  add({ key, resource }: StoredObject): void {
    this.resource = this.count === 0 || this.resource === resource ? resource : '';
    this.count++;
    if (this.keys.length < maxKeys) {
      // The key shares the memory of its page.
      this.keys.push(key.slice());
    }
  }

  found(): FoundObjects {
    const { resource, count, keys } = this;
    return { resource, count, keys };
  }
}

/** Creates groups by name. After many, all others share one without a name. */
export function objectGroups(): BoundedMap<ObjectGroup> {
  return new BoundedMap(maxGroups, name => new ObjectGroup(name), '');
}

/** Leftovers for the same reason, by resource and cause. */
export class LeftoverGroups {
  private readonly groups = new BoundedMap(maxGroups, id => new ObjectGroup(id.slice(id.indexOf(' ') + 1)), '');

  constructor(private readonly reason: LeftoverReason) {}

  add(cause: string, object: StoredObject): void {
    this.groups.get(`${object.resource} ${cause}`).add(object);
  }

  list(): readonly Leftover[] {
    return this.groups.values().map(group => ({ reason: this.reason, cause: group.cause, ...group.found() }));
  }
}
