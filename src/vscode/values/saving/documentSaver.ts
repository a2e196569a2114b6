/**
 * Saves documents: decides what is written, if it may be written, and what happens if a different client wrote in the
 * meantime.
 */

import type { Protection } from '#capabilities/encryption/shared/atRestValues';
import { valueCodec } from '#capabilities/encryption/shared/connectionCodec';
import { recordEdit } from '#capabilities/values/shared/encodeDocument';
import { reviewWrites } from '#capabilities/values/shared/reviewWrites';
import { equalBytes } from '#core/base/bytes';
import { getOrCreate } from '#core/base/collections';
import { EtcdscopeError, throwUnless } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import type { KeyspaceReader, KeyWriter } from '#core/keyspace/keyspaceReader';
import { Generations } from '#core/writes/generations';
import { expectedState, maxWriteAttempts, pauseAfterConflict } from '#core/writes/writeAttempts';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { PendingEdit } from './pendingEdit';
import { type DocumentSaverOptions, keyFacts, type SaveRequest, type SaveResult } from './saveRequest';

/** What the user has answered during one save. A later attempt does not ask again. */
interface Answers {
  /** Undefined if the caller reviews the value. */
  readonly objections: Set<string> | undefined;
  /** By the providers and the names of both keys. */
  readonly encryption: Map<string, Promise<'current' | 'next'>>;
}

export class DocumentSaver {
  constructor(private readonly options: DocumentSaverOptions) {}

  /**
   * Writes in a transaction that expects the `mod_revision` and the stored bytes that were read, so that no change is
   * overwritten unnoticed. As with `kubectl edit`, the edit of an object or of JSON is merged with what others have
   * changed in other fields, and that of a text with what they have changed in other lines. The user edits plaintext;
   * the value is then encrypted in the same way as the API server does it.
   * @throws EtcdscopeError `key.conflict` or `cancelled` if the user chose not to write; `key.conflict` if the key
   * exists and may not be replaced, or changes during every attempt; `key.notFound` if the key does not exist and may
   * not be created; and whatever encoding, confirming, reading and writing throw.
   */
  async save(request: SaveRequest, reader: KeyspaceReader, writer: Pick<KeyWriter, 'put'>): Promise<SaveResult> {
    const edit = new PendingEdit(request, reader, this.options);
    const answers: Answers = { objections: new Set(), encryption: new Map() };
    for (let attempt = 1; attempt <= maxWriteAttempts; attempt++) {
      const result = await this.plan(request, { edit, answers }, reader);
      if (result.kind !== 'written') {
        return result;
      }
      const { keyValue, before } = result;
      const put = await writer
        .put(keyValue.key, keyValue.value, expectedState(before))
        .catch(error => void throwUnless(error, 'key.conflict'));
      if (put) {
        return { ...result, keyValue: written(keyValue.key, keyValue.value, put.revision, before) };
      }
      await pauseAfterConflict(attempt);
    }
    throw new EtcdscopeError('key.conflict', { ...keyFacts(request.target), reason: 'busy' });
  }

  /**
   * Returns what {@link save} would write now, without its revision. The caller reviews the value.
   * @throws as `save` does.
   */
  prepare(request: SaveRequest, reader: KeyspaceReader): Promise<SaveResult> {
    const answers = { objections: undefined, encryption: new Map() };
    return this.plan(request, { edit: new PendingEdit(request, reader, this.options), answers }, reader);
  }

  /** Reads, merges and validates once. A result of the kind `written` has yet to be written. */
  private async plan(
    request: SaveRequest,
    { edit, answers }: { readonly edit: PendingEdit; readonly answers: Answers },
    reader: KeyspaceReader,
  ): Promise<SaveResult> {
    const { target, mayCreate, mayReplace } = request;
    const { key } = target;
    const { atRest, confirmWrite } = this.options;
    const { keyValues, revision: readAt } = await reader.range({ key });
    const [current] = keyValues;
    if (current ? !mayReplace : !mayCreate) {
      throw current ? alreadyExists(target, current) : new EtcdscopeError('key.notFound', keyFacts(target));
    }
    const opened = current && (await atRest.open(target, current.value));
    const resolved = await edit.applyTo({ current, opened, readAt });
    if (resolved === 'outdated') {
      return { kind: 'outdated' };
    }
    const { plaintext, unmerged } = resolved;
    const replaces = opened?.protection;
    const textValue =
      unmerged && replaces ? (await atRest.seal(target, unmerged, { replaces, keepsKey: true })).value : unmerged;
    const { connectionId } = target;
    const { etcdPrefixes } = reader;
    const generations = new Generations({ reader, codec: valueCodec({ atRest }, connectionId) });
    const withGeneration = async (value: Uint8Array) =>
      opened ? generations.continue({ key, value }, opened.plaintext) : value;
    if (opened && equalBytes(opened.plaintext, await withGeneration(plaintext))) {
      return { kind: 'same', keyValue: current, textValue };
    }
    if (answers.objections) {
      // Which key encrypts the value is a later question. An encrypted value can always keep the key that it has.
      const sealed = await atRest.seal(target, plaintext, replaces && { replaces, keepsKey: true });
      const write = { key, value: sealed.value, before: current };
      const review = await reviewWrites({ reader, atRest, connectionId, etcdPrefixes }, [write], { origin: 'edited' });
      await confirmWrite(request, write, review, answers.objections);
    }
    // The record has the time of the edit, and the questions above can stay open for minutes.
    const recorded = await recordEdit(key, opened?.plaintext, plaintext, etcdPrefixes);
    const value = await this.seal(target, await withGeneration(recorded), replaces, answers);
    return { kind: 'written', keyValue: written(key, value, 0n, current), before: current, textValue };
  }

  /**
   * Returns the bytes to store, encrypted with the first key of the configuration, or with the current key if the user
   * keeps it.
   */
  private async seal(
    target: KeyTarget,
    plaintext: Uint8Array,
    current: Protection | undefined,
    answers: Answers,
  ): Promise<Uint8Array> {
    const { atRest, chooseEncryption } = this.options;
    const { value, encryption: next } = await atRest.seal(target, plaintext, { replaces: current });
    const isSameKey = current?.provider === next?.provider && current?.keyName === next?.keyName;
    const change = JSON.stringify([current, next].map(each => [each?.provider, each?.keyName]));
    const choose = () => getOrCreate(answers.encryption, change, () => chooseEncryption(target, { current, next }));
    if (isSameKey || (await choose()) === 'next') {
      return value;
    }
    return (await atRest.seal(target, plaintext, { replaces: current, keepsKey: true })).value;
  }
}

function alreadyExists(target: KeyTarget, { modRevision }: KeyValue): EtcdscopeError {
  return new EtcdscopeError('key.conflict', { ...keyFacts(target), expected: 0n, actual: modRevision });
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
