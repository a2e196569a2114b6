/**
 * The messages of the Watch service. Field numbers: etcd-io/etcd, api/etcdserverpb/rpc.proto (WatchRequest,
 * WatchResponse) and api/mvccpb/kv.proto (Event). A million events are common, so an event is read in one pass, without
 * a separate reader.
 */

import { emptyBytes } from '../../../base/bytes';
import type { KeyValue } from '../../../base/keyValue';
import { copyOutOfMessage, keepPart, keptView, maxBytesInPiece } from '../../../base/memory';
import type { WatchEvent, WatchOptions } from '../../watchKeys';
import { decodeHeader, emptyHeader, type ResponseHeader } from '../header';
import {
  BinaryReader,
  BinaryWriter,
  checkFieldCount,
  readFieldsAndItems,
  readInt64,
  readText,
  skipField,
  writeBytes,
  writeFlag,
  writeInt64,
  writeMessage,
} from '../wire';

export const watchPath = '/etcdserverpb.Watch/Watch';

/** The list of filters with its only entry NOPUT, which is 0. */
const noPuts = Uint8Array.of(0);

/** The number of the `events` field of WatchResponse. */
const eventsField = 11;

/** The size of the smallest event, in bytes: a key of one byte, its revision, and the messages around them. */
const minEventBytes = 7;

/**
 * The tags at the beginning of each field: the field number, followed by three bits for the wire type, 2 for bytes and
 * 0 for a number.
 */
const eventsTag = (eventsField << 3) | 2;
const eventTags = { type: 1 << 3, keyValue: (2 << 3) | 2, previous: (3 << 3) | 2 } as const;
const keyValueTags = {
  key: (1 << 3) | 2,
  createRevision: 2 << 3,
  modRevision: 3 << 3,
  version: 4 << 3,
  value: (5 << 3) | 2,
  lease: 6 << 3,
} as const;

/**
 * The `watchId` of the response to a progress request, which applies to all watches of a stream (etcd 3.4 and newer).
 */
export const watchIdOfAll = -1n;

/** A watch response without its events. */
export interface WatchAnswer {
  readonly header: ResponseHeader;
  readonly watchId: bigint;
  readonly isCreated: boolean;
  readonly isCanceled: boolean;
  /**
   * Above 0n if the watch was canceled because its start revision was compacted. This is the oldest revision that is
   * available.
   */
  readonly compactRevision: bigint;
  readonly cancelReason: string;
  /** True if the next message has more events of the same response, possibly of the same revision. */
  readonly hasMoreFragments: boolean;
}

/**
 * @param isFragmented Lets the server split responses that are larger than etcd's request size limit. This takes time
 * that grows with the square of the number of events in a part, because the server measures the whole part again for
 * each event (etcd-io/etcd, server/etcdserver/api/v3rpc/watch.go, sendFragments): 100 µs per event for small ones.
 */
export function encodeWatchCreate(
  options: Omit<WatchOptions, 'previous'> & { readonly previous?: boolean },
  isFragmented: boolean,
): Uint8Array {
  const writer = new BinaryWriter();
  writeMessage(writer, 1, create => {
    writeBytes(create, 1, options.key);
    writeBytes(create, 2, options.rangeEnd);
    writeInt64(create, 3, options.startRevision);
    // Requests progress notifications, which the server sends every ten minutes by default.
    writeFlag(create, 4, true);
    if (options.onlyDeletions) {
      writeBytes(create, 5, noPuts);
    }
    writeFlag(create, 6, options.previous);
    writeFlag(create, 8, isFragmented);
  });
  return writer.finish();
}

export function encodeWatchProgress(): Uint8Array {
  const writer = new BinaryWriter();
  writeMessage(writer, 3, () => {});
  return writer.finish();
}

/** Reads the events of a response in parts: one response can have a hundred thousand. */
export class WatchResponseReader {
  readonly answer: WatchAnswer;
  readonly hasEvents: boolean;
  private readonly reader: BinaryReader;

  /** Throws if the bytes are not a valid message. */
  constructor(private readonly bytes: Uint8Array) {
    const answer = {
      header: emptyHeader,
      watchId: 0n,
      isCreated: false,
      isCanceled: false,
      compactRevision: 0n,
      cancelReason: '',
      hasMoreFragments: false,
    };
    let hasEvents = false;
    let otherFields = 0;
    const maxEvents = Math.ceil(bytes.length / minEventBytes);
    readFieldsAndItems(bytes, maxEvents, (fieldNumber, _wireType, reader) => {
      if (fieldNumber === eventsField) {
        hasEvents = true;
        skipEvent(reader);
        return true;
      }
      // The limit above allows millions of events. Other fields have their own limit.
      checkFieldCount(otherFields++);
      switch (fieldNumber) {
        case 1:
          answer.header = decodeHeader(reader.bytes());
          return true;
        case 2:
          answer.watchId = readInt64(reader);
          return true;
        case 3:
          answer.isCreated = reader.bool();
          return true;
        case 4:
          answer.isCanceled = reader.bool();
          return true;
        case 5:
          answer.compactRevision = readInt64(reader);
          return true;
        case 6:
          answer.cancelReason = readText(reader);
          return true;
        case 7:
          answer.hasMoreFragments = reader.bool();
          return true;
        default:
          return false;
      }
    });
    this.answer = answer;
    this.hasEvents = hasEvents;
    this.reader = new BinaryReader(bytes);
  }

  /** True if all events were read. */
  get isAtEnd(): boolean {
    return this.reader.pos >= this.reader.len;
  }

  /**
   * Returns the next events, up to a number of events or of bytes, whichever is reached first. Throws like the
   * constructor.
   */
  read(max: number, maxBytes: number): readonly WatchEvent[] {
    const { reader } = this;
    const end = Math.min(reader.len, reader.pos + maxBytes);
    const events: WatchEvent[] = [];
    while (reader.pos < end && events.length < max) {
      const tag = reader.uint32();
      if (tag === eventsTag) {
        events.push(readEvent(reader, this.bytes));
      } else {
        skip(reader, tag);
      }
    }
    return events;
  }
}

/** Throws if an event is too small to be valid: a message could contain millions of them. */
function skipEvent(reader: BinaryReader): void {
  const end = endOfMessage(reader);
  if (end - reader.pos < minEventBytes) {
    throw new RangeError('An event without a key or a revision');
  }
  reader.pos = end;
}

function readEvent(reader: BinaryReader, message: Uint8Array): WatchEvent {
  const end = endOfMessage(reader);
  let isDelete = false;
  let keyValue: KeyValue | undefined;
  let previous: KeyValue | undefined;
  for (let fields = 0; reader.pos < end; fields++) {
    checkFieldCount(fields);
    const tag = reader.uint32();
    switch (tag) {
      case eventTags.type:
        isDelete = reader.int32() === 1;
        break;
      case eventTags.keyValue:
        keyValue = readKeyValue(reader, message);
        break;
      case eventTags.previous:
        previous = readKeyValue(reader, message);
        break;
      default:
        skip(reader, tag);
    }
  }
  checkEnd(reader, end);
  if (!keyValue || keyValue.key.length === 0 || keyValue.modRevision <= 0n) {
    throw new RangeError('An event without a key or a revision');
  }
  const { key, value, modRevision, createRevision, version, lease } = keyValue;
  // Objects of the same shape keep the loops over events fast.
  return {
    type: isDelete ? 'delete' : 'put',
    key,
    value: isDelete ? undefined : value,
    modRevision,
    createRevision,
    version,
    lease: lease === 0n ? undefined : lease,
    previous,
  };
}

function readKeyValue(reader: BinaryReader, message: Uint8Array): KeyValue {
  const end = endOfMessage(reader);
  const start = reader.pos;
  let keyStart = start;
  let keyEnd = start;
  let valueStart = start;
  let valueEnd = start;
  let createRevision = 0n;
  let modRevision = 0n;
  let version = 0n;
  let lease = 0n;
  for (let fields = 0; reader.pos < end; fields++) {
    checkFieldCount(fields);
    const tag = reader.uint32();
    switch (tag) {
      case keyValueTags.key:
        keyEnd = endOfMessage(reader);
        keyStart = reader.pos;
        reader.pos = keyEnd;
        break;
      case keyValueTags.createRevision:
        createRevision = readInt64(reader);
        break;
      case keyValueTags.modRevision:
        modRevision = readInt64(reader);
        break;
      case keyValueTags.version:
        version = readInt64(reader);
        break;
      case keyValueTags.value:
        valueEnd = endOfMessage(reader);
        valueStart = reader.pos;
        reader.pos = valueEnd;
        break;
      case keyValueTags.lease:
        lease = readInt64(reader);
        break;
      default:
        skip(reader, tag);
    }
  }
  checkEnd(reader, end);
  let key: Uint8Array;
  let value: Uint8Array = emptyBytes;
  if (end - start <= maxBytesInPiece) {
    // Copy key and value together: most events are small, and each copy takes as long as reading all the numbers.
    const shift = keepPart(message, start, end) - start;
    key = keptView(keyStart + shift, keyEnd + shift);
    value = valueEnd === valueStart ? emptyBytes : keptView(valueStart + shift, valueEnd + shift);
  } else {
    key = copyOutOfMessage(message, keyStart, keyEnd);
    value = copyOutOfMessage(message, valueStart, valueEnd);
  }
  return { key, value, createRevision, modRevision, version, lease };
}

function skip(reader: BinaryReader, tag: number): void {
  skipField(reader, tag >>> 3, tag & 7);
}

/** Reads the length of a nested message and returns the position of its end. */
function endOfMessage(reader: BinaryReader): number {
  const length = reader.uint32();
  return reader.pos + length;
}

function checkEnd(reader: BinaryReader, end: number): void {
  if (reader.pos !== end || end > reader.len) {
    throw new RangeError('A field ends beyond its message');
  }
}
