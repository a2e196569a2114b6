/** Reads objects that each have one key: those of an export, and those of etcdctl. */

import { emptyBytes } from '../../../base/bytes';
import { looksRounded, maxLeaseSeconds, parseDecimalLeaseId, parseHexLeaseId } from '../../../base/leaseId';
import type { ValueFile } from '../../../base/valueFile';
import { decodeBase64 } from '../../../keyspace/keyRecord';
import type { KeyDump } from '../../keyDump';
import { createLineError, DumpedKeys, type DumpProblem, encodeText } from './dumpedKeys';
import { markNames } from './exportMarks';
import type { DumpField, DumpObject } from './jsonObjects';

const usedNames = ['key', 'value', 'keyBase64', 'valueBase64', 'lease', 'ttl'] as const;
type UsedName = (typeof usedNames)[number];

/** The fields that only one of the formats has. `get -o record` adds the revisions to the fields of an export. */
const formatsByName: ReadonlyMap<string, 'jsonl' | 'etcdctl' | undefined> = new Map([
  ['keyBase64', 'jsonl'],
  ['valueBase64', 'jsonl'],
  ['encoding', 'jsonl'],
  ['grantedTtl', 'jsonl'],
  ['createRevision', 'jsonl'],
  ...markNames.map(name => [name, 'jsonl'] as const),
  ['create_revision', 'etcdctl'],
  ['mod_revision', 'etcdctl'],
  ...['key', 'value', 'lease', 'ttl', 'version', 'revision', 'encryption'].map(name => [name, undefined] as const),
]);

/** What is kept of an object until the format of the whole file is known. */
export interface DumpRecord extends Partial<Record<UsedName, DumpField>> {
  readonly line: number;
  /** Set if a field shows it. */
  format?: 'jsonl' | 'etcdctl' | undefined;
  hasUnknownField?: boolean;
  hasDuplicateField?: boolean;
}

export function toRecord({ line, fields }: DumpObject): DumpRecord {
  const record: DumpRecord = { line };
  for (const field of fields) {
    const name = usedNames.find(each => each === field.name);
    if (name) {
      record.hasDuplicateField ||= record[name] !== undefined;
      record[name] = field;
    }
    record.format ??= formatsByName.get(field.name);
    record.hasUnknownField ||= !formatsByName.has(field.name);
  }
  return record;
}

/** Collects the keys of the records of a file. */
export class RecordKeys {
  private readonly dumped: DumpedKeys;
  private readonly timesToLive = new Map<bigint, number>();
  private readonly decimalLeases = new Set<bigint>();

  constructor(
    readonly format: 'jsonl' | 'etcdctl',
    private readonly valueFile: ValueFile | undefined,
  ) {
    this.dumped = new DumpedKeys(format);
  }

  get content(): Omit<KeyDump, 'isIncomplete'> {
    const { format, dumped, timesToLive, decimalLeases } = this;
    const hasRoundedLeases = decimalLeases.size > 0 && [...decimalLeases].every(looksRounded);
    return { format, keys: dumped.keys, timesToLive, hasRoundedLeases };
  }

  /** @throws EtcdscopeError `dump.invalid`, `file.unwritable`. */
  add(record: DumpRecord): void {
    const { format, valueFile } = this;
    const refuse = (reason: DumpProblem): never => {
      throw createLineError(format, record.line, reason);
    };
    if (record.hasDuplicateField) {
      refuse('duplicateField');
    }
    const read = (text: DumpField | undefined, base64: DumpField | undefined) =>
      text && base64 ? refuse('duplicateField') : readBytes(text ?? base64, !text || format === 'etcdctl', refuse);
    const key = read(record.key, record.keyBase64) ?? refuse('noKey');
    // etcdctl omits a field that is empty.
    const value = read(record.value, record.valueBase64) ?? (format === 'etcdctl' ? emptyBytes : refuse('noValue'));
    const isDecimal = format === 'etcdctl' || record.lease?.kind === 'literal';
    const lease = readLease(record.lease, isDecimal) ?? refuse('lease');
    if (lease !== 0n && isDecimal) {
      this.decimalLeases.add(lease);
    }
    if (record.ttl) {
      const seconds = Number(record.ttl.text);
      if (lease === 0n || !/^\d+$/.test(record.ttl.text) || seconds > maxLeaseSeconds) {
        refuse('lease');
      }
      this.timesToLive.set(lease, Math.max(1, seconds));
    }
    this.dumped.add(valueFile ? valueFile.keep({ key, value, lease, valueFile }) : { key, value, lease }, record.line);
  }
}

/** jq writes null for a field that etcdctl has omitted. */
function readBytes(
  field: DumpField | undefined,
  isBase64: boolean,
  refuse: (reason: DumpProblem) => never,
): Uint8Array | undefined {
  if (!field || field.kind === 'null') {
    return undefined;
  }
  if (field.kind !== 'string') {
    return refuse(field.kind === 'nested' ? 'nested' : 'notString');
  }
  return isBase64 ? (decodeBase64(field.text) ?? refuse('notBase64')) : (encodeText(field.text) ?? refuse('notString'));
}

function readLease(field: DumpField | undefined, isDecimal: boolean): bigint | undefined {
  if (!field || field.kind === 'null') {
    return 0n;
  }
  return isDecimal ? parseDecimalLeaseId(field.text) : parseHexLeaseId(field.text);
}
