/** Keeps the report or the list of an earlier run from being taken for the result of a command that has failed. */

import { rm } from 'node:fs/promises';
import type { AnyCapability } from '#capabilities/capability';
import type { OutputFile } from '#capabilities/outputFile';
import { bytesFromText } from '#core/base/bytes';
import { checkReplaceable } from '#core/base/partialFiles';
import { writeYaml } from '#core/formats/writeYaml';
import type { AnyReport } from '#report/reportView';
import { jsonText } from '#report/writers/dataFormats';
import { htmlOfReport } from '#report/writers/reportHtml';
import { junitOfReport } from '#report/writers/reportJunit';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { textOfReport } from '#report/writers/reportText';
import type { Failure } from './session';

/**
 * Replaces a report with the error, in the format of the report. Deletes a list, because both an error message and an
 * empty file could be taken for its entries. Leaves exports and values alone. Never rejects.
 * @returns true if it has deleted a file.
 */
export async function replaceOldReport(
  file: OutputFile,
  { title, streams }: AnyCapability,
  format: string,
  failure: Failure,
): Promise<boolean> {
  if (!file.isReport) {
    return false;
  }
  const text = streams?.[format] ? undefined : formatFailure(title, format, failure);
  if (text !== undefined) {
    try {
      await file.write(bytesFromText(text));
      return false;
    } catch {
      // A full disk can still delete a file.
    }
  }
  try {
    await checkReplaceable(file.path);
    await rm(file.path);
    return true;
  } catch {
    // The error of the command matters more.
    return false;
  }
}

/** Returns undefined for a format that has no place for an error. */
function formatFailure(title: string, format: string, { code, message }: Failure): string | undefined {
  const verdict = { level: 'bad', sentence: 'The command has failed.', detail: message } as const;
  const report: AnyReport = { title, facts: [], verdict, sections: [], actions: [] };
  const writers: Readonly<Record<string, () => string>> = {
    table: () => textOfReport(report),
    json: () => jsonText({ error: { code, message } }),
    yaml: () => writeYaml({ error: { code, message } }),
    markdown: () => markdownOfReport(report),
    html: () => htmlOfReport(report),
    junit: () => junitOfReport(report, () => true, true),
  };
  return writers[format]?.();
}
