import type { SpaceReport } from '../../../core/inspection/space/measureSpace';
import type { Area } from '../../../core/inspection/space/spaceTree';

const kinds = ['compare', 'freeSpace', 'area', 'prefix', 'largest', 'written'] as const;

/** An action of the analysis of space. Unlike those of other pages, it can point into a tree. */
export interface SpaceAction {
  readonly kind: (typeof kinds)[number];
  /** The index of a row, or the index of an area at each level of the treemap. */
  readonly path: readonly number[];
}

/** Returns the id of a button, such as `area.0.2`. */
export function formatSpaceAction(kind: SpaceAction['kind'], ...path: readonly number[]): string {
  return [kind, ...path].join('.');
}

/** Returns undefined for an unknown id. */
export function parseSpaceAction(id: string): SpaceAction | undefined {
  const [name, ...indexes] = id.split('.');
  const kind = kinds.find(each => each === name);
  return kind && indexes.every(index => /^\d+$/.test(index)) ? { kind, path: indexes.map(Number) } : undefined;
}

/** Returns the key or the prefix that an action is about, if any. */
export function findSpaceTarget(
  report: SpaceReport,
  { kind, path }: SpaceAction,
): Pick<Area, 'key' | 'isPrefix'> | undefined {
  const [row = -1] = path;
  switch (kind) {
    case 'area':
      return path.reduce<Area | undefined>((area, index) => area?.parts[index], report.root);
    case 'prefix': {
      const found = report.largestPrefixes[row];
      return found && { key: found.prefix, isPrefix: true };
    }
    case 'largest':
    case 'written': {
      const found = (kind === 'largest' ? report.largest : report.mostWritten)[row];
      return found && { key: found.key, isPrefix: false };
    }
    case 'compare':
    case 'freeSpace':
      return undefined;
  }
}
