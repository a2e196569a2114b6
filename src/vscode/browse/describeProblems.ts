import * as l10n from '@vscode/l10n';
import { durationText, numberText } from '#report/messageText';
import type { Problems } from './treeNode';

/** Milliseconds after which a count says how old it is. Before that, its age would change with every round. */
const maxSilentAge = 120_000;

/** Returns "2 unhealthy", "12 in plaintext" and their age, as far as they apply. */
export function problemTexts({ unhealthy, plaintext, readAt }: Problems): string[] {
  const texts: string[] = [];
  if (unhealthy > 0) {
    texts.push(l10n.t('{0} unhealthy', numberText(unhealthy)));
  }
  if (plaintext > 0) {
    texts.push(l10n.t('{0} in plaintext', numberText(plaintext)));
  }
  if (readAt !== undefined) {
    const age = Date.now() - readAt;
    texts.push(age < maxSilentAge ? l10n.t('when last read') : l10n.t('read {0} ago', durationText(age, 'narrow')));
  }
  return texts;
}

/**
 * Returns the problems that a row names beside its label. An expanded row has only its decoration, because it is not
 * drawn again.
 */
export function describeProblems(
  { problems }: { readonly problems?: Problems | undefined },
  isExpanded = false,
): string[] {
  return problems && !isExpanded ? problemTexts(problems) : [];
}
