import * as l10n from '@vscode/l10n';
import type { ChangeQuestion } from '#capabilities/clusterChange';
import { errorAbout } from '#capabilities/errorAbout';
import type { WritingOptions } from '#capabilities/keys/index';
import {
  type KeyWrites,
  keyWrites,
  type LeaseTimes,
  leaseWords,
  parseTimeToLive,
  type WritingTexts,
} from '#capabilities/keys/index';
import { emptyBytes, equalBytes } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import { keyText } from '#core/keyspace/keyText';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { DescribedChange } from '#core/values/describeChange';
import type { DesiredKey, PlannedChange } from '#core/writes/changePlan';
import { changeWords, unreadText } from '#report/changeWords';
import { andMore } from '#report/messageText';
import { showInputBox, withCancellableProgress } from '../shared/dialogs/dialogs';
import { showPreview } from '../shared/dialogs/showPreview';
import type { Services } from '../shared/services';
import { loadDescribeChange, loadMessageTypes } from '../shared/values/messageTypeSettings';
import { clusterToChange, confirmAndApply } from '../shared/writes/confirmChange';
import { findTimeProblem } from './leaseCommands';

/** The maximum number of changes that the preview lists. */
const maxListed = 5000;

/** Writes many keys to a cluster, after showing what that changes. Deletes nothing. */
export async function writeKeys(
  services: Services,
  connectionId: string,
  desired: readonly DesiredKey[],
  texts: WritingTexts,
  leases: NonNullable<WritingOptions['newLeases']>,
): Promise<void> {
  try {
    const cluster = await clusterToChange(services, connectionId);
    const typeOf = await loadMessageTypes(cluster.etcdPrefixes);
    const newLeases = { ...leases, askSeconds };
    const change = await withCancellableProgress(l10n.t('Comparing keys'), (_report, signal) =>
      keyWrites(cluster, desired, texts, { signal, typeOf, newLeases }),
    );
    await confirmAndApply(services, cluster, change, { preview: shown => preview(shown, cluster.etcdPrefixes) });
  } catch (error) {
    throw errorAbout(error, { connectionId, prefix: emptyBytes });
  }
}

async function askSeconds(): Promise<number> {
  const typed = await showInputBox({
    title: l10n.t('Time to Live of the New Leases'),
    prompt: l10n.t('The source does not say when its leases expire. Enter a time, such as 30s, 10m or 2h.'),
    validateInput: findTimeProblem,
  });
  const seconds = parseTimeToLive(typed ?? '');
  if (seconds === undefined) {
    throw new EtcdscopeError('cancelled');
  }
  return seconds;
}

async function preview(
  { question, planned }: ChangeQuestion & Pick<KeyWrites, 'planned'>,
  etcdPrefixes: EtcdPrefixes,
): Promise<string> {
  const head = [question, ...(planned?.summary ?? [])];
  const lines = planned ? await changeLines(planned.changes, planned.leases, etcdPrefixes) : [];
  await showPreview([...head, '', ...lines].join('\n'), l10n.t('Planned Changes'));
  return head.join(' ');
}

/** Returns a line for each change, without the values of Secrets. */
async function changeLines(
  changes: readonly PlannedChange[],
  leases: LeaseTimes,
  etcdPrefixes: EtcdPrefixes,
): Promise<readonly string[]> {
  const describeChange = await loadDescribeChange(etcdPrefixes);
  const lines: string[] = [];
  for (const change of changes.slice(0, maxListed)) {
    await yieldIfDue();
    const { key, before, value } = change;
    const described = describeChange({ key, ...(before && { before: before.value }), after: value }, etcdPrefixes);
    const words = [describeValueChange(change, described), leaseWords(change, leases)];
    lines.push(`${before ? '~' : '+'} ${keyText(key)}  ${words.filter(Boolean).join(' · ')}`.trimEnd());
  }
  return [...lines, ...andMore(changes.length - maxListed)];
}

function describeValueChange({ before, value }: PlannedChange, described: DescribedChange): string | undefined {
  if (before?.isValueMissing) {
    return unreadText();
  }
  const isSameValue = before && value && equalBytes(before.value, value);
  return isSameValue ? undefined : changeWords(described);
}
