import type { AtRestValues } from '#capabilities/encryption/shared/atRestValues';
import type { DocumentText, EncodeTools } from '#capabilities/values/shared/encodeDocument';
import type { MergedDocument } from '#capabilities/values/shared/mergeDocument';
import type { WriteReview } from '#capabilities/values/shared/reviewWrites';
import type { EtcdscopeError } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import { keyText } from '#core/keyspace/keyText';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { MergeObstacle } from '#core/values/mergeText';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import type { TextOrigin } from '../documentStates';
import type { BaseRevision } from './baseRevision';
import type { EncryptionChange } from './chooseEncryption';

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
  /** What the user and the other client changed; undefined if that is unknown, or if the value has no fields. */
  readonly merged?: MergedDocument | undefined;
  /** Why the lines of a text could not be merged. */
  readonly obstacle?: MergeObstacle | undefined;
  /** True if the same fields or the same value have changed again since the last question of this save. */
  readonly isRepeated?: boolean;
}

/** Asks the user whether to write: `merged.value` if there is one, otherwise the text as it is. */
export type AskToReplace = (conflict: SaveConflict) => Promise<boolean>;

export type SaveResult =
  | {
      /** `same`: the store already has this value, and nothing was written. */
      readonly kind: 'written' | 'same';
      readonly keyValue: KeyValue;
      /** What was replaced; absent for a new key. */
      readonly before?: KeyValue | undefined;
      readonly textValue?: BaseRevision['textValue'];
    }
  /** The user changed nothing, and the store has a newer value. Nothing was written. */
  | { readonly kind: 'outdated' };

/** What a save is about to write. */
export interface SavedWrite {
  readonly value: Uint8Array;
  readonly before: KeyValue | undefined;
}

export interface DocumentSaverOptions {
  readonly askToReplace: AskToReplace;
  readonly toEncoding?: EncodeTools['toEncoding'];
  readonly atRest: Pick<AtRestValues, 'open' | 'seal' | 'providerCheck'>;
  /** Returns the form of a document's text whose base is unknown. */
  presumeForm(
    text: DocumentText,
    stored: Uint8Array | undefined,
    etcdPrefixes: EtcdPrefixes,
  ): Promise<Pick<DocumentText, 'form' | 'layers' | 'isFormatted'>>;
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
   * Asks the user before a write to production, one with problems, and the first one that bypasses the API server.
   * @param accepted The objections that the user has accepted during this save. The function adds to them.
   * @throws EtcdscopeError `cancelled` if they decline.
   */
  confirmWrite(request: SaveRequest, write: SavedWrite, review: WriteReview, accepted: Set<string>): Promise<void>;
}

/** Returns the facts by which an error names a key. */
export function keyFacts({ connectionId, key }: KeyTarget): { readonly connectionId: string; readonly key: string } {
  return { connectionId, key: keyText(key) };
}
