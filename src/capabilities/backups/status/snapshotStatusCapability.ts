import * as l10n from '@vscode/l10n';
import { throwIfUnexpected } from '#core/base/errors';
import { describeSnapshot } from '#core/snapshot/openSnapshot';
import type { SnapshotDescription } from '#core/snapshot/snapshotDescription';
import { frontEnd } from '#report/frontEnd';
import { type Capability, inputOf, jsonFormat } from '../../capability';
import { storesKubernetes } from '../../knownRegistries';
import { corruptionSentence } from '../../sourceFacts';
import { describeRestoreFacts } from './restoreFacts';
import { isCutOff, type StatusSubject, statusReport } from './statusReport';

export interface Status {
  readonly subject: StatusSubject;
  readonly description: SnapshotDescription;
  /** Its age and the encryption keys that it requires, as sentences. Only for agents. */
  readonly restoreFacts?: readonly string[] | undefined;
}

export const snapshotStatusCapability: Capability<'snapshot', object, Status> = {
  title: l10n.t('Snapshot Status'),
  description: l10n.t('Reads a whole snapshot file, and says whether it is intact and what it contains.'),
  needs: 'snapshot',
  effect: 'reads',
  // The database of a member is only a part of its state.
  forDataDirectories: 'diagnose',
  input: inputOf({}),
  run: async (
    { configuration: { name, file }, databasePath, isChanged = false, kine, opened },
    _input,
    { signal, progress, completeness, conceal },
  ) => {
    const description = await describeSnapshot(databasePath, { signal, onProgress: progress });
    if (isCutOff(description) || description.digest === 'wrong' || description.extraBytes > 0) {
      completeness?.omit(corruptionSentence());
    }
    // It only decides which buttons are offered, and a terminal has none.
    const isAsked =
      opened && !frontEnd.isTerminal && !isCutOff(description) && description.damage.unreadablePages === 0;
    const hasKubernetes = isAsked
      ? await storesKubernetes(opened.reader).catch(error => void throwIfUnexpected(error, 'cancelled'))
      : undefined;
    const subject = { name, path: file?.path ?? databasePath, isChanged, hasKubernetes, ...(kine && { kine }) };
    const restoreFacts = conceal && opened ? await describeRestoreFacts(opened, signal) : undefined;
    return { subject, description, restoreFacts };
  },
  report: ({ subject, description, restoreFacts = [] }) => {
    const report = statusReport(subject, description);
    return { ...report, verdict: { ...report.verdict, detail: [report.verdict.detail, ...restoreFacts].join(' ') } };
  },
  formats: [
    jsonFormat(l10n.t('all numbers'), ({ subject: { hasKubernetes: _, ...subject }, description }) => ({
      ...subject,
      verdict: statusReport(subject, description).verdict,
      status: description.status,
    })),
  ],
};
