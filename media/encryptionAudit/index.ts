import type { encryptionAudit } from '../../src/protocol/encryptionAudit';
import type { AuditView, ProgressView } from '../../src/report/auditView';
import { announcement, button, errorLine, progressLine } from '../ui/controls';
import { element } from '../ui/element';
import { l10n } from '../ui/l10n';
import { openPage } from '../ui/page';
import { heading } from '../ui/reportParts';
import { type AuditActions, drawReport } from './auditPage';
import { createObjects, type TableLayout, tableLayout } from './objects';

const problem = errorLine();
const page = openPage<typeof encryptionAudit, TableLayout>({
  state: tableLayout,
  handlers: { view: show, progress: showProgress },
  onError: problem.show,
});
const { host } = page;

const actions: AuditActions = {
  copy: command => host.post('copy', { text: command }),
  act: action => host.post('act', { action }),
  showInTable: state => objects.showOnly(state),
};
const progress = progressLine(l10n.t('Encryption at Rest'));
const running = element(
  'div',
  { class: 'running' },
  progress.element,
  button({ label: l10n.t('Stop'), onClick: () => host.post('stop') }),
);
const header = element('header', { class: 'heading' });
const report = element('div');
const news = announcement();
const objects = createObjects({
  layout: page.state,
  load: (query, signal) => host.request('rows', query, signal),
  keep: page.keep,
  openKey: id => host.post('openKey', { id }),
  showRawBytes: id => host.post('showRawBytes', { id }),
  onError: problem.show,
});
running.hidden = true;
document.getElementById('root')?.append(header, running, report, objects.element, problem.element, news);
host.post('ready');

function show(view: AuditView): void {
  header.replaceChildren(...drawHeading(view));
  running.hidden = view.phase !== 'running';
  if (view.progress) {
    showProgress(view.progress);
  }
  report.replaceChildren(...drawReport(view, actions));
  objects.show(view);
  problem.element.hidden = true;
  news.textContent = view.verdict?.sentence ?? l10n.t('Reading…');
}

/** The scope of the audit, and the next actions. */
function drawHeading(view: AuditView): readonly HTMLElement[] {
  const actions = [
    { label: l10n.t('Resources…'), onClick: () => host.post('chooseResources') },
    { label: l10n.t('Configuration…'), onClick: () => host.post('chooseConfiguration') },
    ...(view.phase === 'done' ? [{ label: l10n.t('Export…'), onClick: exportReport }] : []),
    { label: l10n.t('Audit Again'), isPrimary: true, onClick: () => host.post('runAgain') },
  ];
  return heading({
    title: l10n.t('Encryption at Rest'),
    facts: [view.name, ...view.facts, ...(view.configuration === undefined ? [] : [view.configuration])],
    buttons: view.phase === 'running' ? [] : actions.map(button),
  });
}

function showProgress({ done, total }: ProgressView): void {
  const part = total === 0 ? undefined : Math.min(1, done / total);
  progress.set(part, total === 0 ? l10n.t('Reading…') : l10n.t('{0} of {1}', done, total));
}

function exportReport(): void {
  host.request('exportReport', undefined).catch(problem.show);
}
