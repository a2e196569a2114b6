import * as l10n from '@vscode/l10n';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import type { Shape, ShapeType } from '#core/base/shape';
import { type Diagnosis, diagnose } from '#core/diagnosis/diagnose';
import { type Capability, field, inputOf, jsonFormat } from '../capability';
import { diagnosisData } from './diagnosisData';
import { listGaps } from './diagnosisVerdict';
import { type DiagnosisButton, diagnosisView } from './diagnosisView';
import { unreadLines } from './unreadSection';

const isTime: Shape<string> = (value): value is string =>
  typeof value === 'string' && /^\d{4}-\d\d-\d\d/.test(value) && Date.parse(value) > 0;

const input = inputOf({
  all: field.flag(l10n.t('Also prints the timeline, all errors, and the commands for each step.')),
  now: field.text(
    l10n.t('The time at which certificates are judged, such as 2026-12-26T02:14:00Z. Default: now.'),
    isTime,
  ),
});

export const diagnoseCapability: Capability<'diagnostics', ShapeType<typeof input>, Diagnosis, DiagnosisButton> = {
  title: l10n.t('Diagnose'),
  description: l10n.t(
    'Finds out why etcd does not start or does not work, from its logs and files. Needs no connection.',
  ),
  needs: 'diagnostics',
  effect: 'reads',
  input,
  run: async (diagnostics, { now }, { signal, completeness }) => {
    const diagnosis = await diagnose(diagnostics, { now: now === undefined ? undefined : Date.parse(now), signal });
    if (diagnosis.cluster.files.every(({ emptyNode }) => emptyNode)) {
      // The directory of a running member was found, although it could not be read.
      const inUse = diagnosis.unread.find(({ error }) => hasCode(error, 'snapshot.changed'))?.error;
      throw (
        inUse ?? new EtcdscopeError('input.noDiagnostics', { reasons: unreadLines(diagnosis).slice(0, 3).join(' ') })
      );
    }
    completeness?.omit(...listGaps(diagnosis));
    return diagnosis;
  },
  report: diagnosis => diagnosisView(diagnosis),
  formats: [jsonFormat(l10n.t('the causes, with their evidence'), diagnosisData)],
};
