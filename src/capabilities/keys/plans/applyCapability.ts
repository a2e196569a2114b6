import { stat } from 'node:fs/promises';
import * as l10n from '@vscode/l10n';
import type { CallOptions } from '#core/base/keyValue';
import type { ShapeType } from '#core/base/shape';
import { keyText } from '#core/keyspace/keyText';
import { placeOfStoredKey } from '#core/kubernetes/registryObjects';
import type { PlannedChange } from '#core/writes/changePlan';
import { namesOf, prefixFromInput } from '#report/keyInput';
import { keysText, shortened } from '#report/messageText';
import { argument, type Capability, field, inputOf, type RunContext, required } from '../../capability';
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
import { findOption } from '../../refuseOptions';
import type { ClusterSource } from '../../source';
import { folderChange } from '../folders/folderChange';
import { findDrift } from '../folders/folderDrift';
import { type ChangedCluster, writableCluster } from '../shared/changedCluster';
import { bypassLine, connectionLine, keyMaterialLine, kubernetesLine } from '../shared/changeLines';
import { containerRefusal } from '../shared/containerRefusal';
import { ignoreFields, type ProjectInput } from '../shared/ignoredParts';
import { gateChange, skipValidationField } from '../writeGate';
import { applyExactly } from './applyExactly';
import { asAtomicPlan, describeObstacle } from './atomicChange';
import { compareSavedPlan, isClusterOfPlan } from './compareSavedPlan';
import type { KeyPlan } from './keyPlan';
import { PlanFile } from './planFile';

const input = inputOf({
  file: required(argument(field.file(l10n.t('A plan from --save-plan, or a folder from export --to-folder.')))),
  prefix: field.key(l10n.t('Writes the keys of a folder below this prefix. Default: the one that was exported.')),
  prune: field.flag(l10n.t('Also deletes the keys below the prefix that have no file in the folder.')),
  ...ignoreFields(),
  skipValidation: skipValidationField(),
});

type ApplyInput = ShapeType<typeof input> & ProjectInput;

export const applyCapability: Capability<'cluster', ApplyInput, ClusterChange> = {
  title: l10n.t('Apply Plan'),
  description: l10n.t(
    'Writes exactly what a saved plan says, or nothing if one of its keys has changed since. Or makes a prefix as its folder is.',
  ),
  needs: 'cluster',
  effect: 'changes',
  changesKeys: true,
  input,
  run: async (source, given, context) => {
    const found = await stat(given.file).catch(() => undefined);
    return found?.isDirectory() ? planFolder(source, given, context) : planSavedFile(source, given, context);
  },
  report: change => changeReport(applyCapability.title, change),
};

async function planFolder(source: ClusterSource, given: ApplyInput, context: RunContext): Promise<ClusterChange> {
  const { file: folder, prune, skipValidation } = given;
  const cluster = await writableCluster(source, context);
  const prefix = given.prefix === undefined ? undefined : prefixFromInput(given.prefix);
  const drift = await findDrift(cluster.store, { ...given, folder, prefix }, context);
  return folderChange(cluster, drift, { signal: context.signal, prune, skipValidation });
}

async function planSavedFile(source: ClusterSource, given: ApplyInput, context: RunContext): Promise<ClusterChange> {
  const { file: path, skipValidation } = given;
  const option = findOption(given, ['prefix', 'prune', 'ignoreKey', 'ignoreField']);
  if (option !== undefined) {
    return refusedChange(
      l10n.t('Nothing was written: {0} is only for a folder, and {1} is none.', option, shortened(path)),
    );
  }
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
}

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
