/**
 * Maps levels to the one scale of severity that reports use. The checks and the audit in `core` keep their own scales,
 * which are part of their JSON.
 */
import type { AuditSeverity } from '#core/encryption/auditReport';
import type { CheckStatus } from '#core/health/checkResult';
import type { Level } from './verdict';

const levels = {
  ok: 'good',
  unknown: 'information',
  notice: 'information',
  warning: 'warning',
  critical: 'bad',
} as const;

export function levelOfStatus<Status extends CheckStatus | AuditSeverity>(status: Status): (typeof levels)[Status] {
  return levels[status];
}

/** The rank of each level for sorting, the most severe first. */
export const levelRanks: Readonly<Record<Level, number>> = { bad: 0, warning: 1, information: 2, good: 3 };

/**
 * A symbol for each level, for readers who cannot rely on color. All systems have a font for these, and none shows them
 * as emoji.
 */
export const levelSymbols: Readonly<Record<Level, string>> = { good: '✓', information: '•', warning: '▲', bad: '✕' };
