/** What a person is told if etcdscope could not find out whether a cluster is protected. */

import * as l10n from '@vscode/l10n';
import type { ProtectionDoubt } from '#core/connections/connectionConfiguration';
import { shortened } from './messageText';

/** Returns the sentences that name the reason for a doubt, and the strictest mark that could apply. */
export function describeDoubt({ readOnly, production, unresolvedHost, sameId = [] }: ProtectionDoubt): string {
  if (readOnly.length + production.length === 0) {
    return describeSameId(sameId);
  }
  const consequence =
    readOnly.length > 0
      ? l10n.t("It may be the cluster that is marked as read-only in '{0}'.", shortened(readOnly.join(', ')))
      : l10n.t("It may be the cluster that is marked as production in '{0}'.", shortened(production.join(', ')));
  return `${describeUnidentified(unresolvedHost)} ${consequence}`;
}

/** @param names Marked connections that have the ID of the cluster. */
export function describeSameId(names: readonly string[]): string {
  return l10n.t(
    "This cluster has the same ID as '{0}', which is marked as read-only or production. It may be the same cluster at a different address.",
    shortened(names.join(', ')),
  );
}

/** @param names Marked connections whose cluster ID is unknown. */
export function describeUnknownId(names: readonly string[]): string {
  return l10n.t(
    "The cluster ID of '{0}' is unknown, so it was compared with this cluster by address only. Open that connection once, and its marks also apply at other addresses.",
    shortened(names.join(', ')),
  );
}

/** Returns the sentence that says why a cluster could not be compared with other connections. */
export function describeUnidentified(unresolvedHost: string | undefined): string {
  return unresolvedHost === undefined
    ? l10n.t('The cluster could not be identified, because its member list is not available.')
    : l10n.t(
        'The cluster could not be identified, because the lookup of {0} got no answer.',
        shortened(unresolvedHost),
      );
}

/** @param names Marked connections whose host names got no answer from the resolver. */
export function describeUncompared(names: readonly string[]): string {
  return l10n.t(
    "The marks of '{0}' were not applied: the lookup of its host name got no answer, so it was compared with this cluster by name only.",
    shortened(names.join(', ')),
  );
}
