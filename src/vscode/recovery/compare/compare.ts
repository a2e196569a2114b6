import * as l10n from '@vscode/l10n';
import type { Answer } from '#capabilities/answer';
import { valueCodec } from '#capabilities/encryption/shared/connectionCodec';
import {
  type Comparison,
  type ComparisonButton,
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
import { restoreManyKeys } from '../restore/restoreManyKeys';

export type ComparisonAnswer = Answer<DiffInput, Differences, ComparisonButton>;

/** The number of calls of KMS plugins that a comparison can make for each side, to recognize restored objects. */
const maxPluginCalls = 100;

/** Compares two connections, with a notification that can cancel it. @throws what `runCapability` throws. */
export function runComparison(
  services: Services,
  request: ComparisonRequest,
  input: Pick<DiffInput, 'all' | 'filter' | 'limit' | 'earlier'>,
): Promise<ComparisonAnswer> {
  const codecs = {
    left: valueCodec(services, request.left.connectionId, maxPluginCalls),
    right: valueCodec(services, request.right.connectionId, maxPluginCalls),
  };
  return withWindowHost(services, l10n.t('Comparing keys'), async host => {
    const source = await connectedSource(services.connections, request.right.connectionId);
    const delimiter = delimiterOf(source.configuration);
    return runCapability(diffCapability, source, { ...input, request, codecs, delimiter }, host);
  });
}

/** Like {@link runComparison}, for a command that shows no rows. */
export async function compare(services: Services, request: ComparisonRequest): Promise<Comparison> {
  return (await runComparison(services, request, { limit: 0 })).result.comparison;
}

export function restoreDifferences(
  services: Services,
  { request, unlisted, isLimited, right }: Comparison,
  differences: readonly ListedDifference[],
): Promise<void> {
  const notes = [unlistedText(unlisted), isLimited && limitedText()];
  return restoreManyKeys(services, request, { ...request, differences, notes }, right.generation);
}
