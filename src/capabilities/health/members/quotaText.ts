import * as l10n from '@vscode/l10n';
import type { MemberFacts } from '#core/health/healthFacts';
import { memberSpaceOf } from '#core/health/memberSpace';
import { bytesText, textLanguage } from '#report/messageText';
import { shareText } from '#report/quantityText';

/** Returns a text such as `37% of 8 GiB`. It says so if the quota is only assumed to be etcd's default. */
export function quotaText(used: number, member: Pick<MemberFacts, 'status' | 'metrics'>): string {
  const { quota = 0, quotaSource } = memberSpaceOf(member);
  const words = { share: shareText(used, textLanguage), quota: bytesText(quota) };
  return quotaSource === 'assumed'
    ? l10n.t('{share} of the default {quota}', words)
    : l10n.t('{share} of {quota}', words);
}
