import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { HealthCheck } from '#core/health/healthReport';
import { assumeSetup } from '#core/nodes/distributions';
import type { EtcdUpgradeReport } from '#core/operations/checkEtcdUpgrade';
import type { PlainButton } from '#report/buttons';
import { etcdctlCommand } from '#report/etcdctlCommand';
import { counted } from '#report/foundObjects';
import { frontEnd } from '#report/frontEnd';
import { type KubernetesPresence, withKubernetesAdvice } from '#report/kubernetesAdvice';
import { nameText } from '#report/messageText';
import { describeNodeStep } from '#report/nodeStepTexts';
import {
  againAction,
  exportAction,
  offeredActions,
  type Prose,
  paragraph,
  prose,
  type ReportFinding,
  type ReportSection,
  type ReportStep,
  type ReportView,
} from '#report/reportView';
import { goodIfSeen } from '#report/verdict';
import { levelRanks } from '#report/verdictLevels';
import { concernVerdict } from '../../health/checks/concernVerdict';
import { newestEtcdText } from '../../newestReleaseTexts';
import { obstacleFinding } from './obstacleTexts';

/** What a check before a change of etcd's release found. */
export interface EtcdUpgradeCheck {
  /** What the health check says about a database that is almost full. */
  readonly concern?: HealthCheck | undefined;
  readonly configuration: ConnectionConfiguration;
  readonly hasKubernetes?: KubernetesPresence;
  readonly report: EtcdUpgradeReport;
  /** The time of the check, for people. */
  readonly time: string;
  /** The date until which releases are known, as `2026-12-17`. */
  readonly checkedOn: string;
}

export type EtcdUpgradeButton = PlainButton<'checkFiles' | 'checkDatabases'>;

/** Only this upgrade changes where etcd reads its members from, and removes the v2 store. */
const readsMembersAnew = '3.6';

/** Returns the text of a check. */
export function etcdUpgradeView(check: EtcdUpgradeCheck): ReportView<EtcdUpgradeButton> {
  const { report, configuration, time, checkedOn } = check;
  const { from, to, isDowngrade, obstacles } = report;
  const findings = obstacles
    .map(obstacle => obstacleFinding(obstacle, report, check.hasKubernetes))
    .sort((a, b) => levelRanks[a.level] - levelRanks[b.level]);
  const own = decideVerdict(check, findings);
  const hasSteps = !isFinished(report) && obstacles.every(({ id }) => id !== 'noTarget' && id !== 'unknownRelease');
  return {
    title: isDowngrade ? l10n.t('etcd Downgrade to {to}', { to }) : l10n.t('etcd Upgrade to {to}', { to }),
    facts: [
      configuration.name,
      l10n.t('etcd {versions}', { versions: versionsOf(check) || from }),
      time,
      l10n.t('releases known as of {date}', { date: checkedOn }),
    ],
    verdict: concernVerdict(check.concern, own, own.level === 'good' ? '' : `${own.sentence}.`),
    sections: presentItems([
      findings.length > 0 && { title: l10n.t('Findings'), findings },
      ...(hasSteps ? [...uncheckedSection(check), { title: l10n.t('Steps'), steps: stepsOf(check) }] : []),
      checkedSection(check),
      isDowngrade && hasSteps && commandSection(check),
    ]),
    actions: [
      { id: exportAction, label: l10n.t('Export…') },
      // Otherwise, it is below what is still to be checked.
      ...offeredActions([!uncheckedOf(check).includes('flags'), 'checkFiles', l10n.t('Check Files…')]),
      { id: againAction, label: l10n.t('Check Again…'), isRefresh: true },
    ],
  };
}

/** Returns true if all members already run the target. */
function isFinished({ from, to, order }: EtcdUpgradeReport): boolean {
  return from === to && order.length > 0 && order.every(({ isDone }) => isDone);
}

/** Returns the exact releases that run. */
function versionsOf({ report: { order } }: EtcdUpgradeCheck): string {
  return [...new Set(order.map(({ version }) => version).filter(Boolean))].map(nameText).join(', ');
}

/** Returns what only the user can have checked, as actions. */
function uncheckedOf({ report }: EtcdUpgradeCheck): readonly ('flags' | 'records' | 'v2store')[] {
  const isFirstWithoutV2 = report.to === readsMembersAnew && !report.isDowngrade;
  return [
    ...(report.checkedFlags.length < report.order.length ? (['flags'] as const) : []),
    ...(isFirstWithoutV2 && report.checkedDatabases.length < report.order.length ? (['records'] as const) : []),
    // Not visible from outside: content can remain from a time when the flag `enable-v2` was set.
    ...(isFirstWithoutV2 ? (['v2store'] as const) : []),
  ];
}

/**
 * Returns the worst thing that is true.
 * @param findings The worst first.
 */
function decideVerdict(check: EtcdUpgradeCheck, findings: readonly ReportFinding[]): ReportView['verdict'] {
  const { to, isDowngrade } = check.report;
  const [worst, ...others] = findings.filter(({ level }) => level === 'bad');
  const warnings = findings.filter(({ level }) => level === 'warning').length;
  if (worst) {
    const advice = isDowngrade
      ? l10n.t('Do not downgrade to etcd {to} yet.', { to })
      : l10n.t('Do not upgrade to etcd {to} yet.', { to });
    const more = counted(others.length, l10n.t('1 more problem is listed below.'), count =>
      l10n.t('{count} more problems are listed below.', { count }),
    );
    const unasked = check.report.obstacles.find(({ id }) => id === 'unknown');
    const detail = presentItems([
      advice,
      others.length > 0 && more,
      unasked && `${obstacleFinding(unasked, check.report).title}.`,
    ]);
    return { level: 'bad', sentence: worst.title, detail: detail.join(' ') };
  }
  const unknown = check.report.obstacles.find(each => each.id === 'unknownRelease' || each.id === 'unknownPatch');
  if (isFinished(check.report) && warnings === 0) {
    return { level: 'information', sentence: l10n.t('All members already run etcd {to}', { to }), detail: '' };
  }
  if (unknown) {
    return {
      level: 'warning',
      sentence: l10n.t('It is unknown whether the cluster can change to etcd {to}', { to }),
      detail: newestEtcdText(unknown.release),
    };
  }
  if (warnings > 0) {
    return {
      level: 'warning',
      sentence: counted(
        warnings,
        l10n.t('1 finding needs your attention before the change to etcd {to}', { to }),
        count => l10n.t('{count} findings need your attention before the change to etcd {to}', { count, to }),
      ),
      detail: '',
    };
  }
  return goodIfSeen(
    uncheckedOf(check).length === 0,
    {
      sentence: isDowngrade
        ? l10n.t('The cluster is ready for the downgrade to etcd {to}', { to })
        : l10n.t('The cluster is ready for etcd {to}', { to }),
      detail: '',
    },
    {
      level: 'information',
      sentence: l10n.t('No problem found so far, but the check is not complete'),
      detail: l10n.t('See below what is still to be checked.'),
    },
  );
}

function uncheckedSection(check: EtcdUpgradeCheck): readonly ReportSection<EtcdUpgradeButton>[] {
  const { to } = check.report;
  const texts = {
    flags: {
      title: l10n.t('The flags of the members'),
      text: withKubernetesAdvice(
        check.hasKubernetes,
        frontEnd.isTerminal
          ? l10n.t(
              'etcd does not start with a flag that it does not know. Compare the flags of each member with `etcd --help` of the new release.',
            )
          : l10n.t(
              'etcd does not start with a flag that it does not know. Choose the file that has the flags of each member, such as its unit file or configuration file.',
            ),
        l10n.t('On kubeadm, they are in `/etc/kubernetes/manifests/etcd.yaml`.'),
      ),
      commands: [],
      action: { id: 'checkFiles', label: l10n.t('Check Files…') },
    },
    records: {
      title: l10n.t('The members in each database'),
      text: l10n.t(
        'etcd {to} reads the list of members from a different place, where members that were removed long ago can still be listed. The check requires a snapshot of each member. To check by hand, run these commands for each member, with the options of your cluster. The section "Members" must list exactly the current members, with their roles. Delete the snapshot afterwards.',
        { to },
      ),
      commands: [
        'etcdscope snapshot save member.db --member NAME --overwrite',
        'etcdscope snapshot status member.db --all',
      ],
      action: { id: 'checkDatabases', label: l10n.t('Check Databases') },
    },
    v2store: {
      title: l10n.t('Keys of the old v2 API on each member'),
      text: l10n.t(
        'etcd {to} does not start if a member still has such keys, whatever its flags are. Run this command on every member, with its data directory, while its etcd is stopped, or on a copy of the directory. It must report that no custom content was found.',
        { to },
      ),
      commands: ['etcdutl check v2store --data-dir=/var/lib/etcd'],
    },
  } as const;
  const findings = uncheckedOf(check).map((missing): ReportFinding<EtcdUpgradeButton> => {
    const { text, ...finding } = texts[missing];
    return { level: 'information', items: [], paragraphs: [paragraph(text)], ...finding };
  });
  return findings.length === 0 ? [] : [{ title: l10n.t('Not Checked Yet'), findings }];
}

function checkedSection({ report: { checkedFlags, checkedDatabases, order } }: EtcdUpgradeCheck): ReportSection {
  const listed = (sources: readonly string[]): Prose =>
    sources.length === 0 ? [l10n.t('not checked')] : [sources.map(nameText).join(', ')];
  return {
    title: l10n.t('What Was Checked'),
    table: {
      rows: [
        [
          [l10n.t('Quorum, alarms, learners, releases')],
          listed(order.filter(({ version }) => version !== '').map(({ name }) => name)),
        ],
        [[l10n.t('Flags')], listed(checkedFlags)],
        [[l10n.t('Members in the database')], listed(checkedDatabases)],
      ],
    },
  };
}

function stepsOf({ report }: EtcdUpgradeCheck): readonly ReportStep[] {
  const { to, isDowngrade, recommended, order, obstacles } = report;
  const outdated = obstacles.find(obstacle => obstacle.id === 'outdated');
  const step = (title: string, detail: string, isDone = false): ReportStep => ({
    state: isDone ? 'done' : 'planned',
    title: prose(title),
    detail: prose(detail),
  });
  const last = order.length - 1;
  return presentItems([
    step(
      l10n.t('Save a snapshot'),
      l10n.t('Run **etcd: Save Snapshot…** to be able to restore the cluster if the upgrade fails.'),
    ),
    outdated &&
      step(
        l10n.t('Update all members to {newest}', { newest: outdated.newest }),
        l10n.t('One after the other. Then check again.'),
      ),
    obstacles.some(({ id }) => id === 'flags') &&
      step(l10n.t('Change the flags of the members'), l10n.t('Those that are named above.')),
    isDowngrade &&
      step(
        l10n.t('Enable the downgrade'),
        l10n.t(
          'With the commands below. Continue when each member reports the storage version {to}.0. Until the last member is replaced, `etcdctl downgrade cancel` takes it back.',
          { to },
        ),
        isDowngradeRunning(report),
      ),
    ...order.map(({ name, version, isLeader, isDone }, index) =>
      step(
        describeNodeStep({
          kind: 'replaceRelease',
          node: assumeSetup('other', { name }),
          version: isDone ? version : recommended,
        }),
        presentItems([
          isLeader && order.length > 1 && l10n.t('It is the leader: move the leadership to a different member first.'),
          index === last && !isDowngrade
            ? wayBack(to)
            : l10n.t(
                'Continue when all members are healthy. Until the last one is replaced, the health check reports different versions.',
              ),
        ]).join(' '),
        isDone,
      ),
    ),
    step(l10n.t('Run a health check'), l10n.t('All members report {to}.', { to })),
  ]);
}

function isDowngradeRunning({ obstacles }: EtcdUpgradeReport): boolean {
  return obstacles.some(({ id }) => id === 'downgradeRunning');
}

/**
 * Returns how to return to the earlier release once all members are replaced (etcd.io, "Downgrading etcd clusters").
 */
function wayBack(to: string): string {
  return to === '3.5'
    ? l10n.t('After this step, restoring the snapshot is the only way back to the earlier release.')
    : l10n.t(
        'After this step, the only ways back to the earlier release are `etcdctl downgrade` and restoring the snapshot.',
      );
}

function commandSection({ report, configuration }: EtcdUpgradeCheck): ReportSection {
  const { to } = report;
  const begin = ['validate', 'enable'].map(action => etcdctlCommand(['downgrade', action, to], configuration));
  return {
    title: l10n.t('Commands'),
    text: prose(l10n.t('They need `etcdctl` 3.6 or newer.')),
    commands: [
      // etcd refuses both while a downgrade is under way.
      ...(isDowngradeRunning(report) ? [] : begin),
      etcdctlCommand(['endpoint', 'status', '--cluster', '--write-out=table'], configuration),
    ],
  };
}
