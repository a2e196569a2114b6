/** Decides which format a JSON text has, and reads its keys. */

import { EtcdscopeError } from '../../../base/errors';
import { yieldIfDue } from '../../../base/eventLoop';
import { canBeEncoded, decodeBase64, looksLikePath } from '../../../keyspace/keyRecord';
import type { DumpFormat, DumpOptions, KeyDump } from '../../keyDump';
import { createLineError } from './dumpedKeys';
import { type DumpRecord, readRecords, toRecord } from './dumpRecords';
import { FoundMarks } from './exportMarks';
import { type DumpObject, JsonObjects } from './jsonObjects';
import { readMap } from './mapDump';

interface JsonContent {
  readonly records: readonly DumpRecord[];
  /** The object of the only record, if that is the whole text. */
  readonly only: DumpObject | undefined;
  /** True if the records are in a response of etcdctl. */
  readonly isResponse: boolean;
  readonly isIncomplete: boolean;
  readonly marks: FoundMarks;
}

/** @throws EtcdscopeError `dump.invalid`, `dump.ambiguous`, `dump.partial`. */
export async function parseJsonDump(text: string, { format: stated, partial }: DumpOptions): Promise<KeyDump> {
  const content = await readContent(text);
  const { records, only, isIncomplete, marks } = content;
  if (stated === undefined) {
    marks.refuseLaterVersion();
  }
  const format = stated ?? recognizeFormat(content, text);
  if (format !== 'map') {
    const read = readRecords(records, format);
    if (!partial) {
      marks.refusePartial(records.length);
    }
    return { format, isIncomplete: isIncomplete || marks.isIncomplete, prefix: marks.findPrefix(read.keys), ...read };
  }
  if (!only) {
    throw createLineError('map', records[1]?.line ?? 1, 'severalMaps');
  }
  return readMap(only.fields, 'map', stated !== undefined);
}

async function readContent(text: string): Promise<JsonContent> {
  const records: DumpRecord[] = [];
  const marks = new FoundMarks();
  let first: DumpObject | undefined;
  let objects = 0;
  let isResponse = false;
  let isIncomplete = false;
  for (const object of new JsonObjects(text).read()) {
    first ??= object;
    if (++objects % 100 === 0) {
      await yieldIfDue();
    }
    if (isEtcdctlResponse(object)) {
      isResponse = true;
      isIncomplete ||= object.fields.some(({ name, text }) => name === 'more' && text === 'true');
    } else if (isIncompleteMark(object)) {
      isIncomplete = true;
    } else {
      records.push(toRecord(object));
      marks.add(object);
    }
  }
  const isOnly = objects === 1 && records.length === 1 && !first?.isInList;
  return { records, only: isOnly ? first : undefined, isResponse, isIncomplete, marks };
}

function isEtcdctlResponse({ fields, isInList }: DumpObject): boolean {
  return (
    !isInList &&
    fields.some(({ kind }) => kind === 'nested') &&
    fields.every(({ name }) => name === 'header' || name === 'kvs' || name === 'count' || name === 'more')
  );
}

/** In version 1 of the format, an incomplete export ends with a line that has no key. */
function isIncompleteMark({ fields: [field, other] }: DumpObject): boolean {
  return field?.name === 'incomplete' && field.kind === 'nested' && !other;
}

const createDoubt = (reason: string) => new EtcdscopeError('dump.ambiguous', { reason });

function recognizeFormat({ records, only, isResponse }: JsonContent, text: string): DumpFormat {
  const [first] = records;
  if (only && first && isMap(first, text)) {
    return 'map';
  }
  const shown = isResponse ? 'etcdctl' : records.find(({ format }) => format)?.format;
  for (const { line, key, keyBase64, format = shown, hasUnknownField } of records) {
    if (!key && !keyBase64) {
      throw createLineError(shown ?? 'json', line, 'noKey');
    }
    // A later release of etcd can add a field. Elsewhere, it shows the export of a different program, such as Consul.
    if (format !== shown || (hasUnknownField && !isResponse)) {
      throw createLineError(shown ?? 'json', line, 'unknownField');
    }
  }
  if (shown === 'etcdctl') {
    refuseChangedResponse(records);
  } else if (shown === undefined && looksEncoded(records)) {
    throw createDoubt('base64');
  }
  return shown ?? 'jsonl';
}

/** Decides about a file of one object, which can be a record, or a map with keys such as `key` and `value`. */
function isMap({ key, keyBase64, value, format, hasUnknownField }: DumpRecord, text: string): boolean {
  if ((!key && !keyBase64) || (hasUnknownField && !value && !format)) {
    return true;
  }
  const isExportedLine = /^\{"key":"[^\n]*\n?$/.test(text);
  if (hasUnknownField || (format === undefined && !isExportedLine)) {
    throw createDoubt('singleObject');
  }
  return false;
}

/** A selection such as `jq '.kvs[] | {key, value}'` leaves nothing that shows the format. */
function looksEncoded(records: readonly DumpRecord[]): boolean {
  const pairs = records.map(({ key, value }) => [key?.text ?? '', value?.kind === 'string' ? value.text : ''] as const);
  return pairs.every(([key]) => decodeBase64(key)) && pairs.some(pair => canBeEncoded(...pair));
}

/** An import of these would write empty values, or bytes that were decoded twice. */
function refuseChangedResponse(records: readonly DumpRecord[]): void {
  if (records.length === 0) {
    return;
  }
  if (records.every(({ value }) => value?.kind !== 'string')) {
    throw createDoubt('noValues');
  }
  if (records.every(({ key }) => looksLikePath(key?.text ?? ''))) {
    throw createDoubt('decoded');
  }
}
