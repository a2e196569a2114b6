import * as l10n from '@vscode/l10n';
import type { AuditedCluster } from '../../capabilities/encryptionAudit/auditDocument';
import {
  csvOfExport,
  htmlOfExport,
  jsonOfExport,
  markdownOfExport,
} from '../../capabilities/encryptionAudit/exportFormats';
import { showQuickPick } from '../../host/dialogs/dialogs';
import { saveText } from '../../host/dialogs/saveText';

const formats = {
  html: { extension: 'html', write: htmlOfExport },
  markdown: { extension: 'md', write: markdownOfExport },
  json: { extension: 'json', write: jsonOfExport },
  csv: { extension: 'csv', write: csvOfExport },
} as const;

/** Asks for a format and a file, writes the report and opens it. Returns true if it was written. */
export async function exportReport(audit: AuditedCluster): Promise<boolean> {
  const choices = [
    { label: 'HTML', description: l10n.t('for auditors, to read and to print'), format: formats.html },
    { label: 'Markdown', description: l10n.t('the same, for tickets and repositories'), format: formats.markdown },
    { label: 'JSON', description: l10n.t('the whole report with every listed object'), format: formats.json },
    { label: 'CSV', description: l10n.t('one line per listed object'), format: formats.csv },
  ];
  const choice = await showQuickPick(choices, {
    title: l10n.t('Export the Audit'),
    placeHolder: l10n.t('Choose a format: none of them contains secret values'),
  });
  if (choice === undefined) {
    return false;
  }
  const { extension, write } = choice.format;
  const question = {
    title: l10n.t('Export the Audit'),
    name: 'encryption-audit',
    ending: extension,
    format: choice.label,
  };
  return saveText(question, () => write(audit));
}
