import * as l10n from '@vscode/l10n';
import type { AnswerFormat } from '#capabilities/answer';
import type { AnyReport } from '#report/reportView';
import { htmlOfReport } from '#report/writers/reportHtml';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { showQuickPick } from './dialogs';
import { type SaveQuestion, saveText } from './saveText';

type ReportQuestion = Pick<SaveQuestion, 'title' | 'name'> & { readonly placeHolder?: string };

/**
 * Asks for a format and a file, and writes a report to it. Returns false if the user closes a dialog.
 * @param name The suggested name without the extension.
 * @param others Formats that only this report has.
 */
export async function saveReport(
  { title, name, placeHolder = l10n.t('Choose a format') }: ReportQuestion,
  view: () => AnyReport,
  others: readonly AnswerFormat[] = [],
): Promise<boolean> {
  const formats = [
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
    ...others.map(format => ({ ...format, label: format.ending.toUpperCase() })),
  ];
  const chosen = await showQuickPick(formats, { title, placeHolder });
  return chosen !== undefined && saveText({ title, name, ending: chosen.ending, format: chosen.label }, chosen.write);
}
