/** Plans what makes the right side of a comparison as the left one is, in the ticked rows. */

import * as l10n from '@vscode/l10n';
import { refusedChange } from '#capabilities/clusterChange';
import { deleteLabel } from '#capabilities/keys/shared/changeLines';
import { adoptPrefixes } from '#capabilities/keys/shared/changeSource';
import { plannedDeletion } from '#capabilities/keys/shared/deletionChanges';
import { chosenChanges, keysLabel } from '#capabilities/keys/shared/planChoices';
import { copiedStates } from '#capabilities/keys/shared/plans';
import { type Comparison, type ComparisonRequest, mappingFrom, partOfRestoration } from '#capabilities/recovery/index';
import type { CallOptions } from '#core/base/keyValue';
import { namesOf, quoted } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { connectedCluster, connectedSource } from '../../shared/connections/connectedSource';
import { type ChosenChange, partOfRows, type ReviewRow } from '../../shared/review/review';
import type { Services } from '../../shared/services';
import { loadMessageTypes } from '../../shared/values/messageTypeSettings';
import { askSeconds } from '../../shared/writes/askSeconds';
import { requireGeneration } from '../../shared/writes/confirmChange';
import { refuseSample } from '../../shared/writes/refuseSample';
import { followManyRestored } from '../restore/restoreManyKeys';
import { comparedKeys } from './compare';
import type { DifferenceRows } from './differenceRows';

/** Returns the text of the button that writes some rows. */
export function nameWriting({ arePlaces, request, right }: Comparison, ticked: readonly ReviewRow[]): string {
  const deleted = ticked.filter(({ action }) => action === 'delete').length;
  const written = keysLabel(ticked.length - deleted);
  const place = hasOneCluster(request) ? quoted(request.prefix) : shortened(right.source.name);
  if (deleted === 0) {
    return arePlaces ? l10n.t('Copy {0} to {1}', written, place) : l10n.t('Restore {0}', written);
  }
  if (deleted === ticked.length) {
    return deleteLabel(deleted);
  }
  return arePlaces
    ? l10n.t('Copy {0} to {1} and Delete {2}', written, place, keysLabel(deleted))
    : l10n.t('Restore {0} and Delete {1}', written, keysLabel(deleted));
}

function hasOneCluster({ left, right }: ComparisonRequest): boolean {
  return left.connectionId === right.connectionId;
}

/** @throws EtcdscopeError whatever reading throws, `cluster.replaced` and `store.readOnly`. */
export async function planWriting(
  services: Services,
  comparison: Comparison,
  list: DifferenceRows,
  ticked: readonly ReviewRow[],
  options: CallOptions,
): Promise<ChosenChange> {
  const { connections, atRest } = services;
  const { request, right, arePlaces } = comparison;
  const { connectionId } = request.right;
  refuseSample(connections.find(request.left.connectionId));
  // Ticking a row must not ask whether changes are allowed. The button does.
  await connections.requireChangeable(connectionId, { isAskedLater: true });
  requireGeneration(connections, connectionId, right.generation);
  const cluster = { ...(await connectedCluster(connections, connectionId)), atRest, connections, isFollowed: true };
  const source = await connectedSource(connections, request.left.connectionId);
  const deleted = ticked.filter(({ action }) => action === 'delete');
  if (!arePlaces && deleted.length === 0) {
    await adoptPrefixes(cluster, source);
    const compared = comparedKeys(comparison, list.differencesOf(ticked));
    const change = await partOfRestoration(cluster, source, { compared, part: partOfRows(ticked) }, options);
    return { cluster, change, followUp: outcome => followManyRestored(services, request, right.generation, outcome) };
  }
  if (!arePlaces && deleted.length < ticked.length) {
    return {
      cluster,
      change: refusedChange(l10n.t('Restore keys and delete keys in two steps: untick one of both kinds.')),
    };
  }
  await list.load(ticked, options);
  const missing = ticked.filter(({ change }) => !change).map(({ key }) => key);
  if (missing.length > 0) {
    const reason = l10n.t(
      'These values are no longer available, or too large together: {0}. Refresh, or tick fewer rows.',
      namesOf(missing),
    );
    return { cluster, change: refusedChange(reason) };
  }
  const chosen = chosenChanges(
    ticked.flatMap(({ change }) => change ?? []),
    partOfRows(ticked),
  );
  if (deleted.length === ticked.length) {
    return { cluster, change: await plannedDeletion(cluster, { changes: chosen, unchanged: 0 }) };
  }
  const copied = {
    source,
    reader: source.reader,
    mapping: mappingFrom('left', request),
    states: list.originalsOf(ticked),
    chosen,
  };
  const typeOf = await loadMessageTypes(cluster.etcdPrefixes);
  return {
    cluster,
    change: await copiedStates(cluster, copied, { ...options, typeOf, askSeconds, overwriteSecrets: true }),
  };
}
