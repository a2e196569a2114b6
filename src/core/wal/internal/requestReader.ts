/**
 * Decodes the requests that the entries of the log contain: `InternalRaftRequest` (etcd-io/etcd,
 * api/etcdserverpb/raft_internal.proto) with the messages of api/etcdserverpb/rpc.proto.
 */

import { ProblemError } from '../../base/decodingProblem';
import { WireReader, wireType } from '../../protobuf/wireReader';
import { alarmName } from '../../snapshot/internal/survey/fileFacts';
import type {
  CompareResult,
  CompareTarget,
  LoggedCompare,
  LoggedDeletion,
  LoggedKeys,
  LoggedOperation,
  LoggedPut,
  LoggedRead,
  LoggedRequest,
  LoggedTransaction,
  Span,
} from './loggedRequest';

/** Transactions in transactions. Kubernetes has none. */
const maxNesting = 10;

/** The compares and operations of one request. etcd permits 128 by default (`--max-txn-ops`). */
const maxOperations = 100_000;

/** Seconds (server/lease/lessor.go, MaxLeaseTTL). */
const maxTimeToLive = 9_000_000_000n;

const targets: readonly CompareTarget[] = ['version', 'create', 'mod', 'value', 'lease'];
const results: readonly CompareResult[] = ['equal', 'greater', 'less', 'notEqual'];

const message = (field: number) => field * 8 + wireType.bytes;
const varint = (field: number) => field * 8 + wireType.varint;

/** Reads the requests of one file. */
export class RequestReader {
  private readonly reader: WireReader;
  private operations = 0;

  constructor(bytes: Buffer) {
    this.reader = new WireReader(bytes);
  }

  /**
   * Returns undefined for requests that change no keys, and for those of etcd's API before version 3, which 3.4 and 3.5
   * still log for members. They have a different format.
   */
  read(start: number, end: number): LoggedRequest | undefined {
    this.operations = 0;
    try {
      return this.request({ start, end });
    } catch (error) {
      if (error instanceof ProblemError) {
        return undefined;
      }
      throw error;
    }
  }

  private request(span: Span): LoggedRequest | undefined {
    let request: LoggedRequest | undefined;
    this.fields(span, tag => {
      switch (tag) {
        case message(3):
          // Only read to reject requests of the old format, which have a path here.
          this.readOf(this.span());
          return true;
        case message(4):
          request = this.put(this.span());
          return true;
        case message(5):
          request = this.deletion(this.span());
          return true;
        case message(6):
          request = this.transaction(this.span(), 1);
          return true;
        case message(7):
          request = { kind: 'compact', revision: this.numberIn(this.span(), 1) };
          return true;
        case message(8):
          request = this.grant(this.span());
          return true;
        case message(9):
          request = { kind: 'revoke', lease: this.numberIn(this.span(), 1) };
          return true;
        case message(10):
          request = this.alarm(this.span());
          return true;
        default:
          return false;
      }
    });
    return request;
  }

  private put(span: Span): LoggedPut {
    let key = emptyAt(span);
    let value = emptyAt(span);
    let lease = 0n;
    let keepsValue = false;
    let keepsLease = false;
    let returnsPrevious = false;
    this.fields(span, tag => {
      switch (tag) {
        case message(1):
          key = this.span();
          return true;
        case message(2):
          value = this.span();
          return true;
        case varint(3):
          lease = this.number();
          return true;
        case varint(4):
          returnsPrevious = this.number() !== 0n;
          return true;
        case varint(5):
          keepsValue = this.number() !== 0n;
          return true;
        case varint(6):
          keepsLease = this.number() !== 0n;
          return true;
        default:
          return false;
      }
    });
    return { kind: 'put', key, value, lease, keepsValue, keepsLease, returnsPrevious };
  }

  /** Returns undefined for a grant that every server refuses. */
  private grant(span: Span): LoggedRequest | undefined {
    const timeToLive = this.numberIn(span, 1);
    return timeToLive > maxTimeToLive ? undefined : { kind: 'grant', lease: this.numberIn(span, 2), timeToLive };
  }

  private deletion(span: Span): LoggedDeletion {
    const { key, rangeEnd } = this.keysIn(span);
    return { kind: 'delete', key, rangeEnd, returnsPrevious: this.numberIn(span, 3) !== 0n };
  }

  private keysIn(span: Span): LoggedKeys {
    let key = emptyAt(span);
    let rangeEnd = emptyAt(span);
    this.fields(span, tag => {
      if (tag === message(1)) {
        key = this.span();
      } else if (tag === message(2)) {
        rangeEnd = this.span();
      } else {
        return false;
      }
      return true;
    });
    return { key, rangeEnd };
  }

  private readOf(span: Span): LoggedRead {
    const { key, rangeEnd } = this.keysIn(span);
    return { kind: 'read', key, rangeEnd, revision: this.numberIn(span, 4) };
  }

  private transaction(span: Span, depth: number): LoggedTransaction {
    if (depth > maxNesting) {
      throw new ProblemError('tooDeep', span.start);
    }
    const compares: LoggedCompare[] = [];
    const success: LoggedOperation[] = [];
    const failure: LoggedOperation[] = [];
    this.fields(span, tag => {
      if (tag !== message(1) && tag !== message(2) && tag !== message(3)) {
        return false;
      }
      if (++this.operations > maxOperations) {
        throw new ProblemError('tooLarge', span.start);
      }
      const part = this.span();
      if (tag === message(1)) {
        compares.push(this.compare(part));
      } else {
        const branch = tag === message(2) ? success : failure;
        branch.push(...this.operation(part, depth));
      }
      return true;
    });
    return { kind: 'transaction', compares, success, failure };
  }

  /** Returns none for an operation without content. */
  private operation(span: Span, depth: number): readonly LoggedOperation[] {
    let operation: LoggedOperation | undefined;
    this.fields(span, tag => {
      switch (tag) {
        case message(1):
          operation = this.readOf(this.span());
          return true;
        case message(2):
          operation = this.put(this.span());
          return true;
        case message(3):
          operation = this.deletion(this.span());
          return true;
        case message(4):
          operation = this.transaction(this.span(), depth + 1);
          return true;
        default:
          return false;
      }
    });
    return operation ? [operation] : [];
  }

  private compare(span: Span): LoggedCompare {
    let key = emptyAt(span);
    let rangeEnd = emptyAt(span);
    let value = emptyAt(span);
    let result = 0;
    let target = 0;
    let number = 0n;
    this.fields(span, tag => {
      switch (tag) {
        case varint(1):
          result = Number(this.number());
          return true;
        case varint(2):
          target = Number(this.number());
          return true;
        case message(3):
          key = this.span();
          return true;
        // The number to compare with has a field for each target.
        case varint(4):
        case varint(5):
        case varint(6):
        case varint(8):
          number = this.number();
          return true;
        case message(7):
          value = this.span();
          return true;
        case message(64):
          rangeEnd = this.span();
          return true;
        default:
          return false;
      }
    });
    return { key, rangeEnd, value, number, result: results[result] ?? 'equal', target: targets[target] ?? 'version' };
  }

  private alarm(span: Span): LoggedRequest | undefined {
    const raise = 1n;
    const lower = 2n;
    const action = this.numberIn(span, 1);
    const alarm = alarmName(this.numberIn(span, 3));
    const memberId = BigInt.asUintN(64, this.numberIn(span, 2));
    return action === raise || action === lower
      ? { kind: 'alarm', isRaised: action === raise, alarm, memberId }
      : undefined;
  }

  /** Returns a number of a message, 0n if it is absent. */
  private numberIn(span: Span, field: number): bigint {
    let number = 0n;
    this.fields(span, tag => {
      if (tag !== varint(field)) {
        return false;
      }
      number = this.number();
      return true;
    });
    return number;
  }

  private number(): bigint {
    return BigInt(this.reader.int64());
  }

  private span(): Span {
    const start = this.reader.lengthDelimited();
    return { start, end: this.reader.position };
  }

  /** Calls `visit` for each field, and skips those for which it returns false. */
  private fields(span: Span, visit: (tag: number) => boolean): void {
    const { reader } = this;
    const { position, end } = reader;
    reader.position = span.start;
    reader.end = span.end;
    while (reader.hasMore) {
      const tag = reader.tag();
      if (!visit(tag)) {
        reader.skip(tag);
      }
    }
    reader.position = position;
    reader.end = end;
  }
}

function emptyAt({ start }: Span): Span {
  return { start, end: start };
}
