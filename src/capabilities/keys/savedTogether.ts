import * as l10n from '@vscode/l10n';
import type { CallOptions } from '#core/base/keyValue';
import type { PlannedChange } from '#core/writes/changePlan';
import { keysText } from '#report/messageText';
import { type ClusterChange, questionOf, refusedChange } from '../clusterChange';
import { applyExactly } from './plans/applyExactly';
import { asAtomicPlan, describeObstacle } from './plans/atomicChange';
import { planOf } from './plans/keyPlan';
import { type ChangedCluster, undoLine } from './shared/changedCluster';
import { bypassLine, connectionLine } from './shared/changeLines';
import { chosenChanges } from './shared/planChoices';
import { canUndo } from './shared/undoableWrite';
import { gateChange } from './writeGate';

/**
 * Returns the change that writes the values of several documents in one transaction. It refuses what `--atomic` refuses.
 * @param notes Additional lines for the question.
 * @throws EtcdscopeError whatever reading throws.
 */
export async function savedTogether(
  cluster: ChangedCluster,
  changes: readonly PlannedChange[],
  notes: readonly string[],
  options: CallOptions,
): Promise<ClusterChange> {
  const { configuration, etcdPrefixes } = cluster;
  const plan = await asAtomicPlan(planOf(cluster, changes), options);
  if ('reason' in plan) {
    return refusedChange(
      l10n.t('Nothing was written: these documents cannot be saved together.'),
      describeObstacle(plan),
    );
  }
  const task = l10n.t('Saving documents');
  const change: ClusterChange = {
    ...questionOf(configuration, {
      question: l10n.t('Save {0} together?', keysText(changes.length)),
      confirmLabel: l10n.t('Save'),
      lines: [
        connectionLine(configuration),
        ...notes,
        bypassLine(changes, etcdPrefixes),
        undoLine(cluster, canUndo(changes) && 'memory'),
      ],
      extent: { existingKeys: changes.filter(({ before }) => before).length },
    }),
    plan,
    task,
    keys: changes,
    choices: {
      verb: l10n.t('Save'),
      narrow: (part, reading) => savedTogether(cluster, chosenChanges(changes, part), notes, reading),
    },
    apply: context => applyExactly(plan, task, context),
  };
  return gateChange(cluster, { change, writes: changes, origin: 'edited' }, options);
}
