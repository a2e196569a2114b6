/** Saves documents: decides what is written, if it may be written, and what happens if a different client wrote in the meantime. */

import type { AtRestValues, OpenedValue, Protection } from '../../../capabilities/encryption/atRest/atRestValues';
import { decrypted } from '../../../capabilities/encryption/atRest/connectionCodec';
import {
  type DocumentText,
  type EncodeTools,
  encodeUnrecorded,
  type MergedDocument,
  mergeDocument,
  recordEdit,
} from '../../../capabilities/values/encodeDocument';
import { equalBytes } from '../../../core/base/bytes';
import { EtcdscopeError, hasCode } from '../../../core/base/errors';
import type { KeyValue } from '../../../core/base/keyValue';
import type { KeyspaceReader, KeyWriter } from '../../../core/keyspace/keyspaceReader';
import { keyText } from '../../../core/keyspace/keyText';
import { readPast } from '../../../core/keyspace/readKey';
import { isEditError } from '../../../core/kubernetes/encode/editError';
import type { EtcdPrefixes } from '../../../core/kubernetes/registryPath';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import type { TextOrigin } from '../documentStates';
import type { EncryptionChange } from './chooseEncryption';
import { digestOfContent, type Edition, isSameState, type KeyState, stateOf } from './edition';

export interface SaveRequest extends Omit<DocumentText, 'form'> {
  /** The origin of the text of an open document; absent if an extension writes to the file system directly. */
  readonly origin?: TextOrigin;
  /** The generation of the connection that the reader and the writer belong to, see `Connection.generation`. */
  readonly generation?: number | undefined;
  readonly mayCreate: boolean;
  readonly mayReplace: boolean;
}

export interface SaveConflict extends Pick<DocumentText, 'entry'> {
  readonly target: KeyTarget;
  /** The revision that the text was loaded from, 0n for a new key; undefined if it is no longer known. */
  readonly expectedRevision: bigint | undefined;
  /** True if the cluster was restored from a backup, or replaced by a different one, since the text was loaded. */
  readonly isClusterReplaced: boolean;
  /** The current state of the key; undefined if the key does not exist. */
  readonly current: KeyValue | undefined;
  /** The lease of the key when the text was loaded; 0n if it had none or if that is unknown. */
  readonly lease: bigint;
  /** The store's revision when `current` was read. The key can be read at this revision until it is compacted. */
  readonly readAt: bigint;
  /** What the user and the other client changed; undefined if that is unknown, or if the value is not an object. */
  readonly merged: MergedDocument | undefined;
}

/**
 * Asks the user what to do: write the text as it is, or apply only the changes of the user to the current value. Returns
 * undefined if nothing is to be written.
 */
export type AskToReplace = (conflict: SaveConflict) => Promise<'overwrite' | 'merge' | undefined>;

export type SaveResult =
  /** `before` is absent for a new key. */
  | { readonly kind: 'written'; readonly keyValue: KeyValue; readonly before?: KeyValue | undefined }
  /** The store already has this value. Nothing was written. */
  | { readonly kind: 'same'; readonly keyValue: KeyValue }
  /** The user changed nothing, and the store has a newer value. Nothing was written. */
  | { readonly kind: 'outdated' };

/** Maximum number of attempts if other clients write between our read and our write. The user is asked each time. */
const maxAttempts = 5;

export interface DocumentSaverOptions {
  readonly askToReplace: AskToReplace;
  readonly toEncoding?: EncodeTools['toEncoding'];
  readonly atRest: Pick<AtRestValues, 'open' | 'seal'>;
  /** Returns the form of a document's text whose base is unknown. */
  presumeForm(
    text: DocumentText,
    stored: Uint8Array | undefined,
    etcdPrefixes: EtcdPrefixes,
  ): Promise<Pick<DocumentText, 'form' | 'layers'>>;
  /**
   * Asks the user before a write changes the encryption key of a value, or stores it as plaintext.
   * @throws EtcdscopeError `cancelled` if the user dismisses the question.
   */
  chooseEncryption(target: KeyTarget, change: EncryptionChange): Promise<'current' | 'next'>;
  /**
   * Asks the user before a configuration file is written that was valid and no longer is.
   * @param error `edit.invalid`, with the place.
   * @throws the error if the user corrects the text instead.
   */
  confirmBrokenText(target: KeyTarget, error: EtcdscopeError): Promise<void>;
  /**
   * Asks the user before a write that the API server would refuse, and before the first one that bypasses it.
   * @param values Decrypted.
   * @throws EtcdscopeError `cancelled` if they decline.
   */
  confirmWrite(
    target: KeyTarget,
    values: { readonly edited: Uint8Array; readonly stored: Uint8Array | undefined },
  ): Promise<void>;
}

export class DocumentSaver {
  constructor(private readonly options: DocumentSaverOptions) {}

  /**
   * Writes in a transaction that expects the `mod_revision` and the stored bytes that were read, so that no change is overwritten
   * unnoticed. The user edits plaintext; the value is then encrypted in the same way as the API server does it.
   * @throws EtcdscopeError `key.conflict` or `cancelled` if the user chose not to write; `key.conflict` if the key exists and may not be replaced;
   * `key.notFound` if the key does not exist and may not be created; and whatever encoding, confirming, reading and writing
   * throw.
   */
  async save(request: SaveRequest, reader: KeyspaceReader, writer: KeyWriter): Promise<SaveResult> {
    const { target, content, entry, origin, generation, mayCreate, mayReplace } = request;
    const { key } = target;
    const { atRest, askToReplace, confirmWrite, presumeForm } = this.options;
    const base = origin?.base;
    const { form, layers } = base?.facts ?? {};
    const text: DocumentText = { target, content, entry, form, layers, isFromEditor: origin !== undefined };
    let expected: KeyState | undefined = base;
    for (let attempt = 1; ; attempt++) {
      const { keyValues, revision: readAt } = await reader.range({ key });
      const [current] = keyValues;
      if (current ? !mayReplace : !mayCreate) {
        throw current ? alreadyExists(target, current) : new EtcdscopeError('key.notFound', factsOf(target));
      }
      const opened = current && (await atRest.open(target, current.value));
      if (opened && !entry && equalBytes(opened.plaintext, content)) {
        return { kind: 'same', keyValue: current };
      }
      const currentRevision = current?.modRevision ?? 0n;
      const state = stateOf(current, generation);
      const isConflict = origin !== undefined && !(expected && isSameState(expected, state));
      if (isConflict && !origin.isEdited && current && base && digestOfContent(content) === base.digest) {
        return { kind: 'outdated' };
      }
      throwIfLocked(opened);
      const presumed = origin && !base && !entry ? await presumeForm(text, opened?.plaintext, reader.etcdPrefixes) : {};
      let plaintext = await this.encode({ ...text, ...presumed, isConflict }, opened?.plaintext, reader.etcdPrefixes);
      if (opened && equalBytes(opened.plaintext, plaintext)) {
        return { kind: 'same', keyValue: current };
      }
      if (isConflict) {
        const expectedRevision = expected?.revision;
        const isClusterReplaced = expected !== undefined && isFromOtherHistory(expected, state);
        const lease = base?.facts?.keyValue?.lease ?? 0n;
        const merged =
          opened && base && !isClusterReplaced ? await this.merge(text, base, opened.plaintext, reader) : undefined;
        if (opened && merged?.value && equalBytes(opened.plaintext, merged.value)) {
          return { kind: 'same', keyValue: current };
        }
        const answer = await askToReplace({
          target,
          entry,
          expectedRevision,
          isClusterReplaced,
          current,
          lease,
          readAt,
          merged,
        });
        if (answer === undefined) {
          const facts = isClusterReplaced
            ? { reason: 'clusterReplaced' }
            : { expected: expectedRevision, actual: currentRevision, reason: 'notReplaced' };
          // Without a base, nothing shows that the key has changed.
          throw new EtcdscopeError(expected ? 'key.conflict' : 'cancelled', { ...factsOf(target), ...facts });
        }
        expected = state;
        plaintext = (answer === 'merge' && merged?.value) || plaintext;
      }
      await confirmWrite(target, { edited: plaintext, stored: opened?.plaintext });
      // The record has the time of the edit, and the questions above can stay open for minutes.
      const recorded = await recordEdit(key, opened?.plaintext, plaintext, reader.etcdPrefixes);
      const value = await this.seal(target, recorded, opened?.protection);
      try {
        const { revision } = await writer.put(key, value, {
          expectedModRevision: currentRevision,
          expectedValue: current?.value,
        });
        return { kind: 'written', keyValue: written(key, value, revision, current), before: current };
      } catch (error) {
        if (!hasCode(error, 'key.conflict') || attempt === maxAttempts) {
          throw error;
        }
      }
    }
  }

  private async encode(
    text: DocumentText,
    stored: Uint8Array | undefined,
    etcdPrefixes: EtcdPrefixes,
  ): Promise<Uint8Array> {
    const { confirmBrokenText } = this.options;
    try {
      return await encodeUnrecorded(text, stored, etcdPrefixes, this.options);
    } catch (error) {
      if (!hasCode(error, 'edit.invalid') || error.facts.reason !== 'brokenText') {
        throw error;
      }
      await confirmBrokenText(text.target, error);
      return encodeUnrecorded({ ...text, mayBeBroken: true }, stored, etcdPrefixes, this.options);
    }
  }

  /** Applies the changes of the user to the current value. Returns undefined if the value that the user edited is unknown. */
  private async merge(
    text: DocumentText,
    base: Edition,
    current: Uint8Array,
    reader: KeyspaceReader,
  ): Promise<MergedDocument | undefined> {
    const { atRest } = this.options;
    const { revision } = base;
    const past = base.value || revision === 0n ? undefined : await readPast(reader, text.target.key, { revision });
    const value = base.value ?? (past === 'compacted' ? undefined : past?.value);
    const opened = value && (await atRest.open(text.target, value));
    if (!opened || opened.protection?.kind === 'locked') {
      return undefined;
    }
    try {
      return await mergeDocument(text, { base: opened.plaintext, current }, reader.etcdPrefixes);
    } catch (error) {
      // The text is valid for the current value, but not for the one that the user edited, for example of a different version.
      if (isEditError(error)) {
        return undefined;
      }
      throw error;
    }
  }

  /**
   * Copies the stored value of a key to a different key, never the text that a document shows. An encrypted value is encrypted
   * again, because its authentication covers the key (Kubernetes' aesgcm and kms).
   * @throws EtcdscopeError as {@link save} does, and the reason why an encrypted value cannot be decrypted.
   */
  async copy(
    { from, to, mayReplace }: { readonly from: KeyTarget; readonly to: KeyTarget; readonly mayReplace: boolean },
    source: KeyspaceReader,
    destination: KeyspaceReader,
    writer: KeyWriter,
  ): Promise<void> {
    const { atRest, confirmWrite } = this.options;
    const [copied] = (await source.range({ key: from.key })).keyValues;
    if (!copied) {
      throw new EtcdscopeError('key.notFound', factsOf(from));
    }
    const [current] = (await destination.range({ key: to.key })).keyValues;
    if (current && !mayReplace) {
      throw alreadyExists(to, current);
    }
    const { plaintext, protection } = await decrypted(atRest, from, copied.value);
    const replaced = current && (await atRest.open(to, current.value));
    await confirmWrite(to, { edited: plaintext, stored: replaced?.plaintext });
    const value = await this.seal(to, plaintext, protection);
    await writer.put(to.key, value, { expectedModRevision: current?.modRevision ?? 0n, expectedValue: current?.value });
  }

  /** Returns the bytes to store, encrypted with the first key of the configuration, or with the current key if the user keeps it. */
  private async seal(target: KeyTarget, plaintext: Uint8Array, current: Protection | undefined): Promise<Uint8Array> {
    const { atRest, chooseEncryption } = this.options;
    const { value, encryption: next } = await atRest.seal(target, plaintext, { replaces: current });
    const isSameKey = current?.provider === next?.provider && current?.keyName === next?.keyName;
    if (isSameKey || (await chooseEncryption(target, { current, next })) === 'next') {
      return value;
    }
    return (await atRest.seal(target, plaintext, { replaces: current, keepsKey: true })).value;
  }
}

/** Returns true if two different states are from different histories. Within one history, a revision has a single value. */
function isFromOtherHistory(expected: KeyState, actual: KeyState): boolean {
  return expected.generation !== actual.generation || expected.revision === actual.revision;
}

/** Throws the reason why a value was not decrypted, which is more helpful than the error that it cannot be edited. */
function throwIfLocked(opened: OpenedValue | undefined): void {
  if (opened?.protection?.kind === 'locked' && opened.protection.error !== undefined) {
    throw opened.protection.error;
  }
}

function factsOf({ connectionId, key }: KeyTarget): { readonly connectionId: string; readonly key: string } {
  return { connectionId, key: keyText(key) };
}

function alreadyExists(target: KeyTarget, { modRevision }: KeyValue): EtcdscopeError {
  return new EtcdscopeError('key.conflict', { ...factsOf(target), expected: 0n, actual: modRevision });
}

function written(key: Uint8Array, value: Uint8Array, revision: bigint, before: KeyValue | undefined): KeyValue {
  return {
    key,
    value,
    modRevision: revision,
    createRevision: before?.createRevision ?? revision,
    version: (before?.version ?? 0n) + 1n,
    lease: before?.lease ?? 0n,
  };
}
