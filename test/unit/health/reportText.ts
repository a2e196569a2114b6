import type { HealthOutcome } from '#capabilities/health/checks/healthOutcome';
import { healthReport, type ReportOptions } from '#capabilities/health/checks/healthReportView';
import { markdownOfReport } from '#report/writers/reportMarkdown';

export const wording = { connections: { all: [] } };

/** Returns a health report as the Markdown that is exported. */
export function reportText(outcome: HealthOutcome, options: Partial<ReportOptions> = {}): string {
  return markdownOfReport(healthReport(outcome, { wording, ...options }));
}
