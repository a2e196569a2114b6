/** Takes back one write of a key, and keeps what other writes have changed since. */

import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import { formatLeaseId, type KeyValue } from '#core/base/keyValue';
import { writeIgnoringStatus } from '#core/writes/concurrentChanges';
import { expectedState } from '#core/writes/writeAttempts';
import { quoted } from '#report/keyInput';
import { firstNames, nameText, numberText } from '#report/messageText';
import { type ClusterChange, noChange, questionOf, refusedChange } from '../../clusterChange';
import { describeWrite } from '../../describeWrite';
import { valueCodec } from '../../encryption/shared/connectionCodec';
import { decrypting } from '../../encryption/shared/decrypting';
import { singleOutcome } from '../applyPlan';
import { singlePlan } from '../plans/keyPlan';
import { gateChange } from '../writeGate';
import { type ChangedCluster, objectReader, undoLine } from './changedCluster';
import { bypassLine, connectionLine, fieldLines } from './changeLines';
import { type RevertedValue, revertValue } from './revertValue';

/** A write that has replaced one value of a key with a different one. The values are as they were stored. */
export interface PastWrite {
  readonly key: Uint8Array;
  readonly revision: bigint;
  readonly before: Uint8Array;
  readonly after: Uint8Array;
  /** The leases of the key before and after the write; 0n for none. */
  readonly leases?: readonly [before: bigint, after: bigint];
}

const maxNamedConflicts = 5;

/**
 * Returns the change that takes back a write. If the fields of the write have been changed again, its question says so
 * first. Its `apply` throws `key.conflict` if more than a status has changed since `current`.
 * @param current The state of the key now; undefined if it does not exist.
 * @throws EtcdscopeError what reading, decrypting and encrypting throw.
 */
export async function revertWrite(
  cluster: ChangedCluster,
  write: PastWrite,
  current: KeyValue | undefined,
): Promise<ClusterChange> {
  const { configuration, etcdPrefixes } = cluster;
  const { key } = write;
  if (!current || current.createRevision > write.revision) {
    const reason = current
      ? l10n.t('Nothing was written: {0} was deleted and created again since this change.', quoted(key))
      : l10n.t('Nothing was written: {0} was deleted since this change.', quoted(key));
    return refusedChange(reason, l10n.t('To bring back an earlier value, choose Restore This Version.'));
  }
  const codec = valueCodec(cluster, configuration.id);
  const reverted = await revertValue(cluster, codec, write, current);
  const { lease, leaseLine } = await revertLease(cluster, write, current);
  if (equalBytes(reverted.value, current.value) && lease === undefined) {
    const sentence = l10n.t('Nothing of this change is left to revert in {0}. Nothing was written.', quoted(key));
    return noChange(presentItems([sentence, leaseLine]).join(' '));
  }
  const context = { decrypt: decrypting(cluster, configuration.id, undefined) };
  const described = await describeWrite(key, current.value, reverted.value, etcdPrefixes, context, {
    showsValue: true,
  });
  const warning = describeConflict(reverted);
  const revision = numberText(write.revision);
  const title = l10n.t('Reverting the write of revision {0} changes:', revision);
  const change: ClusterChange = {
    effects: [{ action: 'overwrite', key }],
    plan: singlePlan(cluster, { key, before: current, value: reverted.value, lease: lease ?? current.lease }),
    ...questionOf(configuration, {
      question: warning
        ? l10n.t('Revert the change to {0}, and overwrite later changes?', quoted(key))
        : l10n.t('Revert the change to {0}?', quoted(key)),
      confirmLabel: warning ? l10n.t('Revert and Overwrite') : l10n.t('Revert Change'),
      lines: [
        warning,
        ...(described.change.what === 'same' ? [] : fieldLines(described, title)),
        leaseLine,
        !warning && current.modRevision > write.revision && l10n.t('All later changes stay.'),
        connectionLine(configuration),
        bypassLine([write], etcdPrefixes),
        undoLine(cluster, 'memory'),
      ],
      extent: { existingKeys: 1 },
    }),
    apply: async ({ writer }) => {
      const store = await writer(cluster);
      const written = await writeIgnoringStatus(objectReader(cluster, store), current, async state => {
        // The new status must stay too.
        const { value, conflicts } =
          state === current ? reverted : await revertValue({ ...cluster, store }, codec, write, state);
        if (conflicts.length > reverted.conflicts.length) {
          throw new EtcdscopeError('key.conflict');
        }
        return { ...(await store.put(key, value, { ...expectedState(state), lease })), value };
      });
      return singleOutcome(
        cluster,
        key,
        written,
        l10n.t('Reverted the change of revision {0} to {1}.', revision, quoted(key)),
      );
    },
  };
  return gateChange(cluster, { change, writes: [{ key, value: reverted.value, before: current }], origin: 'former' });
}

/** Returns the lease that the key gets back, if the write has changed it and no later write has. 0n is none. */
async function revertLease(
  { store }: ChangedCluster,
  { leases: [before, after] = [0n, 0n] }: PastWrite,
  current: KeyValue,
): Promise<{ readonly lease?: bigint; readonly leaseLine?: string }> {
  if (before === after || current.lease !== after) {
    return {};
  }
  if (before === 0n) {
    return { lease: 0n, leaseLine: l10n.t('The key loses the lease that this write gave it, and no longer expires.') };
  }
  const id = formatLeaseId(before);
  return (await store.leases.read(before))
    ? { lease: before, leaseLine: l10n.t('⚠ The key gets its lease {0} back, and is DELETED when that expires.', id) }
    : { leaseLine: l10n.t('The key cannot get its lease {0} back, because that has ended.', id) };
}

function describeConflict({ conflicts, discardsAll }: RevertedValue): string | undefined {
  if (discardsAll) {
    return l10n.t(
      '⚠ The value has been changed since, and the changes cannot be separated. ALL later changes are lost.',
    );
  }
  const fields = firstNames(conflicts, maxNamedConflicts, nameText);
  return conflicts.length > 0 ? l10n.t('⚠ The revert overwrites later changes to: {0}.', fields) : undefined;
}
