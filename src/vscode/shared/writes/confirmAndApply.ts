/** Asks about a change of keys in a dialog or on the page Review Changes, and carries it out. */

import * as l10n from '@vscode/l10n';
import { type ChangeControl, type ChangeOutcome, type ClusterChange, findOverride } from '#capabilities/clusterChange';
import type { ChangedCluster } from '#capabilities/keys/shared/changedCluster';
import { presentItems } from '#core/base/collections';
import { shortened } from '#report/messageText';
import { requireWritable } from '../connections/writePermissions';
import { showInformationMessage, showWarningMessage, withCancellableProgress } from '../dialogs/dialogs';
import { type PlanReviewOptions, planReview } from '../review/planReview';
import { ReviewPage } from '../review/reviewPage';
import type { WriterOptions } from '../review/reviewWriter';
import type { Services } from '../services';
import { askInDialog, askToApply, type ChangeOptions, type Reported, reportOutcome, withTask } from './confirmChange';
import { listDialogLines } from './questionLines';

export interface ConfirmOptions<Outcome extends ChangeOutcome>
  extends ChangeOptions,
    Pick<PlanReviewOptions<Outcome>, 'planAgain'>,
    Pick<WriterOptions<Outcome>, 'canApply'> {
  /** True to ask in a dialog, although the keys could be chosen. The dialog then offers the page. */
  readonly isSimple?: boolean;
}

/**
 * Plans a change with a notification that can cancel it, and continues as {@link confirmAndApply}.
 * @param title That of the notification.
 */
export async function planAndApply<Outcome extends ChangeOutcome>(
  services: Services,
  cluster: ChangedCluster,
  {
    title,
    plan,
  }: { readonly title: string; readonly plan: (control: ChangeControl) => Promise<ClusterChange<Outcome>> },
  options: ConfirmOptions<Outcome> = {},
): Promise<Reported<Outcome> | undefined> {
  const change = await withCancellableProgress(title, (report, signal) =>
    plan({ signal, progress: share => report({ share }) }),
  );
  return confirmAndApply(services, cluster, change, { ...options, planAgain: plan });
}

/**
 * Asks, carries out a change, and says what was done, with a button that undoes it. Returns undefined if there is
 * nothing to do, or if the user declines.
 * @throws EtcdscopeError `auth.permissionDenied` before the question, and whatever `apply` throws after a dialog.
 */
export async function confirmAndApply<Outcome extends ChangeOutcome>(
  services: Services,
  cluster: ChangedCluster,
  change: ClusterChange<Outcome>,
  options: ConfirmOptions<Outcome> = {},
): Promise<Reported<Outcome> | undefined> {
  const { apply, task, choices } = change;
  const override = findOverride(change);
  const askOverride = async () =>
    override && confirmAndApply(services, cluster, await override.plan(), { ...options, planAgain: undefined });
  if (choices && !options.isSimple && (apply || choices.optional?.length)) {
    return reviewAndApply(services, cluster, change, options);
  }
  if (!apply) {
    if (override) {
      return (await showWarningMessage(change.question, { modal: true }, override.label)) ? askOverride() : undefined;
    }
    void showInformationMessage(change.question);
    return undefined;
  }
  await requireWritable(services.connections, cluster.configuration.id, change.keys ?? []);
  const review = l10n.t('Review Changes…');
  const hasMore = change.plan && (choices !== undefined || listDialogLines(change, options.intro ?? []).isCut);
  const answer = await askInDialog(change, options, presentItems([override?.label, hasMore && review]));
  if (answer === review) {
    return reviewAndApply(services, cluster, change, options);
  }
  if (answer !== change.confirmLabel) {
    return answer === undefined ? undefined : askOverride();
  }
  const start = await askToApply(services, change, { isReviewed: true });
  const outcome = start && (await withTask(task, start));
  if (outcome?.changedQuestion) {
    return confirmAndApply(services, cluster, outcome.changedQuestion as ClusterChange<Outcome>, options);
  }
  return outcome && { ...outcome, write: await reportOutcome(services, cluster, { task, outcome }, options) };
}

/** Resolves with the first outcome, or when the page is closed. The page stays open for Undo. */
export async function reviewAndApply<Outcome extends ChangeOutcome>(
  services: Services,
  cluster: ChangedCluster,
  change: ClusterChange<Outcome>,
  options: ConfirmOptions<Outcome>,
): Promise<Reported<Outcome> | undefined> {
  const { id: connectionId, name } = cluster.configuration;
  const { planAgain } = options;
  const review = await withCancellableProgress(l10n.t('Listing the changes'), (_report, signal) =>
    planReview(cluster, change, { planAgain, signal }),
  );
  const heading = l10n.t('Review Changes');
  const title = `${heading}: ${shortened(name)}`;
  return new Promise(resolve => {
    const page = new ReviewPage(services, review, {
      ...options,
      name: 'review',
      connectionId,
      title,
      heading,
      onApplied: resolve,
    });
    void page.whenClosed().then(() => resolve(undefined));
  });
}
