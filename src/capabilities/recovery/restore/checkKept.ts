/** Checks whether Kubernetes keeps restored objects: its controllers delete or replace some of them within seconds. */

import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { CallOptions } from '#core/base/keyValue';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import {
  checkRestored,
  mustStayAsWritten,
  type RestorationCheck,
  type RestoredKey,
  restoredKeys,
} from '#core/restoration/checkRestored';
import type { AppliedChange } from '#core/writes/applyChanges';
import { errorSentence } from '#report/errors/errorSentences';
import type { KnownConnections } from '#report/errors/knownConnections';
import { durationText, keysText } from '#report/messageText';
import type { AtRest } from '../../encryption/shared/atRestValues';
import { valueCodec } from '../../encryption/shared/connectionCodec';
import type { ChangedCluster } from '../../keys/shared/changedCluster';
import { verdictText } from './restoreCheckTexts';

/**
 * Milliseconds after which an object counts as kept. The garbage collector needs a second or two, and some controllers
 * half a minute.
 */
export const settlingTime = 60_000;

/** The number of plugin calls that one check can make to decrypt objects. */
const maxPluginCalls = 100;

/** What a check must know of a restoration. It has no values. */
export interface RestoredObjects {
  readonly connectionId: string;
  readonly restored: readonly RestoredKey[];
  /** The number of written keys that may change or expire, and are therefore not checked. */
  readonly omitted: number;
  /** The uids that the restoration has written. */
  readonly newUids: ReadonlySet<string>;
  /** In milliseconds since 1970. */
  readonly writtenAt: number;
}

/** Returns the objects among written keys that Kubernetes can remove again; undefined if there are none. */
export async function restoredObjects(
  atRest: AtRest,
  connectionId: string,
  applied: readonly AppliedChange[],
  newUids: Iterable<string>,
  etcdPrefixes: EtcdPrefixes,
): Promise<RestoredObjects | undefined> {
  const writtenAt = Date.now();
  const restored = await restoredKeys(
    applied,
    etcdPrefixes,
    valueCodec({ atRest }, connectionId, maxPluginCalls).plaintextOf,
  );
  const omitted = applied.filter(
    ({ change, outcome }) => outcome === 'done' && change.value && !mustStayAsWritten(change, etcdPrefixes),
  ).length;
  return restored.length > 0 ? { connectionId, restored, omitted, newUids: new Set(newUids), writtenAt } : undefined;
}

/** Checks once. If the cluster fails during the check, the result has the reason. */
export async function checkKept(
  store: EtcdReader,
  atRest: AtRest,
  { connectionId, restored, newUids }: RestoredObjects,
  signal: AbortSignal | undefined,
): Promise<RestorationCheck> {
  const { plaintextOf } = valueCodec({ atRest }, connectionId, maxPluginCalls);
  return checkRestored(store, restored, { signal, newUids, plaintextOf });
}

export interface KeptVerdict {
  readonly level: 'good' | 'warning';
  readonly sentence: string;
}

export function keptVerdict(
  check: RestorationCheck,
  { restored, omitted, writtenAt }: RestoredObjects,
  connections: KnownConnections,
): KeptVerdict {
  const { kept, findings, reason } = check;
  const checked = kept.length + findings.length;
  const unchecked = l10n.t('It is unknown whether Kubernetes has kept {0}.', keysText(restored.length - checked));
  const sentences = presentItems([
    (findings.length > 0 || (checked > 0 && !reason)) && verdictText(check, durationText(Date.now() - writtenAt)),
    ...(reason ? [unchecked, errorSentence(reason, connections)] : []),
    kept.length > 0 &&
      omitted > 0 &&
      l10n.t('Not checked, because they need not stay (such as Endpoints): {0}.', keysText(omitted)),
  ]);
  const isFine = !reason && findings.every(({ cause }) => cause === 'finishedJob');
  return { level: isFine ? 'good' : 'warning', sentence: sentences.join(' ') };
}

/**
 * Waits, and checks once. Returns undefined if no Kubernetes objects were written. Never rejects for a failure of the
 * cluster, because the keys are written by then.
 * @param delay In milliseconds; 0 for no check.
 */
export async function checkAfterRestoring(
  cluster: ChangedCluster,
  { applied, uids }: { readonly applied: readonly AppliedChange[]; readonly uids: ReadonlyMap<string, string> },
  delay: number,
  { signal }: CallOptions,
): Promise<KeptVerdict | undefined> {
  const { atRest, configuration, connections, store } = cluster;
  const objects = await restoredObjects(atRest, configuration.id, applied, uids.values(), store.etcdPrefixes);
  if (!objects) {
    return undefined;
  }
  const advice = l10n.t('Check in a minute whether Kubernetes has kept what was restored.');
  // This waits even if no API server is seen: one with `--endpoint-reconciler-type=none` renews no key in
  // `masterleases`.
  const hasWaited = delay > 0 && (await sleep(delay, true, { signal }).catch(() => false));
  if (!hasWaited) {
    return { level: 'good', sentence: advice };
  }
  const verdict = keptVerdict(await checkKept(store, atRest, objects, undefined), objects, connections);
  const isEarly = verdict.level === 'good' && delay < settlingTime;
  return isEarly ? { ...verdict, sentence: `${verdict.sentence} ${advice}` } : verdict;
}
