import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { SnapshotDescription } from '#core/snapshot/snapshotDescription';
import { ageText, bytesText, firstNames, keysText, nameText, numberText, textLanguage } from '#report/messageText';
import type { ReportTile, ReportView } from '#report/reportView';
import { dateTimeText } from '#report/timeText';
import { isCutOff, type StatusSubject } from '../../backups/status/statusReport';
import { finderField, glanceSections, rareFinding } from '../overview/glance';
import { encryptionTile, leftoversTile, upgradesTile } from '../overview/savedTiles';
import type { ResultsOfCluster } from './savedResults';

export interface FileKnowledge {
  readonly subject: StatusSubject;
  readonly description: SnapshotDescription;
  /** When the file was last written, in milliseconds since 1970. A snapshot does not record when it was saved. */
  readonly modifiedAt: number | undefined;
  readonly kept: ResultsOfCluster;
  readonly now: number;
}

/** Returns the Overview of a snapshot file: its status, with what can be done with the file. */
export function fileOverview(status: ReportView, known: FileKnowledge): ReportView {
  const { description, modifiedAt = 0, now } = known;
  // Results that are older than the file belong to a different file of the same name.
  const kept = Object.fromEntries(Object.entries(known.kept).filter(([, { at }]) => at >= modifiedAt));
  if (isCutOff(description)) {
    return status;
  }
  const hasKubernetes = known.subject.hasKubernetes;
  const objectTiles = [
    encryptionTile(kept, undefined, now),
    upgradesTile(kept, { kubernetes: true, etcd: false }, now),
    leftoversTile(kept, undefined, now),
  ];
  const tiles = [...fileTiles(known), ...(hasKubernetes === false ? [] : objectTiles)];
  const findings = tiles.flatMap(tile => rareFinding(tile) ?? []);
  return {
    ...status,
    finder: finderField(hasKubernetes),
    verdictActions: [
      { id: 'compareWith', label: l10n.t('Compare With…') },
      { id: 'planRestore', label: l10n.t('Restore…') },
    ],
    sections: presentItems([
      findings.length > 0 && { title: l10n.t('Needs Attention'), findings, isBrief: true },
      ...glanceSections(tiles),
      ...status.sections.map(section => ({ ...section, isFolded: status.verdict.level === 'good' })),
    ]),
  };
}

function fileTiles({ description, modifiedAt, now }: FileKnowledge): readonly ReportTile[] {
  const { status, members, clusterVersion, fileSize } = description;
  const fact = { level: 'none', age: '' } as const;
  return [
    {
      ...fact,
      title: l10n.t('History'),
      figure: l10n.t('Revision {0}', numberText(status.revision)),
      detail:
        modifiedAt === undefined
          ? ''
          : l10n.t('The file was written {age}, on {time}', {
              age: ageText(modifiedAt, now),
              time: dateTimeText(modifiedAt, textLanguage),
            }),
      actions: [{ id: 'showHistory', label: l10n.t('Show History') }],
    },
    {
      ...fact,
      title: l10n.t('Source Cluster'),
      figure: firstNames(members, 3, ({ name, id }) => nameText(name || id.toString(16))) || l10n.t('Unknown'),
      // A cluster version always ends with 0, whatever the patch release of the members is.
      detail: clusterVersion === undefined ? '' : `etcd ${nameText(clusterVersion.replace(/\.0$/, ''))}`,
      actions: [{ id: 'startLocalMember', label: l10n.t('Start Local Member…') }],
    },
    {
      ...fact,
      title: l10n.t('Space'),
      figure: bytesText(fileSize),
      detail: keysText(status.keys),
      actions: [{ id: 'analyzeSpace', label: l10n.t('Analyze Space…') }],
    },
  ];
}
