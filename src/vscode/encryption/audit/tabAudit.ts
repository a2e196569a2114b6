import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  type AuditedCluster,
  type AuditRequest,
  type AuditRun,
  finishedView,
  runningView,
  type SavedVerdict,
  unfinishedView,
  viewOfReport,
} from '../../../capabilities/encryption';
import { isOfKine } from '../../../capabilities/sourceFacts';
import { extensionId } from '../../../manifest/ids';
import type { Button } from '../../../report/buttons';
import { errorSentence } from '../../../report/errors/errorSentences';
import { etcdctlCommand } from '../../../report/etcdctlCommand';
import { numberText, textLanguage } from '../../../report/messageText';
import type { ReportView } from '../../../report/reportView';
import { dateTimeText } from '../../../report/timeText';
import type { Verdict } from '../../../report/verdict';
import { authorOfReport } from '../../../report/writers/reportAuthor';
import type { ReportTab } from '../../shared/panels/reportTabs';
import type { Services } from '../../shared/services';
import { earlierVerdict } from './savedAudit';

/** The audit that a tab shows. */
export interface TabAudit {
  readonly request: AuditRequest;
  /** Absent in a tab that was restored from an earlier window. */
  readonly run?: AuditRun;
  /** The result of the previous audit of this connection. */
  readonly previous?: SavedVerdict | undefined;
}

export function viewOfAudit(services: Services, { name, content }: ReportTab<TabAudit>): ReportView<Button> {
  const { request, run, previous } = content;
  const audit = auditedCluster(services, content);
  const file = request.configurationFile;
  const facts = [name, ...(audit?.facts ?? []), ...(file === undefined ? [] : [l10n.t('compared with {0}', file)])];
  if (audit) {
    return { ...finishedView(facts, audit), takenAt: audit.record.endedAt.getTime() };
  }
  const unfinished = (verdict: Verdict) => unfinishedView(facts, verdict, run?.rows);
  switch (run?.state.phase) {
    case undefined:
      return unfinished(earlierVerdict(previous));
    case 'running':
      return runningView(facts, run.state.progress);
    case 'failed': {
      const sentence = errorSentence(run.state.error, services.connections);
      return unfinished({ level: 'warning', sentence, detail: l10n.t('The audit has no result.') });
    }
    default: {
      const detail = l10n.t('Partial results are listed below. They are not a verdict.');
      return unfinished({ level: 'information', sentence: l10n.t('The audit was stopped.'), detail });
    }
  }
}

/** Returns the result of an audit that is complete. */
export function auditedCluster(
  { connections }: Services,
  { request, run, previous }: TabAudit,
): AuditedCluster | undefined {
  if (run?.state.phase !== 'done') {
    return undefined;
  }
  const { report, isExpected, members, startedAt, seconds, configurationDigest: digest } = run.state;
  const { connectionId, configurationFile: path, prefixes } = request;
  const { configuration, source } = connections.find(connectionId) ?? {};
  const fileSize = source?.kind === 'snapshot' ? source.file.fileSize : undefined;
  const endedAt = new Date(startedAt.getTime() + seconds * 1000);
  const etcdctl =
    configuration &&
    ((args: readonly string[], member?: string) =>
      etcdctlCommand(args, configuration, member === undefined ? undefined : [member]));
  return {
    record: {
      connection: configuration?.name ?? connectionId,
      source: configuration?.file ? [configuration.file.path] : (configuration?.endpoints ?? []),
      isSnapshot: configuration?.file !== undefined,
      ...(request.includesFiles && { isFreshCopy: true }),
      prefixes,
      startedAt,
      endedAt,
      author: authorOfReport(),
      ...(fileSize !== undefined && { fileSize }),
      tool: `etcdscope ${vscode.extensions.getExtension(extensionId)?.packageJSON.version}`,
      ...(path !== undefined && digest !== undefined && { configuration: { path, digest } }),
      ...(previous && { previous }),
    },
    facts: [
      report.moves === 0
        ? l10n.t('revision {0}', numberText(report.revision))
        : l10n.t('up to revision {0}: earlier ones were compacted during the audit', numberText(report.revision)),
      dateTimeText(endedAt, textLanguage),
      seconds < 1 ? l10n.t('{0} ms', numberText(Math.round(seconds * 1000))) : l10n.t('{0} s', seconds.toFixed(1)),
    ],
    view: viewOfReport(report, {
      isExpected,
      hasConfiguration: path !== undefined,
      etcdctl,
      members,
      isFile: configuration?.file !== undefined,
      isKine: source && isOfKine(source),
    }),
    report,
    rows: run.rows.all(),
    omitted: run.rows.omitted,
  };
}
