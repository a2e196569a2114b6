import { compareBytes, equalBytes, textFromBytes } from '../../../core/base/bytes';
import { firstNotBefore } from '../../../core/base/collections';
import type { DifferenceKind, KeyDifference } from '../../../core/keyspace/compare/compareKeyspaces';
import type { KeyNumbers } from '../../../core/keyspace/compare/sharedHistory';
import { keyText } from '../../../core/keyspace/keyText';
import type { FoundUser } from '../../../core/kubernetes/audit/auditLog';
import type { EtcdPrefixes } from '../../../core/kubernetes/registryPath';
import { keyQuery } from '../../search/keyQuery';

/** A difference, and the revisions at which the two sides were read. */
export interface ListedDifference extends KeyDifference {
  readonly leftRevision: bigint;
  readonly rightRevision: bigint;
  /** The name of the key on the left side, if two prefixes are compared. */
  readonly leftKey?: Uint8Array;
  /** As in `DeletedKey`. */
  readonly isAfterEnd?: boolean;
  /** As in `DeletedKey`. */
  readonly isRemnant?: boolean;
  /** Who has deleted it, according to an audit log. */
  user?: FoundUser | undefined;
}

export interface DifferenceFilter {
  /** A text for `keyQuery`; empty for every key. */
  readonly text: string;
  readonly kinds: ReadonlySet<DifferenceKind>;
}

export const differenceKinds: readonly DifferenceKind[] = ['created', 'changed', 'deleted'];
export const noFilter: DifferenceFilter = { text: '', kinds: new Set(differenceKinds) };

/** Maximum number of differences that are kept, about 40 MB. Further differences are only counted. */
export const maxListed = 50_000;

/** The differences of one comparison in key order, and the subset that matches the filter. */
export class DifferenceList {
  private readonly all: ListedDifference[] = [];
  private isSorted = true;
  private shown: readonly ListedDifference[] | undefined;
  private currentFilter = noFilter;
  /** Number of differences that the comparison found beyond {@link maxListed}. */
  unlisted = 0;
  /** The keys of restored Kubernetes objects, as `keyText` writes them: they have new uids, and are the same otherwise. Not listed. */
  readonly restored = new Set<string>();
  /** Those of both sides, for a filter such as `cm -n shop`. */
  etcdPrefixes: EtcdPrefixes;

  get filter(): DifferenceFilter {
    return this.currentFilter;
  }

  setFilter(filter: DifferenceFilter): void {
    this.currentFilter = filter;
    this.shown = undefined;
  }

  get isFiltered(): boolean {
    return this.currentFilter.text !== '' || this.currentFilter.kinds.size < differenceKinds.length;
  }

  get listed(): readonly ListedDifference[] {
    this.sort();
    return this.all;
  }

  /** The differences that match the filter, in key order. */
  get visible(): readonly ListedDifference[] {
    if (!this.shown) {
      this.sort();
      const { text, kinds } = this.currentFilter;
      const matches = text === '' ? () => true : keyQuery(text, this.etcdPrefixes).matches;
      this.shown = this.isFiltered ? this.all.filter(({ kind, key }) => kinds.has(kind) && matches(key)) : this.all;
    }
    return this.shown;
  }

  add(difference: ListedDifference): void {
    if (this.all.length >= maxListed) {
      this.unlisted++;
      return;
    }
    const last = this.all.at(-1);
    this.isSorted &&= last === undefined || compareBytes(last.key, difference.key) < 0;
    this.all.push(difference);
    this.shown = undefined;
  }

  /** Adds what a comparison finds. Restored objects are only noted, as long as there is room for their keys. */
  async addAll(differences: AsyncIterable<ListedDifference & { readonly isRestored?: boolean }>): Promise<void> {
    for await (const difference of differences) {
      if (difference.isRestored && this.restored.size < maxListed) {
        this.restored.add(keyText(difference.key));
      } else {
        this.add(difference);
      }
    }
  }

  /** Returns the difference of a key; undefined if it is not listed. */
  find(key: Uint8Array): ListedDifference | undefined {
    this.sort();
    const found = this.all[this.placeOf(key)];
    return found && equalBytes(found.key, key) ? found : undefined;
  }

  /**
   * Replaces the difference of a single key, or removes it if the sides are equal now. Beyond {@link maxListed}, this changes
   * nothing: it is unknown whether {@link unlisted} includes the key.
   */
  replace(key: Uint8Array, difference: ListedDifference | undefined): void {
    const isListed = this.find(key) !== undefined;
    const at = this.placeOf(key);
    if (isListed || this.all.length < maxListed) {
      this.all.splice(at, isListed ? 1 : 0, ...(difference ? [difference] : []));
    }
    this.shown = undefined;
  }

  count(kind: DifferenceKind): number {
    return this.all.reduce((sum, difference) => sum + (difference.kind === kind ? 1 : 0), 0);
  }

  private sort(): void {
    if (!this.isSorted) {
      this.all.sort((a, b) => compareBytes(a.key, b.key));
      this.isSorted = true;
    }
  }

  private placeOf(key: Uint8Array): number {
    const { all } = this;
    return firstNotBefore(index => compareBytes((all[index] as ListedDifference).key, key) < 0, all.length);
  }
}

/** Returns one line of JSON per difference, with its key, kind and revisions. Never includes a value. */
export function differenceLines(differences: readonly ListedDifference[]): string {
  return differences.map(difference => `${JSON.stringify(lineOf(difference))}\n`).join('');
}

function lineOf({ kind, key, leftKey, left, right }: ListedDifference): object {
  return {
    kind,
    key: keyText(key),
    ...(leftKey && { leftKey: keyText(leftKey) }),
    // The text escapes bytes that are not valid UTF-8, but programs need the original bytes.
    ...(textFromBytes(key) === undefined && { keyBase64: Buffer.from(key).toString('base64') }),
    ...(left && { left: revisionsOf(left) }),
    ...(right && { right: revisionsOf(right) }),
  };
}

/** Returns the revisions as strings, because JSON numbers cannot represent all of them exactly. */
function revisionsOf({ createRevision, modRevision, version }: KeyNumbers): object {
  return { createRevision: String(createRevision), modRevision: String(modRevision), version: String(version) };
}
