import type { HealthOutcome } from '../../../../src/features/health/healthOutcome';
import { healthReport, type ReportOptions } from '../../../../src/features/health/reportView';
import { markdownOfReport } from '../../../../src/host/dialogs/reportMarkdown';

export const wording = { connections: { all: [] } };

/** Returns a health report as the Markdown that is exported. */
export function reportText(outcome: HealthOutcome, options: Partial<ReportOptions> = {}): string {
  return markdownOfReport(healthReport(outcome, { wording, ...options }));
}
