import * as l10n from '@vscode/l10n';
import type { SnapshotDescription } from '../../../core/snapshot';
import { describeSnapshot } from '../../../core/snapshot/openSnapshot';
import { jsonText } from '../../../report/writers/dataFormats';
import { type Capability, inputOf } from '../../capability';
import { type StatusSubject, statusReport } from './statusReport';

export interface Status {
  readonly subject: StatusSubject;
  readonly description: SnapshotDescription;
}

export const snapshotStatusCapability: Capability<'snapshot', object, Status> = {
  title: l10n.t('Snapshot Status'),
  description: l10n.t('Reads a whole snapshot file, and says whether it is intact and what it contains.'),
  needs: 'snapshot',
  effect: 'reads',
  input: inputOf({}),
  run: async (
    { configuration: { name, file }, databasePath, isChanged = false, kine },
    _input,
    { signal, progress },
  ) => {
    const description = await describeSnapshot(databasePath, { signal, onProgress: progress });
    return { subject: { name, path: file?.path ?? databasePath, isChanged, ...(kine && { kine }) }, description };
  },
  report: ({ subject, description }) => statusReport(subject, description),
  formats: [
    {
      ending: 'json',
      description: l10n.t('all numbers'),
      write: ({ subject, description }) =>
        jsonText({ ...subject, verdict: statusReport(subject, description).verdict, status: description.status }),
    },
  ],
};
