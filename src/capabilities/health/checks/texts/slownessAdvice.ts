import * as l10n from '@vscode/l10n';
import { isProblemStatus } from '#core/health/gradeStatus';
import { nameCommand } from '#report/nameCommand';
import type { Cluster } from './checkText';

/**
 * Returns the advice for a symptom of a slow cluster, from what the same health check has measured of disks and
 * network.
 * @param unmeasured The advice if that is not enough.
 */
export function slownessAdvice({ statusOf, hasQuorum, addresses }: Cluster, unmeasured: string): string {
  const disks = [statusOf('walFsync'), statusOf('backendCommit')];
  const network = addresses.length > 1 ? statusOf('peerRoundTrip') : 'ok';
  if (!hasQuorum) {
    return l10n.t('This can follow from the missing quorum. Solve that first.');
  }
  if (disks.some(isProblemStatus)) {
    return l10n.t('This check has also found a slow disk, which can be the cause. Solve that first.');
  }
  if (isProblemStatus(network)) {
    return l10n.t(
      'This check has also found slow round trips between the members, which can be the cause. Solve that first.',
    );
  }
  return disks[0] === 'ok' && network === 'ok'
    ? l10n.t(
        'The disks and the network are fast enough. Check whether members were restarted or lack CPU. To see what clients request, use {0}.',
        nameCommand('load'),
      )
    : unmeasured;
}
