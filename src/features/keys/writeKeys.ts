import * as l10n from '@vscode/l10n';
import { emptyBytes, equalBytes } from '../../core/base/bytes';
import { EtcdscopeError } from '../../core/base/errors';
import { yieldIfDue } from '../../core/base/yieldIfDue';
import type { ChangePlan, DesiredKey, PlannedChange, ReturningChanges } from '../../core/changes';
import { keyText } from '../../core/keyspace/keyText';
import { isEncryptedAtRest } from '../../core/kubernetes/atRest/atRestNames';
import { loadChanges } from '../../core/lazy';
import { valueCodec } from '../../host/atRest/connectionCodec';
import { liveStore } from '../../host/connections/liveStore';
import { requireWritable } from '../../host/connections/writePermissions';
import { showInformationMessage, showWarningMessage } from '../../host/dialogs/dialogs';
import { withCancellableProgress } from '../../host/dialogs/progress';
import { showPreview } from '../../host/dialogs/showPreview';
import { applyAndReport, undoText } from '../../host/keys/applyAndReport';
import { confirmChange } from '../../host/keys/confirmChange';
import { connectionLine, kubernetesLine } from '../../host/keys/deletionQuestion';
import { errorAbout } from '../../host/keys/errorAbout';
import { quoted } from '../../host/keys/keyInput';
import { keysText } from '../../host/keys/objectDetailTexts';
import { emptiedText, ownerlessText, recreatedText } from '../../host/keys/omittedObjects';
import type { Services } from '../../host/services';
import { loadDescribeChange } from '../../host/values/messageTypes';
import { changeWords, unreadText } from '../../report/changeWords';
import type { ConnectionConfiguration } from '../../report/connectionConfiguration';
import { numberText } from '../../report/numberText';
import { hostNotes } from './hostNotes';
import { isLeaseGone, type LeaseTimes, leaseNotes, leaseWords, readLeaseTimes } from './leaseNotes';

/** Bytes. All values are in memory until they are written. */
export const maxWrittenBytes = 256 * 1024 * 1024;
/** The maximum number of overwritten keys that the question names. */
const maxNamed = 5;
/** The maximum number of changes that the preview lists. */
const maxListed = 5000;

export interface WritingTexts {
  /** Where the keys are from: the first line below the question. */
  readonly source: string;
  readonly question: (keys: string) => string;
  readonly confirmLabel: string;
  readonly progress: string;
  readonly done: (keys: string, all: string) => string;
  readonly nothing: (keys: string) => string;
  /** What else the user must know before. */
  readonly notes?: readonly string[];
  /** True if the keys belong to a different Kubernetes cluster. */
  readonly isFromOtherCluster?: boolean;
}

/** Writes many keys to a cluster, after showing what that changes. Deletes nothing. */
export async function writeKeys(
  services: Services,
  connectionId: string,
  desired: readonly DesiredKey[],
  texts: WritingTexts,
): Promise<void> {
  try {
    await askAndWrite(services, connectionId, desired, texts);
  } catch (error) {
    throw errorAbout(error, { connectionId, prefix: emptyBytes });
  }
}

async function askAndWrite(
  services: Services,
  connectionId: string,
  desired: readonly DesiredKey[],
  texts: WritingTexts,
): Promise<void> {
  const { connections } = services;
  const store = await liveStore(connections, connectionId);
  const { configuration, generation } = connections.find(connectionId) ?? {};
  const { hasApiServer, planChanges, returningChanges, withIdentities } = await loadChanges();
  const title = l10n.t('Comparing keys');
  const { plan, leases, notes } = await withCancellableProgress(title, undefined, async (_report, signal) => {
    const exact = await planChanges(store, desired, { signal });
    const codec = valueCodec(services, connectionId);
    const keepsUids = await hasApiServer(store, exact.changes, { signal });
    const changes = await withIdentities(exact.changes, { codec, keepsUids });
    const unchanged = exact.unchanged + exact.changes.length - changes.length;
    if (!keepsUids) {
      return { plan: { changes, unchanged }, leases: await readLeaseTimes(store, changes, signal), notes: [] };
    }
    const returning = await returningChanges(
      store,
      changes.map(change => ({ change })),
      { codec, signal },
    );
    const planned = { ...returning, changes: returning.changes.map(({ change }) => change), unchanged };
    const leaseTimes = await readLeaseTimes(store, planned.changes, signal);
    return { plan: planned, leases: leaseTimes, notes: omittedNotes(returning) };
  });
  if (plan.changes.length === 0) {
    const nothing = notes.length === 0 ? texts.nothing(keysText(plan.unchanged)) : l10n.t('Nothing was written.');
    void showInformationMessage([nothing, ...notes].join(' '));
    return;
  }
  await requireWritable(connections, connectionId, plan.changes);
  const allTexts = { ...texts, notes: [...(texts.notes ?? []), ...notes, ...(await hostNotes(plan.changes))] };
  if (!configuration || !(await isConfirmed(plan, leases, configuration, allTexts))) {
    return;
  }
  if (connections.find(connectionId)?.generation !== generation) {
    throw new EtcdscopeError('cluster.replaced', { connectionId });
  }
  await applyAndReport(services, connectionId, plan, texts);
}

function omittedNotes({ recreated, ownerless, emptied }: ReturningChanges<unknown>) {
  return [
    ...(recreated.length > 0 ? [recreatedText(recreated)] : []),
    ...(ownerless.length > 0 ? [ownerlessText(ownerless)] : []),
    ...(emptied.length > 0 ? [emptiedText(emptied)] : []),
  ];
}

async function isConfirmed(
  { changes, unchanged }: ChangePlan,
  leases: LeaseTimes,
  configuration: ConnectionConfiguration,
  { source, question: ask, confirmLabel, notes = [], isFromOtherCluster = false }: WritingTexts,
): Promise<boolean> {
  const written = changes.filter(change => !isLeaseGone(change, leases));
  const overwritten = written.filter(({ before }) => before).map(({ key }) => key);
  const created = written.length - overwritten.length;
  const encrypted = changes.filter(({ value }) => value && isEncryptedAtRest(value)).length;
  const counts = [
    created > 0 ? l10n.t('New: {0}.', keysText(created)) : undefined,
    overwritten.length > 0 ? l10n.t('Overwritten: {0}.', namesOf(overwritten)) : undefined,
    unchanged > 0 ? l10n.t('Already the same: {0}.', keysText(unchanged)) : undefined,
    encrypted > 0
      ? l10n.t('Encrypted, and unreadable for a cluster with other keys: {0}.', keysText(encrypted))
      : undefined,
    ...leaseNotes(changes, leases),
  ].filter(line => line !== undefined);
  const question = ask(keysText(changes.length));
  const detail = [
    source,
    connectionLine(configuration),
    ...(changes.some(({ key }) => kubernetesLine(key))
      ? [l10n.t('This changes the state of a Kubernetes cluster without its API server.')]
      : []),
    ...counts,
    ...notes,
    undoText(changes),
  ].join('\n');
  const show = l10n.t('Show Changes');
  let answer = await showWarningMessage(question, { modal: true, detail }, confirmLabel, show);
  if (answer === show) {
    await showPreview(
      [question, ...counts, ...notes, '', ...(await changeLines(changes, leases))].join('\n'),
      l10n.t('Planned Changes'),
    );
    answer = await showInformationMessage([question, ...counts, ...notes].join(' '), confirmLabel);
  }
  const existingKeys = overwritten.length;
  return (
    answer === confirmLabel && (await confirmChange(question, configuration, { existingKeys, isFromOtherCluster }))
  );
}

function namesOf(keys: readonly Uint8Array[]): string {
  const named = keys.slice(0, maxNamed).map(quoted).join(', ');
  return keys.length > maxNamed ? l10n.t('{0}, such as {1}', keysText(keys.length), named) : named;
}

/** Returns a line for each change, without the values of Secrets. */
async function changeLines(changes: readonly PlannedChange[], leases: LeaseTimes): Promise<readonly string[]> {
  const describeChange = await loadDescribeChange();
  const lines: string[] = [];
  for (const change of changes.slice(0, maxListed)) {
    await yieldIfDue();
    const { key, before, value } = change;
    const described = describeChange({ key, ...(before && { before: before.value }), ...(value && { after: value }) });
    const isSameValue = before && !before.isValueMissing && value && equalBytes(before.value, value);
    const words = [
      before?.isValueMissing ? unreadText() : isSameValue ? undefined : changeWords(described),
      leaseWords(change, leases),
    ];
    lines.push(`${before ? '~' : '+'} ${keyText(key)}  ${words.filter(Boolean).join(' · ')}`.trimEnd());
  }
  return changes.length > maxListed
    ? [...lines, l10n.t('and {0} more', numberText(changes.length - maxListed))]
    : lines;
}
