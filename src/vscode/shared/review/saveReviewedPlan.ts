import * as l10n from '@vscode/l10n';
import type { ClusterChange } from '#capabilities/clusterChange';
import { savePlan } from '#capabilities/keys/shared/plans';
import { OutputFile } from '#capabilities/outputFile';
import { presentItems } from '#core/base/collections';
import { throwUnless } from '#core/base/errors';
import type { CallOptions } from '#core/base/keyValue';
import type { PageMessage } from '#protocol/review';
import { shortened } from '#report/messageText';
import { confirmDanger } from '../dialogs/confirmation';
import { askForFile } from '../dialogs/saveText';

/**
 * Asks for a file, and writes the plan of a change to it, as `--save-plan` does. Returns the sentence for the page;
 * undefined if the user closes a question.
 * @throws EtcdscopeError as `savePlan` does.
 */
export async function saveReviewedPlan(
  { plan, apply, question }: ClusterChange,
  options: CallOptions,
): Promise<PageMessage | undefined> {
  if (!plan || !apply || plan.inexactReason) {
    const reason = apply ? plan?.inexactReason : question;
    return {
      level: 'warning',
      text: presentItems([l10n.t('This change cannot be saved as a plan.'), reason]).join(' '),
    };
  }
  const uri = await askForFile({ title: l10n.t('Save Plan'), name: 'plan', ending: 'jsonl', format: l10n.t('Plan') });
  if (!uri) {
    return undefined;
  }
  const file = await OutputFile.prepare(uri.fsPath, 'plan');
  const saving = { ...options, title: question, isAtomic: plan.isAtomic === true };
  try {
    await savePlan(plan, file, { ...saving, includeSecrets: false });
  } catch (error) {
    throwUnless(error, 'plan.hasSecrets');
    const isIncluded = await confirmDanger({
      message: l10n.t('Save new secrets in the plan?'),
      detail: l10n.t('Whoever gets the file can read the secrets of: {0}.', error.facts.names ?? ''),
      confirmLabel: l10n.t('Include Secrets'),
    });
    if (!isIncluded) {
      return undefined;
    }
    await savePlan(plan, file, { ...saving, includeSecrets: true });
  }
  const text = l10n.t(
    'Saved the plan as {0}. Nothing was changed. To carry it out, use etcdscope apply.',
    shortened(uri.fsPath),
  );
  return { level: 'good', text };
}
