import type { CheckStatus, HealthThresholds, Limit } from '../../core/health';
import { grade } from '../../core/health/checks/checkTools';
import type { Connections } from '../../host/connections/connection';
import type { Level } from '../../report/reportView';

/** What is needed to convert facts to text. */
export interface ViewContext {
  readonly connections: Pick<Connections, 'all'>;
  /** Milliseconds since 1970. */
  readonly now: number;
  /** The thresholds for marking a figure: those of the health check, from the settings. */
  readonly thresholds: HealthThresholds;
}

const levels: Readonly<Record<CheckStatus, Level>> = {
  ok: 'good',
  unknown: 'information',
  warning: 'warning',
  critical: 'bad',
};

/** Returns the level at which the panel shows a status of the health report. */
export function levelOfStatus(status: CheckStatus): Level {
  return levels[status];
}

/** Returns the level of a value, with the same limits as in the health report. */
export function levelOf(value: number, limit: Limit): Level {
  return levelOfStatus(grade(value, limit));
}

/** Returns the level of a value, or nothing if it is good and needs no mark. */
export function concernOf(value: number, limit: Limit): { readonly level?: Level } {
  const level = levelOf(value, limit);
  return level === 'good' ? {} : { level };
}
