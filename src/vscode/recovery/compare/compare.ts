import * as l10n from '@vscode/l10n';
import type { Answer } from '#capabilities/answer';
import { valueCodec } from '#capabilities/encryption/shared/connectionCodec';
import {
  type ComparedKeys,
  type Comparison,
  type ComparisonRequest,
  type Differences,
  type DiffInput,
  diffCapability,
  type ListedDifference,
  limitedText,
  unlistedText,
} from '#capabilities/recovery/index';
import { runCapability } from '#capabilities/runCapability';
import { connectedSource } from '../../shared/connections/connectedSource';
import { withWindowHost } from '../../shared/runInWindow';
import type { Services } from '../../shared/services';
import { delimiterOf } from '../../shared/settings';
import { findWorkspaceProject } from '../../shared/workspace/workspaceProject';

export type ComparisonAnswer = Answer<DiffInput, Differences>;

/** The number of calls of KMS plugins that a comparison can make for each side, to recognize restored objects. */
const maxPluginCalls = 100;

/**
 * Compares two connections, with a notification that can cancel it.
 * @param all True to include Events and Leases.
 * @throws what `runCapability` throws.
 */
export function runComparison(
  services: Services,
  request: ComparisonRequest,
  all?: boolean,
): Promise<ComparisonAnswer> {
  const codecs = {
    left: valueCodec(services, request.left.connectionId, maxPluginCalls),
    right: valueCodec(services, request.right.connectionId, maxPluginCalls),
  };
  return withWindowHost(services, l10n.t('Comparing keys'), async host => {
    const source = await connectedSource(services.connections, request.right.connectionId);
    const delimiter = delimiterOf(source.configuration);
    const project = await findWorkspaceProject(request.prefix);
    return runCapability(diffCapability, source, { all, limit: 0, request, codecs, delimiter, project }, host);
  });
}

/** Returns some differences for a restoration, with what the comparison could not include. */
export function comparedKeys(
  { request, unlisted, isLimited }: Comparison,
  differences: readonly ListedDifference[],
): ComparedKeys {
  return { ...request, differences, notes: [unlistedText(unlisted), isLimited && limitedText()] };
}
