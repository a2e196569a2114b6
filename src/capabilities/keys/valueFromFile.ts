import * as l10n from '@vscode/l10n';
import type { KeyValue } from '#core/base/keyValue';
import { readKey } from '#core/keyspace/readKey';
import { withIdentities } from '#core/restoration/objectIdentities';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { CompressedWrites } from '#core/writes/compressedWrites';
import { isStatusUpdate, writeIgnoringStatus } from '#core/writes/concurrentChanges';
import { Generations } from '#core/writes/generations';
import { expectedState } from '#core/writes/writeAttempts';
import { quoted } from '#report/keyInput';
import { shortened } from '#report/messageText';
import type { ChangeQuestion, ClusterChange } from '../clusterChange';
import { questionOf, refusedChange } from '../clusterChange';
import { singleOutcome } from './applyPlan';
import { type ChangedCluster, objectReader } from './shared/changedCluster';
import { bypassLine, connectionLine, plaintextRefusal } from './shared/changeLines';
import { gateChange } from './writeGate';

/** A file whose content replaces the value of a key. */
export interface ValueFile {
  readonly path: string;
  readonly bytes: Uint8Array;
}

/** Returns the question before the content of a file replaces the value of a key. */
export function valueFileQuestion(
  { configuration, etcdPrefixes }: ChangedCluster,
  key: Uint8Array,
  { path }: ValueFile,
): ChangeQuestion {
  return questionOf(configuration, {
    question: l10n.t('Replace the value of {0} with the content of this file?', quoted(key)),
    confirmLabel: l10n.t('Replace'),
    lines: [shortened(path), connectionLine(configuration), bypassLine([{ key }], etcdPrefixes)],
    extent: { existingKeys: 1 },
  });
}

/** Returns the current state of a key; undefined if it was deleted, or if more than its status has changed. */
export async function readIfUnchanged(cluster: ChangedCluster, shown: KeyValue): Promise<KeyValue | undefined> {
  const { reader, codec } = objectReader(cluster);
  const now = await readKey(reader, shown.key);
  const isUnchanged = now && (now.modRevision === shown.modRevision || (await isStatusUpdate(codec, shown, now)));
  return isUnchanged ? now : undefined;
}

export function changedKeyText(key: Uint8Array): string {
  return l10n.t('Nothing was written: {0} was changed in the meantime.', quoted(key));
}

export function replacedValueText(key: Uint8Array): string {
  return l10n.t('Replaced the value of {0}.', quoted(key));
}

/**
 * Returns the change that writes the bytes of a file as they are, except that an object keeps its uid, that it is
 * unpacked if the cluster may not read it otherwise, and that plaintext never replaces an encrypted value.
 */
export async function binaryValueChange(
  cluster: ChangedCluster,
  shown: KeyValue,
  file: ValueFile,
): Promise<ClusterChange> {
  const { key } = shown;
  const value = await prepareValue(cluster, shown, file.bytes);
  if (!value) {
    return refusedChange(plaintextRefusal(key));
  }
  const change: ClusterChange = {
    ...valueFileQuestion(cluster, key, file),
    apply: async ({ writer }) => {
      const store = await writer(cluster);
      const current = { ...cluster, store };
      const before = await readIfUnchanged(current, shown);
      if (!before) {
        return { level: 'warning', sentence: changedKeyText(key) };
      }
      const written = await writeIgnoringStatus(objectReader(current), before, state =>
        store.put(key, value, expectedState(state)),
      );
      return singleOutcome(cluster, key, { ...written, value }, replacedValueText(key));
    },
  };
  return gateChange(cluster, { change, writes: [{ key, value, before: shown }], origin: 'edited' });
}

/** Returns the bytes to store; undefined if they must be encrypted and cannot be. */
async function prepareValue(
  cluster: ChangedCluster,
  before: KeyValue,
  bytes: Uint8Array,
): Promise<Uint8Array | undefined> {
  const { atRest, configuration, etcdPrefixes } = cluster;
  const { reader, codec } = objectReader(cluster);
  const { key, lease } = before;
  const target = { connectionId: configuration.id, key };
  const [change] = await withIdentities([{ key, value: bytes, lease, before }], etcdPrefixes, {
    codec,
    keepsUids: true,
  });
  const readable = await new CompressedWrites({ reader, codec }).adapt(
    { key, value: change?.value ?? before.value },
    before.value,
  );
  const value = await new Generations({ reader, codec }).continue({ key, value: readable }, before.value);
  const { protection } = await atRest.open(target, before.value);
  // A value that was saved to a file can be loaded again without the key that decrypts it.
  if (isEncryptedAtRest(value) || !protection) {
    return value;
  }
  const sealed = await atRest.seal(target, value, { replaces: protection, keepsKey: true });
  return sealed.encryption ? sealed.value : undefined;
}
