import { isDeepStrictEqual } from 'node:util';
import * as l10n from '@vscode/l10n';
import { EtcdscopeError, isOutage } from '../../core/base/errors';
import { prefixRange } from '../../core/base/keyValue';
import type { AppliedChange, FormerKey, RestorationReport } from '../../core/changes';
import { keyText } from '../../core/keyspace/keyText';
import { loadChanges } from '../../core/lazy';
import { valueCodec } from '../../host/atRest/connectionCodec';
import { showError } from '../../host/commandRegistry';
import type { Connections } from '../../host/connections/connection';
import { liveStore } from '../../host/connections/liveStore';
import { writerOf } from '../../host/connections/writePermissions';
import { showInformationMessage, showWarningMessage } from '../../host/dialogs/dialogs';
import { withCancellableProgress } from '../../host/dialogs/progress';
import { namesOf } from '../../host/keys/namesOf';
import { keysText } from '../../host/keys/objectDetailTexts';
import { withoutOwnerText } from '../../host/keys/omittedObjects';
import { outcomeSentences } from '../../host/keys/outcomeSentences';
import { recoveryNoteOf } from '../../host/keys/recoveryNote';
import type { Services } from '../../host/services';
import { errorSentence } from '../../report/errors/errorSentences';
import type { ComparisonRequest } from './comparison';
import type { ListedDifference } from './differenceList';
import { existingLeases } from './existingLeases';
import { followRestoration, writtenText } from './restoreCheck';
import { restoreObstacleTexts } from './restoreObstacleTexts';
import { leftOutTexts, planOf, planWithout } from './restorePlan';
import { askWhatToRestore } from './restoreQuestion';

/** The maximum number of bytes to keep for Undo. The last 20 writes of the window are kept. */
const maxUndoBytes = 8 * 1024 * 1024;

export interface ComparedKeys {
  readonly differences: readonly ListedDifference[];
  /** That of the right side when it was compared. Its revisions say nothing about a different cluster at the same address. */
  readonly generation: number | undefined;
  /** The number of differences that were found, but not listed, so that they cannot be restored yet. */
  readonly unlisted: number;
  /** The uids that an interrupted restoration has written. The key of an owner cannot always be derived from its kind. */
  readonly uids?: ReadonlyMap<string, string>;
}

/**
 * Restores many keys from the left side to the right side, after one question. Keys that exist only on the right side stay, and a
 * key that was written since the comparison is left alone.
 */
export async function restoreKeys(
  services: Services,
  request: ComparisonRequest,
  { differences, generation, unlisted, uids: earlierUids = new Map() }: ComparedKeys,
): Promise<void> {
  const { connections, keyChanges, log, recentWrites } = services;
  const { connectionId } = request.right;
  // Throws before the question.
  const keys = differences.map(({ key }) => ({ key }));
  await writerOf(connections, connectionId, keys);
  const store = await liveStore(connections, connectionId);
  if (connections.find(connectionId)?.generation !== generation) {
    throw new EtcdscopeError('cluster.replaced', { connectionId });
  }
  const formerLeases = differences.flatMap(({ kind, left }) => (kind === 'deleted' && left ? [left.lease] : []));
  const all = planOf(differences, await existingLeases(connections, request, formerLeases));
  const source = {
    reader: await connections.reader(request.left.connectionId),
    codec: valueCodec(services, request.left.connectionId),
  };
  const { carryOutRestoration, findObstacles, journaled, planRestoration } = await loadChanges();
  const target = { reader: store, codec: valueCodec(services, connectionId) };
  const preparing = l10n.t('Preparing to restore {0}', keysText(all.deleted.length + all.changed.length));
  const planned = await withCancellableProgress(preparing, undefined, (_report, signal) =>
    planRestoration(source, store, [...all.deleted, ...all.changed].map(formerKeyOf), { signal }),
  );
  const restoration = { ...planned, uids: new Map([...earlierUids, ...planned.uids]) };
  const plan = planWithout(all, restoration);
  if (plan.deleted.length + plan.changed.length === 0) {
    const [, reason] = leftOutTexts(plan).find(([keys]) => keys.length > 0) ?? [];
    const sentences = [l10n.t('There is nothing to restore.'), reason, unlistedText(unlisted)];
    void showInformationMessage(sentences.filter(Boolean).join(' '));
    return;
  }
  const checking = l10n.t('Checking volumes and addresses');
  const look = () =>
    withCancellableProgress(checking, undefined, (_report, signal) =>
      findObstacles(source, target, restoration, { signal }),
    );
  let obstacles = await look();
  let isChanged = false;
  let wanted: ReadonlySet<string>;
  for (;;) {
    const { lines, conflicting } = restoreObstacleTexts(obstacles);
    const chosen = await askWhatToRestore(services, request, plan, {
      notes: [
        isChanged ? l10n.t('⚠ ASKED AGAIN, because volumes or addresses have changed in the meantime.') : undefined,
        unlistedText(unlisted),
        ...lines,
      ],
      conflicting,
    });
    if (chosen.length === 0) {
      return;
    }
    wanted = new Set(chosen.map(({ key }) => keyText(key)));
    // A volume can be deleted while the question is open.
    obstacles = await look();
    if (isDeepStrictEqual(restoreObstacleTexts(obstacles).lines, lines)) {
      break;
    }
    isChanged = true;
  }
  const title = l10n.t('Restoring {0}', keysText(wanted.size));
  const parts = restoration.parts.map(part => part.filter(({ key }) => wanted.has(keyText(key))));
  const states = parts.flat().map(({ key, expectedModRevision: modRevision }) => ({ key, modRevision }));
  const result = await withCancellableProgress(title, undefined, (report, signal) =>
    journaled(store, { connectionId, task: title, keys: states }, () =>
      carryOutRestoration(
        source,
        store,
        { ...restoration, parts, bindings: obstacles.bindings },
        {
          signal,
          onProgress: done => report({ share: done / wanted.size, step: keysText(done) }),
        },
      ),
    ),
  );
  const done = result.applied.filter(({ outcome }) => outcome === 'done');
  const revision = done.at(-1)?.revision ?? 0n;
  log.info(`Restored ${done.length} of ${wanted.size} keys on ${connectionId}, revision ${revision}`);
  const range = prefixRange(request.prefix);
  keyChanges.fire({ connectionId, ...range });
  const sentence = await reportText(result, wanted.size, connections);
  // Undo finds out whether the unknown ones were carried out.
  const written = result.applied.filter(({ outcome }) => outcome === 'done' || outcome === 'unknown');
  const bytes = written.reduce(
    (sum, { change }) => sum + (change.before?.value.length ?? 0) + (change.value?.length ?? 0),
    0,
  );
  const write = { connectionId, generation, sentence, range, revision, applied: written };
  const note = await recoveryNoteOf(written);
  if (written.length === 0 || bytes > maxUndoBytes) {
    void showInformationMessage([sentence, note].filter(Boolean).join(' '));
  } else {
    void (await recentWrites()).announce(write, note);
  }
  void followRestoration(services, write, { applied: result.applied, newUids: restoration.uids.values() });
  const withoutOwner = written.flatMap(({ change, lacksOwner }) => (lacksOwner ? [change.key] : []));
  if (withoutOwner.length > 0 && result.reason) {
    const chosen = differences.filter(({ key }) => wanted.has(keyText(key)));
    const finish = async () => {
      const rest = await restOf(services, connectionId, chosen, written);
      await restoreKeys(services, request, { differences: rest, generation, unlisted: 0, uids: restoration.uids });
    };
    offerToFinish(services, withoutOwner, finish).catch(error => showError(services, error));
  } else if (withoutOwner.length > 0) {
    void showWarningMessage(withoutOwnerText(withoutOwner, undefined));
  }
}

/** These objects exist, so a search for deleted keys no longer finds them: only this button gives them their owners. */
async function offerToFinish(services: Services, keys: readonly Uint8Array[], finish: () => Promise<void>) {
  const button = l10n.t('Finish Restoring');
  const text = withoutOwnerText(keys, l10n.t('Choose Finish Restoring as soon as the cluster accepts writes.'));
  while ((await showWarningMessage(text, button)) === button) {
    try {
      return await finish();
    } catch (error) {
      if (!isOutage(error)) {
        throw error;
      }
      void showError(services, error);
    }
  }
}

/** Returns the differences that an interrupted restoration has left: keys that were not written, and objects without their owners. */
async function restOf(
  { connections }: Services,
  connectionId: string,
  differences: readonly ListedDifference[],
  written: readonly AppliedChange[],
): Promise<readonly ListedDifference[]> {
  const { settleChanges } = await loadChanges();
  const settled = await settleChanges(await liveStore(connections, connectionId), written);
  const states = new Map(
    written.map(({ change: { key, lease }, lacksOwner }, index) => [
      keyText(key),
      { lease, lacksOwner, revision: settled[index]?.revision },
    ]),
  );
  return differences.flatMap(difference => {
    const { revision, lease = 0n, lacksOwner } = states.get(keyText(difference.key)) ?? {};
    if (revision === undefined) {
      return [difference];
    }
    const right = { createRevision: revision, modRevision: revision, version: 1n, lease };
    return lacksOwner ? [{ ...difference, kind: 'changed', right }] : [];
  });
}

function formerKeyOf({ kind, key, left, leftRevision, right }: ListedDifference): FormerKey {
  return {
    key,
    revision: leftRevision,
    expectedModRevision: BigInt(right?.modRevision ?? 0),
    // A key that exists keeps its current lease.
    ...(kind === 'deleted' && { lease: left?.lease ?? 0n }),
  };
}

async function reportText(
  { applied, compacted, reason }: RestorationReport,
  wanted: number,
  connections: Connections,
): Promise<string> {
  const conflicts = applied.filter(({ outcome }) => outcome === 'conflict').map(({ change }) => change.key);
  return [
    ...outcomeSentences(
      applied.filter(({ outcome }) => outcome !== 'conflict'),
      wanted,
      await writtenText(applied, wanted),
    ),
    ...(conflicts.length > 0
      ? [l10n.t('Not restored, because another client has written them in the meantime: {0}.', namesOf(conflicts))]
      : []),
    ...(compacted.length > 0
      ? [l10n.t('Not restored, because their last usable values are no longer available: {0}.', namesOf(compacted))]
      : []),
    ...(reason ? [errorSentence(reason, connections)] : []),
  ].join(' ');
}

/** Says how many differences a restoration or a copy cannot include, because the comparison does not list them. */
export function unlistedText(unlisted: number): string | undefined {
  return unlisted > 0
    ? l10n.t(
        'NOT INCLUDED, because there are too many differences: {0}. Compare again afterwards, or choose one directory at a time.',
        keysText(unlisted),
      )
    : undefined;
}
