import { isRecord } from '#core/base/collections';
import { defaultThresholds, type ThresholdChanges, type ThresholdName } from '#core/health/thresholds';

/** A problem at one place of the setting. */
export interface ThresholdProblem {
  /** Such as `walFsync.warning`; empty for the setting as a whole. */
  readonly path: string;
  readonly kind: 'notAnObject' | 'unknownName' | 'unknownField' | 'notANumber' | 'outOfOrder';
}

export interface ParsedThresholds {
  readonly changes: ThresholdChanges;
  readonly problems: readonly ThresholdProblem[];
}

type Limits = { warning?: number; critical?: number };

const levels = ['warning', 'critical'] as const;

/**
 * Reads the setting `etcdscope.health.thresholds`, whatever its content. Invalid parts are reported as problems, and
 * the rest is used.
 */
export function parseThresholds(setting: unknown): ParsedThresholds {
  if (setting === undefined || setting === null) {
    return { changes: {}, problems: [] };
  }
  if (!isRecord(setting)) {
    return { changes: {}, problems: [{ path: '', kind: 'notAnObject' }] };
  }
  const changes: { [Name in ThresholdName]?: Limits } = {};
  const problems: ThresholdProblem[] = [];
  for (const [name, given] of Object.entries(setting)) {
    if (!isThresholdName(name)) {
      problems.push({ path: name, kind: 'unknownName' });
    } else if (isRecord(given)) {
      changes[name] = limitsOf(name, given, problems);
    } else {
      problems.push({ path: name, kind: 'notAnObject' });
    }
  }
  return { changes, problems };
}

function limitsOf(name: ThresholdName, given: Record<string, unknown>, problems: ThresholdProblem[]): Limits {
  const limits: Limits = {};
  for (const [field, value] of Object.entries(given)) {
    const level = levels.find(known => known === field);
    if (level === undefined) {
      problems.push({ path: `${name}.${field}`, kind: 'unknownField' });
    } else if (typeof value !== 'number' || !Number.isFinite(value) || value < 0) {
      problems.push({ path: `${name}.${field}`, kind: 'notANumber' });
    } else {
      limits[level] = value;
    }
  }
  if (!isOrdered(name, limits)) {
    problems.push({ path: name, kind: 'outOfOrder' });
    return {};
  }
  return limits;
}

/** Returns true if a value that gets worse reaches the warning threshold before the critical one. */
function isOrdered(name: ThresholdName, given: Limits): boolean {
  const { bad, warning, critical }: Limits & { bad: string } = { ...defaultThresholds[name], ...given };
  if (warning === undefined || critical === undefined) {
    return true;
  }
  return bad === 'above' ? warning <= critical : warning >= critical;
}

export function isThresholdName(name: string): name is ThresholdName {
  return Object.hasOwn(defaultThresholds, name);
}
