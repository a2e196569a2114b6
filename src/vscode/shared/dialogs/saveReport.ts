import * as l10n from '@vscode/l10n';
import type { Capability } from '../../../capabilities/capability';
import type { ReportView } from '../../../report/reportView';
import { htmlOfReport } from '../../../report/writers/reportHtml';
import { markdownOfReport } from '../../../report/writers/reportMarkdown';
import { showQuickPick } from './dialogs';
import { type SaveQuestion, saveText } from './saveText';

type ReportQuestion = Pick<SaveQuestion, 'title' | 'name'> & { readonly placeHolder?: string };

export interface ReportFormat {
  readonly label: string;
  readonly description: string;
  readonly ending: string;
  readonly write: () => string;
}

/**
 * Asks for a format and a file, and writes a report to it. Returns false if the user closes a dialog.
 * @param name The suggested name without the extension.
 * @param others Formats that only this report has.
 */
export async function saveReport(
  { title, name, placeHolder = l10n.t('Choose a format') }: ReportQuestion,
  view: () => ReportView,
  others: readonly ReportFormat[] = [],
): Promise<boolean> {
  const formats: readonly ReportFormat[] = [
    {
      label: 'HTML',
      description: l10n.t('the report, to read and to print'),
      ending: 'html',
      write: () => htmlOfReport(view()),
    },
    {
      label: 'Markdown',
      description: l10n.t('the report, for tickets and repositories'),
      ending: 'md',
      write: () => markdownOfReport(view()),
    },
    ...others,
  ];
  const chosen = await showQuickPick(formats, { title, placeHolder });
  return chosen !== undefined && saveText({ title, name, ending: chosen.ending, format: chosen.label }, chosen.write);
}

/** Like {@link saveReport}, for the result of a capability, in all of its formats. */
export function saveResult<Result>(
  question: ReportQuestion,
  { report, formats = [] }: Pick<Capability<never, never, Result>, 'report' | 'formats'>,
  result: Result,
): Promise<boolean> {
  const others = formats.map(({ ending, description, write }) => ({
    label: ending.toUpperCase(),
    description,
    ending,
    write: () => write(result),
  }));
  return saveReport(question, () => report(result), others);
}
