/** Makes a change of keys atomic, or says why it cannot be. */

import * as l10n from '@vscode/l10n';
import type { CallOptions } from '#core/base/keyValue';
import {
  type AtomicObstacle,
  findAtomicObstacle,
  maxAtomicBytes,
  maxAtomicOperations,
  sizeInTransaction,
} from '#core/writes/applyAtomically';
import type { PlannedChange } from '#core/writes/changePlan';
import { namesOf } from '#report/keyInput';
import { bytesText, numberText } from '#report/messageText';
import { type ClusterChange, refusedChange } from '../../clusterChange';
import { gateChange, withWarnings } from '../writeGate';
import { applyExactly } from './applyExactly';
import type { KeyPlan } from './keyPlan';

/**
 * Returns a change that is written in one revision, completely or not at all, or the refusal of one that cannot be.
 * @throws EtcdscopeError whatever reading throws.
 */
export async function atomicChange(change: ClusterChange, options: CallOptions = {}): Promise<ClusterChange> {
  const { plan, apply, task = l10n.t('Changing keys') } = change;
  if (apply && change.isPartial) {
    const sentence = l10n.t('Nothing was written: this change leaves out keys, so it cannot be atomic.');
    return { ...refusedChange(sentence, ...(change.omissions ?? [])), override: change.override };
  }
  if (!plan || !apply || plan.isAtomic || plan.count < 2) {
    return change;
  }
  if (plan.inexactReason) {
    return refusedChange(l10n.t('Nothing was written: this change cannot be atomic.'), plan.inexactReason);
  }
  const atomic = await asAtomicPlan(plan, options);
  if ('reason' in atomic) {
    return refusedChange(l10n.t('Nothing was written: this change cannot be atomic.'), describeObstacle(atomic));
  }
  const writes: PlannedChange[] = [];
  for await (const page of atomic.pages(options)) {
    writes.push(...page);
  }
  // The question already has the remarks of the first review. This one lets the new `apply` write values.
  const gated = await gateChange(
    plan.cluster,
    {
      change: { ...change, apply: context => applyExactly(atomic, task, context) },
      writes,
      origin: plan.review?.origin ?? 'copied',
    },
    { ...options, skipValidation: true },
  );
  return gated.apply ? { ...change, plan: atomic, apply: withOmissions(gated.apply, change) } : gated;
}

/** A plan that leaves out keys does not become a success by being atomic. */
function withOmissions(apply: NonNullable<ClusterChange['apply']>, { omissions = [] }: ClusterChange): typeof apply {
  return async context => withWarnings(await apply(context), omissions);
}

/** Returns a plan as one page that the server accepts in a transaction, or why there is none. */
export async function asAtomicPlan(plan: KeyPlan, options: CallOptions): Promise<KeyPlan | AtomicObstacle> {
  const changes: PlannedChange[] = [];
  let bytes = 0;
  for await (const page of plan.pages(options)) {
    for (const change of page.slice(0, maxAtomicOperations + 1 - changes.length)) {
      changes.push(change);
      bytes += sizeInTransaction(change);
    }
    if (changes.length > maxAtomicOperations || bytes > maxAtomicBytes) {
      break;
    }
  }
  const obstacle = await findAtomicObstacle(plan.cluster.store, changes, options);
  return obstacle ?? { ...plan, pages: () => [changes], isAtomic: true };
}

/** Returns a plan as `apply` would write it from its file. */
export async function asSavedPlan(plan: KeyPlan, options: CallOptions): Promise<KeyPlan> {
  const atomic = await asAtomicPlan(plan, options);
  return 'reason' in atomic ? { ...plan, isAtomic: false, stopsAtConflict: true } : atomic;
}

export function describeObstacle(obstacle: AtomicObstacle): string {
  switch (obstacle.reason) {
    case 'operations':
      return obstacle.limit === maxAtomicOperations
        ? l10n.t('etcdscope writes at most {0} keys in one transaction.', numberText(obstacle.limit))
        : l10n.t(
            'The server accepts at most {0} operations in one transaction (--max-txn-ops). Each key takes one, and a move two.',
            numberText(obstacle.limit),
          );
    case 'size':
      return l10n.t(
        'Its values exceed the size of a request that the server accepts: {0}, unless --max-request-bytes says otherwise.',
        bytesText(1.5 * 1024 * 1024),
      );
    case 'revisions':
      return l10n.t(
        'Kubernetes objects of one resource need a revision each, or controllers can miss them: {0}.',
        namesOf(obstacle.keys),
      );
  }
}
