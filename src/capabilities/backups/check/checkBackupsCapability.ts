import * as l10n from '@vscode/l10n';
import type { ShapeType } from '#core/base/shape';
import { type Capability, field, inputOf, jsonFormat } from '../../capability';
import {
  type BackupsButton,
  backupsView,
  findNewest,
  findNewestGood,
  judgeBackups,
  listOpenQuestions,
} from './backupsView';
import { parseMaxAge } from './maxAge';
import { type BackupSurvey, type SurveyRequest, surveyBackups, surveyRecords } from './surveyBackups';

const input = inputOf({
  maxAge: field.text(
    l10n.t('How old the newest backup may be, such as 90m or 7d. Default: 24h.'),
    (value): value is string => typeof value === 'string' && parseMaxAge(value) > 0,
  ),
  pki: field.text(l10n.t('Your saved copy of /etc/kubernetes/pki: a folder or a tar archive, also as HOST:/PATH.')),
  drill: field.flag(
    l10n.t('Also restores it in a private temporary folder with the etcd on your PATH, and compares the keys.'),
  ),
});

export const checkBackupsCapability: Capability<'backups', ShapeType<typeof input>, BackupSurvey, BackupsButton> = {
  title: l10n.t('Check Backups'),
  description: l10n.t(
    'Lists backups, and says whether the newest is recent, intact, of this cluster, and readable with your keys.',
  ),
  needs: 'backups',
  effect: 'reads',
  input,
  run: async (
    { access, locations, connection, cluster, keyFile, login = {} },
    given,
    { signal = new AbortController().signal, completeness, warn },
  ) => {
    const request: SurveyRequest = {
      cluster,
      keyFile: keyFile ?? connection?.encryptionConfigurationFile,
      pki: given.pki ?? connection?.backupPki,
      maxAge: parseMaxAge(given.maxAge ?? connection?.backupMaxAge),
      drill: given.drill ? login : undefined,
      warn,
      signal,
    };
    const survey =
      locations.length === 0 && typeof cluster === 'object'
        ? await surveyRecords(cluster.reader, request)
        : await surveyBackups(access, locations, request);
    // A pipeline must not take the absence of an answer for a backup.
    completeness?.omit(...listOpenQuestions(survey));
    return survey;
  },
  report: backupsView,
  formats: [
    jsonFormat(l10n.t('each file with its checks'), survey => ({
      verdict: judgeBackups(survey),
      newest: findNewest(survey)?.location,
      newestGood: findNewestGood(survey)?.location,
      ...survey,
    })),
  ],
};
