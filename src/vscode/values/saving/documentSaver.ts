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
  readonly objections: Set<string>;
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
      const result = await this.attempt(request, { edit, answers }, reader, writer);
      if (result) {
        return result;
      }
      await pauseAfterConflict(attempt);
    }
    throw new EtcdscopeError('key.conflict', { ...keyFacts(request.target), reason: 'busy' });
  }

  /** Reads, merges, validates and writes once. Returns undefined if a different client wrote in between. */
  private async attempt(
    { target, mayCreate, mayReplace }: SaveRequest,
    { edit, answers }: { readonly edit: PendingEdit; readonly answers: Answers },
    reader: KeyspaceReader,
    writer: Pick<KeyWriter, 'put'>,
  ): Promise<SaveResult | undefined> {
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
    // Which key encrypts the value is a later question. An encrypted value can always keep the key that it has.
    const sealed = await atRest.seal(target, plaintext, replaces && { replaces, keepsKey: true });
    const write = { key, value: sealed.value, before: current };
    const review = await reviewWrites({ reader, atRest, connectionId, etcdPrefixes }, [write], { origin: 'edited' });
    await confirmWrite(target, review, answers.objections);
    // The record has the time of the edit, and the questions above can stay open for minutes.
    const recorded = await recordEdit(key, opened?.plaintext, plaintext, etcdPrefixes);
    const value = await this.seal(target, await withGeneration(recorded), replaces, answers);
    const put = await writer
      .put(key, value, expectedState(current))
      .catch(error => void throwUnless(error, 'key.conflict'));
    return put && { kind: 'written', keyValue: written(key, value, put.revision, current), before: current, textValue };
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
