import type { CheckLimit } from '#core/health/checkResult';
import { grade } from '#core/health/gradeStatus';
import type { HealthThresholds } from '#core/health/thresholds';
import type { KnownConnections } from '#report/errors/knownConnections';
import type { Level } from '#report/verdict';
import { levelOfStatus } from '#report/verdictLevels';

/** What is needed to convert facts to text. */
export interface ViewContext {
  readonly connections: KnownConnections;
  /** Milliseconds since 1970. */
  readonly now: number;
  /** The thresholds for marking a figure: those of the health check, from the settings. */
  readonly thresholds: HealthThresholds;
}

/** Returns the level of a value, with the same limits as in the health report. */
export function chooseLevel(value: number, limit: CheckLimit): Level {
  return levelOfStatus(grade(value, limit));
}

/** Returns the level of a value, or nothing if it is good and needs no mark. */
export function rateConcerns(value: number, limit: CheckLimit): { readonly level?: Level } {
  const level = chooseLevel(value, limit);
  return level === 'good' ? {} : { level };
}
