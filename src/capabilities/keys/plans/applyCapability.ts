import * as l10n from '@vscode/l10n';
import type { CallOptions } from '#core/base/keyValue';
import type { ShapeType } from '#core/base/shape';
import { keyText } from '#core/keyspace/keyText';
import { placeOfStoredKey } from '#core/kubernetes/registryObjects';
import type { PlannedChange } from '#core/writes/changePlan';
import { namesOf } from '#report/keyInput';
import { keysText, shortened } from '#report/messageText';
import { argument, type Capability, field, inputOf, required } from '../../capability';
import {
  type ApplyContext,
  type ChangeOutcome,
  type ClusterChange,
  changeReport,
  noChange,
  questionOf,
  refusedChange,
  unmetChange,
} from '../../clusterChange';
import { type ChangedCluster, writableCluster } from '../shared/changedCluster';
import { bypassLine, connectionLine, keyMaterialLine, kubernetesLine } from '../shared/changeLines';
import { containerRefusal } from '../shared/containerRefusal';
import { gateChange, skipValidationField } from '../writeGate';
import { applyExactly } from './applyExactly';
import { asAtomicPlan, describeObstacle } from './atomicChange';
import { compareSavedPlan, isClusterOfPlan } from './compareSavedPlan';
import type { KeyPlan } from './keyPlan';
import { PlanFile } from './planFile';

const input = inputOf({
  file: required(argument(field.file(l10n.t('A plan that a command has written with --save-plan.')))),
  skipValidation: skipValidationField(),
});

export const applyCapability: Capability<'cluster', ShapeType<typeof input>, ClusterChange> = {
  title: l10n.t('Apply Plan'),
  description: l10n.t('Writes exactly what a saved plan says, or nothing if one of its keys has changed since.'),
  needs: 'cluster',
  effect: 'changes',
  changesKeys: true,
  input,
  run: async (source, { file: path, skipValidation }, context) => {
    const { signal } = context;
    const file = await PlanFile.open(path, { signal });
    const cluster = await writableCluster(source, context);
    const { header } = file;
    if (!(await isClusterOfPlan(cluster, header, { signal }))) {
      return unmetChange(
        l10n.t(
          "Nothing was written: the plan is for '{0}', and this is a different cluster, or it was restored since.",
          shortened(header.connection),
        ),
      );
    }
    const { plan: compared, done, stale } = await compareSavedPlan(cluster, file, { signal });
    if (stale.length > 0) {
      const items = stale.map(key => [{ code: keyText(key) }]);
      return { ...unmetChange(staleText(stale)), consequences: [{ title: l10n.t('Changed Keys'), items }] };
    }
    if (compared.count === 0) {
      return noChange(l10n.t('There is nothing to write. Already as planned: {0}.', keysText(done)));
    }
    const atomic = await asAtomicPlan(compared, { signal });
    if ('reason' in atomic && header.isAtomic) {
      return refusedChange(l10n.t('Nothing was written: this change cannot be atomic.'), describeObstacle(atomic));
    }
    const plan = 'reason' in atomic ? compared : atomic;
    const { existing, deleted, objects } = await surveyRows(plan, { signal });
    const refusal = await containerRefusal(cluster, { keys: deleted });
    if (refusal) {
      return refusal;
    }
    const change: ClusterChange = {
      ...questionOf(cluster.configuration, {
        question: l10n.t('Change {0}?', keysText(plan.count)),
        confirmLabel: l10n.t('Apply'),
        lines: [
          l10n.t('From: {0}, saved at {1}', shortened(path), shortened(header.savedAt)),
          connectionLine(cluster.configuration),
          kubernetesLine(deleted, cluster.etcdPrefixes) ?? bypassLine(objects, cluster.etcdPrefixes),
          keyMaterialLine(
            deleted.map(key => ({ key })),
            cluster.etcdPrefixes,
          ),
          done > 0 && l10n.t('Already as planned: {0}.', keysText(done)),
        ],
        extent: { existingKeys: existing },
      }),
      plan,
      task: l10n.t('Applying the plan'),
      apply: applying => applyIfUnchanged(cluster, file, plan, applying),
    };
    return gateChange(
      cluster,
      { change, writes: rowsOf(plan, { signal }), origin: header.origin },
      { signal, skipValidation },
    );
  },
  report: change => changeReport(applyCapability.title, change),
};

function staleText(keys: readonly Uint8Array[]): string {
  return l10n.t('Nothing was written. Changed since the plan was saved: {0}. Save a new plan.', namesOf(keys));
}

async function* rowsOf(plan: KeyPlan, options: CallOptions): AsyncGenerator<PlannedChange> {
  for await (const page of plan.pages(options)) {
    yield* page;
  }
}

/** Returns the number of existing keys that change, the deleted keys, and one Kubernetes object if there is any. */
async function surveyRows(plan: KeyPlan, options: CallOptions) {
  const deleted: Uint8Array[] = [];
  const objects: Pick<PlannedChange, 'key'>[] = [];
  let existing = 0;
  for await (const { key, before, value, movedFrom } of rowsOf(plan, options)) {
    existing += before || movedFrom ? 1 : 0;
    if (movedFrom || !value) {
      deleted.push(movedFrom?.key ?? key);
    }
    if (objects.length === 0 && placeOfStoredKey(key, plan.cluster.etcdPrefixes)) {
      objects.push({ key });
    }
  }
  return { existing, deleted, objects };
}

/** The question can have been open for long. A single transaction checks all keys itself. */
async function applyIfUnchanged(
  cluster: ChangedCluster,
  file: PlanFile,
  plan: KeyPlan,
  context: ApplyContext,
): Promise<ChangeOutcome> {
  const task = l10n.t('Applying the plan');
  if (plan.isAtomic) {
    return applyExactly(plan, task, context);
  }
  const { stale } = await compareSavedPlan(cluster, file, { signal: context.signal });
  return stale.length > 0 ? { level: 'warning', sentence: staleText(stale) } : applyExactly(plan, task, context);
}
