/** The part of Check Backups that is a finding of health. */

import * as l10n from '@vscode/l10n';
import { hasCode, throwIfAborted } from '#core/base/errors';
import type { BackupFacts, HealthFacts } from '#core/health/healthFacts';
import { findNewest, hasKnownAge, judgeBackups } from '../../backups/check/backupsView';
import { judgeFailure } from '../../backups/check/judgeFailure';
import { parseMaxAge } from '../../backups/check/maxAge';
import {
  type BackupSurvey,
  isExamined,
  type SurveyRequest,
  surveyBackups,
  surveyRecords,
} from '../../backups/check/surveyBackups';
import type { RunContext } from '../../capability';
import type { ClusterSource } from '../../source';

/** Bytes. A health check must not copy gigabytes over a VPN. */
const maxReadBytes = 64 * 1024 ** 2;
/** Milliseconds, for the records of the cluster and for a location. */
const maxForRecords = 3000;
const maxForFiles = 20_000;

/** @throws EtcdscopeError `cancelled`. */
export async function findBackupFacts(
  source: ClusterSource,
  facts: HealthFacts,
  { signal, openBackups }: RunContext,
): Promise<BackupFacts> {
  const { backups, backupMaxAge, backupPki: pki, encryptionConfigurationFile: keyFile } = source.configuration;
  const isServing = facts.kine !== undefined || facts.quorum?.isProven !== false;
  const limit = AbortSignal.timeout(backups ? maxForFiles : maxForRecords);
  const request: SurveyRequest = {
    cluster: source,
    keyFile,
    pki,
    maxAge: parseMaxAge(backupMaxAge),
    // During an outage, nobody should wait for this.
    maxReadBytes: facts.isLight || !isServing ? 0 : maxReadBytes,
    signal: AbortSignal.any([limit, signal ?? limit]),
  };
  const notChecked = (detail: string): BackupFacts => ({
    status: 'unknown',
    sentence: l10n.t('The backups were not checked'),
    detail,
  });
  try {
    if (backups) {
      const access = await openBackups?.();
      return access ? summarize(await surveyBackups(access, [backups], request)) : notChecked('');
    }
    const none = { locations: [], rows: [], omitted: 0, takenAt: facts.takenAt };
    return summarize(isServing && facts.kubernetes?.value ? await surveyRecords(source.reader, request) : none);
  } catch (error) {
    throwIfAborted(signal);
    const reason = limit.aborted
      ? l10n.t('That would take too long for a health check. Run: etcdscope snapshot check')
      : judgeFailure('unknown', error).sentence;
    // A folder that has vanished is a finding.
    return { ...notChecked(reason), ...(hasCode(error, 'file.unreadable') && { status: 'warning' }) };
  }
}

function summarize(survey: BackupSurvey): BackupFacts {
  const { level, sentence, detail } = judgeBackups(survey);
  const row = findNewest(survey);
  const newest = row && { name: row.name, time: hasKnownAge(row) ? row.time : undefined, isExamined: isExamined(row) };
  if (level === 'bad' || level === 'warning') {
    return { status: 'warning', sentence, detail, newest };
  }
  return { status: level === 'good' ? 'ok' : 'unknown', sentence, detail, newest };
}
