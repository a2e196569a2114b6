import type { HealthOutcome } from '../../../src/capabilities/health/checks/healthOutcome';
import { healthReport, type ReportOptions } from '../../../src/capabilities/health/checks/healthReportView';
import { markdownOfReport } from '../../../src/report/writers/reportMarkdown';

export const wording = { connections: { all: [] } };

/** Returns a health report as the Markdown that is exported. */
export function reportText(outcome: HealthOutcome, options: Partial<ReportOptions> = {}): string {
  return markdownOfReport(healthReport(outcome, { wording, ...options }));
}
