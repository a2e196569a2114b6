import { writeFileSync } from 'node:fs';

/** What a suite leaves behind for `npm test` to count. */
export interface SuiteReport {
  passed: number;
  failures: { title: string; message: string }[];
  skipped: { title: string; reason: string | undefined }[];
  /** How long the tests and hooks of each file took, in milliseconds. `npm test` divides the files by that. */
  files?: Record<string, number>;
  /** The test that runs, in the report of a suite that has not ended. */
  running?: string;
  /** Why the suite could not run at all on this machine. */
  unavailable?: string;
}

/** Writes the report to where `npm test` asked for it; a suite run by hand has nobody to report to. */
export function writeSuiteReport(report: SuiteReport): void {
  const path = process.env.ETCDSCOPE_TEST_REPORT;
  if (path) {
    writeFileSync(path, JSON.stringify(report));
  }
}
