/** Says which settings were judged, by which release, and what files cannot show. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { DiagnosedCluster } from '#core/diagnosis/diagnosedCluster';
import { evidenceWithoutLine } from '#core/diagnosis/evidence';
import type { SettingsGap, SettingsJudgement } from '#core/diagnosis/settingProblem';
import { firstTexts, nameText } from '#report/messageText';
import { newestEtcdText } from '../newestReleaseTexts';
import { minorsText } from './settingTexts';
import { placeText } from './unreadSection';

export function listJudgements({ settings }: DiagnosedCluster): readonly SettingsJudgement[] {
  return [...settings.values()].flat();
}

/** Returns true if files of settings are all that is known of the members. */
export function hasOnlySettings(cluster: DiagnosedCluster): boolean {
  const isAnySeen = cluster.members.some(({ runs, answer, node }) => runs.length > 0 || answer || node);
  return !isAnySeen && listJudgements(cluster).length > 0;
}

/** Returns true if files of settings are all that was given, and none of them could be judged. */
export function isNothingJudged(cluster: DiagnosedCluster): boolean {
  return hasOnlySettings(cluster) && listJudgements(cluster).every(({ files }) => files.length === 0);
}

const maxNames = 6;

function listText(names: readonly string[]): string {
  return firstTexts([...new Set(names)], maxNames, name => placeText(evidenceWithoutLine(name))).join(', ');
}

const gapTexts: Readonly<Record<SettingsGap['id'], (names: string, first: string) => string>> = {
  file: names => l10n.t('Not checked, because it was not given: {0}.', names),
  command: names => l10n.t('Not checked: the command that uses {0}, which can set more.', names),
  value: names => l10n.t('Not checked, because only the machine knows the value: {0}.', names),
  form: names =>
    l10n.t(
      'Not checked as etcd would read it: {0}. That requires a whole configuration file, or a unit or a Pod that starts etcd without a shell.',
      names,
    ),
  syntax: names => l10n.t('Not checked any further, because it is not valid YAML: {0}.', names),
  release: (names, first) =>
    `${l10n.t('etcdscope does not know the settings of etcd {0}.', names)} ${newestEtcdText(first)}`,
};

/** Returns a sentence for each kind of thing that could not be judged. */
export function describeGaps(cluster: DiagnosedCluster): readonly string[] {
  const gaps = listJudgements(cluster).flatMap(judgement => judgement.gaps);
  return Object.entries(gapTexts).flatMap(([id, write]) => {
    const names = gaps.filter(gap => gap.id === id).map(({ name }) => name);
    return names.length > 0 ? write(listText(names), names[0] ?? '') : [];
  });
}

export function describeChecks(cluster: DiagnosedCluster): readonly string[] {
  const judged = listJudgements(cluster).filter(({ files }) => files.length > 0);
  const unknown = judged.find(({ version }) => version === undefined);
  const versions = [...new Set(judged.flatMap(({ version }) => version ?? []))];
  if (judged.length === 0) {
    return describeGaps(cluster);
  }
  return presentItems([
    l10n.t(
      'Checked in {0}: the names and values of the settings, the URLs and ports, the timeouts, the TLS options and the initial cluster.',
      listText(judged.flatMap(({ files }) => files)),
    ),
    versions.length > 0 && l10n.t('The release is etcd {0}.', versions.map(nameText).join(', ')),
    unknown !== undefined &&
      l10n.t(
        'The release is unknown, so the newest patch releases of etcd {0} were assumed. To judge by yours, add the output of etcd --version.',
        minorsText(unknown.minors),
      ),
    ...describeGaps(cluster),
    l10n.t(
      'Only the machine can show whether the files and addresses exist, the ports are free, the names resolve, and the data fits.',
    ),
  ]);
}
