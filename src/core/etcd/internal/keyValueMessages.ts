/** The messages of the KV service. Field numbers: etcd-io/etcd, api/etcdserverpb/rpc.proto and api/mvccpb/kv.proto. */

import { emptyBytes } from '../../base/bytes';
import { EtcdscopeError } from '../../base/errors';
import type { KeyRange } from '../../base/keyRange';
import type { KeyValue, RangeRequest, RangeResult } from '../../base/keyValue';
import { decodeHeader, emptyHeader, headerField, type ResponseHeader } from './header';
import {
  type BinaryReader,
  type BinaryWriter,
  checkFieldCount,
  decoderOf,
  defaultMaxResponseBytes,
  encoded,
  field,
  listField,
  type Method,
  readBytesToKeep,
  readCount,
  readFieldsAndItems,
  readInt64,
  skipField,
  WireType,
  writeBytes,
  writeFlag,
  writeInt64,
  writeMessage,
  writeNumber,
} from './wire';

/** A range request with the fields that only this folder uses. */
export interface WireRangeRequest extends RangeRequest {
  /** Any member responds from its own data, without consulting the other members. */
  readonly isSerializable?: boolean;
}

export interface WireRangeResponse extends Pick<RangeResult, 'memory'> {
  readonly header: ResponseHeader;
  readonly keyValues: readonly KeyValue[];
  readonly more: boolean;
  readonly count: number;
}

export interface PutRequest {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly lease?: bigint;
  /** Keeps the current lease of the key, which must exist. */
  readonly keepsLease?: boolean;
}

export interface DeleteRangeResponse {
  readonly header: ResponseHeader;
  readonly deleted: number;
}

/**
 * A condition on a key or, with `rangeEnd`, on every key of a range (since etcd 3.3). A key that does not exist has
 * revision 0 and no value, not even an empty one.
 */
export type Comparison = {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  readonly relation: 'equal' | 'greater' | 'less';
} & (
  | { readonly target: 'createRevision' | 'modRevision'; readonly revision: bigint }
  | { readonly target: 'value'; readonly value: Uint8Array }
);

export type Operation =
  | { readonly range: WireRangeRequest }
  | { readonly put: PutRequest }
  | { readonly deleteRange: KeyRange };

export interface TransactionRequest {
  readonly comparisons?: readonly Comparison[];
  /** Executed if all comparisons are true. */
  readonly success: readonly Operation[];
  readonly failure?: readonly Operation[];
}

export interface OperationResult {
  readonly range?: WireRangeResponse;
  readonly deleted?: number;
}

export interface TransactionResponse {
  readonly header: ResponseHeader;
  readonly succeeded: boolean;
  /** In the order of the operations that were executed. */
  readonly results: readonly OperationResult[];
}

/** @throws {EtcdscopeError} `call.failed` if the response to a transaction has no range at this index. */
export function rangeOf(response: TransactionResponse, index: number): WireRangeResponse {
  const range = response.results[index]?.range;
  if (!range) {
    throw new EtcdscopeError('call.failed', { reason: 'malformedAnswer' });
  }
  return range;
}

/** Returns the keys in the response of any method; none unless it is that of a range or a transaction. */
export function keyValuesIn(response: unknown): readonly KeyValue[] {
  const { keyValues, results = [] } = response as Partial<WireRangeResponse & TransactionResponse>;
  return keyValues ?? results.flatMap(({ range }) => range?.keyValues ?? []);
}

/** Converts a range response, with the revision of the whole response. */
export function rangeResult({ keyValues, count, more, memory }: WireRangeResponse, revision: bigint): RangeResult {
  return { keyValues, count, more, revision, ...(memory && { memory }) };
}

/**
 * The values of Compare.CompareResult and Compare.CompareTarget, and the field of the compared value in
 * Compare.target_union.
 */
const relations = { equal: 0, greater: 1, less: 2 } as const;
const targets = {
  createRevision: { target: 1, fieldNumber: 5 },
  modRevision: { target: 2, fieldNumber: 6 },
  value: { target: 3, fieldNumber: 7 },
} as const;

/**
 * The maximum number of keys in the response to a range without a limit: decoding them blocks the process for about 0.1
 * s.
 */
const maxKeysWithoutLimit = 100_000;

export const rangeMethod: Method<WireRangeRequest, WireRangeResponse> = {
  path: '/etcdserverpb.KV/Range',
  isWrite: false,
  agreedKey: ({ key, isSerializable }) => (isSerializable ? undefined : key),
  maxResponseBytes: maxRangeBytes,
  encode: encodeRange,
  decode: (bytes, request) => decodeRangeResponse(bytes, request),
};

/** Like {@link rangeMethod}, but the values are views of the response buffer. */
export const sharingRangeMethod: typeof rangeMethod = {
  ...rangeMethod,
  decode: (bytes, request) => {
    const response = decodeRangeResponse(bytes, request, reader => reader.bytes());
    // A key that is most of the response is a view, too.
    const hasOwnKeys = response.keyValues.every(({ key }) => key.length * 2 <= bytes.length);
    return hasOwnKeys ? { ...response, memory: bytes } : response;
  },
};

export function encodeRange(request: WireRangeRequest): Uint8Array {
  return encoded(writer => writeRange(writer, request));
}

const decodeRangeStreamFields = decoderOf({ part: field(1, reader => reader.bytes(), emptyBytes) });

/** Reads a RangeStreamResponse, which contains a part of a range. */
export function decodeRangeStreamResponse(bytes: Uint8Array, request: WireRangeRequest): WireRangeResponse {
  const { part } = decodeRangeStreamFields(bytes);
  return decodeRangeResponse(part, request, request.sharesMemory ? reader => reader.bytes() : readBytesToKeep);
}

const decodeDeleteRangeResponse = decoderOf<DeleteRangeResponse>({
  header: headerField,
  deleted: field(2, readCount, 0),
});

export const deleteRangeMethod: Method<KeyRange, DeleteRangeResponse> = {
  path: '/etcdserverpb.KV/DeleteRange',
  isWrite: true,
  agreedKey: ({ key }) => key,
  encode: request => encoded(writer => writeDeleteRange(writer, request)),
  decode: decodeDeleteRangeResponse,
};

export const transactionMethod: Method<TransactionRequest, TransactionResponse> = {
  path: '/etcdserverpb.KV/Txn',
  isWrite: true,
  agreedKey: ({ comparisons }) => comparisons?.[0]?.key,
  maxResponseBytes: ({ success, failure = [] }) => maxTransactionBytes([...success, ...failure]),
  encode: encodeTransaction,
  decode: decodeTransactionResponse,
};

/** The same RPC for transactions that only read, which can be retried. */
export const readTransactionMethod: Method<readonly WireRangeRequest[], TransactionResponse> = {
  path: transactionMethod.path,
  isWrite: false,
  agreedKey: ([first]) => (first?.isSerializable ? undefined : first?.key),
  maxResponseBytes: requests => maxTransactionBytes(requests.map(range => ({ range }))),
  encode: requests => encodeTransaction({ success: requests.map(range => ({ range })) }),
  decode: (bytes, requests) => decodeTransactionResponse(bytes, { success: requests.map(range => ({ range })) }),
};

/** A value can be as large as the server is configured to accept, so only counts have a limit here. */
function maxRangeBytes({ countOnly }: WireRangeRequest): number {
  return countOnly ? defaultMaxResponseBytes : Number.POSITIVE_INFINITY;
}

function maxTransactionBytes(operations: readonly Operation[]): number {
  return Math.max(
    defaultMaxResponseBytes,
    ...operations.map(operation => ('range' in operation ? maxRangeBytes(operation.range) : 0)),
  );
}

function maxKeysOf({ rangeEnd, limit, countOnly }: WireRangeRequest): number {
  if (countOnly) {
    return 0;
  }
  return rangeEnd?.length ? limit || maxKeysWithoutLimit : 1;
}

/** Without a limit in the request, so many keys are a valid response. */
function tooManyKeys({ rangeEnd, limit, countOnly }: WireRangeRequest, maxKeys: number): EtcdscopeError {
  const isWithoutLimit = rangeEnd?.length && !limit && !countOnly;
  return new EtcdscopeError(isWithoutLimit ? 'message.tooLarge' : 'message.notAskedFor', { maxItems: maxKeys });
}

// Do not request a sort order: up to 3.6, any order, even ascending by key, makes the server fetch the whole range
// before it applies the limit (etcd-io/etcd, server/etcdserver/txn/range.go). Without one, keys are ordered by key.
/** RangeRequest.SortTarget, VALUE. */
const sortByValue = 4;

function writeRange(writer: BinaryWriter, request: WireRangeRequest): void {
  writeBytes(writer, 1, request.key);
  writeBytes(writer, 2, request.rangeEnd);
  writeInt64(writer, 3, request.limit);
  writeInt64(writer, 4, request.revision);
  // Since 3.7, etcd answers `keysOnly` from its index, which has no leases (etcd-io/etcd#22209). Sorting by value makes
  // it read the record, and has no other effect for a single key.
  if (request.keysOnly && !request.rangeEnd?.length) {
    writeNumber(writer, 6, sortByValue);
  }
  writeFlag(writer, 7, request.isSerializable);
  writeFlag(writer, 8, request.keysOnly);
  writeFlag(writer, 9, request.countOnly);
  writeInt64(writer, 10, request.minModRevision);
}

function writePut(writer: BinaryWriter, request: PutRequest): void {
  writeBytes(writer, 1, request.key);
  writeBytes(writer, 2, request.value);
  writeInt64(writer, 3, request.lease);
  writeFlag(writer, 6, request.keepsLease);
}

function writeDeleteRange(writer: BinaryWriter, request: KeyRange): void {
  writeBytes(writer, 1, request.key);
  writeBytes(writer, 2, request.rangeEnd);
}

function encodeTransaction({ comparisons = [], success, failure = [] }: TransactionRequest): Uint8Array {
  return encoded(writer => {
    for (const comparison of comparisons) {
      writeMessage(writer, 1, inner => writeComparison(inner, comparison));
    }
    for (const operation of success) {
      writeMessage(writer, 2, inner => writeOperation(inner, operation));
    }
    for (const operation of failure) {
      writeMessage(writer, 3, inner => writeOperation(inner, operation));
    }
  });
}

function writeComparison(writer: BinaryWriter, comparison: Comparison): void {
  const { target, fieldNumber } = targets[comparison.target];
  writeNumber(writer, 1, relations[comparison.relation]);
  writeNumber(writer, 2, target);
  writeBytes(writer, 3, comparison.key);
  // Zero and an empty value must be written too, because the member of a oneof is either present or absent.
  if (comparison.target === 'value') {
    writer.tag(fieldNumber, WireType.LengthDelimited).bytes(comparison.value);
  } else {
    writer.tag(fieldNumber, WireType.Varint).int64(comparison.revision);
  }
  writeBytes(writer, 64, comparison.rangeEnd);
}

function writeOperation(writer: BinaryWriter, operation: Operation): void {
  if ('range' in operation) {
    writeMessage(writer, 1, inner => writeRange(inner, operation.range));
  } else if ('put' in operation) {
    writeMessage(writer, 2, inner => writePut(inner, operation.put));
  } else {
    writeMessage(writer, 3, inner => writeDeleteRange(inner, operation.deleteRange));
  }
}

/**
 * Reads a field that is a KeyValue. With the reader of the whole response, because a reader for each key takes longer
 * than its fields.
 */
export function readKeyValue(reader: BinaryReader, readValue = readBytesToKeep): KeyValue {
  const keyValue = {
    key: emptyBytes as Uint8Array,
    value: emptyBytes as Uint8Array,
    createRevision: 0n,
    modRevision: 0n,
    version: 0n,
    lease: 0n,
  };
  const end = reader.uint32() + reader.pos;
  for (let fields = 0; reader.pos < end; fields++) {
    checkFieldCount(fields);
    const [fieldNumber, wireType] = reader.tag();
    switch (fieldNumber) {
      case 1:
        keyValue.key = readBytesToKeep(reader);
        break;
      case 2:
        keyValue.createRevision = readInt64(reader);
        break;
      case 3:
        keyValue.modRevision = readInt64(reader);
        break;
      case 4:
        keyValue.version = readInt64(reader);
        break;
      case 5:
        keyValue.value = readValue(reader);
        break;
      case 6:
        keyValue.lease = readInt64(reader);
        break;
      default:
        skipField(reader, fieldNumber, wireType);
    }
  }
  if (reader.pos > end) {
    throw new RangeError('A field ends beyond its message');
  }
  return keyValue;
}

function decodeRangeResponse(
  bytes: Uint8Array,
  request: WireRangeRequest,
  readValue = readBytesToKeep,
): WireRangeResponse {
  const maxKeys = maxKeysOf(request);
  const keyValues: KeyValue[] = [];
  let header = emptyHeader;
  let more = false;
  let count = 0;
  readFieldsAndItems(bytes, maxKeys, (fieldNumber, _wireType, reader) => {
    switch (fieldNumber) {
      case 1:
        header = decodeHeader(reader.bytes());
        return true;
      case 2:
        if (keyValues.length === maxKeys) {
          throw tooManyKeys(request, maxKeys);
        }
        keyValues.push(readKeyValue(reader, readValue));
        return true;
      case 3:
        more = reader.bool();
        return true;
      case 4:
        count = readCount(reader);
        return true;
      default:
        return false;
    }
  });
  return { header, keyValues, more, count };
}

function decodeTransactionResponse(
  bytes: Uint8Array,
  { success, failure = [] }: TransactionRequest,
): TransactionResponse {
  const fields = {
    header: headerField,
    succeeded: field(2, reader => reader.bool(), false),
    results: listField(3, reader => reader.bytes()),
  };
  const { header, succeeded, results } = decoderOf(fields, Math.max(success.length, failure.length))(bytes);
  const operations = succeeded ? success : failure;
  return { header, succeeded, results: results.map((result, index) => decodeResult(result, operations[index])) };
}

const decodeResultFields = decoderOf({
  range: field(1, reader => reader.bytes(), undefined),
  deleted: field(3, reader => reader.bytes(), undefined),
});

/** @param operation The operation that the result belongs to. */
function decodeResult(bytes: Uint8Array, operation: Operation | undefined): OperationResult {
  const { range, deleted } = decodeResultFields(bytes);
  if (range && operation && 'range' in operation) {
    return { range: decodeRangeResponse(range, operation.range) };
  }
  return deleted ? { deleted: decodeDeleteRangeResponse(deleted).deleted } : {};
}
