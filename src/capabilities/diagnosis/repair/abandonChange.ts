/** `repair --abandon`: what an interrupted repair leaves, and closing its journal. */

import * as l10n from '@vscode/l10n';
import { distributionOf } from '#core/nodes/distributions';
import { nodeFolder } from '#core/nodes/nodePaths';
import type { NodeShell } from '#core/nodes/nodeShell';
import {
  closeRepairJournal,
  isPartlyRestored,
  type NodeChanges,
  readNodeChanges,
  startApiServer,
} from '#core/repair/abandonRepair';
import { isRepairUnfinished } from '#core/repair/earlierRepair';
import { isSamePeer, labelPeer } from '#core/repair/observedCluster';
import { listRepairNodes } from '#core/repair/repairPlan';
import { type RepairRefusal, refuseRepair } from '#core/repair/repairRefusal';
import { withRepairLocks } from '#core/repair/runRepair';
import { shortened } from '#report/messageText';
import type { LongOutcome } from '../../longChange';
import { writeRepairCommand } from './repairCommand';
import { outdatedOutcome } from './repairOutcomes';
import { asItems, type PlanText } from './repairView';
import type { NodeSession, Survey } from './surveyNodes';

/**
 * Returns what the repair has left on each node. Of a journal that cannot be read, only stopped programs can be found.
 */
export async function planAbandoning(
  { openShell }: NodeSession,
  survey: Survey,
  gone: readonly string[],
): Promise<readonly NodeChanges[] | RepairRefusal> {
  const { cluster, machines } = survey;
  const { earlier, gap, doubt } = cluster;
  const obstacle = gap ?? (doubt?.reason === 'locked' || doubt?.reason === 'owner' ? doubt : undefined);
  if (obstacle) {
    return obstacle;
  }
  if (!isRepairUnfinished(earlier) && doubt?.reason !== 'journal') {
    return refuseRepair('nothingToAbandon');
  }
  // A node that was not named would keep the journal, and can have swapped its data.
  const planned = earlier && isRepairUnfinished(earlier) ? [...listRepairNodes(earlier.plan).values()] : [];
  const missing = planned.filter(
    node =>
      !gone.includes(node.host) && !machines.some(each => each.node.host === node.host || isSamePeer(each.node, node)),
  );
  if (missing.length > 0) {
    return refuseRepair('otherNodes', ...missing.map(({ host }) => host));
  }
  const changes: NodeChanges[] = [];
  for (const { node } of machines) {
    changes.push(await readNodeChanges(node, findRun(survey), await openShell(node.host)));
  }
  return isPartlyRestored(changes) ? refuseRepair('partlySwapped') : changes;
}

function findRun({ cluster: { earlier } }: Survey): string {
  return earlier && isRepairUnfinished(earlier) ? earlier.plan.run : 'unknown';
}

export function describeAbandoning(survey: Survey, changes: readonly NodeChanges[]): PlanText {
  const run = findRun(survey);
  const { earlier } = survey.cluster;
  const done = earlier && isRepairUnfinished(earlier) ? earlier.plan.final.slice(0, earlier.finalStepsDone) : [];
  const removed = done.flatMap(step => (step.kind === 'removeMember' ? (step.goneName ?? labelPeer(step.node)) : []));
  const lines = [
    ...removed.map(name => l10n.t('The former member {0} is removed from the cluster.', shortened(name))),
    ...changes.flatMap(each => describeChanges(each, run)),
    l10n.t('Settings that were changed stay so. Each node has the former ones in {0}.', nodeFolder),
  ];
  return {
    question: l10n.t('Give the interrupted repair up?'),
    sections: [{ title: l10n.t('What Stays Changed'), items: asItems(lines) }],
    summary: lines,
  };
}

function describeChanges(
  { node, hasOldData, restoredData, isStopped, isApiServerStopped }: NodeChanges,
  run: string,
): string[] {
  const host = shortened(node.host);
  const lines: string[] = [];
  if (restoredData === 'inUse') {
    lines.push(l10n.t('{0} has the restored data.', host));
  }
  if (restoredData === 'staged') {
    lines.push(
      l10n.t('{0} keeps an unused copy of the restored data: {1}', host, `${node.dataDirectory}/staged-${run}`),
    );
  }
  if (hasOldData) {
    lines.push(l10n.t('The former data of {0} is in {1}', host, `${node.dataDirectory}/member.before-${run}`));
  }
  const startCommand = distributionOf(node).execution?.findStopMark(node).startCommand ?? '';
  if (isStopped && hasOldData && restoredData !== 'inUse') {
    lines.push(l10n.t('etcd stays stopped on {0}. Do not start it without data: --replace brings it back.', host));
  } else if (isStopped) {
    lines.push(l10n.t('etcd stays stopped on {0}. This starts it there: {1}', host, startCommand));
  }
  if (isApiServerStopped) {
    lines.push(l10n.t('The API server stays stopped on {0}. This starts it there: {1}', host, startApiServer));
  }
  return lines;
}

/** The locks and the unchanged journals prove that no run has changed the nodes since the plan. */
export function abandonRepair(
  { access, signal }: NodeSession,
  { journals, machines }: Survey,
  changes: readonly NodeChanges[],
): Promise<LongOutcome> {
  // An empty journal blocks a repair like any other that cannot be read.
  const withJournal = machines.filter(({ profile }) => profile.journal).map(({ node }) => node.host);
  const hosts = changes.map(({ node }) => node.host).filter(host => withJournal.includes(host));
  const nodes = new Map(hosts.map(host => [host, { host, journal: journals.get(host) ?? '' }]));
  const close = async (shells: ReadonlyMap<string, NodeShell>): Promise<LongOutcome> => {
    for (const [host, shell] of shells) {
      if (!(await closeRepairJournal(shell))) {
        return {
          level: 'bad',
          sentence: l10n.t('The journal on {0} cannot be renamed. Check its disk.', shortened(host)),
        };
      }
    }
    // The cluster need not be healthy, so the exit code is not 0.
    return {
      level: 'information',
      sentence: l10n.t('The repair is given up. Nothing was deleted, and nothing was repaired.'),
      note: l10n.t('To see what the cluster requires now, run: {0}', writeRepairCommand(machines, {})),
    };
  };
  return withRepairLocks(nodes, { lockNode: host => access.openShell(host, true, signal) }, close, outdatedOutcome());
}
