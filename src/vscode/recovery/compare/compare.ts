import * as l10n from '@vscode/l10n';
import { valueCodec } from '../../../capabilities/encryption/atRest/connectionCodec';
import {
  type ComparisonRequest,
  type ListedComparison,
  type ListedDifference,
  limitedText,
  listComparison,
  type Side,
  unlistedText,
} from '../../../capabilities/recovery';
import { areDifferentClusters } from '../../../capabilities/sameCluster';
import { connectedSource } from '../../shared/connections/connectedSource';
import { withCancellableProgress } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { restoreKeys } from '../restore/restoreKeys';

export interface Compared extends ListedComparison {
  readonly request: ComparisonRequest;
  /** The generation of the right side: see `Connection.generation`. */
  readonly generation: number | undefined;
  /** True if the sides are known to be of different clusters. */
  readonly areOthers: boolean;
  /** In milliseconds since 1970. */
  readonly takenAt: number;
}

/** The number of calls of KMS plugins that a comparison can make for each side, to recognize restored objects. */
const maxPluginCalls = 100;

/** Compares two connections, with a notification that can cancel it. */
export function compare(services: Services, request: ComparisonRequest): Promise<Compared> {
  const open = async (side: Side) => ({
    source: await connectedSource(services.connections, request[side].connectionId),
    codec: valueCodec(services, request[side].connectionId, maxPluginCalls),
  });
  return withCancellableProgress(l10n.t('Comparing keys'), async (report, signal) => {
    const sides = { left: await open('left'), right: await open('right') };
    const comparison = await listComparison(sides, request, { signal, progress: share => report({ share }) });
    const areOthers = await areDifferentClusters(sides.left.source, sides.right.source);
    return { ...comparison, request, areOthers, generation: sides.right.source.generation, takenAt: Date.now() };
  });
}

export function restoreDifferences(
  services: Services,
  compared: Compared,
  differences: readonly ListedDifference[],
): Promise<void> {
  const { request, unlisted, isLimited, generation } = compared;
  const notes = [unlistedText(unlisted), isLimited && limitedText()];
  return restoreKeys(services, request, { ...request, differences, notes }, generation);
}
